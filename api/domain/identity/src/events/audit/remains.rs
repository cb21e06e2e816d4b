//! What is left of audit events from which people were erased.
//!
//! Their bodies are erased in the chain, which can still be verified, and what they say of everybody else lies beside it.

use raft_store_core::audit::StoredEvent;
use raft_store_core::{Abort, Chain, Level, Read, Table, TableId, Tx};

use crate::tables;

/// What is left, by the chain's name and the event's number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EventRemains;

/// A body without the people who were erased.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct EventRemain {
    /// JSON, as other bodies.
    #[prost(bytes = "vec", tag = "1")]
    pub body: Vec<u8>,
}

impl Table for EventRemains {
    type Key = (String, u64);
    type Row = EventRemain;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::EVENT_REMAINS;
    const NAME: &'static str = "remains of audit events";
    const SINCE: Level = Level::PEOPLE;
}

/// Gives events whose bodies were erased together with a person what is left of these. It has another digest than
/// [`StoredEvent::body_digest`].
///
/// # Errors
/// When storage fails.
pub fn complete(read: &impl Read, chain: &Chain, events: &mut [StoredEvent]) -> Result<(), Abort> {
    if read.level() < EventRemains::SINCE {
        return Ok(());
    }
    for event in events.iter_mut().filter(|event| event.body.is_empty()) {
        if let Some(left) = read.get::<EventRemains>(&(chain.name().to_owned(), event.number))? {
            event.body = left.row.body;
        }
    }
    Ok(())
}

/// Erases what an event says, and leaves this of it.
pub(crate) fn replace(tx: &mut Tx<'_>, chain: &Chain, number: u64, body: Vec<u8>) -> Result<(), Abort> {
    tx.erase_audit(chain, number);
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<EventRemains>((chain.name().to_owned(), number), EventRemain { body })?;
    Ok(())
}

/// Erases what an event says, and what is left of it.
pub(crate) fn erase_all(tx: &mut Tx<'_>, chain: &Chain, number: u64) -> Result<(), Abort> {
    tx.erase_audit(chain, number);
    remove(tx, chain, number)
}

/// Removes what is left of an event that goes itself.
pub(super) fn remove(tx: &mut Tx<'_>, chain: &Chain, number: u64) -> Result<(), Abort> {
    if tx.level() >= EventRemains::SINCE {
        tx.delete::<EventRemains>(&(chain.name().to_owned(), number))?;
    }
    Ok(())
}
