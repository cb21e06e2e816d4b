//! Purges a deleted realm: removes all its data in bounded steps, and its record last.

use raft_store_core::{AbortError, AuditChain, Marker, MarkerId, Read as _, StoredRecord, Timestamp, Tx, TxDecision};
use serde_json::{Value, json};

use super::deletion::{RealmDeletionError, put_deletion};
use super::record::{RealmDeletion, RealmSettings, Realms};
use crate::access::Caller;
use crate::events::event;
use crate::ids::RealmId;
use crate::realms::realm_data::{self, DeleteRecordsFn, RealmDataPart, RemovalCursor};
use crate::{TxResult, fail, tables, text};

/// The time after a deletion during which nothing is removed. Requests that were in progress end within it, and every
/// node discards what it has buffered for the realm, so nothing is written behind the purge.
pub const SETTLE_MS: u64 = 30_000;
/// How long after its purge time a realm is reported if it still exists.
const OVERDUE_MS: u64 = 6 * 60 * 60 * 1000;

/// A marker that exists once any realm has been purged, so that a new realm's ID may have been used before.
#[derive(Clone, Copy, Debug)]
pub(super) struct AnyRealmPurged;

impl Marker for AnyRealmPurged {
    type Key = ();
    const ID: MarkerId = tables::ANY_REALM_PURGED;
}

impl RealmDeletion {
    /// Returns whether [`purge_step`] has work to do.
    #[must_use]
    pub const fn is_step_due(&self, now: Timestamp) -> bool {
        now.0 >= if self.is_purging { self.deleted_ms.saturating_add(SETTLE_MS) } else { self.purge_ms }
    }

    /// Returns whether the purge should have finished long ago.
    #[must_use]
    pub const fn is_overdue(&self, now: Timestamp) -> bool {
        now.0 >= self.purge_ms.saturating_add(OVERDUE_MS)
    }
}

/// The result of one step of a purge.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum RealmPurgeProgress {
    /// Nothing was written: the realm is not deleted, no longer exists, or its next step is not due.
    NotDue,
    /// The step was written. The next one should start at this cursor.
    More(RemovalCursor),
    /// The realm is gone.
    Done,
}

/// Begins the purge of a deleted realm now, unless it has begun already. The realm can no longer be recovered.
///
/// # Errors
/// Returns [`RealmDeletionError`] as the inner error, in which case nothing is written.
pub fn begin_purge(
    tx: &mut Tx<'_>,
    id: &RealmId,
    caller: &Caller,
) -> TxResult<StoredRecord<Realms>, RealmDeletionError> {
    caller.require_operator()?;
    let Some(stored) = tx.get::<Realms>(id)? else { return fail(RealmDeletionError::NotFound) };
    match stored.row.deletion {
        _ if stored.row.is_restoring() => fail(RealmDeletionError::Restoring),
        None => fail(RealmDeletionError::NotDeleted),
        Some(deletion) if deletion.is_purging => Ok(TxDecision::NoWrite(Ok(stored))),
        Some(deletion) => Ok(TxDecision::Commit(Ok(mark_purging(tx, stored, deletion, caller)?))),
    }
}

/// Marks the realm, and keeps the head of its audit chain in the cluster's, so that an export can still be verified.
fn mark_purging(
    tx: &mut Tx<'_>,
    stored: StoredRecord<Realms>,
    deletion: RealmDeletion,
    caller: &Caller,
) -> Result<StoredRecord<Realms>, AbortError> {
    let head = tx.unguarded().audit_head(stored.key.as_str())?;
    let changes = json!({ "issuer": stored.row.issuer, "events": head.count, "head": text::hex(head.digest) });
    event::record(tx, &AuditChain::Cluster, "realm.purge", stored.key.as_str(), changes, caller)?;
    let purge_ms = tx.now().0;
    put_deletion(tx, stored, Some(RealmDeletion { purge_ms, is_purging: true, ..deletion }))
}

/// Runs the next step of a realm's purge, if one is due. `other_tables` are the tables of other crates that hold
/// records of realms.
///
/// # Errors
/// When the caller is not an operator, or storage fails.
pub fn purge_step(
    tx: &mut Tx<'_>,
    id: &RealmId,
    cursor: &RemovalCursor,
    other_tables: &[DeleteRecordsFn],
    caller: &Caller,
) -> Result<TxDecision<RealmPurgeProgress>, AbortError> {
    caller.require_operator()?;
    // This read guards the step against a recovery, and against a new realm with the same ID.
    let stored = tx.get::<Realms>(id)?.filter(|stored| !stored.row.is_restoring());
    let due = stored.as_ref().and_then(|stored| stored.row.deletion).filter(|deletion| deletion.is_step_due(tx.now()));
    let (Some(stored), Some(deletion)) = (stored, due) else {
        return Ok(TxDecision::NoWrite(RealmPurgeProgress::NotDue));
    };
    if !deletion.is_purging {
        mark_purging(tx, stored, deletion, caller)?;
        return Ok(TxDecision::Commit(RealmPurgeProgress::More(RemovalCursor::default())));
    }
    if let Some(next) = realm_data::remove_next(tx, id, &RealmDataPart::all(other_tables), cursor)? {
        return Ok(TxDecision::Commit(RealmPurgeProgress::More(next)));
    }
    tx.delete::<Realms>(id)?;
    tx.forget_set::<RealmSettings>(id)?;
    tx.touch::<AnyRealmPurged>(&());
    event::record(tx, &AuditChain::Cluster, "realm.purged", id.as_str(), Value::Null, caller)?;
    Ok(TxDecision::Commit(RealmPurgeProgress::Done))
}
