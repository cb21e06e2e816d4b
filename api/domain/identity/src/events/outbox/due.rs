//! Finds the messages that are due, and counts the outbox.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, Read, View};

use super::attempt::{SenderProcess, is_interrupted};
use super::queue::{self, MessagesByQueue, Queue};
use super::record::{
    MessageKey, MessageKind, MessageState, MessagesByDueTime, StoredMessage, UnsettledByState, UnsettledMessages,
    WaitingMessages, is_available,
};
use crate::ids::MessageId;

/// Number of messages read at once per queue and priority. It exceeds the number that may be sent to one destination
/// concurrently.
const PAGE_SIZE: usize = 16;
/// Maximum number of interrupted attempts that are settled together.
const MAX_INTERRUPTED: usize = 64;
/// Time after which an email that no SMTP server has seen, or that the server failed to relay, is considered stuck.
const STUCK_AFTER_MS: u64 = 5 * 60_000;
/// Time after which an email that the SMTP server deferred is considered stuck. Some servers defer every first attempt.
const DEFERRED_STUCK_AFTER_MS: u64 = 3_600_000;

/// The messages whose next attempt is due.
#[derive(Clone, Debug, Default)]
pub struct DueMessages {
    /// The messages to send: the first few of each queue and priority, in the order in which they became due.
    pub due: Vec<StoredMessage>,
    /// The messages past their deadline, to be [marked as failed](super::mark_expired).
    pub expired: Vec<MessageKey>,
}

impl DueMessages {
    fn add_page(&mut self, page: Vec<StoredMessage>, now_ms: u64) {
        for stored in page.into_iter().filter(|stored| stored.row.next_ms <= now_ms) {
            if stored.row.deadline_ms <= now_ms {
                self.expired.push(stored.key);
            } else {
                self.due.push(stored);
            }
        }
    }
}

/// Lists the messages that are due. A long queue hides neither another queue nor its own more urgent messages.
///
/// # Errors
/// When storage fails.
pub fn list_due(view: &View<'_>) -> Result<DueMessages, AbortError> {
    if !queue::is_indexed(view)? {
        return list_due_by_destination(view);
    }
    let mut messages = DueMessages::default();
    let now_ms = view.now().0;
    for head in queue::list_heads(view)? {
        if head.row.is_due(view.now()) {
            let prefix = (Queue::from_message(&head.key, &head.row)?.to_key(), head.row.priority().stored());
            messages.add_page(view.page_index::<MessagesByQueue>(&prefix, None, PAGE_SIZE)?, now_ms);
        }
    }
    Ok(messages)
}

/// Lists the due messages while the queue index is unavailable. All realms and priorities then share one order per
/// destination.
fn list_due_by_destination(view: &View<'_>) -> Result<DueMessages, AbortError> {
    let mut messages = DueMessages::default();
    if !is_available(view) {
        return Ok(messages);
    }
    let now_ms = view.now().0;
    // Skipping past the last message for a destination yields the first one for the next.
    let mut cursor: Option<(u8, String, u64)> = None;
    let last = (String::new(), MessageId([0xff; 16]));
    loop {
        let after = cursor.as_ref().map(|key| (key, &last));
        let Some(first) = view.page_index::<MessagesByDueTime>(&(), after, 1)?.pop() else { return Ok(messages) };
        let lane = (first.row.kind()?.stored(), first.row.host().to_owned());
        if first.row.next_ms <= now_ms {
            messages.add_page(view.page_index::<MessagesByDueTime>(&lane, None, PAGE_SIZE)?, now_ms);
        }
        cursor = Some((lane.0, lane.1, u64::MAX));
    }
}

/// Lists the in-flight messages whose process is presumed dead: it was an earlier process of this node, or it has been
/// silent for longer than an attempt may take. They must be [resolved](super::resolve_interrupted).
///
/// # Errors
/// When storage fails.
pub fn list_interrupted(view: &View<'_>, current: &SenderProcess) -> Result<Vec<MessageKey>, AbortError> {
    if !is_available(view) {
        return Ok(Vec::new());
    }
    let mut interrupted = Vec::new();
    for stored in view.scan_index::<UnsettledByState>(&(MessageState::InFlight.stored(),))? {
        if interrupted.len() < MAX_INTERRUPTED && is_interrupted(&stored.row, current, view.now())? {
            interrupted.push(stored.key);
        }
    }
    Ok(interrupted)
}

/// The number of pending messages of one kind.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct OutboxCounts {
    /// Messages waiting to be sent.
    pub waiting: usize,
    /// Messages waiting for an operator's decision.
    pub in_doubt: usize,
}

/// Counts the pending messages of each kind.
///
/// # Errors
/// When storage fails.
pub fn count_by_kind(view: &View<'_>) -> Result<BTreeMap<MessageKind, OutboxCounts>, AbortError> {
    let count_messages = |kind: &MessageKind| -> Result<(MessageKind, OutboxCounts), AbortError> {
        if !is_available(view) {
            return Ok((*kind, OutboxCounts::default()));
        }
        let waiting = view.count_bound::<WaitingMessages>(&(kind.stored(),))?;
        let in_doubt = view.count_bound::<UnsettledMessages>(&(MessageState::InDoubt.stored(), kind.stored()))?;
        Ok((*kind, OutboxCounts { waiting, in_doubt }))
    };
    MessageKind::ALL.iter().map(count_messages).collect()
}

/// Whether email delivery is stuck and needs attention: the emails at the head of the queue have waited longer than an
/// SMTP server should take.
///
/// # Errors
/// When storage fails.
pub fn is_email_stuck(view: &View<'_>) -> Result<bool, AbortError> {
    if !is_available(view) {
        return Ok(false);
    }
    let now_ms = view.now().0;
    let first = view.page_index::<MessagesByDueTime>(&(MessageKind::Mail.stored(),), None, PAGE_SIZE)?;
    Ok(first.iter().any(|stored| {
        let threshold_ms =
            if stored.row.deferrals == 0 || stored.row.relay_failed { STUCK_AFTER_MS } else { DEFERRED_STUCK_AFTER_MS };
        stored.row.created_ms.saturating_add(threshold_ms) <= now_ms
    }))
}
