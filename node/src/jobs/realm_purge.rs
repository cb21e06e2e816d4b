//! Removes the data of deleted realms whose recovery period has ended.

use std::collections::BTreeMap;
use std::time::Duration;

use raft_store_core::{Freshness, Read as _, StoreError, StoreRequest, View};
use tokio::time::timeout;
use tokio_util::sync::CancellationToken;
use woad_http::Services;
use woad_http::idempotency::IdempotencyRecords;
use woad_identity::RealmId;
use woad_identity::realms::realm::{self, RealmPurgeProgress};
use woad_identity::realms::realm_data::{DeleteRecordsFn, RemovalCursor, delete_records};

use super::{Job, JobContext};

/// The maximum number of steps for each realm in one round. The next round also finds the realms that have become due.
const MAX_STEPS_PER_ROUND: usize = 1000;
/// The interval at which a node discards its counts of deleted realms. It must be well below [`realm::SETTLE_MS`].
const DISCARD_INTERVAL: Duration = Duration::from_secs(10);
/// The tables outside `woad-identity` that hold records of realms. A restore also clears them, because a stored response
/// would describe a change that the restore undoes.
pub(super) const OTHER_TABLES: &[DeleteRecordsFn] = &[delete_records::<IdempotencyRecords>];

/// The job that purges deleted realms. Several realms take turns, one step each.
#[derive(Default)]
pub(super) struct RealmPurgeJob {
    /// The position of each purge that this leader has worked on.
    cursors: BTreeMap<RealmId, RemovalCursor>,
}

impl Job for RealmPurgeJob {
    const NAME: &'static str = "realm_purge";
    const INTERVAL: Duration = Duration::from_secs(2);

    async fn run_round(&mut self, ctx: &JobContext) {
        let list_due = |view: &View<'_>| {
            let deleted = realm::list_deleted(view)?.into_iter();
            let due = deleted.filter(|stored| stored.row.deletion.is_some_and(|state| state.is_step_due(view.now())));
            Ok(due.map(|stored| stored.key).collect::<Vec<RealmId>>())
        };
        let Ok(mut due) = ctx.read(list_due).await else { return ctx.record_failure() };
        self.cursors.retain(|id, _| due.contains(id));
        for _ in 0..MAX_STEPS_PER_ROUND {
            for id in std::mem::take(&mut due) {
                if ctx.is_cancelled() {
                    return;
                }
                if self.take_turn(ctx, &id).await {
                    due.push(id);
                }
            }
        }
    }
}

impl RealmPurgeJob {
    /// Runs one step, and returns whether the realm has another turn in this round.
    async fn take_turn(&mut self, ctx: &JobContext, id: &RealmId) -> bool {
        let cursor = self.cursors.get(id).cloned().unwrap_or_default();
        match run_step(ctx, id, &cursor).await {
            Ok(RealmPurgeProgress::More(next)) => {
                ctx.record_success();
                self.cursors.insert(id.clone(), next);
                return true;
            }
            Ok(RealmPurgeProgress::Done) => {
                ctx.record_success();
                tracing::info!(realm = %id, "a deleted realm was purged");
            }
            Ok(RealmPurgeProgress::NotDue) => {}
            Err(error) => {
                ctx.record_failure();
                tracing::warn!(%error, realm = %id, "a step of a realm's purge failed; will retry");
            }
        }
        false
    }
}

async fn run_step(ctx: &JobContext, id: &RealmId, cursor: &RemovalCursor) -> Result<RealmPurgeProgress, StoreError> {
    let (request, caller) = (ctx.request(), ctx.caller());
    let step = ctx.store().transact(&request, |tx| realm::purge_step(tx, id, cursor, OTHER_TABLES, &caller));
    Ok(step.await?.value)
}

/// Discards this node's unwritten usage counts of realms that are deleted or being restored, until `stop` is cancelled.
/// They are buffered for up to an hour, and could otherwise be written into a new realm with the same ID.
pub(super) async fn discard_buffered_counts(services: Services, stop: CancellationToken) {
    while timeout(DISCARD_INTERVAL, stop.cancelled()).await.is_err() {
        let request = StoreRequest::new(RealmPurgeJob::NAME);
        let deleted = services.store.view(&request, Freshness::Local, |view| realm::list_out_of_service(view)).await;
        for stored in deleted.map_or_default(|response| response.value) {
            services.stats.discard(&stored.key);
            services.tokens_by_client.discard(&stored.key);
        }
    }
}

#[cfg(test)]
mod tests {
    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{Timestamp, Tx, TxDecision};
    use woad_http::idempotency::IdempotencyRecord;
    use woad_identity::Caller;
    use woad_identity::realms::realm::{Realm, Realms};

    use super::*;

    #[tokio::test]
    async fn realms_are_purged_with_their_idempotency_records_when_their_period_ends() {
        let memory = MemoryStore::new(Timestamp(1_000), woad_http::tables());
        for (name, keep_seconds) in [("a", 60), ("ab", 3_600), ("b", 60)] {
            let id = RealmId::parse(name).unwrap();
            let add = |tx: &mut Tx<'_>| {
                tx.put::<Realms>(id.clone(), Realm { issuer: name.to_owned(), ..Realm::default() })?.unwrap();
                let record = IdempotencyRecord { expires_ms: 10_000_000, ..IdempotencyRecord::default() };
                tx.put::<IdempotencyRecords>((name.to_owned(), [0; 32]), record)?.unwrap();
                Ok(TxDecision::Commit(()))
            };
            memory.run(add).unwrap();
            memory.run(|tx| realm::delete(tx, &id, keep_seconds, &Caller::system())).unwrap().unwrap();
        }
        let count_remaining = || {
            let count = |view: &View<'_>| {
                Ok((realm::list_deleted(view)?.len(), view.scan::<IdempotencyRecords>(&(), None, 10)?.len()))
            };
            memory.with_view(count).unwrap()
        };
        let ctx = JobContext::for_test(&memory, RealmPurgeJob::NAME);
        let mut job = RealmPurgeJob::default();
        job.run_round(&ctx).await;
        assert_eq!(count_remaining(), (3, 3));
        memory.set_now(Timestamp(61_000));
        job.run_round(&ctx).await;
        assert_eq!(count_remaining(), (1, 1));
        assert_eq!(ctx.metrics.steps(RealmPurgeJob::NAME, "failed"), 0);
    }
}
