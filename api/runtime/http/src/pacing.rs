//! Splits long work into short views with pauses between them, so that iterating over 10⁵ users does not delay token
//! requests.

use std::time::Duration;

use raft_store_core::{Freshness, Store, StoreError, StoreRequest, View};
use tokio::time::{Instant, sleep};
use woad_identity::transaction_step::{self, HandlerError};

/// The resolution of the timers.
const MIN_PAUSE: Duration = Duration::from_millis(1);

/// Limits work to half of one CPU.
#[derive(Debug)]
pub struct WorkPacer(Instant);

impl Default for WorkPacer {
    fn default() -> Self {
        Self(Instant::now())
    }
}

impl WorkPacer {
    /// Sleeps for as long as the work since the last pause took, up to 50 ms. Anything longer was spent waiting, not
    /// working.
    pub async fn pause(&mut self) {
        let work_duration = self.0.elapsed();
        if work_duration >= MIN_PAUSE {
            sleep(work_duration.min(MIN_PAUSE * 50)).await;
            self.0 = Instant::now();
        }
    }
}

/// Runs `step` repeatedly while it reports more work, for at most `max_duration`. Each step sees this node's newest
/// state, which is never older than what the request has already read.
///
/// # Errors
/// The error returned by a step, or the store's failure converted to the protocol's error.
pub async fn run_in_steps<E: From<StoreError> + Send>(
    store: &Store,
    request: &StoreRequest,
    max_duration: Duration,
    mut step: impl FnMut(&View<'_>) -> Result<bool, HandlerError<E>> + Send,
) -> Result<(), E> {
    let started = Instant::now();
    let mut pacer = WorkPacer::default();
    loop {
        // Each step gets its own deadline.
        let request = StoreRequest::new(&*request.id);
        let has_more =
            store.view(&request, Freshness::Local, |view| transaction_step::split_abort(step(view))).await?.value?;
        if !has_more || started.elapsed() >= max_duration {
            return Ok(());
        }
        pacer.pause().await;
    }
}
