//! Queues: the messages of one realm for one destination. A backlog in one queue takes neither space nor delivery
//! attempts from another.

use raft_store_core::backfill::{self, IndexBackfill};
use raft_store_core::{AbortError, ClusterLevel, Index, IndexId, Key, Read as _, View};

use super::record::{MessageKey, MessageKind, MessageState, Outbox, OutboxMessage, StoredMessage};
use crate::ids::{MessageId, RealmId};
use crate::tables;

/// The messages of one realm for one destination.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Queue {
    /// The realm's ID; empty for the cluster's own messages.
    pub realm: String,
    /// Emails or webhooks.
    pub kind: MessageKind,
    /// The origin of a webhook's URL; empty for emails, which all go to one server.
    pub destination: String,
}

/// A [`Queue`] as it is stored: realm, kind, destination.
pub(super) type QueueKey = (String, u8, String);

impl Queue {
    /// Returns the queue of a realm's emails.
    #[must_use]
    pub fn emails(realm: &RealmId) -> Self {
        Self { realm: realm.to_string(), kind: MessageKind::Mail, destination: String::new() }
    }

    /// Returns the queue that a message belongs to.
    ///
    /// # Errors
    /// When the message is of a kind that this version does not know.
    pub fn from_message((realm, _): &MessageKey, row: &OutboxMessage) -> Result<Self, AbortError> {
        Ok(Self { realm: realm.clone(), kind: row.kind()?, destination: row.host().to_owned() })
    }

    pub(super) fn to_key(&self) -> QueueKey {
        (self.realm.clone(), self.kind.stored(), self.destination.clone())
    }

    pub(super) fn from_key((realm, kind, destination): QueueKey) -> Result<Self, AbortError> {
        Ok(Self { realm, kind: MessageKind::from_stored(kind.into())?, destination })
    }
}

/// The rank of messages that are in doubt, after every priority. They take space in their queue, but are not sent.
pub(super) const IN_DOUBT_RANK: u8 = u8::MAX;

/// Index of waiting and in-doubt messages, by queue, rank and the time of their next attempt.
#[derive(Clone, Copy, Debug)]
pub struct MessagesByQueue;

impl Index for MessagesByQueue {
    type Table = Outbox;
    type Key = (QueueKey, u8, u64);
    const ID: IndexId = tables::MESSAGES_BY_QUEUE;
    const NAME: &'static str = "messages by queue";
    const UNIQUE: bool = false;
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
    fn keys((realm, _): &MessageKey, row: &OutboxMessage) -> Vec<Self::Key> {
        let index_key = |rank| ((realm.clone(), row.kind_byte(), row.host().to_owned()), rank, row.next_ms);
        rank(row).map(index_key).into_iter().collect()
    }
}

fn rank(row: &OutboxMessage) -> Option<u8> {
    if row.has_state(MessageState::Waiting) {
        Some(row.priority().stored())
    } else {
        row.has_state(MessageState::InDoubt).then_some(IN_DOUBT_RANK)
    }
}

/// Whether [`MessagesByQueue`] can be read. After an upgrade from 0.3, that requires the upgrade to be finalised and
/// the index to be filled.
pub(super) fn is_indexed(view: &View<'_>) -> Result<bool, AbortError> {
    Ok(view.level() >= MessagesByQueue::SINCE
        && backfill::is_complete(view, &IndexBackfill::for_index::<MessagesByQueue>())?)
}

/// Returns the first message of each rank of each queue under a prefix, which is empty or a realm's name. Reads one
/// message for each, however many are waiting behind it.
pub(super) fn list_heads(view: &View<'_>, prefix: &impl Key) -> Result<Vec<StoredMessage>, AbortError> {
    let last_id = (String::new(), MessageId([0xff; 16]));
    let mut heads = Vec::new();
    let mut cursor = None;
    while let Some(head) =
        view.page_index::<MessagesByQueue>(prefix, cursor.as_ref().map(|key| (key, &last_id)), 1)?.pop()
    {
        let rank = rank(&head.row).ok_or_else(|| AbortError::corrupt(MessagesByQueue::NAME))?;
        cursor = Some((Queue::from_message(&head.key, &head.row)?.to_key(), rank, u64::MAX));
        heads.push(head);
    }
    Ok(heads)
}
