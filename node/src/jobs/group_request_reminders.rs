//! Reminds approvers of requests to join a group that have been pending for days.

use std::time::Duration;

use raft_store_core::StoreError;
use tokio::time::Instant;
use woad_enrolment::group_request::{self, ReminderScan};
use woad_identity::events::outbox::{self, Priority};
use woad_identity::realms::realm;
use woad_identity::{RealmId, RequestId};

use super::{JobContext, RealmJob};

/// The interval between scans of all pending requests.
const SCAN_INTERVAL: Duration = Duration::from_secs(3_600);

/// The job that sends reminders about pending group requests.
#[derive(Default)]
pub(super) struct GroupRequestReminderJob {
    /// When the last scan ended; `None` if it must be repeated.
    last_scan: Option<Instant>,
    /// Whether work is waiting for room in the outbox.
    is_held: bool,
}

impl RealmJob for GroupRequestReminderJob {
    const NAME: &'static str = "group_requests";
    // Also the time before a full outbox is tried again.
    const INTERVAL: Duration = Duration::from_secs(60);

    async fn run_round(&mut self, ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
        let can_resume = self.is_held && has_room(ctx, realm).await?;
        if !can_resume && self.last_scan.is_some_and(|last| last.elapsed() < SCAN_INTERVAL) {
            return Ok(());
        }
        self.last_scan = None;
        self.is_held = false;
        let mut result = Ok(());
        for batch in find_batches(ctx, realm).await? {
            if ctx.is_cancelled() {
                return Ok(());
            }
            if !has_room(ctx, realm).await? {
                self.is_held = true;
                break;
            }
            // A batch that fails does not block the later ones.
            result = result.and(send_batch(ctx, realm, &batch).await);
        }
        self.last_scan = result.is_ok().then(Instant::now);
        ctx.report_backpressure(realm, self.is_held);
        result
    }
}

async fn has_room(ctx: &JobContext, realm: &RealmId) -> Result<bool, StoreError> {
    ctx.read(|view| outbox::has_room_for_email(view, realm, Priority::Bulk)).await
}

async fn find_batches(ctx: &JobContext, realm: &RealmId) -> Result<Vec<Vec<RequestId>>, StoreError> {
    let mut scan = ReminderScan::default();
    while !ctx.is_cancelled() {
        let has_more = ctx.scan_step(|view| match realm::get(view, realm)? {
            Some(stored) => scan.step(view, &stored),
            None => Ok(false),
        });
        if !has_more.await? {
            break;
        }
    }
    Ok(scan.into_batches())
}

async fn send_batch(ctx: &JobContext, realm: &RealmId, batch: &[RequestId]) -> Result<(), StoreError> {
    let Some(stored) = ctx.read(|view| realm::get(view, realm)).await? else { return Ok(()) };
    let Ok(random) = ctx.services.random() else {
        ctx.record_failure();
        return Ok(());
    };
    ctx.store().transact(&ctx.request(), |tx| group_request::send_reminders(tx, &stored, batch, random)).await?;
    ctx.record_success();
    Ok(())
}

#[cfg(test)]
mod tests {
    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{Timestamp, TxDecision};
    use woad_identity::GroupId;
    use woad_identity::lifecycle::group_request::{GroupRequest, GroupRequests, list_pending};
    use woad_identity::realms::realm::{Realm, Realms};

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn requests_for_deleted_groups_are_removed_once_an_hour() {
        let memory = MemoryStore::new(Timestamp(1_800_000_000_000), woad_identity::tables());
        let realm = RealmId::parse("vo").unwrap();
        memory.run(|tx| tx.put::<Realms>(realm.clone(), Realm::default()).map(TxDecision::Commit)).unwrap().unwrap();
        let add_requests = || {
            let put = memory.run(|tx| {
                for n in 0..120 {
                    let row = GroupRequest {
                        group: GroupId([9; 16]).0.to_vec(),
                        user: vec![n; 16],
                        state: 1,
                        ..GroupRequest::default()
                    };
                    tx.put::<GroupRequests>((realm.clone(), RequestId([n; 16])), row)?.unwrap();
                }
                Ok(TxDecision::Commit(()))
            });
            put.unwrap();
        };
        let count_pending = || memory.with_view(|view| list_pending(view, &realm)).unwrap().len();
        let ctx = JobContext::for_test(&memory, GroupRequestReminderJob::NAME);
        let mut job = GroupRequestReminderJob::default();
        add_requests();
        job.run_round(&ctx, &realm).await.unwrap();
        assert_eq!(count_pending(), 0);

        add_requests();
        job.run_round(&ctx, &realm).await.unwrap();
        assert_eq!(count_pending(), 120);
        tokio::time::sleep(SCAN_INTERVAL).await;
        job.run_round(&ctx, &realm).await.unwrap();
        assert_eq!(count_pending(), 0);
    }
}
