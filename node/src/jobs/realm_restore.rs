//! Replaces the data of realms whose restore was committed, and cancels restores whose command has gone silent.

use std::collections::BTreeMap;
use std::time::Duration;

use raft_store_core::StoreError;
use woad_identity::RealmId;
use woad_identity::realms::realm_data::RemovalCursor;
use woad_identity::restore::single_realm::{self, RealmRestoreProgress};

use super::realm_purge::OTHER_TABLES;
use super::{Job, JobContext};

/// The job that restores single realms. Several realms take turns, one step each.
#[derive(Default)]
pub(super) struct RealmRestoreJob;

impl Job for RealmRestoreJob {
    const NAME: &'static str = "realm_restore";
    const INTERVAL: Duration = Duration::from_secs(1);

    async fn run_round(&mut self, ctx: &JobContext) {
        let mut cursors = BTreeMap::<RealmId, RemovalCursor>::new();
        let mut has_progressed = true;
        while std::mem::take(&mut has_progressed) && !ctx.is_cancelled() {
            let Ok(due) = ctx.read(single_realm::list_due_restores).await else { return ctx.record_failure() };
            for realm in due {
                let cursor = cursors.entry(realm.clone()).or_default();
                match run_step(ctx, &realm, cursor).await {
                    Ok(RealmRestoreProgress::More(next)) => {
                        ctx.record_success();
                        *cursor = next;
                        has_progressed = true;
                    }
                    Ok(RealmRestoreProgress::Done) => {
                        ctx.record_success();
                        tracing::info!(%realm, "a realm was restored");
                    }
                    Ok(RealmRestoreProgress::NotDue) => {}
                    Err(error) => {
                        ctx.record_failure();
                        tracing::warn!(%error, %realm, "a step of a realm's restore failed; will retry");
                    }
                }
            }
        }
    }
}

async fn run_step(
    ctx: &JobContext,
    realm: &RealmId,
    cursor: &RemovalCursor,
) -> Result<RealmRestoreProgress, StoreError> {
    let (request, caller) = (ctx.request(), ctx.caller());
    let step =
        ctx.store().transact(&request, |tx| single_realm::run_restore_step(tx, realm, cursor, OTHER_TABLES, &caller));
    Ok(step.await?.value)
}
