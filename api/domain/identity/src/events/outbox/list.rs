//! Outbox queries for operators.

use std::cmp::Reverse;

use raft_store_core::{AbortError, Read, View};

use super::content::{self, MessageContent};
use super::record::{MessageKey, MessageKind, MessageState, Outbox, OutboxMessage, StoredMessage, is_available};
use super::shared_limit;
use crate::access::Caller;
use crate::ids::MessageId;
use crate::realms::realm;

/// Number of messages read per batch.
const BATCH_SIZE: usize = 1_000;

/// A message, with its content if that is still stored.
#[derive(Clone, Debug)]
pub struct OutboxEntryView {
    /// The message's record in the outbox.
    pub message: StoredMessage,
    /// The content; `None` if it has been deleted.
    pub content: Option<MessageContent>,
}

/// Lists the newest `limit` messages of a kind that are in one of these states.
///
/// # Errors
/// When storage fails, or the caller is not an operator.
pub fn list(
    view: &View<'_>,
    kind: MessageKind,
    states: &[MessageState],
    limit: usize,
    caller: &Caller,
) -> Result<Vec<StoredMessage>, AbortError> {
    caller.require_operator()?;
    let mut messages: Vec<StoredMessage> = Vec::new();
    if !is_available(view) {
        return Ok(messages);
    }
    let is_match =
        |row: &OutboxMessage| row.kind == u32::from(kind.stored()) && states.iter().any(|state| row.has_state(*state));
    let mut after: Option<MessageKey> = None;
    loop {
        let batch = view.scan::<Outbox>(&(), after.as_ref(), BATCH_SIZE)?;
        let Some(last) = batch.last() else { return Ok(messages) };
        after = Some(last.key.clone());
        messages.extend(batch.into_iter().filter(|stored| is_match(&stored.row)));
        // A large realm may have sent a million messages in the last days, so only the requested number is kept in
        // memory.
        messages.sort_unstable_by_key(|stored| Reverse(stored.key.1));
        messages.truncate(limit);
    }
}

/// Finds the key of a message in any realm.
///
/// # Errors
/// When storage fails.
pub fn find_key(read: &impl Read, id: MessageId) -> Result<Option<MessageKey>, AbortError> {
    let realms = realm::list(read)?.into_iter().map(|realm| realm.key.to_string());
    for realm in std::iter::once(String::new()).chain(realms) {
        let key = (realm, id);
        if key != shared_limit::placeholder_key() && read.get::<Outbox>(&key)?.is_some() {
            return Ok(Some(key));
        }
    }
    Ok(None)
}

/// Loads a message with its content.
///
/// # Errors
/// When storage fails, or the caller is not an operator.
pub fn load_entry(read: &impl Read, key: &MessageKey, caller: &Caller) -> Result<Option<OutboxEntryView>, AbortError> {
    caller.require_operator()?;
    let Some(message) = read.get::<Outbox>(key)? else { return Ok(None) };
    Ok(Some(OutboxEntryView { message, content: content::load(read, key)? }))
}
