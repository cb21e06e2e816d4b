//! Queues the back-channel logout messages that notify clients of terminated sessions.

use std::time::Duration;

use raft_store_core::{Freshness, StoreError};
use woad_identity::backchannel;

use super::{Job, Work};

/// The maximum number of users of one realm before the next realm's turn.
const USERS_AT_ONCE: usize = 16;

/// The job that queues back-channel logout messages.
#[derive(Default)]
pub(super) struct Logouts;

impl Job for Logouts {
    const NAME: &'static str = "logouts";
    const EVERY: Duration = Duration::from_millis(500);

    async fn round(&mut self, work: &Work) {
        while !work.is_over() {
            match step(work).await {
                Ok(true) => work.done(),
                Ok(false) => return,
                Err(error) => {
                    tracing::warn!(%error, "failed to notify clients of a sign-out; will retry");
                    return work.failed();
                }
            }
        }
    }
}

/// Runs one step. Returns whether it did any work, in which case there may be more.
async fn step(work: &Work) -> Result<bool, StoreError> {
    let due = work
        .store()
        .view(&work.request(), Freshness::Local, |view| backchannel::due(view, USERS_AT_ONCE))
        .await?
        .answer;
    for person in &due {
        let Ok(random) = work.services.random() else { return Ok(false) };
        work.store().transact(&work.request(), |tx| backchannel::tell(tx, person, random)).await?;
    }
    Ok(!due.is_empty())
}
