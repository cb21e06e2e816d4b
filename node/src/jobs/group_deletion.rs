//! Removes the remaining records of deleted groups.

use std::time::Duration;

use raft_store_core::{Freshness, StoreError, View};
use woad_identity::users::group;
use woad_identity::users::user::PurgeProgress;
use woad_identity::{GroupId, RealmId};

use super::{Job, JobContext};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::group_remains";

/// The maximum number of steps for one group before the next group's turn.
const MAX_STEPS_PER_TURN: usize = 64;
const MAX_GROUPS_PER_ROUND: usize = 100;

/// The job that purges the records of deleted groups.
#[derive(Default)]
pub(super) struct GroupDeletionJob;

impl Job for GroupDeletionJob {
    const NAME: &'static str = "group_deletion";
    const INTERVAL: Duration = Duration::from_secs(2);

    async fn run_round(&mut self, ctx: &JobContext) {
        let list_pending = |view: &View<'_>| group::list_being_removed(view, MAX_GROUPS_PER_ROUND);
        let groups = ctx.store().view(&ctx.request(), Freshness::Local, list_pending).await;
        let Ok(groups) = groups else { return ctx.record_failure() };
        for (realm, id) in groups.value {
            for _ in 0..MAX_STEPS_PER_TURN {
                if ctx.is_cancelled() {
                    return;
                }
                match run_step(ctx, &realm, id).await {
                    Ok(progress) => {
                        ctx.record_success();
                        if progress == PurgeProgress::Done {
                            break;
                        }
                    }
                    Err(error) => {
                        tracing::warn!(target: LOG_TARGET, %error, %realm, group_id = %id, "a deletion step failed; will retry");
                        return ctx.record_failure();
                    }
                }
            }
        }
    }
}

async fn run_step(ctx: &JobContext, realm: &RealmId, id: GroupId) -> Result<PurgeProgress, StoreError> {
    Ok(ctx.store().transact(&ctx.request(), |tx| group::purge_step(tx, realm, id)).await?.value)
}
