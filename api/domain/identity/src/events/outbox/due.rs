//! Finds the messages that are due, and counts the outbox.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, Key, Read, View};

use super::attempt::{SenderProcess, is_interrupted};
use super::deleted_realms::{is_realm_deleted, without_deleted_realms};
use super::queue::{self, IN_DOUBT_RANK, MessagesByQueue, Queue};
use super::record::{
    MessageKey, MessageKind, MessageState, MessagesByDueTime, StoredMessage, UnsettledByState, UnsettledMessages,
    WaitingMessages, is_available,
};
use crate::ids::MessageId;
use crate::realms::realm;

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
    /// The realms whose queues could not be read. The name is empty for the cluster's own messages.
    pub unreadable_realms: Vec<String>,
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

/// Lists the messages that are due. A long queue hides neither another queue nor its own more urgent messages, and a
/// queue that cannot be read does not hide those of other realms.
///
/// # Errors
/// When storage fails.
pub fn list_due(view: &View<'_>) -> Result<DueMessages, AbortError> {
    let mut messages = if queue::is_indexed(view)? {
        list_due_by_queue(view, &()).or_else(|_| list_due_by_realm(view))?
    } else {
        list_due_by_destination(view)?
    };
    messages.due = without_deleted_realms(view, messages.due)?;
    Ok(messages)
}

/// Returns the first waiting messages of the queue and priority that start with `head`.
fn read_first_page(view: &View<'_>, head: &StoredMessage) -> Result<Vec<StoredMessage>, AbortError> {
    let prefix = (Queue::from_message(&head.key, &head.row)?.to_key(), head.row.priority().stored());
    view.page_index::<MessagesByQueue>(&prefix, None, PAGE_SIZE)
}

fn list_due_by_queue(view: &View<'_>, prefix: &impl Key) -> Result<DueMessages, AbortError> {
    let mut messages = DueMessages::default();
    for head in queue::list_heads(view, prefix)? {
        if head.row.is_due(view.now()) {
            messages.add_page(read_first_page(view, &head)?, view.now().0);
        }
    }
    Ok(messages)
}

/// Lists the due messages of each realm separately. This also reads the realms that have none, so it is done only after
/// an error.
fn list_due_by_realm(view: &View<'_>) -> Result<DueMessages, AbortError> {
    let mut messages = DueMessages::default();
    let realm_names = realm::list(view)?.into_iter().map(|realm| realm.key.to_string());
    for name in std::iter::once(String::new()).chain(realm_names) {
        match list_due_by_queue(view, &name) {
            Ok(DueMessages { due, expired, .. }) => {
                messages.due.extend(due);
                messages.expired.extend(expired);
            }
            Err(_) => messages.unreadable_realms.push(name),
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

/// Counts the pending messages of each kind, except those of deleted realms.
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
    let mut counts: BTreeMap<MessageKind, OutboxCounts> =
        MessageKind::ALL.iter().map(count_messages).collect::<Result<_, _>>()?;
    if !queue::is_indexed(view)? {
        return Ok(counts);
    }
    for head in queue::list_heads(view, &())? {
        if is_realm_deleted(view, &head.key.0)? {
            let queue = Queue::from_message(&head.key, &head.row)?;
            let OutboxCounts { waiting, in_doubt } = counts.entry(queue.kind).or_default();
            let (total, rank) = if head.row.has_state(MessageState::Waiting) {
                (waiting, head.row.priority().stored())
            } else {
                (in_doubt, IN_DOUBT_RANK)
            };
            let held = view.count_index::<MessagesByQueue>(&(queue.to_key(), rank), *total)?;
            *total -= held;
        }
    }
    Ok(counts)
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
    let page_length = first.len();
    let mut first = without_deleted_realms(view, first)?;
    if first.len() < page_length && queue::is_indexed(view)? {
        // A deleted realm's emails stay at the head, and may hide those of all other realms.
        for head in without_deleted_realms(view, queue::list_heads(view, &())?)? {
            if head.row.kind()? == MessageKind::Mail && head.row.has_state(MessageState::Waiting) {
                first.extend(read_first_page(view, &head)?);
            }
        }
    }
    Ok(first.iter().any(|stored| {
        let threshold_ms =
            if stored.row.deferrals == 0 || stored.row.relay_failed { STUCK_AFTER_MS } else { DEFERRED_STUCK_AFTER_MS };
        stored.row.created_ms.saturating_add(threshold_ms) <= now_ms
    }))
}
