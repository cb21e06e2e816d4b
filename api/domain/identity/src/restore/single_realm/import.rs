//! The steps in which the leader replaces a realm's data with an upload.

use prost::Message as _;
use raft_store_core::audit::{ChainBase, ChainHead, StoredEvent};
use raft_store_core::limits::MAX_MUTATIONS;
use raft_store_core::{
    AbortError, AuditChain, EncodedEvent, MarkerId, Read as _, RemovalPosition, Revision, SealedValue, Timestamp, Tx,
    TxDecision, View,
};
use serde_json::Value;

use super::batch::{Batch, ItemKind, NumberedValue};
use super::record::{self, RealmRestore, RealmRestorePhase, RealmRestores, StagedBatches};
use super::rule::find_table;
use super::undone_events::{RestoredHistories, RestoredHistory};
use super::upload::cancel_restore;
use crate::access::Caller;
use crate::events::audit::{self, CheckpointAction, CheckpointTask};
use crate::events::event;
use crate::ids::RealmId;
use crate::realms::realm::{self, Realms, RestoreMark, RestoreStage, SETTLE_MS};
use crate::realms::realm_data::{self, DeleteRecordsFn, RealmDataPart, RemovalCursor};
use crate::restore::is_pre_restore;
use crate::tables::LIFECYCLES;
use crate::tokens::token;

/// A step imports no further item once the transaction has this many mutations, or this many items. The rest is room
/// for the index entries of one large record.
const STEP_SIZE: usize = MAX_MUTATIONS / 4;

/// The result of one step of a realm's restore.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RealmRestoreProgress {
    /// No step is due, or the import is blocked.
    NotDue,
    /// The step was written. The next one should start at this cursor.
    More(RemovalCursor),
    /// The realm is restored.
    Done,
}

fn is_step_due(row: &RealmRestore, now: Timestamp) -> bool {
    match row.phase() {
        RealmRestorePhase::Uploading => now.0 >= row.lease_ms,
        // Jobs and buffers of the old realm must not write into the new one.
        RealmRestorePhase::Removing => !row.replaces_realm || now.0 >= row.started_ms.saturating_add(SETTLE_MS),
        RealmRestorePhase::Importing | RealmRestorePhase::Cancelling => true,
        RealmRestorePhase::Completed | RealmRestorePhase::Cancelled => false,
    }
}

/// Lists the realms for which [`run_restore_step`] has work to do.
///
/// # Errors
/// When storage fails.
pub fn list_due_restores(view: &View<'_>) -> Result<Vec<RealmId>, AbortError> {
    let restores = view.scan::<RealmRestores>(&(), None, usize::MAX)?.into_iter();
    Ok(restores.filter(|stored| is_step_due(&stored.row, view.now())).map(|stored| stored.key).collect())
}

/// Runs the next step of a realm's restore, if one is due. `other_tables` are the tables of other crates whose
/// records the restore removes.
///
/// # Errors
/// When the caller is not an operator, or storage fails.
pub fn run_restore_step(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    cursor: &RemovalCursor,
    other_tables: &[DeleteRecordsFn],
    caller: &Caller,
) -> Result<TxDecision<RealmRestoreProgress>, AbortError> {
    // This read orders the steps, also those of a deposed leader.
    let Some(mut row) = record::get_restore(tx, realm, caller)?.filter(|row| is_step_due(row, tx.now())) else {
        return Ok(TxDecision::NoWrite(RealmRestoreProgress::NotDue));
    };
    let mut progress = RealmRestoreProgress::More(RemovalCursor::default());
    match row.phase() {
        RealmRestorePhase::Uploading => {
            let _ = cancel_restore(tx, realm, None, caller)?;
            return Ok(TxDecision::Commit(progress));
        }
        RealmRestorePhase::Removing => {
            let is_replaced = |number: usize| {
                LIFECYCLES.get(number).is_some_and(|table| table.transfer().placement().removes_old_records())
            };
            let audit_chain = (!row.replaces_realm).then_some(RealmDataPart::AuditChain);
            let parts: Vec<_> = RealmDataPart::records(is_replaced, other_tables).chain(audit_chain).collect();
            match realm_data::remove_next(tx, realm, &parts, cursor)? {
                Some(next) => progress = RealmRestoreProgress::More(next),
                None => row.set_phase(RealmRestorePhase::Importing),
            }
        }
        RealmRestorePhase::Importing if row.imported_batches < row.batches => {
            let before = row.clone();
            import_items(tx, realm, &mut row)?;
            if row == before {
                return Ok(TxDecision::NoWrite(RealmRestoreProgress::NotDue));
            }
        }
        // The batches of a cancelled upload, or of one that this restore has replaced. They take only a few steps.
        _ if tx.delete_next::<StagedBatches>(realm, &mut RemovalPosition::default())? > 0 => {}
        RealmRestorePhase::Importing => {
            complete(tx, realm, &row, caller)?;
            row = RealmRestore { phase: RealmRestorePhase::Completed.into(), ended_ms: tx.now().0, ..row };
            progress = RealmRestoreProgress::Done;
        }
        _ => row = RealmRestore { phase: RealmRestorePhase::Cancelled.into(), ended_ms: tx.now().0, ..row },
    }
    record::put(tx, realm, row)?;
    Ok(TxDecision::Commit(progress))
}

/// Imports the next items of the current batch, and advances the position in `row`.
fn import_items(tx: &mut Tx<'_>, realm: &RealmId, row: &mut RealmRestore) -> Result<(), AbortError> {
    let corrupt = || AbortError::corrupt("batch of a realm restore");
    let key = (realm.clone(), row.imported_batches);
    let staged = tx.get::<StagedBatches>(&key)?.ok_or_else(corrupt)?;
    let encoded = tx.unseal::<StagedBatches>(&key, &SealedValue(staged.row.sealed))?;
    let batch = Batch::decode(encoded.as_slice()).map_err(|_| corrupt())?;
    let imported = usize::try_from(row.imported_items).map_err(|_| corrupt())?;
    let mut has_markers = false;
    row.problem.clear();
    for (count, item) in batch.items.iter().skip(imported).enumerate() {
        let item = item.kind.as_ref().ok_or_else(corrupt)?;
        let is_marker = matches!(item, ItemKind::Marker(_));
        // A marker of this transaction would be newer than the revision to which a record is rebased, and revoke it.
        if count >= STEP_SIZE || tx.mutation_count() >= STEP_SIZE || (has_markers && !is_marker) {
            return Ok(());
        }
        has_markers |= is_marker;
        if let Err(problem) = import_item(tx, realm, item)? {
            row.problem = problem;
            return Ok(());
        }
        row.imported_items += 1;
    }
    tx.delete::<StagedBatches>(&key)?;
    row.imported_batches += 1;
    row.imported_items = 0;
    Ok(())
}

/// Writes one item. The inner error describes why it cannot be written yet.
fn import_item(tx: &mut Tx<'_>, realm: &RealmId, item: &ItemKind) -> Result<Result<(), String>, AbortError> {
    let corrupt = || AbortError::corrupt("item of a realm restore");
    let chain = || AuditChain::Realm(realm.to_string());
    match item {
        ItemKind::Marker(marker) => {
            tx.import_marker(MarkerId(marker.id.try_into().map_err(|_| corrupt())?), &marker.key)?;
        }
        ItemKind::Record(record) => return find_table(record.table).ok_or_else(corrupt)?.import(tx, record),
        ItemKind::AuditBase(NumberedValue { number, value }) => {
            // The source cluster's checkpoint could not be verified with this cluster's key.
            let head = ChainHead { count: *number, digest: value.as_slice().try_into().map_err(|_| corrupt())? };
            let task = CheckpointTask { chain: chain(), action: CheckpointAction::Checkpoint, head, due_at: tx.now() };
            let Some(Ok(checkpoint)) = audit::sign_head(tx, &task)? else {
                return Ok(Err("the cluster has not created its key for audit checkpoints yet".to_owned()));
            };
            tx.import_audit_base(&chain(), &ChainBase { head, checkpoint: checkpoint.into_bytes() })?;
        }
        ItemKind::AuditEvent(event) => {
            tx.import_audit_event(&chain(), &StoredEvent::parse(event.number, &event.value)?)?;
        }
        ItemKind::NewEvent(body) => tx.audit(&chain(), EncodedEvent(body.clone())),
    }
    Ok(Ok(()))
}

/// Puts the realm into service, unless it is restored as deleted.
fn complete(tx: &mut Tx<'_>, id: &RealmId, row: &RealmRestore, caller: &Caller) -> Result<(), AbortError> {
    let mut stored = tx.get::<Realms>(id)?.ok_or_else(|| AbortError::corrupt("realm of a restore"))?;
    let (last_event, restored_ms) = (tx.unguarded().audit_head(id.as_str())?.count, tx.now().0);
    stored.row.restore_mark = stored.row.restore_mark.map(|mark| RestoreMark { restored_ms, last_event, ..mark });
    realm::set_restore_stage(tx, stored, RestoreStage::None)?;
    if row.is_move {
        event::record(tx, &AuditChain::Realm(id.to_string()), "realm.move", id.as_str(), Value::Null, caller)?;
    } else {
        let last_undone_event = last_event.saturating_sub(row.new_events);
        let history = RestoredHistory { event_at_point: row.event_at_point, last_undone_event, restored_ms };
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<RestoredHistories>((id.clone(), last_event), history)?;
    }
    // The whole cluster was restored to a point within this restore, so the realm's later revocations are unknown.
    if is_pre_restore(tx, Revision(row.committed_revision))? {
        let _ = token::revoke_all(tx, id, &Caller::system())?;
        realm::delete_with_fresh_period(tx, id, caller)?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::super::testing::commit_in_place;
    use super::*;
    use crate::ids::{GroupId, UserId};
    use crate::restore::testing::fork_restore_point;
    use crate::testing::{TestRealm, root, vo};
    use crate::users::group::{Membership, Memberships};

    #[test]
    fn cost_of_removing_the_old_records_is_proportional_to_their_number() {
        let measure = |record_count: u128, keeps_cursor: bool| {
            let cluster = TestRealm::new();
            let point = fork_restore_point(&cluster);
            for number in 0..record_count {
                let key = (vo(), UserId(number.to_be_bytes()), GroupId([1; 16]));
                cluster.commit(|tx| tx.put::<Memberships>(key.clone(), Membership::default()).unwrap().unwrap());
            }
            commit_in_place(&point, &cluster, None);
            cluster.store.count_tombstones();
            let before = cluster.store.pairs_read();
            let mut progress = RealmRestoreProgress::More(RemovalCursor::default());
            while let RealmRestoreProgress::More(cursor) = progress {
                let cursor = if keeps_cursor { cursor } else { RemovalCursor::default() };
                progress = cluster.store.run(|tx| run_restore_step(tx, &vo(), &cursor, &[], &root())).unwrap();
            }
            assert_eq!(progress, RealmRestoreProgress::Done);
            cluster.store.pairs_read() - before
        };
        let (small, large) = (measure(512, true), measure(2048, true));
        assert!(large < 5 * small, "{small} reads for the small realm, {large} for four times its size");
        assert!(measure(2048, false) > 2 * large, "without the cursor, the steps read each other's tombstones");
    }
}
