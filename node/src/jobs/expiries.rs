//! Writes the events for accounts and memberships that reach their end time: see [`woad_identity::expiry`].

use std::collections::BTreeMap;
use std::time::Duration;

use raft_store_core::{Freshness, StoreError};
use woad_http::Pace;
use woad_identity::expiry::ExpiryCursor;
use woad_identity::{Caller, RealmId, realm};

use super::{Job, Work};

/// Steps for one realm before the next one's turn.
const STEPS_AT_ONCE: usize = 64;

/// The job's progress in each realm.
#[derive(Default)]
pub(super) struct Expiries(BTreeMap<RealmId, ExpiryCursor>);

impl Job for Expiries {
    const NAME: &'static str = "expiries";
    const EVERY: Duration = Duration::from_secs(1);

    async fn round(&mut self, work: &Work) {
        let Ok(realms) = work.store().view(&work.request(), Freshness::Local, |view| realm::list(view)).await else {
            return work.failed();
        };
        for realm in realms.answer.into_iter().map(|realm| realm.key) {
            if let Err(error) = advance(work, &realm, self.0.entry(realm.clone()).or_default()).await {
                tracing::warn!(%error, %realm, "the events for expired accounts and memberships were not written; the job will try again");
                work.failed();
            }
        }
    }
}

async fn advance(work: &Work, realm: &RealmId, cursor: &mut ExpiryCursor) -> Result<(), StoreError> {
    let (mut pace, caller) = (Pace::default(), Caller::job(Expiries::NAME));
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
