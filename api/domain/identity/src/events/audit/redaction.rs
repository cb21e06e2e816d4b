//! Redacted copies of the audit events from which users were erased.
//!
//! The original bodies are erased from the chain, which can still be verified. The parts that concern other users are
//! stored beside it.

use raft_store_core::audit::StoredEvent;
use raft_store_core::{AbortError, AuditChain, ClusterLevel, Read, Table, TableId, Tx};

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
pub fn fill_redacted_bodies(
    read: &impl Read,
    chain: &AuditChain,
    events: &mut [StoredEvent],
) -> Result<(), AbortError> {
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

/// Erases an event's body and stores this redacted body in its place.
pub(crate) fn redact(tx: &mut Tx<'_>, chain: &AuditChain, number: u64, body: Vec<u8>) -> Result<(), AbortError> {
    tx.erase_audit(chain, number);
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<RedactedEvents>((chain.name().to_owned(), number), RedactedEvent { body })?;
    Ok(())
}

/// Erases an event's body and any redacted copy of it.
pub(crate) fn erase_completely(tx: &mut Tx<'_>, chain: &AuditChain, number: u64) -> Result<(), AbortError> {
    tx.erase_audit(chain, number);
    remove(tx, chain, number)
}

/// Removes the redacted copy of an event that is itself being removed.
pub(super) fn remove(tx: &mut Tx<'_>, chain: &AuditChain, number: u64) -> Result<(), AbortError> {
    if tx.level() >= RedactedEvents::SINCE {
        tx.delete::<RedactedEvents>(&(chain.name().to_owned(), number))?;
    }
    Ok(())
}
