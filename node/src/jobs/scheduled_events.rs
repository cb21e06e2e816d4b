//! Writes the events for access that starts or expires at a set time: see [`woad_identity::events::schedule`].

use std::time::Duration;

use raft_store_core::StoreError;
use woad_identity::RealmId;
use woad_identity::events::schedule::ScheduleCursor;

use super::{JobContext, RealmJob};

/// The maximum number of steps in one round, so that a steady stream of audit events is read in batches.
const MAX_STEPS_PER_ROUND: usize = 64;

/// The job that writes scheduled events, with its progress.
#[derive(Default)]
pub(super) struct ScheduledEventsJob(ScheduleCursor);

impl RealmJob for ScheduledEventsJob {
    const NAME: &'static str = "schedule";
    const INTERVAL: Duration = Duration::from_secs(1);

    async fn run_round(&mut self, ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
        for _ in 0..MAX_STEPS_PER_ROUND {
            let cursor = self.0;
            if ctx.is_cancelled() || !ctx.read(|view| cursor.has_work(view, realm)).await? {
                break;
            }
            let advanced = ctx.scan_step(|view| cursor.step_without_writing(view, realm)).await?;
            self.0 = if let Some(next) = advanced {
                next
            } else {
                let caller = ctx.caller();
                ctx.store().transact(&ctx.request(), |tx| cursor.step(tx, realm, &caller)).await?.value
            };
            ctx.record_success();
        }
        Ok(())
    }
}
