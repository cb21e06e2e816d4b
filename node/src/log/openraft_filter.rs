//! Drops the openraft log lines that would bury the useful ones.
//!
//! openraft logs an error for each request or heartbeat that is in flight when it stops, even if the stop was
//! requested. When it stops because of a failure, it logs the cause in other lines, which are kept. It also logs a
//! warning for each attempt to reach a follower that is down, many times a second.

use std::collections::VecDeque;
use std::fmt;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use tracing::field::Field;
use tracing::{Event, Level, Subscriber};
use tracing_subscriber::Layer;
use tracing_subscriber::layer::Context;

/// An identical warning is logged at most once in this time.
const REPEAT_INTERVAL: Duration = Duration::from_secs(10);
/// The number of warnings that are remembered. Each follower that is down causes a few.
const MAX_RECENT: usize = 64;

/// Drops openraft's repeated warnings, and its errors that only report that Raft has stopped.
#[derive(Default)]
pub(super) struct OpenraftFilter {
    /// The recently logged warnings, oldest first.
    recent_warnings: Mutex<VecDeque<(Instant, String)>>,
}

impl OpenraftFilter {
    /// Returns whether a warning was not logged recently, and if so records it as logged now.
    fn admit_warning(&self, message: String, now: Instant) -> bool {
        let mut recent = self.recent_warnings.lock();
        recent.retain(|(logged, _)| now.saturating_duration_since(*logged) < REPEAT_INTERVAL);
        if recent.iter().any(|(_, logged)| *logged == message) {
            return false;
        }
        if recent.len() == MAX_RECENT {
            recent.pop_front();
        }
        recent.push_back((now, message));
        true
    }
}

impl<S: Subscriber> Layer<S> for OpenraftFilter {
    fn event_enabled(&self, event: &Event<'_>, _: Context<'_, S>) -> bool {
        if !event.metadata().target().starts_with("openraft") {
            return true;
        }
        match *event.metadata().level() {
            Level::ERROR => !is_shutdown_message(&event_message(event)),
            Level::WARN => self.admit_warning(event_message(event), Instant::now()),
            _ => true,
        }
    }
}

fn event_message(event: &Event<'_>) -> String {
    let mut message = String::new();
    event.record(&mut |field: &Field, value: &dyn fmt::Debug| {
        if field.name() == "message" {
            message = format!("{value:?}");
        }
    });
    message
}

/// Returns whether a message only reports that Raft has stopped. The messages are in openraft's `raft/raft_inner.rs`,
/// `raft/stream_append.rs` and `core/heartbeat/worker.rs`.
fn is_shutdown_message(message: &str) -> bool {
    // `Fatal::Stopped`, as opposed to a storage error or a panic.
    message.ends_with(": raft stopped")
        // Follows a line with the cause.
        || message.starts_with("failed to receive from RaftCore")
        // A heartbeat was answered after Raft had stopped.
        || message.contains(" to RaftCore; when:")
}

#[cfg(test)]
mod tests {
    use std::io::{Read as _, Seek as _};

    use tracing_subscriber::layer::SubscriberExt as _;

    use super::*;

    fn lines_logged(emit: impl FnOnce()) -> usize {
        let mut file = tempfile::tempfile().unwrap();
        let subscriber = tracing_subscriber::fmt().with_writer(file.try_clone().unwrap()).finish();
        tracing::subscriber::with_default(subscriber.with(OpenraftFilter::default()), emit);
        let mut log = String::new();
        file.rewind().unwrap();
        file.read_to_string(&mut log).unwrap();
        log.lines().count()
    }

    #[test]
    fn shutdown_errors_are_dropped_but_failures_are_kept() {
        for (message, expected) in [
            ("stream_append: RaftCore stopped: raft stopped", 0),
            ("failed to send RaftMsg to RaftCore: Vote, error: raft stopped", 0),
            ("failed to receive from RaftCore: None", 0),
            ("HeartbeatWorker(id=1, target=2) failed to send Progress to RaftCore; when:(send)", 0),
            ("stream_append: RaftCore stopped: panicked", 1),
            ("failed to send RaftMsg to RaftCore: Vote, error: when Write Logs: No space left on device", 1),
            ("RaftCore::main error: when Write Logs: No space left on device", 1),
            ("recv_msg: response dropped without a reply while RaftCore is running", 1),
        ] {
            assert_eq!(lines_logged(|| tracing::error!(target: "openraft::raft", "{message}")), expected, "{message}");
        }
        assert_eq!(lines_logged(|| tracing::error!(target: "raft_store", "the write failed: raft stopped")), 1);
    }

    #[test]
    fn only_identical_warnings_of_openraft_are_dropped() {
        let nodes = [2, 3, 2, 3, 2];
        let warn_by_openraft = |node| tracing::warn!(target: "openraft::replication", "node {node} is unreachable");
        let warn_by_store = |node| tracing::warn!(target: "raft_store", "node {node} is unreachable");
        assert_eq!(lines_logged(|| nodes.into_iter().for_each(warn_by_openraft)), 2);
        assert_eq!(lines_logged(|| nodes.into_iter().for_each(warn_by_store)), 5);
    }

    #[test]
    fn persistent_warning_is_logged_again_after_the_interval() {
        let filter = OpenraftFilter::default();
        let start = Instant::now();
        let admit = |seconds| filter.admit_warning("unreachable".to_owned(), start + Duration::from_secs(seconds));
        assert_eq!([0, 9, 10, 19, 20].map(admit), [true, false, true, false, true]);
    }
}
