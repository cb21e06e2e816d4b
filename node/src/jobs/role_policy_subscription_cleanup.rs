//! Removes the remaining records of deleted roles, policy sets and subscriptions: see [`woad_authorization::sweep`].

use std::time::Duration;

use raft_store_core::StoreError;
use woad_authorization::sweep::{DefinitionEpochs, SweepCursor};
use woad_identity::RealmId;

use super::{JobContext, RealmJob};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::role_remains";

/// The job that removes these leftover records. It skips its first round, because a new leader has more urgent work and
/// the records are harmless.
#[derive(Default)]
pub(super) struct CleanupJob {
    has_waited: bool,
    /// The epochs at the start of the last sweep that finished.
    swept: Option<DefinitionEpochs>,
}

impl RealmJob for CleanupJob {
    const NAME: &'static str = "role-remains";
    const INTERVAL: Duration = Duration::from_secs(3600);

    async fn run_round(&mut self, ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
        if std::mem::replace(&mut self.has_waited, true)
            && let Err(error) = sweep_realm(ctx, realm, &mut self.swept).await
        {
            // The runner would retry within seconds, and read all the records again each time.
            tracing::warn!(target: LOG_TARGET, %error, %realm, "failed to remove the remaining records of deleted roles; will retry");
            ctx.record_failure();
        }
        Ok(())
    }
}

async fn sweep_realm(
    ctx: &JobContext,
    realm: &RealmId,
    swept: &mut Option<DefinitionEpochs>,
) -> Result<(), StoreError> {
    let (first, epochs) = ctx.read(|view| SweepCursor::start(view, realm, *swept)).await?;
    let mut next = Some(first);
    while let Some(cursor) = next {
        if ctx.is_cancelled() {
            return Ok(());
        }
        let page = ctx.scan_step(|view| cursor.examine(view, realm)).await?;
        next = if page.has_obsolete_records() {
            ctx.store().transact(&ctx.request(), |tx| cursor.step(tx, realm)).await?.value
        } else {
            page.next
        };
    }
    *swept = epochs;
    ctx.record_success();
    Ok(())
}
