//! The single limit that all realms share until an upgrade from 0.3 is finalised. Nodes of 0.3 read and write it too.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, Read, Table as _, Tx, TxDecision};

use super::budget::{MAX_QUEUED, QueueLimits};
use super::due::OutboxCounts;
use super::record::{MessageKey, MessageKind, Outbox, OutboxMessage, is_available};
use crate::ids::MessageId;

/// Time for which the limit applies. The leader renews it for as long as the outbox is full.
const LIFETIME_MS: u64 = 30_000;

/// Returns the key of the placeholder in the outbox whose presence means that the limit is reached.
pub(super) fn placeholder_key() -> MessageKey {
    (String::new(), MessageId([0; 16]))
}

pub(super) fn is_reached(read: &dyn Read) -> Result<bool, AbortError> {
    Ok(is_available(read) && read.get::<Outbox>(&placeholder_key())?.is_some())
}

/// Blocks new messages for a while if the outbox holds [`MAX_QUEUED`] emails, and returns whether it blocked them.
/// Call it every few seconds. Does nothing once queues have their own limits.
///
/// # Errors
/// When storage fails.
pub fn renew_shared_limit(
    tx: &mut Tx<'_>,
    counts: &BTreeMap<MessageKind, OutboxCounts>,
) -> Result<TxDecision<bool>, AbortError> {
    let emails = counts.get(&MessageKind::Mail).map_or(0, |emails| emails.waiting + emails.in_doubt);
    if emails < MAX_QUEUED || tx.level() >= QueueLimits::SINCE {
        return Ok(TxDecision::NoWrite(false));
    }
    let row = OutboxMessage { retain_until_ms: tx.now().plus_ms(LIFETIME_MS).0, ..OutboxMessage::default() };
    // Cannot fail with `DuplicateKeyError`: it has no topic.
    let _ = tx.put::<Outbox>(placeholder_key(), row)?;
    Ok(TxDecision::Commit(true))
}
