//! Operator actions on outbox messages: test, retry and discard.

use raft_store_core::{AbortError, AuditChain, Read as _, Tx, TxDecision};
use serde_json::json;

use super::attempt::{finish, write_row};
use super::content::MessageContent;
use super::enqueue::{NewMessage, OutboxError, deadline_ms, enqueue};
use super::record::{
    MessageByTopic, MessageContents, MessageKey, MessageState, Outbox, Priority, SealedContent, StoredMessage,
};
use crate::access::Caller;
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::events::event;
use crate::ids::MessageId;
use crate::{TxResult, fail};

/// An error from retrying or discarding a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MessageActionError {
    /// The message does not exist, or no longer exists.
    #[error("no such message")]
    NotFound,
    /// The message is being sent, or has reached a final state.
    #[error("this operation is not possible: the message is {}", .0.name())]
    WrongState(MessageState),
    /// The message's content is no longer valid.
    #[error("a link in this message has expired: request a new one")]
    Expired,
}

impl ClassifiedError for MessageActionError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound => (ErrorClass::NotFound, "no-such-message"),
            Self::WrongState(_) => (ErrorClass::Conflict, "settled"),
            Self::Expired => (ErrorClass::Conflict, "ended"),
        }
    }
}

/// Queues a cluster-level message with which an operator tests delivery.
///
/// # Errors
/// Inner error: see [`OutboxError`]; nothing is written then.
pub fn enqueue_test_message(
    tx: &mut Tx<'_>,
    content: &MessageContent,
    random: [u8; 10],
    caller: &Caller,
) -> TxResult<MessageId, OutboxError> {
    caller.require_operator()?;
    let new = NewMessage { purpose: "test", content, priority: Priority::Urgent, topic: "", valid_until: None };
    let id = match enqueue(tx, None, &new, random)?.into_inner() {
        Ok(id) => id,
        Err(error) => return fail(error),
    };
    let changes = json!({ "kind": content.kind().name() });
    event::record(tx, &AuditChain::Cluster, "message.test", &id.to_string(), changes, caller)?;
    Ok(TxDecision::Commit(Ok(id)))
}

/// Queues a waiting, failed or in-doubt message for immediate delivery. The recipient of an in-doubt message may get it
/// twice.
///
/// # Errors
/// Inner error: see [`MessageActionError`]; nothing is written then.
pub fn retry(tx: &mut Tx<'_>, key: &MessageKey, caller: &Caller) -> TxResult<(), MessageActionError> {
    let mut stored = match load_actionable(tx, key, caller)? {
        Ok(stored) => stored,
        Err(error) => return fail(error),
    };
    let now = tx.now();
    let Some(content) = tx.get::<MessageContents>(key)? else { return fail(MessageActionError::NotFound) };
    if stored.row.valid_until_ms != 0 && stored.row.valid_until_ms <= now.0 {
        return fail(MessageActionError::Expired);
    }
    let topic = (key.0.clone(), stored.row.topic.clone());
    if !topic.1.is_empty() && tx.find::<MessageByTopic>(&topic)?.is_some_and(|newer| newer.key != *key) {
        return fail(MessageActionError::WrongState(MessageState::Replaced));
    }
    record_event(tx, &stored, "message.retry", caller)?;
    // Neither write can fail with `DuplicateKeyError`: no other message with this topic is waiting.
    let _ = tx.put::<MessageContents>(key.clone(), SealedContent { retain_until_ms: 0, ..content.row })?;
    stored.row.state = MessageState::Waiting.stored().into();
    stored.row.next_ms = now.0;
    stored.row.since_ms = now.0;
    stored.row.retain_until_ms = 0;
    stored.row.deadline_ms = deadline_ms(now, stored.row.valid_until_ms);
    // The backoff starts again.
    stored.row.attempts = 0;
    stored.row.deferrals = 0;
    write_row(tx, key, stored.row)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Drops a message: it will not be sent, and its content is deleted.
///
/// # Errors
/// Inner error: see [`MessageActionError`]; nothing is written then.
pub fn discard(tx: &mut Tx<'_>, key: &MessageKey, caller: &Caller) -> TxResult<(), MessageActionError> {
    let stored = match load_actionable(tx, key, caller)? {
        Ok(stored) => stored,
        Err(error) => return fail(error),
    };
    record_event(tx, &stored, "message.drop", caller)?;
    finish(tx, stored, MessageState::Dropped, None)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Loads a message that an operator can retry or discard.
fn load_actionable(
    tx: &Tx<'_>,
    key: &MessageKey,
    caller: &Caller,
) -> Result<Result<StoredMessage, MessageActionError>, AbortError> {
    caller.require_operator()?;
    let Some(stored) = tx.get::<Outbox>(key)? else { return Ok(Err(MessageActionError::NotFound)) };
    let state = stored.row.state()?;
    let is_actionable = matches!(state, MessageState::Waiting | MessageState::InDoubt | MessageState::Failed);
    Ok(if is_actionable { Ok(stored) } else { Err(MessageActionError::WrongState(state)) })
}

fn record_event(tx: &mut Tx<'_>, stored: &StoredMessage, action: &str, caller: &Caller) -> Result<(), AbortError> {
    let chain = if stored.key.0.is_empty() { AuditChain::Cluster } else { AuditChain::Realm(stored.key.0.clone()) };
    let row = &stored.row;
    let changes = json!({ "kind": row.kind()?.name(), "about": row.purpose, "was": row.state()?.name() });
    event::record(tx, &chain, action, &stored.key.1.to_string(), changes, caller)
}
