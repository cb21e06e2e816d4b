//! Progress output: a bar on a terminal, and an occasional line otherwise.

use std::fmt;
use std::io::{self, IsTerminal as _};
use std::time::{Duration, Instant};

use indicatif::{ProgressBar, ProgressDrawTarget, ProgressState, ProgressStyle};
use parking_lot::Mutex;

/// The interval between lines if there is no terminal.
const LINE: Duration = Duration::from_secs(2);
/// Redraws of the bar per second.
const HERTZ: u8 = 10;
/// The template for a stage whose total is known.
const BAR: &str = "{msg:12} {bar:32} {pos}/{len} {rate} {eta}";
/// The template for a stage whose total is unknown.
const COUNTER: &str = "{msg:12} {spinner} {pos} {rate}";

/// The destination of progress output.
pub(crate) enum Progress {
    /// A progress bar on a terminal.
    Bar(Mutex<ProgressBar>),
    /// Occasional lines, for a log.
    Lines(Mutex<Lines>),
    /// No output.
    Hidden,
}

/// The state of progress output to a log.
pub(crate) struct Lines {
    tell: Box<dyn Fn(&str) + Send>,
    what: &'static str,
    done: u64,
    of: Option<u64>,
    /// Whether the total may be too low or too high.
    is_estimate: bool,
    last: Instant,
}

impl Progress {
    /// Creates a bar if standard error is a terminal. Otherwise, progress lines are passed to `tell`.
    pub(crate) fn new(tell: impl Fn(&str) + Send + 'static) -> Self {
        if !io::stderr().is_terminal() {
            let lines =
                Lines { tell: Box::new(tell), what: "", done: 0, of: None, is_estimate: false, last: Instant::now() };
            return Self::Lines(Mutex::new(lines));
        }
        Self::Bar(Mutex::new(ProgressBar::hidden()))
    }

    /// Starts a stage, with its number of records if that is known.
    pub(crate) fn begin(&self, what: &'static str, of: Option<u64>) {
        match self {
            Self::Bar(bar) => {
                let target = ProgressDrawTarget::stderr_with_hz(HERTZ);
                *bar.lock() = ProgressBar::with_draw_target(of, target).with_style(style(of)).with_message(what);
            }
            Self::Lines(lines) => {
                let mut lines = lines.lock();
                (lines.what, lines.done, lines.of, lines.last) = (what, 0, of, Instant::now());
                lines.is_estimate = false;
            }
            Self::Hidden => {}
        }
    }

    /// Starts a stage with an estimated number of records. The count is never shown against a total that it has
    /// exceeded.
    pub(crate) fn begin_estimated(&self, what: &'static str, about: u64) {
        self.begin(what, Some(about));
        if let Self::Lines(lines) = self {
            lines.lock().is_estimate = true;
        }
    }

    /// Adds to the number of completed records.
    pub(crate) fn advance(&self, by: u64) {
        match self {
            Self::Bar(bar) => {
                let bar = bar.lock();
                if bar.length().is_some_and(|length| length < bar.position() + by) {
                    bar.set_length(bar.position() + by);
                }
                bar.inc(by);
            }
            Self::Lines(lines) => {
                let mut lines = lines.lock();
                lines.done += by;
                if lines.last.elapsed() >= LINE {
                    lines.last = Instant::now();
                    lines.write();
                }
            }
            Self::Hidden => {}
        }
    }

    /// Ends the current stage.
    pub(crate) fn end(&self) {
        match self {
            Self::Bar(bar) => bar.lock().finish_and_clear(),
            Self::Lines(lines) => {
                let mut lines = lines.lock();
                if lines.is_estimate {
                    lines.of = None;
                }
                lines.write();
            }
            Self::Hidden => {}
        }
    }
}

fn style(of: Option<u64>) -> ProgressStyle {
    let style = ProgressStyle::with_template(if of.is_some() { BAR } else { COUNTER });
    let rate = |state: &ProgressState, out: &mut dyn fmt::Write| {
        // Failing to write the rate is harmless.
        let _ = write!(out, "{:.0}/s", state.per_sec());
    };
    style.unwrap_or_else(|_| ProgressStyle::default_bar()).with_key("rate", rate)
}

impl Lines {
    fn write(&self) {
        let about = if self.is_estimate { "about " } else { "" };
        let of = self.of.filter(|of| *of >= self.done).map(|of| format!(" of {about}{of}")).unwrap_or_default();
        (self.tell)(&format!("{}: {}{of}", self.what, self.done));
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;

    #[test]
    fn a_log_gets_a_line_at_the_end_of_each_part() {
        let told = Arc::new(Mutex::new(Vec::new()));
        let log = Arc::clone(&told);
        let tell = Box::new(move |line: &str| log.lock().push(line.to_owned()));
        let lines = Lines { tell, what: "", done: 0, of: None, is_estimate: false, last: Instant::now() };
        let progress = Progress::Lines(Mutex::new(lines));
        for (what, of) in [("users", Some(3)), ("groups", None)] {
            progress.begin(what, of);
            progress.advance(2);
            progress.advance(1);
            progress.end();
        }
        assert_eq!(*told.lock(), ["users: 3 of 3", "groups: 3"]);
    }

    #[test]
    fn a_count_never_passes_an_estimated_total() {
        let told = Arc::new(Mutex::new(Vec::new()));
        let log = Arc::clone(&told);
        let tell = Box::new(move |line: &str| log.lock().push(line.to_owned()));
        let lines = Lines { tell, what: "", done: 0, of: None, is_estimate: false, last: Instant::now() };
        let progress = Progress::Lines(Mutex::new(lines));
        let Progress::Lines(lines) = &progress else { unreachable!() };
        progress.begin_estimated("records", 342);
        for more in [300, 73] {
            progress.advance(more);
            lines.lock().write();
        }
        progress.end();
        assert_eq!(*told.lock(), ["records: 300 of about 342", "records: 373", "records: 373"]);

        let bar = ProgressBar::with_draw_target(Some(342), ProgressDrawTarget::hidden());
        Progress::Bar(Mutex::new(bar.clone())).advance(373);
        assert_eq!((bar.position(), bar.length()), (373, Some(373)));
    }
}
