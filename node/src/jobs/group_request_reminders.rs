//! Reminds approvers of requests to join a group that have been pending for days.

use std::time::Duration;

use raft_store_core::{Freshness, StoreError};
use woad_enrolment::group_request;
use woad_identity::RealmId;
use woad_identity::events::outbox::{self, Priority};
use woad_identity::realms::realm;

use super::realm_steps::{self, StepProgress};
use super::{Job, JobContext};

/// The job that sends reminders about pending group requests.
#[derive(Default)]
pub(super) struct GroupRequestReminderJob;

impl Job for GroupRequestReminderJob {
    const NAME: &'static str = "group_requests";
    const INTERVAL: Duration = Duration::from_secs(60);

    async fn run_round(&mut self, ctx: &JobContext) {
        realm_steps::run(ctx, |realm| run_step(ctx, realm)).await;
    }
}

async fn run_step(ctx: &JobContext, realm: RealmId) -> Result<StepProgress, StoreError> {
    let request = ctx.request();
    let result = ctx.store().view(&request, Freshness::Local, |view| {
        let Some(stored) = realm::get(view, &realm)? else { return Ok(None) };
        let due_requests = group_request::list_due(view, &stored)?;
        if due_requests.is_empty() {
            return Ok(None);
        }
        Ok(Some((stored, due_requests, outbox::has_room_for_email(view, &realm, Priority::Bulk)?)))
    });
    let Some((stored, due_requests, has_room)) = result.await?.value else { return Ok(StepProgress::Idle) };
    if !has_room {
        return Ok(StepProgress::OutboxFull);
    }
    let Ok(random) = ctx.services.random() else { return Ok(StepProgress::Idle) };
    ctx.store().transact(&request, |tx| group_request::send_reminders(tx, &stored, &due_requests, random)).await?;
    Ok(StepProgress::Advanced)
}

#[cfg(test)]
mod tests {
    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{Timestamp, TxDecision};
    use woad_identity::lifecycle::group_request::{self, GroupRequest};
    use woad_identity::realms::realm::{Realm, Realms};
    use woad_identity::{GroupId, RequestId};

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn requests_for_deleted_groups_are_removed() {
        let memory = MemoryStore::new(Timestamp(1_800_000_000_000), woad_identity::tables());
        let realm = RealmId::parse("vo").unwrap();
        let put = memory.run(|tx| {
            tx.put::<Realms>(realm.clone(), Realm::default())?.unwrap();
            for n in 0..120 {
                let row = GroupRequest {
                    group: GroupId([9; 16]).0.to_vec(),
                    user: vec![n; 16],
                    state: 1,
                    ..GroupRequest::default()
                };
                tx.put::<group_request::GroupRequests>((realm.clone(), RequestId([n; 16])), row)?.unwrap();
            }
            Ok(TxDecision::Commit(()))
        });
        put.unwrap();
        GroupRequestReminderJob.run_round(&JobContext::for_test(&memory, GroupRequestReminderJob::NAME)).await;
        assert!(memory.with_view(|view| group_request::list_pending(view, &realm)).unwrap().is_empty());
    }
}
