//! Delivery attempts, from claiming a message to recording the outcome.

use raft_store_core::{Abort, Read as _, Timestamp, Tx, TxDecision};

use super::record::{
    Contents, KEPT, Kind, Message, MessageByTopic, MessageKey, Outbox, SealedContent, State, StoredMessage,
};
use crate::{Decided, refuse, restore};

/// Maximum number of characters of a response that are stored.
const MAX_ANSWER: usize = 500;
/// Delay after the first failed attempt.
const FIRST_PAUSE_MS: u64 = 1_000;
/// Factor by which each delay exceeds the previous one.
const GROWTH: u64 = 4;
const LONGEST_PAUSE_MS: u64 = 3 * 3_600_000;
/// The reason why an operator must decide about a message that was waiting or being sent in a backup: nothing is known
/// about events after that backup.
const RESTORED: &str =
    "the cluster was restored from a backup in which this message waits; it may have been sent since";

/// A process that sends messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sender {
    /// The id of the node.
    pub node: u64,
    /// A number that distinguishes this process from the node's other processes.
    pub process: u64,
}

/// The outcome of a delivery attempt.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The recipient accepted the message, with this response.
    Sent(String),
    /// The recipient temporarily rejected this message.
    Later(String),
    /// The recipient is unreachable for all messages. The sender must back off for a while.
    Unreachable(String),
    /// The recipient permanently rejected the message.
    Refused(String),
    /// The message was sent, but no response arrived.
    Unknown(String),
    /// No attempt was made after all.
    NotTried,
}

/// The message must not be sent now: another process is sending it, or it was dropped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the message is not to be sent now")]
pub struct NotDue;

/// Marks a message as under way. Commit this before sending anything irrevocable.
///
/// # Errors
/// Inner: [`NotDue`]; the message must not be sent then.
pub fn claim(tx: &mut Tx<'_>, at: &MessageKey, by: &Sender) -> Decided<(), NotDue> {
    let now = tx.now();
    let Some(mut stored) = tx.get::<Outbox>(at)? else { return refuse(NotDue) };
    // The message may have expired while a slow SMTP server was being asked whether it accepts it.
    if !stored.row.is(State::Waiting) || stored.row.next_ms > now.0 || stored.row.ends_ms <= now.0 {
        return refuse(NotDue);
    }
    if restore::is_of_past_life(tx, stored.revision)? {
        doubt(tx, stored, RESTORED.to_owned())?;
        return Ok(TxDecision::Commit(Err(NotDue)));
    }
    stored.row.state = State::UnderWay.stored().into();
    stored.row.attempts += 1;
    (stored.row.node, stored.row.process, stored.row.since_ms) = (by.node, by.process, now.0);
    write(tx, at, stored.row)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Records the outcome of an attempt. `claimed` is whether the message was marked as under way. Does nothing if the
/// message was settled elsewhere in the meantime.
///
/// # Errors
/// When storage fails.
pub fn end(
    tx: &mut Tx<'_>,
    at: &MessageKey,
    by: &Sender,
    claimed: bool,
    outcome: &Outcome,
) -> Result<TxDecision<()>, Abort> {
    let Some(mut stored) = tx.get::<Outbox>(at)? else { return Ok(TxDecision::NoWrite(())) };
    let is_own = (stored.row.node, stored.row.process) == (by.node, by.process);
    // A sender that was presumed dead, because it hung or was cut off, still knows the outcome.
    let is_unsettled = stored.row.is(State::UnderWay) || stored.row.is(State::InDoubt);
    let is_open = if claimed { is_unsettled && is_own } else { stored.row.is(State::Waiting) };
    if !is_open || (!claimed && *outcome == Outcome::NotTried) {
        return Ok(TxDecision::NoWrite(()));
    }
    if !claimed {
        stored.row.attempts += 1;
        (stored.row.node, stored.row.process) = (by.node, by.process);
    }
    settle(tx, stored, outcome.clone())?;
    Ok(TxDecision::Commit(()))
}

/// Whether the process that is sending a message has exited without recording an outcome.
pub(super) fn is_interrupted(row: &Message, own: &Sender, now: Timestamp) -> Result<bool, Abort> {
    let was_before = row.node == own.node && row.process != own.process;
    let is_silent = now.0 >= row.since_ms.saturating_add(row.kind()?.patience_ms());
    Ok(row.is(State::UnderWay) && (was_before || is_silent))
}

/// Settles a message whose attempt was [interrupted](super::interrupted), according to its kind.
///
/// # Errors
/// When storage fails.
pub fn resolve(tx: &mut Tx<'_>, at: &MessageKey, own: &Sender) -> Result<TxDecision<()>, Abort> {
    let Some(stored) = tx.get::<Outbox>(at)? else { return Ok(TxDecision::NoWrite(())) };
    if !is_interrupted(&stored.row, own, tx.now())? {
        return Ok(TxDecision::NoWrite(()));
    }
    let why = format!("node {} ended while it was sending this message", stored.row.node);
    settle(tx, stored, Outcome::Unknown(why))?;
    Ok(TxDecision::Commit(()))
}

/// Marks a message as failed because its delivery deadline has passed.
///
/// # Errors
/// When storage fails.
pub fn give_up(tx: &mut Tx<'_>, at: &MessageKey) -> Result<TxDecision<()>, Abort> {
    let over = |stored: &StoredMessage| stored.row.is(State::Waiting) && stored.row.ends_ms <= tx.now().0;
    let Some(stored) = tx.get::<Outbox>(at)?.filter(over) else { return Ok(TxDecision::NoWrite(())) };
    let why = stored.row.answer.is_empty().then(|| "it could not be sent in time".to_owned());
    finish(tx, stored, State::Failed, why)?;
    Ok(TxDecision::Commit(()))
}

fn settle(tx: &mut Tx<'_>, mut stored: StoredMessage, outcome: Outcome) -> Result<(), Abort> {
    let now = tx.now();
    match outcome {
        Outcome::Sent(answer) => finish(tx, stored, State::Sent, Some(answer)),
        Outcome::Refused(answer) => finish(tx, stored, State::Failed, Some(answer)),
        Outcome::Unknown(why) if stored.row.kind()? == Kind::Mail => doubt(tx, stored, why),
        Outcome::Later(answer) | Outcome::Unknown(answer) => {
            stored.row.put_off += 1;
            let next = now.plus_ms(pause_ms(stored.row.put_off));
            stored.row.answer = short(answer);
            wait(tx, stored, next)
        }
        Outcome::Unreachable(why) => {
            stored.row.answer = short(why);
            wait(tx, stored, now.plus_ms(FIRST_PAUSE_MS))
        }
        Outcome::NotTried => {
            stored.row.attempts = stored.row.attempts.saturating_sub(1);
            wait(tx, stored, now)
        }
    }
}

/// Holds a message for an operator's decision.
fn doubt(tx: &mut Tx<'_>, mut stored: StoredMessage, why: String) -> Result<(), Abort> {
    (stored.row.state, stored.row.since_ms) = (State::InDoubt.stored().into(), tx.now().0);
    stored.row.answer = short(why);
    write(tx, &stored.key, stored.row)
}

/// Queues a message for its next attempt, unless a newer one with the same topic is already waiting.
fn wait(tx: &mut Tx<'_>, mut stored: StoredMessage, next: Timestamp) -> Result<(), Abort> {
    // Rewriting the record would make it look newer than the restore, and it would be sent.
    if restore::is_of_past_life(tx, stored.revision)? {
        return doubt(tx, stored, RESTORED.to_owned());
    }
    let (realm, topic) = (stored.key.0.clone(), stored.row.topic.clone());
    if !topic.is_empty() && tx.find::<MessageByTopic>(&(realm, topic))?.is_some_and(|newer| newer.key != stored.key) {
        return finish(tx, stored, State::Replaced, None);
    }
    stored.row.state = State::Waiting.stored().into();
    // The message is examined again at its deadline at the latest.
    stored.row.next_ms = next.0.min(stored.row.ends_ms);
    stored.row.since_ms = tx.now().0;
    write(tx, &stored.key, stored.row)
}

/// Moves a message to a final state. Its content is kept only if an operator may still want to retry it.
pub(super) fn finish(
    tx: &mut Tx<'_>,
    mut stored: StoredMessage,
    state: State,
    answer: Option<String>,
) -> Result<(), Abort> {
    let now = tx.now();
    let kept_until_ms = now.plus_ms(u64::try_from(KEPT.as_millis()).unwrap_or(u64::MAX)).0;
    if state == State::Failed {
        if let Some(content) = tx.get::<Contents>(&stored.key)? {
            // Cannot fail with `Taken`: the table has no unique index.
            let _ = tx.put::<Contents>(stored.key.clone(), SealedContent { kept_until_ms, ..content.row })?;
        }
    } else {
        tx.delete::<Contents>(&stored.key)?;
    }
    stored.row.state = state.stored().into();
    (stored.row.since_ms, stored.row.kept_until_ms) = (now.0, kept_until_ms);
    if let Some(answer) = answer {
        stored.row.answer = short(answer);
    }
    write(tx, &stored.key, stored.row)
}

pub(super) fn write(tx: &mut Tx<'_>, at: &MessageKey, row: Message) -> Result<(), Abort> {
    // Cannot fail with `Taken`: callers that queue a message have checked for another one with its topic.
    let _ = tx.put::<Outbox>(at.clone(), row)?;
    Ok(())
}

fn short(answer: String) -> String {
    if answer.chars().count() <= MAX_ANSWER { answer } else { answer.chars().take(MAX_ANSWER).collect() }
}

/// Returns the delay for a message that has been deferred this many times.
fn pause_ms(put_off: u32) -> u64 {
    let grown = GROWTH.saturating_pow(put_off.saturating_sub(1)).saturating_mul(FIRST_PAUSE_MS);
    grown.min(LONGEST_PAUSE_MS)
}
