//! Runs the steps of a job that queues emails for a realm.

use raft_store_core::StoreError;
use woad_identity::RealmId;

use super::JobContext;

/// The result of one step.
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

/// Runs steps until nothing is due or the outbox is full, and reports whether the job is held back.
pub(super) async fn run<Step: Future<Output = Result<StepProgress, StoreError>>>(
    ctx: &JobContext,
    realm: &RealmId,
    step: impl Fn() -> Step,
) -> Result<(), StoreError> {
    while !ctx.is_cancelled() {
        let progress = step().await?;
        if progress != StepProgress::Advanced {
            ctx.report_backpressure(realm, progress == StepProgress::OutboxFull);
            break;
        }
        ctx.record_success();
    }
    Ok(())
}
