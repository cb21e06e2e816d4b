//! Periodically verifies that the latest backup can be restored.

use std::time::Duration;

use raft_store_core::Freshness;
use woad_identity::settings::{drill_due, note_drill};

use super::{Job, Work};

/// The job that runs restore drills when they are due.
#[derive(Default)]
pub(super) struct RestoreDrill;

impl Job for RestoreDrill {
    const NAME: &'static str = "restore_drill";
    const EVERY: Duration = Duration::from_secs(5);

    async fn round(&mut self, work: &Work) {
        let Some(backups) = work.backups.as_ref().filter(|backups| backups.has_whole_backup()) else { return };
        let found = work.store().view(&work.request(), Freshness::Local, |view| drill_due(view)).await;
        let Ok(found) = found else { return work.failed() };
        let Some(schedule) = found.answer else { return };
        if work.confirm(|_| Ok(())).await.is_err() {
            return work.failed();
        }
        tracing::info!(place = schedule.to, "starting a restore drill");
        let Some(outcome) = backups.drill(&schedule).await else { return };
        let (name, fault) = (&outcome.backup, &outcome.fault);
        if fault.is_empty() {
            tracing::info!(backup = name, "the latest backup was restored in a drill, and all checks passed");
        } else {
            tracing::warn!(
                backup = name,
                error = fault,
                place = schedule.to,
                "a restore drill failed; will retry"
            );
        }
        let by = work.caller();
        let noted = work.store().transact(&work.request(), |tx| note_drill(tx, &schedule.to, name, fault, &by)).await;
        if noted.is_ok() && fault.is_empty() { work.done() } else { work.failed() }
    }
}
