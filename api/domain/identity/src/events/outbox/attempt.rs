//! Attempts to send a message, from their beginning to what became of them.

use raft_store_core::{Abort, Read as _, Timestamp, Tx, TxDecision};

use super::record::{
    Contents, KEPT, Kind, Message, MessageByTopic, MessageKey, Outbox, SealedContent, State, StoredMessage,
};
use crate::{Decided, refuse, restore};

/// Characters of an answer that are kept.
const MAX_ANSWER: usize = 500;
/// After the first attempt that failed.
const FIRST_PAUSE_MS: u64 = 1_000;
/// Each pause is so many times as long as the one before.
const GROWTH: u64 = 4;
/// The longest pause.
const LONGEST_PAUSE_MS: u64 = 3 * 3_600_000;
/// Why somebody has to decide about a message that waits, or was being sent, in a backup. What was done after that backup is
/// not known.
const RESTORED: &str =
    "the cluster was restored from a backup in which this message waits; it may have been sent since";

/// A process that sends messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Sender {
    /// Its node.
    pub node: u64,
    /// A number by which it differs from the node's other processes.
    pub process: u64,
}

/// What became of an attempt.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outcome {
    /// The receiver took the message, and said this.
    Sent(String),
    /// The receiver does not take this message now.
    Later(String),
    /// The receiver can't be reached now, whatever the message. Whoever sends must leave it in peace for a while.
    Unreachable(String),
    /// The receiver will never take it.
    Refused(String),
    /// It was sent, but there was no answer.
    Unknown(String),
    /// It was not tried after all.
    NotTried,
}

/// The message is not to be sent now: somebody else sends it, or it was dropped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the message is not to be sent now")]
pub struct NotDue;

/// Marks a message as under way. To be committed before anything is sent that can't be taken back.
///
/// # Errors
/// Inner: [`NotDue`]; it must not be sent then.
pub fn claim(tx: &mut Tx<'_>, at: &MessageKey, by: &Sender) -> Decided<(), NotDue> {
    let now = tx.now();
    let Some(mut stored) = tx.get::<Outbox>(at)? else { return refuse(NotDue) };
    // Its end may have come while a slow mail server was asked whether it takes it.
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

/// Writes down what became of an attempt. `claimed`: whether the message was marked as under way. Does nothing if somebody
/// else decided meanwhile.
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
    // A sender that was taken for ended, because it hung or was cut off, still knows what became of the message.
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

/// Whether the process that sends a message has ended without a word.
pub(super) fn is_interrupted(row: &Message, own: &Sender, now: Timestamp) -> Result<bool, Abort> {
    let was_before = row.node == own.node && row.process != own.process;
    let is_silent = now.0 >= row.since_ms.saturating_add(row.kind()?.patience_ms());
    Ok(row.is(State::UnderWay) && (was_before || is_silent))
}

/// Settles a message whose attempt was [interrupted](super::interrupted), as its kind says.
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

/// Gives up a message whose time is over.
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

/// Leaves a message to an operator.
fn doubt(tx: &mut Tx<'_>, mut stored: StoredMessage, why: String) -> Result<(), Abort> {
    (stored.row.state, stored.row.since_ms) = (State::InDoubt.stored().into(), tx.now().0);
    stored.row.answer = short(why);
    write(tx, &stored.key, stored.row)
}

/// Lets a message wait for its next attempt, unless a newer one about the same does already.
fn wait(tx: &mut Tx<'_>, mut stored: StoredMessage, next: Timestamp) -> Result<(), Abort> {
    // Written anew it would count as a message of today, and be sent.
    if restore::is_of_past_life(tx, stored.revision)? {
        return doubt(tx, stored, RESTORED.to_owned());
    }
    let (realm, topic) = (stored.key.0.clone(), stored.row.topic.clone());
    if !topic.is_empty() && tx.find::<MessageByTopic>(&(realm, topic))?.is_some_and(|newer| newer.key != stored.key) {
        return finish(tx, stored, State::Replaced, None);
    }
    stored.row.state = State::Waiting.stored().into();
    // At its end at the latest somebody looks at it again.
    stored.row.next_ms = next.0.min(stored.row.ends_ms);
    stored.row.since_ms = tx.now().0;
    write(tx, &stored.key, stored.row)
}

/// Ends a message. What it says stays only if somebody may still want to send it.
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
    // Cannot fail with `Taken`: whoever lets a message wait has looked for another one with its topic.
    let _ = tx.put::<Outbox>(at.clone(), row)?;
    Ok(())
}

fn short(answer: String) -> String {
    if answer.chars().count() <= MAX_ANSWER { answer } else { answer.chars().take(MAX_ANSWER).collect() }
}

/// How long a message waits that was put off so often.
fn pause_ms(put_off: u32) -> u64 {
    let grown = GROWTH.saturating_pow(put_off.saturating_sub(1)).saturating_mul(FIRST_PAUSE_MS);
    grown.min(LONGEST_PAUSE_MS)
}
