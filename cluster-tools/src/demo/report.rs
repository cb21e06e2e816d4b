//! The demo's standard output: the result of each step and, with `--verbose`, every request.

use std::future::Future;
use std::io::{self, IsTerminal as _, Write as _};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::{Duration, Instant};

use super::site::Site;

/// Interval between progress dots on a terminal.
const DOT: Duration = Duration::from_millis(500);

/// Prints the demo's output and counts its steps.
#[derive(Clone)]
pub(super) struct Report {
    terminal: bool,
    verbose: bool,
    /// Whether slowness fails the demo (`--check`).
    strict: bool,
    started: Instant,
    steps: Arc<AtomicUsize>,
    slow: Arc<AtomicUsize>,
}

/// Formats a duration with one decimal: in milliseconds, or in seconds from 10 s.
pub(super) fn took(time: Duration) -> String {
    let millis = time.as_secs_f64() * 1000.0;
    if millis < 10_000.0 { format!("{millis:.1} ms") } else { format!("{:.1} s", time.as_secs_f64()) }
}

/// Describes this machine's load average over the last minute, and its number of cores.
fn load() -> String {
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    let cores = if cores == 1 { "1 core".to_owned() } else { format!("{cores} cores") };
    let average = std::fs::read_to_string("/proc/loadavg").unwrap_or_default();
    match average.split(' ').next().and_then(|number| number.parse::<f64>().ok()) {
        Some(average) => format!("load {average:.1} on {cores}"),
        None => cores,
    }
}

fn raw(text: &str) {
    let mut out = io::stdout().lock();
    // A closed pipe must not stop the demo.
    let _ = out.write_all(text.as_bytes()).and_then(|()| out.flush());
}

impl Report {
    pub(super) fn new(verbose: bool, strict: bool) -> Self {
        Self {
            terminal: io::stdout().is_terminal(),
            verbose,
            strict,
            started: Instant::now(),
            steps: Arc::default(),
            slow: Arc::default(),
        }
    }

    /// Returns whether slowness fails the demo.
    pub(super) const fn is_strict(&self) -> bool {
        self.strict
    }

    /// Prints a line without indentation.
    #[expect(clippy::unused_self, reason = "all demo output goes through the reporter")]
    pub(super) fn say(&self, text: &str) {
        raw(&format!("{text}\n"));
    }

    /// Prints the numbered heading of a step.
    pub(super) fn step(&self, name: &str) {
        let number = self.steps.fetch_add(1, Relaxed) + 1;
        raw(&format!("\n{number}. {name}\n"));
    }

    /// Prints the result of a step, with or without `--verbose`.
    pub(super) fn told(&self, text: &str) {
        self.say(&format!("   {text}"));
    }

    /// Warns that something took longer than it does on an idle machine. The demo continues.
    pub(super) fn slow(&self, text: &str) {
        self.slow.fetch_add(1, Relaxed);
        self.told(&format!("! {text}: is this machine busy? ({})", load()));
    }

    /// Prints a detail of a step, only with `--verbose`.
    pub(super) fn line(&self, text: &str) {
        if self.verbose {
            self.told(text);
        }
    }

    /// Prints a request and its response, only with `--verbose`.
    pub(super) fn exchange(&self, site: &Site, request: &str, answer: &str, time: Duration) {
        let place = if request.contains(" /v1/") { site.socket_name() } else { site.url.clone() };
        self.line(&format!("{:>9}  {request}  to node {} ({place}): {answer}", took(time), site.number));
    }

    /// Prints an event other than a request, with its duration, only with `--verbose`.
    pub(super) fn event(&self, text: &str, time: Duration) {
        self.line(&format!("{:>9}  {text}", took(time)));
    }

    /// Awaits a future. With `--verbose`, shows what is being awaited.
    pub(super) async fn waiting<T>(&self, what: &str, future: impl Future<Output = T>) -> T {
        if !self.terminal || !self.verbose {
            self.line(&format!("           {what} …"));
            return future.await;
        }
        raw(&format!("              {what} "));
        let mut dots = tokio::time::interval(DOT);
        let mut future = std::pin::pin!(future);
        loop {
            tokio::select! {
                biased;
                done = &mut future => {
                    raw("\n");
                    return done;
                }
                _ = dots.tick() => raw("."),
            }
        }
    }

    /// Prints the closing line after all steps have passed.
    pub(super) fn verdict(&self) {
        let (steps, slow) = (self.steps.load(Relaxed), self.slow.load(Relaxed));
        let took = self.started.elapsed().as_secs_f64();
        raw(&if slow == 0 {
            format!("\nAll {steps} steps passed in {took:.1} s.\n")
        } else {
            format!(
                "\n{steps} steps in {took:.1} s. Lines that start with ! mark results for which this machine \
                 was too busy.\n"
            )
        });
    }
}
