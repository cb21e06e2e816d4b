//! Tracks the objects that no part refers to: those of replaced and removed parts, and of interrupted uploads.
//!
//! Such an object gets a record, and no upload can be recorded under its name from then on. It may be deleted once no
//! backup is older than that record.

use raft_store_core::{AbortError, Read, Revision, Timestamp, Tx, TxDecision, View};

use super::record::{ArchivedParts, UnusedObject, UnusedObjects};

/// The longest time between the start of an upload and the transaction that records it.
const MAX_UPLOAD_MS: u64 = 60 * 60 * 1000;

/// Returns whether an object that was uploaded from `started_at` on may become a part.
pub(super) fn can_be_recorded(read: &dyn Read, object: &str, started_at: Timestamp) -> Result<bool, AbortError> {
    Ok(read.now() < started_at.plus_ms(MAX_UPLOAD_MS) && read.get::<UnusedObjects>(&object.to_owned())?.is_none())
}

/// Returns whether a part refers to an object. `part` is the chain name and the last event in the object's name.
///
/// # Errors
/// When storage fails.
pub fn is_object_in_use(read: &dyn Read, object: &str, part: Option<&(String, u64)>) -> Result<bool, AbortError> {
    let stored = part.map(|key| read.get::<ArchivedParts>(key)).transpose()?.flatten();
    Ok(stored.is_some_and(|stored| stored.row.object == object))
}

/// Records whether an object is unused. If it was already known to be, returns the revision from which on no state
/// refers to it.
///
/// # Errors
/// When storage fails.
pub fn review_object(
    tx: &mut Tx<'_>,
    object: &str,
    part: Option<&(String, u64)>,
) -> Result<TxDecision<Option<Revision>>, AbortError> {
    let key = object.to_owned();
    match (is_object_in_use(tx, object, part)?, tx.get::<UnusedObjects>(&key)?) {
        (true, None) => Ok(TxDecision::NoWrite(None)),
        (false, Some(unused)) => Ok(TxDecision::NoWrite(Some(unused.revision))),
        // The part was restored from a backup.
        (true, Some(_)) => tx.delete::<UnusedObjects>(&key).map(|_| TxDecision::Commit(None)),
        (false, None) => {
            let found_ms = tx.now().0;
            // Cannot fail with `DuplicateKeyError`: the table has no unique index.
            let _ = tx.put::<UnusedObjects>(key, UnusedObject { found_ms })?;
            Ok(TxDecision::Commit(None))
        }
    }
}

/// Lists the names of the objects that are recorded as unused.
///
/// # Errors
/// When storage fails.
pub fn list_unused_objects(view: &View<'_>) -> Result<Vec<String>, AbortError> {
    Ok(view.scan::<UnusedObjects>(&(), None, usize::MAX)?.into_iter().map(|unused| unused.key).collect())
}

/// Removes the record of an object that no longer exists, unless its upload might still try to become a part.
///
/// # Errors
/// When storage fails.
pub fn forget_object(tx: &mut Tx<'_>, object: &str) -> Result<TxDecision<()>, AbortError> {
    let key = object.to_owned();
    let unused = tx.get::<UnusedObjects>(&key)?;
    if unused.is_none_or(|unused| tx.now().0 < unused.row.found_ms.saturating_add(2 * MAX_UPLOAD_MS)) {
        return Ok(TxDecision::NoWrite(()));
    }
    tx.delete::<UnusedObjects>(&key)?;
    Ok(TxDecision::Commit(()))
}
