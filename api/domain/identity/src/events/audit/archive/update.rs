//! Replaces and removes parts. Their previous objects stay at the target for as long as a backup may need them.

use raft_store_core::{AbortError, AuditChain, Read as _, SealedValue, Timestamp, Tx, TxDecision, View};

use super::lookup::{OpenedPart, find_part, find_part_after, list_pending_erasures};
use super::record::{Archive, ArchivedPart, ArchivedParts, PartFilter, PartFilters, PendingErasures, event_key};
use super::unused;
use crate::events::audit::retention::retention_cutoff;

/// The maximum number of pending erasures that one transaction removes.
const ERASURES_PER_STEP: usize = 256;

/// A part whose object was written and read back, but is not recorded yet.
#[derive(Clone, Debug)]
pub struct UploadedPart {
    /// The part, with its new object and key.
    pub part: OpenedPart,
    /// The filter of its content.
    pub filter: Vec<u8>,
    /// The cluster time before the upload began.
    pub started_at: Timestamp,
}

/// Writes the records of a part. Returns `false`, and writes nothing, if its object may be deleted as unused.
pub(super) fn store_part(tx: &mut Tx<'_>, uploaded: &UploadedPart) -> Result<bool, AbortError> {
    let part = &uploaded.part;
    if !unused::can_be_recorded(tx, &part.row.object, uploaded.started_at)? {
        return Ok(false);
    }
    let key = event_key(&part.chain, part.row.last_event);
    let SealedValue(sealed_key) = tx.seal::<ArchivedParts>(&key, part.key.as_slice())?;
    // Cannot fail with `DuplicateKeyError`: the tables have no unique index.
    let _ = tx.put::<ArchivedParts>(key.clone(), ArchivedPart { sealed_key, ..part.row.clone() })?;
    let _ = tx.put::<PartFilters>(key, PartFilter { bits: uploaded.filter.clone() })?;
    Ok(true)
}

fn delete_pending_erasures(tx: &mut Tx<'_>, chain: &AuditChain, numbers: &[u64]) -> Result<(), AbortError> {
    let mut numbers = numbers.iter().take(ERASURES_PER_STEP);
    numbers.try_for_each(|number| tx.delete::<PendingErasures>(&event_key(chain, *number)).map(drop))
}

/// Replaces a part with one that was made from its content, and so discards its key. Returns `false`, and writes
/// nothing, if the part was replaced or removed in the meantime.
///
/// # Errors
/// When storage fails, or the node is sealed.
pub fn replace_part(
    tx: &mut Tx<'_>,
    old: &OpenedPart,
    uploaded: &UploadedPart,
) -> Result<TxDecision<bool>, AbortError> {
    let chain = &old.chain;
    let stored = tx.get::<ArchivedParts>(&event_key(chain, old.row.last_event))?;
    if stored.is_none_or(|stored| stored.row.object != old.row.object) || !store_part(tx, uploaded)? {
        return Ok(TxDecision::NoWrite(false));
    }
    delete_pending_erasures(tx, chain, &old.pending_erasures)?;
    let archive = Archive::load(tx, chain)?;
    let bytes = archive.bytes.saturating_sub(old.row.bytes) + uploaded.part.row.bytes;
    Archive { bytes, ..archive }.store(tx, chain)?;
    Ok(TxDecision::Commit(true))
}

/// Returns a chain's oldest part if all its events are before `cutoff`.
pub(super) fn find_expired_part(
    view: &View<'_>,
    chain: &AuditChain,
    cutoff: Option<Timestamp>,
) -> Result<Option<ArchivedPart>, AbortError> {
    let Some(cutoff) = cutoff else { return Ok(None) };
    Ok(find_part_after(view, chain, 0)?.filter(|part| part.last_ms < cutoff.0))
}

/// Removes a chain's oldest part if it is past the retention. Returns whether there was anything to do.
///
/// # Errors
/// When storage fails.
pub fn remove_expired_part(tx: &mut Tx<'_>, chain: &AuditChain) -> Result<TxDecision<bool>, AbortError> {
    let archive = Archive::load(tx, chain)?;
    let Some(part) = find_expired_part(tx.unguarded(), chain, retention_cutoff(tx, chain)?)? else {
        return Ok(TxDecision::NoWrite(false));
    };
    let pending = list_pending_erasures(tx.unguarded(), chain, &part)?;
    delete_pending_erasures(tx, chain, &pending)?;
    if pending.len() <= ERASURES_PER_STEP {
        let key = event_key(chain, part.last_event);
        tx.delete::<ArchivedParts>(&key)?;
        tx.delete::<PartFilters>(&key)?;
        let (parts, bytes) = (archive.parts.saturating_sub(1), archive.bytes.saturating_sub(part.bytes));
        Archive { parts, bytes, ..archive }.store(tx, chain)?;
    }
    Ok(TxDecision::Commit(true))
}

/// Hides the body of an event if it is archived, until the leader has rewritten its part.
pub(in crate::events::audit) fn note_erasure(
    tx: &mut Tx<'_>,
    chain: &AuditChain,
    number: u64,
) -> Result<(), AbortError> {
    let archive = Archive::load(tx, chain)?;
    if archive.parts > 0 && find_part(tx.unguarded(), chain, number)?.is_some() {
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<PendingErasures>(event_key(chain, number), ())?;
        archive.store(tx, chain)?;
    }
    Ok(())
}
