//! Limits the number of messages that a [`Queue`] accepts, by priority.
//!
//! Counting a queue in each transaction would make all its writers conflict. So the leader counts every few seconds,
//! and stores a limit for each queue that has exceeded a budget; writers read only that limit. A queue can therefore
//! exceed a budget by the messages written between two counts. Jobs, which write fastest, also check
//! [`has_room_for_email`] before each step.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, ClusterLevel, Read, Table, TableId, Tx, TxDecision, View};

use super::queue::{self, IN_DOUBT_RANK, MessagesByQueue, Queue, QueueKey};
use super::record::{MessageKind, MessagesByDueTime, Priority, is_available};
use super::shared_limit;
use crate::ids::RealmId;
use crate::realms::realm;
use crate::tables;

/// The length at which a queue rejects urgent messages. An SMTP server that is down must not cause the disks to fill
/// up.
pub const MAX_QUEUED: usize = 10_000;

impl Priority {
    /// The queue length at which messages of this priority are rejected, so that each priority leaves a reserve for the
    /// more urgent ones. Logouts have no budget: each replaces a stored entry of about its own size, and is abandoned
    /// after a few hours.
    #[must_use]
    pub const fn budget(self) -> Option<usize> {
        match self {
            Self::Revocation => None,
            Self::Urgent => Some(MAX_QUEUED),
            Self::Notice => Some(MAX_QUEUED / 4 * 3),
            Self::Lifecycle => Some(MAX_QUEUED / 2),
            Self::Bulk => Some(MAX_QUEUED / 4),
        }
    }
}

/// Returns the most urgent priority that a queue has no room for.
///
/// Messages in doubt count only against [`MAX_QUEUED`], which protects the disks. They leave the queue only when an
/// operator decides, and after a restore there may be thousands, which must not block the jobs indefinitely.
fn first_rejected(view: &View<'_>, queue: &Queue) -> Result<Option<Priority>, AbortError> {
    let queue_length = view.count_index::<MessagesByQueue>(&queue.to_key(), MAX_QUEUED)?;
    if queue_length >= MAX_QUEUED {
        return Ok(Some(Priority::Urgent));
    }
    let waiting = queue_length
        .saturating_sub(view.count_index::<MessagesByQueue>(&(queue.to_key(), IN_DOUBT_RANK), queue_length)?);
    Ok(Priority::ALL.iter().copied().find(|priority| priority.budget().is_some_and(|budget| waiting >= budget)))
}

/// The limit of a queue that has exceeded a budget.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct QueueLimit {
    /// A [`Priority`]: the queue rejects it and all less urgent ones.
    #[prost(uint32, tag = "1")]
    pub rejected_priority: u32,
}

/// Limits by queue. A queue without one accepts everything.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct QueueLimits;

impl Table for QueueLimits {
    type Key = QueueKey;
    type Row = QueueLimit;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::QUEUE_LIMITS;
    const NAME: &'static str = "limits of outbox queues";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
}

fn are_emails_held(read: &dyn Read, queue: &Queue) -> Result<bool, AbortError> {
    let (MessageKind::Mail, Ok(id)) = (queue.kind, RealmId::parse(&queue.realm)) else { return Ok(false) };
    Ok(realm::get(read, &id)?.is_some_and(|realm| realm.row.hold_emails))
}

/// Whether a queue rejects messages of this priority now. While a realm's emails are on hold, its queue accepts only
/// urgent ones, and the jobs wait as they do for a full queue.
///
/// # Errors
/// When storage fails.
pub fn is_rejecting(read: &dyn Read, queue: &Queue, priority: Priority) -> Result<bool, AbortError> {
    if priority.budget().is_none() {
        return Ok(false);
    }
    if read.level() < QueueLimits::SINCE {
        return shared_limit::is_reached(read);
    }
    if priority > Priority::Urgent && are_emails_held(read, queue)? {
        return Ok(true);
    }
    let Some(limit) = read.get::<QueueLimits>(&queue.to_key())? else { return Ok(false) };
    Ok(priority >= Priority::from_stored(limit.row.rejected_priority)?)
}

/// Whether a job may write emails of this priority for a realm, given the current length of its queue.
///
/// # Errors
/// When storage fails.
pub fn has_room_for_email(view: &View<'_>, realm: &RealmId, priority: Priority) -> Result<bool, AbortError> {
    let Some(budget) = priority.budget().filter(|_| is_available(view)) else { return Ok(true) };
    let queue = Queue::emails(realm);
    if is_rejecting(view, &queue, priority)? {
        return Ok(false);
    }
    if queue::is_indexed(view)? {
        return Ok(first_rejected(view, &queue)?.is_none_or(|rejected| priority < rejected));
    }
    Ok(view.count_index::<MessagesByDueTime>(&(MessageKind::Mail.stored(),), budget)? < budget)
}

/// A queue whose stored limit no longer matches its length.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LimitChange {
    /// The queue whose limit must change.
    pub queue: Queue,
    /// The most urgent priority that the queue must reject; `None` if it accepts everything again.
    pub rejected_priority: Option<Priority>,
}

/// Counts every queue, and returns the limits that have to be [stored](apply_limit_change).
///
/// # Errors
/// When storage fails.
pub fn compute_limit_changes(view: &View<'_>) -> Result<Vec<LimitChange>, AbortError> {
    if !queue::is_indexed(view)? {
        return Ok(Vec::new());
    }
    let mut stored = BTreeMap::new();
    for head in queue::list_heads(view, &())? {
        stored.insert(Queue::from_message(&head.key, &head.row)?, None);
    }
    for limit in view.scan::<QueueLimits>(&(), None, usize::MAX)? {
        stored.insert(Queue::from_key(limit.key)?, Some(Priority::from_stored(limit.row.rejected_priority)?));
    }
    let mut changes = Vec::new();
    for (queue, before) in stored {
        let rejects = first_rejected(view, &queue)?;
        if rejects != before {
            changes.push(LimitChange { queue, rejected_priority: rejects });
        }
    }
    Ok(changes)
}

/// Stores or removes a queue's limit.
///
/// # Errors
/// When storage fails.
pub fn apply_limit_change(tx: &mut Tx<'_>, change: &LimitChange) -> Result<TxDecision<()>, AbortError> {
    let key = change.queue.to_key();
    match change.rejected_priority {
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        Some(priority) => drop(tx.put::<QueueLimits>(key, QueueLimit { rejected_priority: priority.stored().into() })?),
        None => drop(tx.delete::<QueueLimits>(&key)?),
    }
    Ok(TxDecision::Commit(()))
}
