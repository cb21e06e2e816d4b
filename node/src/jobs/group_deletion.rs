//! Removes the remaining records of deleted groups.

use std::time::Duration;

use raft_store_core::StoreError;
use woad_identity::users::group;
use woad_identity::users::user::PurgeProgress;
use woad_identity::{GroupId, RealmId};

use super::store_errors::is_store_failure;
use super::{JobContext, RealmJob};

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::jobs::group_remains";

/// The maximum number of steps for one group before the next group's turn.
const MAX_STEPS_PER_TURN: usize = 64;

/// The job that purges the records of deleted groups.
#[derive(Default)]
pub(super) struct GroupDeletionJob;

impl RealmJob for GroupDeletionJob {
    const NAME: &'static str = "group_deletion";
    const INTERVAL: Duration = Duration::from_secs(2);

    async fn run_round(&mut self, ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
        for id in ctx.read(|view| group::list_being_removed(view, realm)).await? {
            for _ in 0..MAX_STEPS_PER_TURN {
                if ctx.is_cancelled() {
                    return Ok(());
                }
                match run_step(ctx, realm, id).await {
                    Ok(progress) => {
                        ctx.record_success();
                        if progress == PurgeProgress::Done {
                            break;
                        }
                    }
                    Err(error) if is_store_failure(&error) => return Err(error),
                    Err(error) => {
                        tracing::warn!(target: LOG_TARGET, %error, %realm, group_id = %id, "a deletion step failed; will retry");
                        ctx.record_failure();
                        break;
                    }
                }
            }
        }
        Ok(())
    }
}

async fn run_step(ctx: &JobContext, realm: &RealmId, id: GroupId) -> Result<PurgeProgress, StoreError> {
    Ok(ctx.store().transact(&ctx.request(), |tx| group::purge_step(tx, realm, id)).await?.value)
}
