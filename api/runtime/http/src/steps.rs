//! Splits long work into short views with pauses between them, so that iterating over 10⁵ users does not delay token
//! requests.

use std::time::Duration;

use raft_store_core::{Freshness, Request, Store, StoreError, View};
use tokio::time::{Instant, sleep};
use woad_identity::step::{self, Stop};

/// The resolution of the timers.
const SHORTEST_PAUSE: Duration = Duration::from_millis(1);

/// Limits work to half of one CPU.
#[derive(Debug)]
pub struct Pace(Instant);

impl Default for Pace {
    fn default() -> Self {
        Self(Instant::now())
    }
}

impl Pace {
    /// Sleeps for as long as the work since the last pause took, up to 50 ms. Anything longer was spent waiting, not
    /// working.
    pub async fn rest(&mut self) {
        let worked = self.0.elapsed();
        if worked >= SHORTEST_PAUSE {
            sleep(worked.min(SHORTEST_PAUSE * 50)).await;
            self.0 = Instant::now();
        }
    }
}

/// Runs `step` repeatedly while it reports more work, for at most `longest`. Each step sees this node's newest state,
/// which is never older than what the request has already read.
///
/// # Errors
/// The error returned by a step, or the store's failure converted to the protocol's error.
pub async fn in_steps<E: From<StoreError> + Send>(
    store: &Store,
    request: &Request,
    longest: Duration,
    mut step: impl FnMut(&View<'_>) -> Result<bool, Stop<E>> + Send,
) -> Result<(), E> {
    let (began, mut pace) = (Instant::now(), Pace::default());
    loop {
        // Each step gets its own deadline.
        let request = Request::new(&*request.id);
        let more = store.view(&request, Freshness::Local, |view| step::answered(step(view))).await?.answer?;
        if !more || began.elapsed() >= longest {
            return Ok(());
        }
        pace.rest().await;
    }
}
