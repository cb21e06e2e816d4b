//! Runs a round of a job that queues emails realm by realm. A realm whose queue is full, or whose step fails, delays no
//! other realm.

use std::collections::BTreeSet;

use raft_store_core::{Freshness, StoreError};
use woad_identity::RealmId;
use woad_identity::realms::realm;

use super::JobContext;

/// The maximum number of steps for one realm before the next realm's turn.
const MAX_STEPS_PER_TURN: usize = 64;

/// The result of one step for one realm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum StepProgress {
    /// Nothing is due.
    Idle,
    /// Work was done, and there may be more.
    Advanced,
    /// Work is due, but the realm's outbox queue has no room for it.
    OutboxFull,
}

impl StepProgress {
    /// Converts the result of a transaction that returns whether the outbox accepted its emails.
    pub(super) const fn from_accepted(accepted: bool) -> Self {
        if accepted { Self::Advanced } else { Self::OutboxFull }
    }
}

/// Runs steps for each realm, and reports the realms for which the job is held back.
pub(super) async fn run<Step: Future<Output = Result<StepProgress, StoreError>>>(
    ctx: &JobContext,
    step: impl Fn(RealmId) -> Step,
) {
    let Ok(realms) = ctx.store().view(&ctx.request(), Freshness::Local, |view| realm::list(view)).await else {
        return ctx.record_failure();
    };
    let mut held_realms = BTreeSet::new();
    for realm in realms.value.into_iter().map(|realm| realm.key) {
        for _ in 0..MAX_STEPS_PER_TURN {
            if ctx.is_cancelled() {
                return;
            }
            match step(realm.clone()).await {
                Ok(StepProgress::Advanced) => {
                    ctx.record_success();
                    continue;
                }
                Ok(StepProgress::Idle) => {}
                Ok(StepProgress::OutboxFull) => drop(held_realms.insert(realm.clone())),
                Err(error) => {
                    tracing::warn!(%error, %realm, job = ctx.job, "a job failed to queue its emails; will retry");
                    ctx.record_failure();
                }
            }
            break;
        }
    }
    ctx.report_backpressure(held_realms);
}
