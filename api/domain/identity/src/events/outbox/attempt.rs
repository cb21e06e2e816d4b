//! Delivery attempts, from claiming a message to recording the outcome.

use raft_store_core::{AbortError, Read, Timestamp, Tx, TxDecision};

use super::deleted_realms::is_realm_deleted;
use super::record::{
    MessageByTopic, MessageContents, MessageKey, MessageKind, MessageState, Outbox, OutboxMessage, RETENTION,
    SealedContent, StoredMessage,
};
use crate::{TxResult, fail, restore};

/// Maximum number of characters of a response that are stored.
const MAX_RESPONSE_CHARS: usize = 500;
/// Delay after the first failed attempt.
const INITIAL_BACKOFF_MS: u64 = 1_000;
/// Factor by which each delay exceeds the previous one.
const BACKOFF_FACTOR: u64 = 4;
const MAX_BACKOFF_MS: u64 = 3 * 3_600_000;
/// The reason why an operator must decide about a message that was waiting or being sent in a backup: nothing is known
/// about events after that backup.
const RESTORED_REASON: &str =
    "the cluster was restored from a backup in which this message was queued; it may have been sent since";

/// A process that sends messages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SenderProcess {
    /// The ID of the node.
    pub node: u64,
    /// A number that distinguishes this process from the node's other processes.
    pub process: u64,
}

/// Whether a delivery attempt marked its message as in flight.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ClaimStatus {
    /// The attempt called [`claim`].
    Claimed,
    /// The attempt ended before it claimed the message.
    Unclaimed,
}

/// The outcome of a delivery attempt.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum DeliveryOutcome {
    /// The recipient accepted the message, with this response.
    Sent(String),
    /// The recipient temporarily rejected this message.
    Deferred(String),
    /// The SMTP server rejected the email because of its own limits or settings. It may still accept other emails.
    RelayFailure(String),
    /// The recipient is unreachable for all messages. The sender must back off for a while.
    Unreachable(String),
    /// The recipient permanently rejected the message.
    Rejected(String),
    /// The message was sent, but no response arrived.
    Unknown(String),
    /// No attempt was made after all.
    NotAttempted,
}

/// The message must not be sent now: another process is sending it, it was dropped, or its realm was deleted.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the message is not due for delivery")]
pub struct NotDueError;

/// Marks a message as in flight. Commit this before sending anything irrevocable.
///
/// # Errors
/// Inner error: [`NotDueError`]; the message must not be sent then.
pub fn claim(tx: &mut Tx<'_>, key: &MessageKey, sender: &SenderProcess) -> TxResult<(), NotDueError> {
    let now = tx.now();
    let Some(mut stored) = tx.get::<Outbox>(key)? else { return fail(NotDueError) };
    // The message may have expired while a slow SMTP server was being asked whether it accepts it.
    if !stored.row.is_due(now) || stored.row.deadline_ms <= now.0 || is_realm_deleted(tx, &key.0)? {
        return fail(NotDueError);
    }
    if restore::is_pre_restore(tx, stored.revision)? {
        mark_in_doubt(tx, stored, RESTORED_REASON.to_owned())?;
        return Ok(TxDecision::Commit(Err(NotDueError)));
    }
    stored.row.state = MessageState::InFlight.stored().into();
    stored.row.attempts += 1;
    stored.row.node = sender.node;
    stored.row.process = sender.process;
    stored.row.since_ms = now.0;
    write_row(tx, key, stored.row)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Records the outcome of an attempt. Does nothing if the message was settled elsewhere in the meantime.
///
/// # Errors
/// When storage fails.
pub fn record_outcome(
    tx: &mut Tx<'_>,
    key: &MessageKey,
    sender: &SenderProcess,
    claim_status: ClaimStatus,
    outcome: &DeliveryOutcome,
) -> Result<TxDecision<()>, AbortError> {
    let Some(mut stored) = tx.get::<Outbox>(key)? else { return Ok(TxDecision::NoWrite(())) };
    let is_own = (stored.row.node, stored.row.process) == (sender.node, sender.process);
    // A sender that was presumed dead, because it hung or was cut off, still knows the outcome.
    let is_unsettled = stored.row.has_state(MessageState::InFlight) || stored.row.has_state(MessageState::InDoubt);
    let claimed = claim_status == ClaimStatus::Claimed;
    let is_open = if claimed { is_unsettled && is_own } else { stored.row.has_state(MessageState::Waiting) };
    if !is_open || (!claimed && *outcome == DeliveryOutcome::NotAttempted) {
        return Ok(TxDecision::NoWrite(()));
    }
    if !claimed {
        stored.row.attempts += 1;
        stored.row.node = sender.node;
        stored.row.process = sender.process;
    }
    settle(tx, stored, outcome.clone())?;
    Ok(TxDecision::Commit(()))
}

/// Whether the process that is sending a message has exited without recording an outcome.
pub(super) fn is_interrupted(row: &OutboxMessage, current: &SenderProcess, now: Timestamp) -> Result<bool, AbortError> {
    let is_earlier_process = row.node == current.node && row.process != current.process;
    let has_timed_out = now.0 >= row.since_ms.saturating_add(row.kind()?.attempt_timeout_ms());
    Ok(row.has_state(MessageState::InFlight) && (is_earlier_process || has_timed_out))
}

/// Settles a message whose attempt was [interrupted](super::list_interrupted), according to its kind.
///
/// # Errors
/// When storage fails.
pub fn resolve_interrupted(
    tx: &mut Tx<'_>,
    key: &MessageKey,
    current: &SenderProcess,
) -> Result<TxDecision<()>, AbortError> {
    let Some(stored) = tx.get::<Outbox>(key)? else { return Ok(TxDecision::NoWrite(())) };
    if !is_interrupted(&stored.row, current, tx.now())? {
        return Ok(TxDecision::NoWrite(()));
    }
    let reason = format!("node {} stopped while it was sending this message", stored.row.node);
    settle(tx, stored, DeliveryOutcome::Unknown(reason))?;
    Ok(TxDecision::Commit(()))
}

/// Marks a message as failed because its delivery deadline has passed.
///
/// # Errors
/// When storage fails.
pub fn mark_expired(tx: &mut Tx<'_>, key: &MessageKey) -> Result<TxDecision<()>, AbortError> {
    let is_expired =
        |stored: &StoredMessage| stored.row.has_state(MessageState::Waiting) && stored.row.deadline_ms <= tx.now().0;
    let Some(stored) = tx.get::<Outbox>(key)?.filter(is_expired) else { return Ok(TxDecision::NoWrite(())) };
    let reason = stored.row.last_response.is_empty().then(|| "the message expired before delivery".to_owned());
    finish(tx, stored, MessageState::Failed, reason)?;
    Ok(TxDecision::Commit(()))
}

fn settle(tx: &mut Tx<'_>, mut stored: StoredMessage, outcome: DeliveryOutcome) -> Result<(), AbortError> {
    stored.row.relay_failed |= matches!(outcome, DeliveryOutcome::RelayFailure(_));
    let now = tx.now();
    match outcome {
        DeliveryOutcome::Sent(response) => finish(tx, stored, MessageState::Sent, Some(response)),
        DeliveryOutcome::Rejected(response) => finish(tx, stored, MessageState::Failed, Some(response)),
        DeliveryOutcome::Unknown(reason) if stored.row.kind()? == MessageKind::Mail => {
            mark_in_doubt(tx, stored, reason)
        }
        DeliveryOutcome::Deferred(response)
        | DeliveryOutcome::RelayFailure(response)
        | DeliveryOutcome::Unknown(response) => {
            stored.row.deferrals += 1;
            let next = now.plus_ms(backoff_ms(stored.row.deferrals));
            stored.row.last_response = truncate_response(response);
            requeue(tx, stored, next)
        }
        DeliveryOutcome::Unreachable(reason) => {
            stored.row.last_response = truncate_response(reason);
            requeue(tx, stored, now.plus_ms(INITIAL_BACKOFF_MS))
        }
        DeliveryOutcome::NotAttempted => {
            stored.row.attempts = stored.row.attempts.saturating_sub(1);
            requeue(tx, stored, now)
        }
    }
}

/// Returns a message for the cluster that imports its realm: in doubt if it may have been sent without its record
/// showing that.
pub(crate) fn hold_if_possibly_sent(read: &dyn Read, stored: StoredMessage) -> Result<OutboxMessage, AbortError> {
    let mut row = stored.row;
    let state = row.state()?;
    if state == MessageState::InFlight
        || (state == MessageState::Waiting && restore::is_pre_restore(read, stored.revision)?)
    {
        row.state = MessageState::InDoubt.stored().into();
        row.since_ms = read.now().0;
        "the realm was restored or moved while this message was queued; it may have been sent"
            .clone_into(&mut row.last_response);
    }
    Ok(row)
}

/// Holds a message for an operator's decision.
fn mark_in_doubt(tx: &mut Tx<'_>, mut stored: StoredMessage, reason: String) -> Result<(), AbortError> {
    stored.row.state = MessageState::InDoubt.stored().into();
    stored.row.since_ms = tx.now().0;
    stored.row.last_response = truncate_response(reason);
    write_row(tx, &stored.key, stored.row)
}

/// Queues a message for its next attempt, unless a newer one with the same topic is already waiting.
fn requeue(tx: &mut Tx<'_>, mut stored: StoredMessage, next: Timestamp) -> Result<(), AbortError> {
    // Rewriting the record would make it look newer than the restore, and it would be sent.
    if restore::is_pre_restore(tx, stored.revision)? {
        return mark_in_doubt(tx, stored, RESTORED_REASON.to_owned());
    }
    let realm = stored.key.0.clone();
    let topic = stored.row.topic.clone();
    if !topic.is_empty() && tx.find::<MessageByTopic>(&(realm, topic))?.is_some_and(|newer| newer.key != stored.key) {
        return finish(tx, stored, MessageState::Replaced, None);
    }
    stored.row.state = MessageState::Waiting.stored().into();
    // The message is examined again at its deadline at the latest.
    stored.row.next_ms = next.0.min(stored.row.deadline_ms);
    stored.row.since_ms = tx.now().0;
    write_row(tx, &stored.key, stored.row)
}

/// Moves a message to a final state. Its content is kept only if an operator may still want to retry it.
pub(super) fn finish(
    tx: &mut Tx<'_>,
    mut stored: StoredMessage,
    state: MessageState,
    response: Option<String>,
) -> Result<(), AbortError> {
    let now = tx.now();
    let kept_until_ms = now.plus_ms(u64::try_from(RETENTION.as_millis()).unwrap_or(u64::MAX)).0;
    if state == MessageState::Failed {
        if let Some(content) = tx.get::<MessageContents>(&stored.key)? {
            // Cannot fail with `DuplicateKeyError`: the table has no unique index.
            let _ = tx.put::<MessageContents>(
                stored.key.clone(),
                SealedContent { retain_until_ms: kept_until_ms, ..content.row },
            )?;
        }
    } else {
        tx.delete::<MessageContents>(&stored.key)?;
    }
    stored.row.state = state.stored().into();
    stored.row.since_ms = now.0;
    stored.row.retain_until_ms = kept_until_ms;
    if let Some(response) = response {
        stored.row.last_response = truncate_response(response);
    }
    write_row(tx, &stored.key, stored.row)
}

pub(super) fn write_row(tx: &mut Tx<'_>, key: &MessageKey, row: OutboxMessage) -> Result<(), AbortError> {
    // Cannot fail with `DuplicateKeyError`: callers that queue a message have checked for another one with its topic.
    let _ = tx.put::<Outbox>(key.clone(), row)?;
    Ok(())
}

fn truncate_response(response: String) -> String {
    if response.chars().count() <= MAX_RESPONSE_CHARS {
        response
    } else {
        response.chars().take(MAX_RESPONSE_CHARS).collect()
    }
}

/// Returns the delay for a message that has been deferred this many times.
fn backoff_ms(deferrals: u32) -> u64 {
    let backoff = BACKOFF_FACTOR.saturating_pow(deferrals.saturating_sub(1)).saturating_mul(INITIAL_BACKOFF_MS);
    backoff.min(MAX_BACKOFF_MS)
}
