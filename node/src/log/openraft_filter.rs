//! Keeps a normal shutdown of Raft from being logged as an error.
//!
//! openraft logs an error for each request or heartbeat that is in flight when it stops, even if the stop was requested. When it
//! stops because of a failure, it logs the cause in other lines, which are kept.

use std::fmt;

use tracing::field::Field;
use tracing::{Event, Level, Subscriber};
use tracing_subscriber::Layer;
use tracing_subscriber::layer::Context;

/// Drops openraft's errors that only report that Raft has stopped.
pub(super) struct RaftShutdownFilter;

impl<S: Subscriber> Layer<S> for RaftShutdownFilter {
    fn event_enabled(&self, event: &Event<'_>, _: Context<'_, S>) -> bool {
        let metadata = event.metadata();
        if *metadata.level() != Level::ERROR || !metadata.target().starts_with("openraft") {
            return true;
        }
        let mut is_expected = false;
        event.record(&mut |field: &Field, value: &dyn fmt::Debug| {
            is_expected |= field.name() == "message" && is_shutdown_message(&format!("{value:?}"));
        });
        !is_expected
    }
}

/// The messages are in openraft's `raft/raft_inner.rs`, `raft/stream_append.rs` and `core/heartbeat/worker.rs`.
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

    fn is_logged(emit: impl FnOnce()) -> bool {
        let mut file = tempfile::tempfile().unwrap();
        let subscriber = tracing_subscriber::fmt().with_writer(file.try_clone().unwrap()).finish();
        tracing::subscriber::with_default(subscriber.with(RaftShutdownFilter), emit);
        let mut log = String::new();
        file.rewind().unwrap();
        file.read_to_string(&mut log).unwrap();
        !log.is_empty()
    }

    #[test]
    fn a_requested_stop_is_no_error_but_a_failure_is() {
        for (message, expected) in [
            ("stream_append: RaftCore stopped: raft stopped", false),
            ("failed to send RaftMsg to RaftCore: Vote, error: raft stopped", false),
            ("failed to receive from RaftCore: None", false),
            ("HeartbeatWorker(id=1, target=2) failed to send Progress to RaftCore; when:(send)", false),
            ("stream_append: RaftCore stopped: panicked", true),
            ("failed to send RaftMsg to RaftCore: Vote, error: when Write Logs: No space left on device", true),
            ("RaftCore::main error: when Write Logs: No space left on device", true),
            ("recv_msg: response dropped without a reply while RaftCore is running", true),
        ] {
            assert_eq!(is_logged(|| tracing::error!(target: "openraft::raft", "{message}")), expected, "{message}");
        }
        assert!(is_logged(|| tracing::error!(target: "raft_store", "the write failed: raft stopped")));
    }
}
