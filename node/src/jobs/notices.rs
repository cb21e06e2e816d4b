//! Notifies users by email of changes to their accounts and clients.

use std::time::Duration;

use raft_store_core::{Freshness, StoreError};
use woad_enrolment::notice;
use woad_identity::outbox::{self, Priority};
use woad_identity::{RealmId, realm};

use super::realm_steps::{self, Progress};
use super::{Job, Work};

/// The job that queues notification emails.
#[derive(Default)]
pub(super) struct Notices;

impl Job for Notices {
    const NAME: &'static str = "notices";
    const EVERY: Duration = Duration::from_secs(2);

    async fn round(&mut self, work: &Work) {
        realm_steps::run(work, |realm| step(work, realm)).await;
    }
}

async fn step(work: &Work, realm: RealmId) -> Result<Progress, StoreError> {
    let request = work.request();
    let due = work.store().view(&request, Freshness::Local, |view| {
        let Some(stored) = realm::get(view, &realm)? else { return Ok(None) };
        let Some(due) = notice::due(view, &stored)? else { return Ok(None) };
        Ok(Some((due, outbox::has_room_for_email(view, &realm, Priority::Notice)?)))
    });
    let Some((due, has_room)) = due.await?.answer else { return Ok(Progress::Idle) };
    if !has_room {
        return Ok(Progress::Held);
    }
    let Ok(random) = work.services.random() else { return Ok(Progress::Idle) };
    let told = work.store().transact(&request, |tx| notice::tell(tx, &realm, &due, random)).await?;
    Ok(Progress::from_accepted(told.answer))
}
