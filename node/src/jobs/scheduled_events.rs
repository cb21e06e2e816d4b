//! Writes the events for access that starts or expires at a set time: see [`woad_identity::schedule`].

use std::collections::BTreeMap;
use std::time::Duration;

use raft_store_core::{Freshness, StoreError};
use woad_http::Pace;
use woad_identity::schedule::ScheduleCursor;
use woad_identity::{Caller, RealmId, realm};

use super::{Job, Work};

/// The maximum number of steps for one realm before the next realm's turn.
const STEPS_AT_ONCE: usize = 64;

/// The job that writes scheduled events, with its progress in each realm.
#[derive(Default)]
pub(super) struct ScheduledEvents(BTreeMap<RealmId, ScheduleCursor>);

impl Job for ScheduledEvents {
    const NAME: &'static str = "schedule";
    const EVERY: Duration = Duration::from_secs(1);

    async fn round(&mut self, work: &Work) {
        let Ok(realms) = work.store().view(&work.request(), Freshness::Local, |view| realm::list(view)).await else {
            return work.failed();
        };
        for realm in realms.answer.into_iter().map(|realm| realm.key) {
            if let Err(error) = advance(work, &realm, self.0.entry(realm.clone()).or_default()).await {
                tracing::warn!(%error, %realm, "failed to write the events for start and end times; will retry");
                work.failed();
            }
        }
    }
}

async fn advance(work: &Work, realm: &RealmId, cursor: &mut ScheduleCursor) -> Result<(), StoreError> {
    let (mut pace, caller) = (Pace::default(), Caller::job(ScheduledEvents::NAME));
    for _ in 0..STEPS_AT_ONCE {
        if work.is_over()
            || !work.store().view(&work.request(), Freshness::Local, |view| cursor.has_work(view, realm)).await?.answer
        {
            break;
        }
        *cursor = work.store().transact(&work.request(), |tx| cursor.step(tx, realm, &caller)).await?.answer;
        work.done();
        pace.rest().await;
    }
    Ok(())
}
