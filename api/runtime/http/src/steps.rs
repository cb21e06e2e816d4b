//! Long work in short views, with pauses between them: whoever goes through 10⁵ people must not hold up tokens.

use std::time::Duration;

use raft_store_core::{Freshness, Request, Store, StoreError, View};
use tokio::time::{Instant, sleep};
use woad_identity::step::{self, Stop};

/// Timers know nothing shorter.
const SHORTEST_PAUSE: Duration = Duration::from_millis(1);

/// Keeps work to half of one processor.
#[derive(Debug)]
pub struct Pace(Instant);

impl Default for Pace {
    fn default() -> Self {
        Self(Instant::now())
    }
}

impl Pace {
    /// Rests for as long as the work since the last rest has taken, up to 50 ms: what took longer was waiting.
    pub async fn rest(&mut self) {
        let worked = self.0.elapsed();
        if worked >= SHORTEST_PAUSE {
            sleep(worked.min(SHORTEST_PAUSE * 50)).await;
            self.0 = Instant::now();
        }
    }
}

/// Takes steps for as long as they say that there is more, and for `longest` at most. Each sees this node's newest state, which is
/// never older than what the request has read before.
///
/// # Errors
/// The answer with which a step stopped, or the store's failure as the protocol's error.
pub async fn in_steps<E: From<StoreError> + Send>(
    store: &Store,
    request: &Request,
    longest: Duration,
    mut step: impl FnMut(&View<'_>) -> Result<bool, Stop<E>> + Send,
) -> Result<(), E> {
    let (began, mut pace) = (Instant::now(), Pace::default());
    loop {
        // Each has a deadline of its own.
        let request = Request::new(&*request.id);
        let more = store.view(&request, Freshness::Local, |view| step::answered(step(view))).await?.answer?;
        if !more || began.elapsed() >= longest {
            return Ok(());
        }
        pace.rest().await;
    }
}
