//! Removes every trace of users who are being erased.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use raft_store_core::{AuditChain, StoreError, Tx, TxDecision, View};
use tokio::time::Instant;
use woad_http::idempotency::IdempotencyRecords;
use woad_identity::events::audit::archive::OpenedPart;
use woad_identity::lifecycle::erasure::{self, ErasedUsers, ErasureScan, ScanOutcome, StepOutcome};
use woad_identity::{RealmId, UserId};

use super::archive_access::ARCHIVE_RETRY_DELAY;
use super::{JobContext, RealmJob};
use crate::audit_archive::ArchiveError;

/// The number of idempotency keys that one scan reads.
const KEYS_PER_SCAN: usize = 1_000;

/// The job that carries out erasures.
#[derive(Default)]
pub(super) struct ErasureJob {
    /// The erasures that wait for the audit archive, by pseudonym.
    stalled: BTreeMap<UserId, StalledErasure>,
}

/// An erasure whose scan is at an archived part that could not be read or written.
struct StalledErasure {
    scan: ErasureScan,
    failure: String,
    retry_at: Instant,
}

impl RealmJob for ErasureJob {
    const NAME: &'static str = "erasures";
    // The requester of an erasure is waiting for the report.
    const INTERVAL: Duration = Duration::from_secs(1);

    async fn run_round(&mut self, ctx: &JobContext, realm: &RealmId) -> Result<(), StoreError> {
        let in_progress = ctx.read(|view| erasure::list_in_progress_in_realm(view, realm)).await?;
        self.stalled.retain(|pseudonym, _| in_progress.iter().any(|key| key.1 == *pseudonym));
        for user_key in in_progress {
            if self.stalled.get(&user_key.1).is_some_and(|stalled| Instant::now() < stalled.retry_at) {
                continue;
            }
            let stalled = self.stalled.remove(&user_key.1);
            let mut scan = stalled.map_or_else(|| ErasureScan::new(user_key.clone()), |stalled| stalled.scan);
            let Err(error) = erase_user(ctx, &user_key, &mut scan).await else { continue };
            tracing::warn!(%error, realm = %user_key.0, person = %user_key.1, "an erasure was interrupted; will retry");
            ctx.record_failure();
            // After a failure of the store, the scan may be past a step that was not applied.
            if !matches!(error, ArchiveError::Store(_)) {
                let failure = format!("an erasure cannot be completed: {error}");
                let retry_at = Instant::now() + ARCHIVE_RETRY_DELAY;
                self.stalled.insert(user_key.1, StalledErasure { scan, failure, retry_at });
            }
        }
        let failure = self.stalled.values().next().map(|stalled| stalled.failure.as_str());
        ctx.report_archive_failure(&AuditChain::Realm(realm.to_string()), failure).await
    }
}

/// Removes one user's traces until none is left or this node loses leadership. The next leader then starts over.
async fn erase_user(
    ctx: &JobContext,
    user_key: &(RealmId, UserId),
    erasure_scan: &mut ErasureScan,
) -> Result<(), ArchiveError> {
    delete_idempotency_keys(ctx, user_key).await?;
    let request = ctx.request();
    let caller = ctx.caller();
    while !ctx.is_cancelled() {
        let step = match ctx.scan_step(|view| erasure_scan.scan_next(view)).await? {
            ScanOutcome::Found(step) => step,
            ScanOutcome::ArchivedPart(part) => {
                redact_part(ctx, user_key, erasure_scan, &part).await?;
                continue;
            }
            ScanOutcome::Continue => continue,
            ScanOutcome::Finished => return Ok(()),
        };
        loop {
            let applied =
                ctx.store().transact(&request, |tx| erasure::apply_step(tx, user_key, &step, &caller)).await?;
            ctx.record_success();
            if applied.value == StepOutcome::Next || ctx.is_cancelled() {
                break;
            }
        }
    }
    Ok(())
}

/// Examines an archived part, and rewrites it if it mentions the user. The scan then checks the part again.
async fn redact_part(
    ctx: &JobContext,
    user_key: &(RealmId, UserId),
    erasure_scan: &mut ErasureScan,
    part: &OpenedPart,
) -> Result<(), ArchiveError> {
    let _slot = ctx.reserve_part_slot().await;
    let mut content = ctx.download_part(part).await?;
    let redactions = ctx.scan_step(|view| erasure_scan.examine_part(view, &content)).await?;
    let count = redactions.len();
    if count == 0 {
        return Ok(());
    }
    for (number, body) in redactions {
        content.redact(number, body);
    }
    let uploaded = ctx.upload_part(&part.chain, part.row.clone(), Arc::new(content)).await?;
    let rewrite = |tx: &mut Tx<'_>| erasure::apply_part_rewrite(tx, user_key, part, &uploaded, count);
    ctx.store().transact(&ctx.request(), rewrite).await?;
    ctx.record_success();
    Ok(())
}

/// Deletes the idempotency key of the request that created the account, which holds the user's ID for a day. The domain
/// layer does not know about these keys.
async fn delete_idempotency_keys(ctx: &JobContext, user_key: &(RealmId, UserId)) -> Result<(), StoreError> {
    let store = ctx.store();
    let request = ctx.request();
    let realm = user_key.0.to_string();
    let erased = ctx.read(|view| view.get::<ErasedUsers>(user_key)).await?;
    let traces = erased.and_then(|erased| erased.row.traces);
    let Some(id) = traces.and_then(|traces| traces.id.try_into().ok()).map(UserId) else { return Ok(()) };
    let created_id = id.to_string();
    let mut after = None;
    loop {
        let scan = |view: &View<'_>| view.scan::<IdempotencyRecords>(&realm, after.as_ref(), KEYS_PER_SCAN);
        let keys = ctx.scan_step(scan).await?;
        for key in keys.iter().filter(|key| key.row.created_id == created_id) {
            store.transact(&request, |tx| tx.delete::<IdempotencyRecords>(&key.key).map(TxDecision::Commit)).await?;
        }
        match keys.last().filter(|_| keys.len() == KEYS_PER_SCAN) {
            Some(last) => after = Some(last.key.clone()),
            None => return Ok(()),
        }
    }
}

#[cfg(test)]
mod tests {
    use raft_store_core::Timestamp;
    use raft_store_core::memory::MemoryStore;
    use woad_http::idempotency::IdempotencyRecord;
    use woad_identity::lifecycle::erasure::{ErasedUser, UserTraces};
    use woad_identity::users::user::{User, Users};

    use super::*;

    #[tokio::test]
    async fn erasure_completes_in_one_round_even_when_two_nodes_run_it() {
        let memory = MemoryStore::new(Timestamp(1_000), woad_http::tables());
        let realm = RealmId::parse("vo").unwrap();
        let deleted_id = UserId([1; 16]);
        let called = UserId([2; 16]);
        memory
            .run(|tx| {
                // Status 3: being deleted.
                tx.put::<Users>((realm.clone(), deleted_id), User { status: 3, ..User::default() })?.unwrap();
                let traces = Some(UserTraces { id: deleted_id.0.to_vec(), ..UserTraces::default() });
                tx.put::<ErasedUsers>((realm.clone(), called), ErasedUser { traces, ..ErasedUser::default() })?
                    .unwrap();
                for (key, created_id) in [(1, deleted_id), (2, called)] {
                    let record = IdempotencyRecord {
                        created_id: created_id.to_string(),
                        expires_ms: u64::MAX,
                        ..IdempotencyRecord::default()
                    };
                    tx.put::<IdempotencyRecords>((realm.to_string(), [key; 32]), record)?.unwrap();
                }
                Ok(TxDecision::Commit(()))
            })
            .unwrap();
        let ctx = JobContext::for_test(&memory, ErasureJob::NAME);
        let other = JobContext::for_test(&memory, ErasureJob::NAME);
        let mut first_job = ErasureJob::default();
        let mut second_job = ErasureJob::default();
        let results = tokio::join!(first_job.run_round(&ctx, &realm), second_job.run_round(&other, &realm));
        assert_eq!(results, (Ok(()), Ok(())));
        let final_state = memory.with_view(|view| {
            let erased = view.get::<ErasedUsers>(&(realm.clone(), called))?.unwrap().row;
            let keys = view.scan::<IdempotencyRecords>(&realm.to_string(), None, 9)?.len();
            Ok((
                view.get::<Users>(&(realm.clone(), deleted_id))?.is_some(),
                erased.traces.is_some(),
                erased.done_ms,
                keys,
            ))
        });
        assert_eq!(final_state.unwrap(), (false, false, 1_000, 1));
        assert_eq!(ctx.metrics.steps(ErasureJob::NAME, "failed"), 0);
    }
}
