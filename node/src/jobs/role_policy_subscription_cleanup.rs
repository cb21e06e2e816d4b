//! Removes the remaining records of deleted roles, policy sets and subscriptions: see [`woad_authorization::sweep`].

use std::time::Duration;

use raft_store_core::{Freshness, StoreError};
use woad_authorization::sweep::SweepCursor;
use woad_http::WorkPacer;
use woad_identity::realms::realm;

use super::{Job, JobContext};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::role_remains";

/// The job that removes these leftover records. It skips its first round, because a new leader has more urgent work and
/// the records are harmless.
#[derive(Default)]
pub(super) struct CleanupJob {
    has_waited: bool,
}

impl Job for CleanupJob {
    const NAME: &'static str = "role-remains";
    const INTERVAL: Duration = Duration::from_secs(3600);

    async fn run_round(&mut self, ctx: &JobContext) {
        if std::mem::replace(&mut self.has_waited, true)
            && let Err(error) = sweep_realms(ctx).await
        {
            tracing::warn!(target: LOG_TARGET, %error, "failed to remove the remaining records of deleted roles; will retry");
            ctx.record_failure();
        }
    }
}

async fn sweep_realms(ctx: &JobContext) -> Result<(), StoreError> {
    let mut pace = WorkPacer::default();
    for realm in ctx.store().view(&ctx.request(), Freshness::Local, |view| realm::list(view)).await?.value {
        let mut next = Some(SweepCursor::default());
        while let Some(sweep) = next.filter(|_| !ctx.is_cancelled()) {
            next = ctx.store().transact(&ctx.request(), |tx| sweep.step(tx, &realm.key)).await?.value;
            pace.pause().await;
        }
        ctx.record_success();
    }
    Ok(())
}
