//! Sends requests at a fixed rate.

use std::future::Future;
use std::sync::Arc;
use std::time::{Duration, Instant};

use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::task::JoinSet;
use tokio::time::{Interval, MissedTickBehavior, interval};

/// Maximum number of in-flight requests per stream: two seconds' worth. Beyond that the stream falls behind, which
/// shows in its rate. Both streams to a node, including connections still being opened, stay below the node's
/// connection limit per IP address.
const MAX_IN_FLIGHT: usize = 256;

/// Paces a stream of requests at a fixed rate per second.
pub(super) struct RequestPacer {
    ticker: Interval,
    deadline: Instant,
    permits: Arc<Semaphore>,
    in_flight: JoinSet<()>,
}

/// Permission to start one request.
pub(super) struct RequestSlot {
    /// The time at which the request was scheduled.
    pub(super) due: Instant,
    permit: OwnedSemaphorePermit,
}

impl RequestPacer {
    /// Creates a pacer that starts now and stops at `deadline`.
    pub(super) fn new(per_second: u32, deadline: Instant) -> Self {
        let mut ticker = interval(Duration::from_secs(1) / per_second.max(1));
        // Requests that became due while the stream was blocked are sent immediately.
        ticker.set_missed_tick_behavior(MissedTickBehavior::Burst);
        Self { ticker, deadline, permits: Arc::new(Semaphore::new(MAX_IN_FLIGHT)), in_flight: JoinSet::new() }
    }

    /// Waits until the next request is due. Returns `None` after the deadline.
    pub(super) async fn next_slot(&mut self) -> Option<RequestSlot> {
        let due_at = self.ticker.tick().await.into_std();
        let permit = Arc::clone(&self.permits).acquire_owned().await.ok()?;
        while self.in_flight.try_join_next().is_some() {}
        (Instant::now() < self.deadline).then_some(RequestSlot { due: due_at, permit })
    }

    /// Starts a request.
    pub(super) fn spawn(&mut self, slot: RequestSlot, request: impl Future<Output = ()> + Send + 'static) {
        self.in_flight.spawn(async move {
            request.await;
            drop(slot.permit);
        });
    }

    /// Waits for all in-flight requests to complete.
    pub(super) async fn join(mut self) {
        while self.in_flight.join_next().await.is_some() {}
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn slow_response_does_not_slow_the_stream() {
        let mut pacer = RequestPacer::new(100, Instant::now() + Duration::from_millis(300));
        let mut sent = 0;
        while let Some(slot) = pacer.next_slot().await {
            sent += 1;
            pacer.spawn(slot, tokio::time::sleep(Duration::from_millis(200)));
        }
        pacer.join().await;
        assert!(sent > 20, "{sent} requests");
    }
}
