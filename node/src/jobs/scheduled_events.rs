//! Writes the events for access that starts or expires at a set time: see [`woad_identity::events::schedule`].

use std::collections::BTreeMap;
use std::time::Duration;

use raft_store_core::{Freshness, StoreError};
use woad_http::WorkPacer;
use woad_identity::events::schedule::ScheduleCursor;
use woad_identity::realms::realm;
use woad_identity::{Caller, RealmId};

use super::{Job, JobContext};

/// The maximum number of steps for one realm before the next realm's turn.
const MAX_STEPS_PER_TURN: usize = 64;

/// The job that writes scheduled events, with its progress in each realm.
#[derive(Default)]
pub(super) struct ScheduledEventsJob(BTreeMap<RealmId, ScheduleCursor>);

impl Job for ScheduledEventsJob {
    const NAME: &'static str = "schedule";
    const INTERVAL: Duration = Duration::from_secs(1);

    async fn run_round(&mut self, ctx: &JobContext) {
        let Ok(realms) = ctx.store().view(&ctx.request(), Freshness::Local, |view| realm::list(view)).await else {
            return ctx.record_failure();
        };
        for realm in realms.value.into_iter().map(|realm| realm.key) {
            if let Err(error) = advance(ctx, &realm, self.0.entry(realm.clone()).or_default()).await {
                tracing::warn!(%error, %realm, "failed to write the events for start and end times; will retry");
                ctx.record_failure();
            }
        }
    }
}

async fn advance(ctx: &JobContext, realm: &RealmId, cursor: &mut ScheduleCursor) -> Result<(), StoreError> {
    let mut pace = WorkPacer::default();
    let caller = Caller::job(ScheduledEventsJob::NAME);
    for _ in 0..MAX_STEPS_PER_TURN {
        if ctx.is_cancelled()
            || !ctx.store().view(&ctx.request(), Freshness::Local, |view| cursor.has_work(view, realm)).await?.value
        {
            break;
        }
        *cursor = ctx.store().transact(&ctx.request(), |tx| cursor.step(tx, realm, &caller)).await?.value;
        ctx.record_success();
        pace.pause().await;
    }
    Ok(())
}
