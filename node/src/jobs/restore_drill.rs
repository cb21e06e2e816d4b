//! Periodically verifies that the latest backup can be restored.

use std::time::Duration;

use raft_store_core::Freshness;
use woad_identity::cluster_settings::{find_due_drill, save_drill_result};

use super::{Job, JobContext};

/// The job that runs restore drills when they are due.
#[derive(Default)]
pub(super) struct RestoreDrillJob;

impl Job for RestoreDrillJob {
    const NAME: &'static str = "restore_drill";
    const INTERVAL: Duration = Duration::from_secs(5);

    async fn run_round(&mut self, ctx: &JobContext) {
        let Some(backups) = ctx.backups.as_ref().filter(|backups| backups.has_verified_backup()) else { return };
        let view_result = ctx.store().view(&ctx.request(), Freshness::Local, |view| find_due_drill(view)).await;
        let Ok(due_drill) = view_result else { return ctx.record_failure() };
        let Some(schedule) = due_drill.value else { return };
        if ctx.read_and_permit_send(|_| Ok(())).await.is_err() {
            return ctx.record_failure();
        }
        tracing::info!(place = schedule.to, "starting a restore drill");
        let Some(outcome) = backups.run_drill(&schedule).await else { return };
        let name = &outcome.backup;
        let failure = &outcome.error;
        if failure.is_empty() {
            tracing::info!(backup = name, "the latest backup was restored in a drill, and all checks passed");
        } else {
            tracing::warn!(backup = name, error = failure, place = schedule.to, "a restore drill failed; will retry");
        }
        let caller = ctx.caller();
        let recorded = ctx
            .store()
            .transact(&ctx.request(), |tx| save_drill_result(tx, &schedule.to, name, failure, &caller))
            .await;
        if recorded.is_ok() && failure.is_empty() { ctx.record_success() } else { ctx.record_failure() }
    }
}
