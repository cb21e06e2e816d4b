//! Redacted copies of the audit events from which users were erased.
//!
//! The original bodies are erased from the chain, which can still be verified. The parts that concern other users are
//! stored beside it.

use raft_store_core::audit::StoredEvent;
use raft_store_core::{AbortError, AuditChain, ClusterLevel, Read, Table, TableId, Tx};

use super::{archive, index};
use crate::tables;

/// Redacted bodies, by chain name and event number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RedactedEvents;

/// An event's body without the users who were erased.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct RedactedEvent {
    /// JSON, in the same format as other bodies.
    #[prost(bytes = "vec", tag = "1")]
    pub body: Vec<u8>,
}

impl Table for RedactedEvents {
    type Key = (String, u64);
    type Row = RedactedEvent;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::EVENT_REMAINS;
    const NAME: &'static str = "remains of audit events";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
}

/// Fills in the redacted body of each event whose original was erased with a user. Its digest differs from
/// [`StoredEvent::body_digest`].
///
/// # Errors
/// When storage fails.
pub fn fill_redacted_bodies(read: &dyn Read, chain: &AuditChain, events: &mut [StoredEvent]) -> Result<(), AbortError> {
    if read.level() < RedactedEvents::SINCE {
        return Ok(());
    }
    for event in events.iter_mut().filter(|event| event.body.is_empty()) {
        if let Some(redacted) = read.get::<RedactedEvents>(&(chain.name().to_owned(), event.number))? {
            event.body = redacted.row.body;
        }
    }
    Ok(())
}

/// Returns an event's original or redacted body, which is empty if it was erased; `None` if there is no such event.
fn load_body(tx: &Tx<'_>, chain: &AuditChain, number: u64) -> Result<Option<Vec<u8>>, AbortError> {
    let event = tx.unguarded().audit_events(chain.name(), number, 1)?.pop().filter(|event| event.number == number);
    // Read in any case, so that two redactions of one event conflict.
    let redacted = (tx.level() >= RedactedEvents::SINCE)
        .then(|| tx.get::<RedactedEvents>(&(chain.name().to_owned(), number)))
        .transpose()?
        .flatten();
    Ok(event.map(|event| redacted.map_or(event.body, |redacted| redacted.row.body)))
}

/// Erases an event's body and stores in its place what `rewrite` returns for it. Returns `false`, and changes nothing,
/// if that is `None`.
pub(crate) fn redact(
    tx: &mut Tx<'_>,
    chain: &AuditChain,
    number: u64,
    rewrite: impl FnOnce(&[u8]) -> Option<Vec<u8>>,
) -> Result<bool, AbortError> {
    let Some(old_body) = load_body(tx, chain, number)? else { return Ok(false) };
    let Some(body) = rewrite(&old_body) else { return Ok(false) };
    index::update_event(tx, chain, number, &old_body, &body)?;
    tx.erase_audit(chain, number);
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<RedactedEvents>((chain.name().to_owned(), number), RedactedEvent { body })?;
    Ok(true)
}

/// Erases an event's body and any redacted copy of it, in the store and in the archive.
pub(crate) fn erase_completely(tx: &mut Tx<'_>, chain: &AuditChain, number: u64) -> Result<(), AbortError> {
    if let Some(old_body) = load_body(tx, chain, number)? {
        index::update_event(tx, chain, number, &old_body, &[])?;
    }
    tx.erase_audit(chain, number);
    archive::note_erasure(tx, chain, number)?;
    remove(tx, chain, number)
}

/// Removes the redacted copy of an event that is itself being removed.
pub(super) fn remove(tx: &mut Tx<'_>, chain: &AuditChain, number: u64) -> Result<(), AbortError> {
    if tx.level() >= RedactedEvents::SINCE {
        tx.delete::<RedactedEvents>(&(chain.name().to_owned(), number))?;
    }
    Ok(())
}
