//! Outbox queries for operators.

use std::cmp::Reverse;

use raft_store_core::{Abort, Read, View};

use super::content::{self, Content};
use super::record::{Kind, Message, MessageKey, Outbox, State, StoredMessage, is_there};
use super::shared_limit;
use crate::access::Caller;
use crate::ids::MessageId;
use crate::realm;

/// Number of messages read per batch.
const PIECE: usize = 1_000;

/// A message, with its content if that is still stored.
#[derive(Clone, Debug)]
pub struct Shown {
    /// The message.
    pub message: StoredMessage,
    /// The content; `None` if it has been deleted.
    pub content: Option<Content>,
}

/// Lists the newest `limit` messages of a kind that are in one of these states.
///
/// # Errors
/// When storage fails, or the caller is not an operator.
pub fn list(
    view: &View<'_>,
    kind: Kind,
    states: &[State],
    limit: usize,
    caller: &Caller,
) -> Result<Vec<StoredMessage>, Abort> {
    caller.may_operate()?;
    let mut found: Vec<StoredMessage> = Vec::new();
    if !is_there(view) {
        return Ok(found);
    }
    let is_wanted = |row: &Message| row.kind == u32::from(kind.stored()) && states.iter().any(|state| row.is(*state));
    let mut after: Option<MessageKey> = None;
    loop {
        let some = view.scan::<Outbox>(&(), after.as_ref(), PIECE)?;
        let Some(last) = some.last() else { return Ok(found) };
        after = Some(last.key.clone());
        found.extend(some.into_iter().filter(|stored| is_wanted(&stored.row)));
        // A large realm may have sent a million messages in the last days, so only the requested number is kept in
        // memory.
        found.sort_unstable_by_key(|stored| Reverse(stored.key.1));
        found.truncate(limit);
    }
}

/// Finds the key of a message in any realm.
///
/// # Errors
/// When storage fails.
pub fn find(read: &impl Read, id: MessageId) -> Result<Option<MessageKey>, Abort> {
    let realms = realm::list(read)?.into_iter().map(|realm| realm.key.to_string());
    for realm in std::iter::once(String::new()).chain(realms) {
        let at = (realm, id);
        if at != shared_limit::key() && read.get::<Outbox>(&at)?.is_some() {
            return Ok(Some(at));
        }
    }
    Ok(None)
}

/// Loads a message with its content.
///
/// # Errors
/// When storage fails, or the caller is not an operator.
pub fn show(read: &impl Read, at: &MessageKey, caller: &Caller) -> Result<Option<Shown>, Abort> {
    caller.may_operate()?;
    let Some(message) = read.get::<Outbox>(at)? else { return Ok(None) };
    Ok(Some(Shown { message, content: content::read(read, at)? }))
}
