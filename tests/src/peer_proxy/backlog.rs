//! Backlogs of responses, which build up on a connection until the test lets them drain.

use std::time::Duration;

use anyhow::Result;
use tokio::sync::mpsc;
use tokio::time::{Instant, sleep};

use super::ScheduledFrame;

/// The interval between checks of whether a backlog may drain.
const POLL_INTERVAL: Duration = Duration::from_millis(10);

/// The faults applied to the connections of one caller.
#[derive(Clone, Debug, Default)]
pub(super) struct CallerFaults {
    /// A connection's backlog starts with the first request that contains these bytes. If empty, no backlog starts.
    pub(super) backlog_marker: Vec<u8>,
    /// The time between two frames of a backlog; `None` while it is held.
    pub(super) drain_gap: Option<Duration>,
    pub(super) drops_requests: bool,
    /// The round-trip time to the caller, in addition to any delay of the whole proxy.
    pub(super) round_trip: Duration,
}

impl CallerFaults {
    pub(super) fn starts_backlog(&self, request: &[u8]) -> bool {
        let marker = &self.backlog_marker;
        !marker.is_empty() && request.windows(marker.len()).any(|window| window == marker)
    }
}

/// Forwards the frames of a backlog in order, as soon as `gap` returns the delay between two frames.
pub(super) async fn drain(
    mut frames: mpsc::Receiver<Vec<u8>>,
    to: mpsc::Sender<ScheduledFrame>,
    gap: impl Fn() -> Option<Duration>,
) -> Result<()> {
    while let Some(frame) = frames.recv().await {
        while gap().is_none() {
            sleep(POLL_INTERVAL).await;
        }
        sleep(gap().unwrap_or_default()).await;
        to.send((Instant::now(), frame)).await?;
    }
    Ok(())
}
