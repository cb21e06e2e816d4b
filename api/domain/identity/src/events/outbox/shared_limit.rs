//! The single limit that all realms share until an upgrade from 0.3 is finalised. Nodes of 0.3 read and write it too.

use std::collections::BTreeMap;

use raft_store_core::{Abort, Read, Table as _, Tx, TxDecision};

use super::budget::{MAX_WAITING, QueueLimits};
use super::due::InOutbox;
use super::record::{Kind, Message, MessageKey, Outbox, is_there};
use crate::ids::MessageId;

/// Time for which the limit applies. The leader renews it for as long as the outbox is full.
const LIFETIME_MS: u64 = 30_000;

/// Returns the key of the placeholder in the outbox whose presence means that the limit is reached.
pub(super) fn key() -> MessageKey {
    (String::new(), MessageId([0; 16]))
}

pub(super) fn is_reached(read: &impl Read) -> Result<bool, Abort> {
    Ok(is_there(read) && read.get::<Outbox>(&key())?.is_some())
}

/// Blocks new messages for a while if the outbox holds [`MAX_WAITING`] emails, and returns whether it did. Call it
/// every few seconds. Does nothing once queues have their own limits.
///
/// # Errors
/// When storage fails.
pub fn renew_shared_limit(tx: &mut Tx<'_>, counted: &BTreeMap<Kind, InOutbox>) -> Result<TxDecision<bool>, Abort> {
    let emails = counted.get(&Kind::Mail).map_or(0, |emails| emails.waiting + emails.in_doubt);
    if emails < MAX_WAITING || tx.level() >= QueueLimits::SINCE {
        return Ok(TxDecision::NoWrite(false));
    }
    let row = Message { kept_until_ms: tx.now().plus_ms(LIFETIME_MS).0, ..Message::default() };
    // Cannot fail with `Taken`: it has no topic.
    let _ = tx.put::<Outbox>(key(), row)?;
    Ok(TxDecision::Commit(true))
}
