//! The demo's standard output: the result of each step and, with `--verbose`, every request.

use std::future::Future;
use std::io::{self, IsTerminal as _, Write as _};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};
use std::time::{Duration, Instant};

use super::node::DemoNode;

/// Interval between progress dots on a terminal.
const DOT_INTERVAL: Duration = Duration::from_millis(500);

/// Prints the demo's output and counts its steps.
#[derive(Clone)]
pub(super) struct Reporter {
    is_terminal: bool,
    verbose: bool,
    /// Whether slowness fails the demo (`--check`).
    strict: bool,
    started: Instant,
    step_count: Arc<AtomicUsize>,
    slow_count: Arc<AtomicUsize>,
}

/// Formats a duration with one decimal: in milliseconds, or in seconds from 10 s.
pub(super) fn format_elapsed(elapsed: Duration) -> String {
    let millis = elapsed.as_secs_f64() * 1000.0;
    if millis < 10_000.0 { format!("{millis:.1} ms") } else { format!("{:.1} s", elapsed.as_secs_f64()) }
}

/// Describes this machine's load average over the last minute, and its number of cores.
fn describe_load() -> String {
    let cores = std::thread::available_parallelism().map_or(1, usize::from);
    let cores = if cores == 1 { "1 core".to_owned() } else { format!("{cores} cores") };
    let average = std::fs::read_to_string("/proc/loadavg").unwrap_or_default();
    match average.split(' ').next().and_then(|number| number.parse::<f64>().ok()) {
        Some(average) => format!("load {average:.1} on {cores}"),
        None => cores,
    }
}

fn print_raw(text: &str) {
    let mut out = io::stdout().lock();
    // A closed pipe must not stop the demo.
    let _ = out.write_all(text.as_bytes()).and_then(|()| out.flush());
}

impl Reporter {
    pub(super) fn new(verbose: bool, strict: bool) -> Self {
        Self {
            is_terminal: io::stdout().is_terminal(),
            verbose,
            strict,
            started: Instant::now(),
            step_count: Arc::default(),
            slow_count: Arc::default(),
        }
    }

    /// Returns whether slowness fails the demo.
    pub(super) const fn is_strict(&self) -> bool {
        self.strict
    }

    /// Prints a line without indentation.
    #[expect(clippy::unused_self, reason = "all demo output goes through the reporter")]
    pub(super) fn print_line(&self, text: &str) {
        print_raw(&format!("{text}\n"));
    }

    /// Prints the numbered heading of a step.
    pub(super) fn begin_step(&self, name: &str) {
        let number = self.step_count.fetch_add(1, Relaxed) + 1;
        print_raw(&format!("\n{number}. {name}\n"));
    }

    /// Prints the result of a step, with or without `--verbose`.
    pub(super) fn print_result(&self, text: &str) {
        self.print_line(&format!("   {text}"));
    }

    /// Warns that something took longer than it does on an idle machine. The demo continues.
    pub(super) fn warn_slow(&self, text: &str) {
        self.slow_count.fetch_add(1, Relaxed);
        self.print_result(&format!("! {text}: is this machine busy? ({})", describe_load()));
    }

    /// Prints a detail of a step, only with `--verbose`.
    pub(super) fn print_detail(&self, text: &str) {
        if self.verbose {
            self.print_result(text);
        }
    }

    /// Prints a request and its response, only with `--verbose`.
    pub(super) fn print_request(&self, node: &DemoNode, request: &str, response: &str, elapsed: Duration) {
        let endpoint = if request.contains(" /v1/") { node.socket_name() } else { node.url.clone() };
        self.print_detail(&format!(
            "{:>9}  {request}  to node {} ({endpoint}): {response}",
            format_elapsed(elapsed),
            node.number
        ));
    }

    /// Prints an event other than a request, with its duration, only with `--verbose`.
    pub(super) fn print_event(&self, text: &str, elapsed: Duration) {
        self.print_detail(&format!("{:>9}  {text}", format_elapsed(elapsed)));
    }

    /// Awaits a future. With `--verbose`, shows what is being awaited.
    pub(super) async fn wait_with_progress<T>(&self, label: &str, future: impl Future<Output = T>) -> T {
        if !self.is_terminal || !self.verbose {
            self.print_detail(&format!("           {label} …"));
            return future.await;
        }
        print_raw(&format!("              {label} "));
        let mut dots = tokio::time::interval(DOT_INTERVAL);
        let mut future = std::pin::pin!(future);
        loop {
            tokio::select! {
                biased;
                output = &mut future => {
                    print_raw("\n");
                    return output;
                }
                _ = dots.tick() => print_raw("."),
            }
        }
    }

    /// Prints the closing line after all steps have passed.
    pub(super) fn print_summary(&self) {
        let steps = self.step_count.load(Relaxed);
        let slow = self.slow_count.load(Relaxed);
        let seconds = self.started.elapsed().as_secs_f64();
        print_raw(&if slow == 0 {
            format!("\nAll {steps} steps passed in {seconds:.1} s.\n")
        } else {
            format!(
                "\n{steps} steps in {seconds:.1} s. Lines that start with ! mark results for which this machine \
                 was too busy.\n"
            )
        });
    }
}
