//! Reminds approvers of requests to join a group that have been pending for days.

use std::time::Duration;

use raft_store_core::{Freshness, StoreError};
use woad_enrolment::group_request;
use woad_identity::outbox::{self, Priority};
use woad_identity::{RealmId, realm};

use super::realm_steps::{self, Progress};
use super::{Job, Work};

/// The job that sends reminders about pending group requests.
#[derive(Default)]
pub(super) struct GroupRequests;

impl Job for GroupRequests {
    const NAME: &'static str = "group_requests";
    const EVERY: Duration = Duration::from_secs(60);

    async fn round(&mut self, work: &Work) {
        realm_steps::run(work, |realm| step(work, realm)).await;
    }
}

async fn step(work: &Work, realm: RealmId) -> Result<Progress, StoreError> {
    let request = work.request();
    let found = work.store().view(&request, Freshness::Local, |view| {
        let Some(stored) = realm::get(view, &realm)? else { return Ok(None) };
        let due = group_request::due(view, &stored)?;
        if due.is_empty() {
            return Ok(None);
        }
        Ok(Some((stored, due, outbox::has_room_for_email(view, &realm, Priority::Bulk)?)))
    });
    let Some((stored, due, has_room)) = found.await?.answer else { return Ok(Progress::Idle) };
    if !has_room {
        return Ok(Progress::Held);
    }
    let Ok(random) = work.services.random() else { return Ok(Progress::Idle) };
    work.store().transact(&request, |tx| group_request::remind(tx, &stored, &due, random)).await?;
    Ok(Progress::Advanced)
}

#[cfg(test)]
mod tests {
    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{Timestamp, TxDecision};
    use woad_identity::group_request::{self as requests, GroupRequest};
    use woad_identity::realm::{Realm, Realms};
    use woad_identity::{GroupId, RequestId};

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn requests_for_groups_that_are_gone_are_removed() {
        let memory = MemoryStore::new(Timestamp(1_800_000_000_000), woad_identity::tables());
        let realm = RealmId::parse("vo").unwrap();
        let put = memory.run(|tx| {
            tx.put::<Realms>(realm.clone(), Realm::default())?.unwrap();
            for n in 0..120 {
                let row = GroupRequest {
                    group: GroupId([9; 16]).0.to_vec(),
                    person: vec![n; 16],
                    state: 1,
                    ..GroupRequest::default()
                };
                tx.put::<requests::GroupRequests>((realm.clone(), RequestId([n; 16])), row)?.unwrap();
            }
            Ok(TxDecision::Commit(()))
        });
        put.unwrap();
        GroupRequests.round(&Work::on(&memory, GroupRequests::NAME)).await;
        assert!(memory.look(|view| requests::pending(view, &realm)).unwrap().is_empty());
    }
}
