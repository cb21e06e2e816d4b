//! Operator actions on outbox messages: test, retry and discard.

use raft_store_core::{Abort, Chain, Read as _, Tx, TxDecision};
use serde_json::json;

use super::attempt::{finish, write};
use super::content::Content;
use super::put::{NewMessage, OutboxError, end_ms, put};
use super::record::{Contents, MessageByTopic, MessageKey, Outbox, Priority, SealedContent, State, StoredMessage};
use crate::access::Caller;
use crate::domain_error::{Class, Refusal};
use crate::ids::MessageId;
use crate::{Decided, event, refuse};

/// An error from retrying or discarding a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum DecideError {
    /// The message does not exist, or no longer exists.
    #[error("no such message")]
    NoSuchMessage,
    /// The message is being sent, or has reached a final state.
    #[error("that is not possible: the message is {}", .0.name())]
    Settled(State),
    /// The message's content is no longer valid.
    #[error("a link in this message has expired: request a new one")]
    Ended,
}

impl Refusal for DecideError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NoSuchMessage => (Class::NotFound, "no-such-message"),
            Self::Settled(_) => (Class::Conflict, "settled"),
            Self::Ended => (Class::Conflict, "ended"),
        }
    }
}

/// Queues a cluster-level message with which an operator tests delivery.
///
/// # Errors
/// Inner: see [`OutboxError`]; nothing is written then.
pub fn test(tx: &mut Tx<'_>, content: &Content, random: [u8; 10], caller: &Caller) -> Decided<MessageId, OutboxError> {
    caller.may_operate()?;
    let new = NewMessage { about: "test", content, priority: Priority::Urgent, topic: "", valid_until: None };
    let id = match put(tx, None, &new, random)?.into_inner() {
        Ok(id) => id,
        Err(error) => return refuse(error),
    };
    let changes = json!({ "kind": content.kind().name() });
    event::record(tx, &Chain::Cluster, "message.test", &id.to_string(), changes, caller)?;
    Ok(TxDecision::Commit(Ok(id)))
}

/// Queues a waiting, failed or in-doubt message for immediate delivery. The recipient of an in-doubt message may get it
/// twice.
///
/// # Errors
/// Inner: see [`DecideError`]; nothing is written then.
pub fn retry(tx: &mut Tx<'_>, at: &MessageKey, caller: &Caller) -> Decided<(), DecideError> {
    let mut stored = match open(tx, at, caller)? {
        Ok(stored) => stored,
        Err(error) => return refuse(error),
    };
    let now = tx.now();
    let Some(content) = tx.get::<Contents>(at)? else { return refuse(DecideError::NoSuchMessage) };
    if stored.row.valid_until_ms != 0 && stored.row.valid_until_ms <= now.0 {
        return refuse(DecideError::Ended);
    }
    let topic = (at.0.clone(), stored.row.topic.clone());
    if !topic.1.is_empty() && tx.find::<MessageByTopic>(&topic)?.is_some_and(|newer| newer.key != *at) {
        return refuse(DecideError::Settled(State::Replaced));
    }
    record(tx, &stored, "message.retry", caller)?;
    // Neither write can fail with `Taken`: no other message with this topic is waiting.
    let _ = tx.put::<Contents>(at.clone(), SealedContent { kept_until_ms: 0, ..content.row })?;
    stored.row.state = State::Waiting.stored().into();
    (stored.row.next_ms, stored.row.since_ms, stored.row.kept_until_ms) = (now.0, now.0, 0);
    stored.row.ends_ms = end_ms(now, stored.row.valid_until_ms);
    // The backoff starts again.
    (stored.row.attempts, stored.row.put_off) = (0, 0);
    write(tx, at, stored.row)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Drops a message: it will not be sent, and its content is deleted.
///
/// # Errors
/// Inner: see [`DecideError`]; nothing is written then.
pub fn discard(tx: &mut Tx<'_>, at: &MessageKey, caller: &Caller) -> Decided<(), DecideError> {
    let stored = match open(tx, at, caller)? {
        Ok(stored) => stored,
        Err(error) => return refuse(error),
    };
    record(tx, &stored, "message.drop", caller)?;
    finish(tx, stored, State::Dropped, None)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Loads a message that an operator can retry or discard.
fn open(tx: &Tx<'_>, at: &MessageKey, caller: &Caller) -> Result<Result<StoredMessage, DecideError>, Abort> {
    caller.may_operate()?;
    let Some(stored) = tx.get::<Outbox>(at)? else { return Ok(Err(DecideError::NoSuchMessage)) };
    let state = stored.row.state()?;
    let is_open = matches!(state, State::Waiting | State::InDoubt | State::Failed);
    Ok(if is_open { Ok(stored) } else { Err(DecideError::Settled(state)) })
}

fn record(tx: &mut Tx<'_>, stored: &StoredMessage, what: &str, caller: &Caller) -> Result<(), Abort> {
    let chain = if stored.key.0.is_empty() { Chain::Cluster } else { Chain::Realm(stored.key.0.clone()) };
    let row = &stored.row;
    let changes = json!({ "kind": row.kind()?.name(), "about": row.about, "was": row.state()?.name() });
    event::record(tx, &chain, what, &stored.key.1.to_string(), changes, caller)
}
