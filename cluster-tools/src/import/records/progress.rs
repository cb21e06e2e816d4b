//! Progress output: a bar on a terminal, and an occasional line otherwise.

use std::fmt;
use std::io::{self, IsTerminal as _};
use std::time::{Duration, Instant};

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressState, ProgressStyle};
use parking_lot::Mutex;

/// The interval between lines if there is no terminal.
const LOG_INTERVAL: Duration = Duration::from_secs(2);
/// Redraws of the bar per second.
const REDRAW_HZ: u8 = 10;
/// The template for a stage whose total is known.
const BAR_TEMPLATE: &str = "{msg:12} {bar:32} {pos}/{len} {rate} {eta}";
/// The template for a stage whose total is unknown.
const COUNTER_TEMPLATE: &str = "{msg:12} {spinner} {pos} {rate}";

/// The destination of progress output.
pub(crate) enum Progress {
    /// A progress bar on a terminal.
    Bar(Mutex<ProgressBar>),
    /// Occasional lines, for a log.
    Log(Mutex<ProgressLog>),
    /// No output.
    Hidden,
}

/// The state of progress output to a log.
pub(crate) struct ProgressLog {
    print: Box<dyn Fn(&str) + Send>,
    label: &'static str,
    done: u64,
    total: Option<u64>,
    /// Whether the total may be too low or too high.
    is_estimate: bool,
    last_printed: Instant,
}

impl Progress {
    /// Creates a bar if standard error is a terminal. Otherwise, progress lines are passed to `print`.
    pub(crate) fn new(print: impl Fn(&str) + Send + 'static) -> Self {
        if !io::stderr().is_terminal() {
            let progress_log = ProgressLog {
                print: Box::new(print),
                label: "",
                done: 0,
                total: None,
                is_estimate: false,
                last_printed: Instant::now(),
            };
            return Self::Log(Mutex::new(progress_log));
        }
        Self::Bar(Mutex::new(ProgressBar::hidden()))
    }

    /// Starts a stage, with its number of records if that is known.
    pub(crate) fn begin(&self, label: &'static str, total: Option<u64>) {
        match self {
            Self::Bar(bar) => {
                let target = ProgressDrawTarget::stderr_with_hz(REDRAW_HZ);
                *bar.lock() =
                    ProgressBar::with_draw_target(total, target).with_style(bar_style(total)).with_message(label);
            }
            Self::Log(progress_log) => {
                let mut progress_log = progress_log.lock();
                progress_log.label = label;
                progress_log.done = 0;
                progress_log.total = total;
                progress_log.last_printed = Instant::now();
                progress_log.is_estimate = false;
            }
            Self::Hidden => {}
        }
    }

    /// Starts a stage with an estimated number of records. The count is never shown against a total that it has
    /// exceeded.
    pub(crate) fn begin_estimated(&self, label: &'static str, estimate: u64) {
        self.begin(label, Some(estimate));
        if let Self::Log(progress_log) = self {
            progress_log.lock().is_estimate = true;
        }
    }

    /// Adds to the number of completed records.
    pub(crate) fn advance(&self, count: u64) {
        match self {
            Self::Bar(bar) => {
                let bar = bar.lock();
                if bar.length().is_some_and(|length| length < bar.position() + count) {
                    bar.set_length(bar.position() + count);
                }
                bar.inc(count);
            }
            Self::Log(progress_log) => {
                let mut progress_log = progress_log.lock();
                progress_log.done += count;
                if progress_log.last_printed.elapsed() >= LOG_INTERVAL {
                    progress_log.last_printed = Instant::now();
                    progress_log.print_line();
                }
            }
            Self::Hidden => {}
        }
    }

    /// Ends the current stage.
    pub(crate) fn end(&self) {
        match self {
            Self::Bar(bar) => bar.lock().finish_and_clear(),
            Self::Log(progress_log) => {
                let mut progress_log = progress_log.lock();
                if progress_log.is_estimate {
                    progress_log.total = None;
                }
                progress_log.print_line();
            }
            Self::Hidden => {}
        }
    }
}

fn bar_style(total: Option<u64>) -> ProgressStyle {
    let style = ProgressStyle::with_template(if total.is_some() { BAR_TEMPLATE } else { COUNTER_TEMPLATE });
    let write_rate = |state: &ProgressState, out: &mut dyn fmt::Write| {
        // Failing to write the rate is harmless.
        let _ = write!(out, "{:.0}/s", state.per_sec());
    };
    style.unwrap_or_else(|_| ProgressStyle::default_bar()).with_key("rate", write_rate)
}

impl ProgressLog {
    fn print_line(&self) {
        let estimate_prefix = if self.is_estimate { "about " } else { "" };
        let total = self
            .total
            .filter(|total| *total >= self.done)
            .map_or_default(|total| format!(" of {estimate_prefix}{total}"));
        (self.print)(&format!("{}: {}{total}", self.label, self.done));
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;

    #[test]
    fn log_gets_a_line_at_the_end_of_each_stage() {
        let printed = Arc::new(Mutex::new(Vec::new()));
        let log = Arc::clone(&printed);
        let print = Box::new(move |line: &str| log.lock().push(line.to_owned()));
        let progress_log =
            ProgressLog { print, label: "", done: 0, total: None, is_estimate: false, last_printed: Instant::now() };
        let progress = Progress::Log(Mutex::new(progress_log));
        for (label, total) in [("users", Some(3)), ("groups", None)] {
            progress.begin(label, total);
            progress.advance(2);
            progress.advance(1);
            progress.end();
        }
        assert_eq!(*printed.lock(), ["users: 3 of 3", "groups: 3"]);
    }

    #[test]
    fn a_count_never_passes_an_estimated_total() {
        let printed = Arc::new(Mutex::new(Vec::new()));
        let log = Arc::clone(&printed);
        let print = Box::new(move |line: &str| log.lock().push(line.to_owned()));
        let progress_log =
            ProgressLog { print, label: "", done: 0, total: None, is_estimate: false, last_printed: Instant::now() };
        let progress = Progress::Log(Mutex::new(progress_log));
        let Progress::Log(progress_log) = &progress else { unreachable!() };
        progress.begin_estimated("records", 342);
        for increment in [300, 73] {
            progress.advance(increment);
            progress_log.lock().print_line();
        }
        progress.end();
        assert_eq!(*printed.lock(), ["records: 300 of about 342", "records: 373", "records: 373"]);

        let bar = ProgressBar::with_draw_target(Some(342), ProgressDrawTarget::hidden());
        Progress::Bar(Mutex::new(bar.clone())).advance(373);
        assert_eq!((bar.position(), bar.length()), (373, Some(373)));
    }
}
