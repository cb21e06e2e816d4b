//! The stored records of the outbox.

use std::time::Duration;

use raft_store_core::{
    AbortError, ClusterLevel, DAY_SECS, Index, IndexId, Read, RecordSet, SetAccessPath, SetId, StoredRecord, Table,
    TableId, Timestamp, UniqueIndex,
};

use super::queue::MessagesByQueue;
use super::recent_emails::EmailsByRecipient;
use crate::ids::MessageId;
use crate::tables;

/// Period during which delivery is retried, so that no email is lost if the SMTP server is down over a long weekend.
pub const RETRY_PERIOD: Duration = Duration::from_secs(4 * DAY_SECS);
/// Period for which a message is still listed after it reaches a final state.
pub const RETENTION: Duration = Duration::from_secs(7 * DAY_SECS);

/// Declares an enumeration whose values are stored as numbers, and named in APIs.
macro_rules! stored {
    ($(#[$doc:meta])* $name:ident $what:literal { $($(#[$of:meta])* $value:ident $number:literal $text:literal,)+ }) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum $name {
            $($(#[$of])* $value,)+
        }

        impl $name {
            /// All values.
            pub const ALL: &[Self] = &[$(Self::$value),+];

            /// The name used in APIs, metrics and the audit log.
            #[must_use]
            pub const fn name(self) -> &'static str {
                match self {
                    $(Self::$value => $text,)+
                }
            }

            /// Parses a name.
            #[must_use]
            pub fn from_name(name: &str) -> Option<Self> {
                Self::ALL.iter().copied().find(|value| value.name() == name)
            }

            pub(super) const fn stored(self) -> u8 {
                match self {
                    $(Self::$value => $number,)+
                }
            }

            pub(super) fn from_stored(number: u32) -> Result<Self, AbortError> {
                let found = Self::ALL.iter().copied().find(|value| u32::from(value.stored()) == number);
                found.ok_or_else(|| AbortError::corrupt($what))
            }
        }
    };
}

stored! {
    /// The delivery channel of a message.
    MessageKind "kind of a message" {
        /// An email.
        Mail 1 "mail",
        /// A POST request to a server.
        Webhook 2 "webhook",
    }
}

stored! {
    /// The delivery state of a message.
    MessageState "state of a message" {
        /// Waiting to be sent, now or later.
        Waiting 1 "waiting",
        /// Being sent.
        InFlight 2 "under-way",
        /// The message may or may not have been delivered; an operator must decide.
        InDoubt 3 "in-doubt",
        /// The recipient accepted the message.
        Sent 4 "sent",
        /// The recipient rejected the message, or could not be reached in time.
        Failed 5 "failed",
        /// An operator dropped the message.
        Dropped 6 "dropped",
        /// A newer message with the same topic replaced it before it was sent.
        Replaced 7 "replaced",
    }
}

stored! {
    /// The urgency of a message, most urgent first. It decides the order of sending within the message's
    /// [queue](super::Queue), and the share of the queue that the message may use.
    Priority "priority of a message" {
        /// A message that revokes access, such as a logout. Never rejected.
        Revocation 1 "revocation",
        /// A message that a user requested and is waiting for, such as a password link.
        Urgent 2 "urgent",
        /// A security notice about a change to an account or a client.
        Notice 3 "notice",
        /// A notice about the suspension or removal of something expired or unused. There may be thousands at once.
        Lifecycle 4 "lifecycle",
        /// A reminder, which may go to a whole realm.
        Bulk 5 "bulk",
    }
}

impl MessageKind {
    /// Time after the start of an attempt at which its process is presumed dead. It is longer than an attempt may take.
    pub(super) const fn attempt_timeout_ms(self) -> u64 {
        match self {
            Self::Mail => 180_000,
            Self::Webhook => 30_000,
        }
    }
}

/// An outbox message, without its content.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct OutboxMessage {
    /// A [`MessageKind`].
    #[prost(uint32, tag = "1")]
    pub kind: u32,
    /// A [`MessageState`].
    #[prost(uint32, tag = "2")]
    pub state: u32,
    /// The recipient's email address, or a webhook's origin. The path is omitted because it may hold a secret.
    #[prost(string, tag = "3")]
    pub to: String,
    /// The message's purpose, as a machine-readable word.
    #[prost(string, tag = "4")]
    pub purpose: String,
    /// The creation time. Like all times in this record, it is in milliseconds of cluster time.
    #[prost(uint64, tag = "5")]
    pub created_ms: u64,
    /// The time of the next attempt, while the message is waiting.
    #[prost(uint64, tag = "6")]
    pub next_ms: u64,
    /// The delivery deadline.
    #[prost(uint64, tag = "7")]
    pub deadline_ms: u64,
    /// The time at which the content becomes invalid and must no longer be sent; zero means never.
    #[prost(uint64, tag = "8")]
    pub valid_until_ms: u64,
    /// The number of delivery attempts.
    #[prost(uint32, tag = "9")]
    pub attempts: u32,
    /// The recipient's last response, or the reason why there was none.
    #[prost(string, tag = "10")]
    pub last_response: String,
    /// The node that is sending the message, or last did.
    #[prost(uint64, tag = "11")]
    pub node: u64,
    /// Distinguishes that node's process from its earlier and later ones.
    #[prost(uint64, tag = "12")]
    pub process: u64,
    /// The time at which the message entered its current state.
    #[prost(uint64, tag = "13")]
    pub since_ms: u64,
    /// The expiry of the record; zero until the message reaches a final state.
    #[prost(uint64, tag = "14")]
    pub retain_until_ms: u64,
    /// Of several waiting messages with the same topic, only the newest is sent. Empty if the message has no topic.
    #[prost(string, tag = "15")]
    pub topic: String,
    /// The number of times that the recipient was reached and deferred the message. The backoff grows with this, not
    /// with `attempts`: after an hour-long outage, an SMTP server that asks for a retry in a minute must not cause
    /// hours of delay.
    #[prost(uint32, tag = "16")]
    pub deferrals: u32,
    /// A [`Priority`]; zero if it was written below [`ClusterLevel::RELEASE_0_4`].
    #[prost(uint32, tag = "17")]
    pub priority: u32,
    /// Whether the SMTP server has rejected the email because of its own limits or settings.
    #[prost(bool, tag = "18")]
    pub relay_failed: bool,
}

impl OutboxMessage {
    /// Returns the message's kind.
    ///
    /// # Errors
    /// When the record holds a value that this version does not know.
    pub fn kind(&self) -> Result<MessageKind, AbortError> {
        MessageKind::from_stored(self.kind)
    }

    /// Returns the message's delivery state.
    ///
    /// # Errors
    /// When the record holds a value that this version does not know.
    pub fn state(&self) -> Result<MessageState, AbortError> {
        MessageState::from_stored(self.state)
    }

    /// Returns the message's priority. A message that was stored without one is treated as a notice.
    #[must_use]
    pub fn priority(&self) -> Priority {
        Priority::from_stored(self.priority).unwrap_or(Priority::Notice)
    }

    /// Whether the message is waiting, and the time for its next attempt has come.
    #[must_use]
    pub const fn is_due(&self, now: Timestamp) -> bool {
        self.has_state(MessageState::Waiting) && self.next_ms <= now.0
    }

    pub(super) const fn has_state(&self, state: MessageState) -> bool {
        self.state == state.stored() as u32
    }

    /// Returns the destination, by which slow recipients are isolated from others. All emails go to one server.
    #[must_use]
    pub fn host(&self) -> &str {
        if self.kind == u32::from(MessageKind::Mail.stored()) { "" } else { &self.to }
    }

    pub(super) fn kind_byte(&self) -> u8 {
        u8::try_from(self.kind).unwrap_or_default()
    }
}

/// The realm ID, which is empty for a message of the cluster itself, and the message ID.
pub type MessageKey = (String, MessageId);

/// Messages by realm and ID, and therefore by age.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Outbox;

impl Table for Outbox {
    type Key = MessageKey;
    type Row = OutboxMessage;
    type Indexes =
        (MessagesByDueTime, UnsettledByState, MessageByTopic, MessagesByQueue, EmailsByRecipient, SettledByState);
    type Sets = (WaitingMessages, UnsettledMessages);
    const ID: TableId = tables::OUTBOX;
    const NAME: &'static str = "outbox";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
    fn expires(row: &OutboxMessage) -> Option<Timestamp> {
        Some(Timestamp(row.retain_until_ms)).filter(|timestamp| timestamp.0 != 0)
    }
}

/// Whether the cluster level allows the outbox to be read and written.
pub(super) fn is_available(read: &dyn Read) -> bool {
    read.level() >= Outbox::SINCE
}

/// Index of waiting messages by kind, destination and the time of their next attempt.
#[derive(Clone, Copy, Debug)]
pub struct MessagesByDueTime;

impl Index for MessagesByDueTime {
    type Table = Outbox;
    type Key = (u8, String, u64);
    const ID: IndexId = tables::MESSAGES_BY_DUE_TIME;
    const NAME: &'static str = "messages by turn";
    const UNIQUE: bool = false;
    fn keys(_: &MessageKey, row: &OutboxMessage) -> Vec<Self::Key> {
        let index_key = || (row.kind_byte(), row.host().to_owned(), row.next_ms);
        row.has_state(MessageState::Waiting).then(index_key).into_iter().collect()
    }
}

/// Index of messages that are in flight or in doubt, by state and kind.
#[derive(Clone, Copy, Debug)]
pub struct UnsettledByState;

impl Index for UnsettledByState {
    type Table = Outbox;
    type Key = (u8, u8);
    const ID: IndexId = tables::UNSETTLED_BY_STATE;
    const NAME: &'static str = "unsettled messages";
    const UNIQUE: bool = false;
    fn keys(_: &MessageKey, row: &OutboxMessage) -> Vec<Self::Key> {
        let state = [MessageState::InFlight, MessageState::InDoubt].into_iter().find(|state| row.has_state(*state));
        state.map(|state| (state.stored(), row.kind_byte())).into_iter().collect()
    }
}

/// Index of messages in a final state, by state and kind, newest first. Sent emails are omitted, because they are most
/// emails and [`EmailsByRecipient`] finds them.
#[derive(Clone, Copy, Debug)]
pub struct SettledByState;

impl Index for SettledByState {
    type Table = Outbox;
    type Key = (u8, u8, [u8; 16]);
    const ID: IndexId = tables::SETTLED_BY_STATE;
    const NAME: &'static str = "settled messages";
    const UNIQUE: bool = false;
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
    fn keys((_, id): &MessageKey, row: &OutboxMessage) -> Vec<Self::Key> {
        let is_sent_email = row.has_state(MessageState::Sent) && row.kind_byte() == MessageKind::Mail.stored();
        let final_states = [MessageState::Sent, MessageState::Failed, MessageState::Dropped, MessageState::Replaced];
        let state = final_states.into_iter().find(|state| !is_sent_email && row.has_state(*state));
        // Message IDs grow with time, so inverting them puts the newest first.
        state.map(|state| (state.stored(), row.kind_byte(), id.0.map(|byte| !byte))).into_iter().collect()
    }
}

/// Index of the waiting message of each topic.
#[derive(Clone, Copy, Debug)]
pub struct MessageByTopic;

impl Index for MessageByTopic {
    type Table = Outbox;
    type Key = (String, String);
    const ID: IndexId = tables::MESSAGE_BY_TOPIC;
    const NAME: &'static str = "message by topic";
    const UNIQUE: bool = true;
    fn keys((realm, _): &MessageKey, row: &OutboxMessage) -> Vec<Self::Key> {
        let has_topic = row.has_state(MessageState::Waiting) && !row.topic.is_empty();
        has_topic.then(|| (realm.clone(), row.topic.clone())).into_iter().collect()
    }
}

impl UniqueIndex for MessageByTopic {}

/// The waiting messages of a kind, for counting.
#[derive(Clone, Copy, Debug)]
pub struct WaitingMessages;

impl RecordSet for WaitingMessages {
    type Table = Outbox;
    type Prefix = (u8,);
    const ID: SetId = tables::WAITING_MESSAGES;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Index(tables::MESSAGES_BY_DUE_TIME);
    fn prefixes(key: &MessageKey, row: &OutboxMessage) -> Vec<Self::Prefix> {
        MessagesByDueTime::keys(key, row).into_iter().map(|(kind, ..)| (kind,)).collect()
    }
}

/// The messages of a kind that are in flight or in doubt, for counting.
#[derive(Clone, Copy, Debug)]
pub struct UnsettledMessages;

impl RecordSet for UnsettledMessages {
    type Table = Outbox;
    type Prefix = (u8, u8);
    const ID: SetId = tables::UNSETTLED_MESSAGES;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Index(tables::UNSETTLED_BY_STATE);
    fn prefixes(key: &MessageKey, row: &OutboxMessage) -> Vec<Self::Prefix> {
        UnsettledByState::keys(key, row)
    }
}

/// The sealed content of a message. It is stored apart from the message record, which every attempt rewrites.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SealedContent {
    /// An encoded [`MessageContent`](super::MessageContent).
    #[prost(bytes = "vec", tag = "1")]
    pub sealed: Vec<u8>,
    /// The expiry of the record; zero until the message reaches a final state.
    #[prost(uint64, tag = "2")]
    pub retain_until_ms: u64,
}

/// Contents by the key of their message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MessageContents;

impl Table for MessageContents {
    type Key = MessageKey;
    type Row = SealedContent;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::OUTBOX_CONTENTS;
    const NAME: &'static str = "contents of messages";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
    fn expires(row: &SealedContent) -> Option<Timestamp> {
        Some(Timestamp(row.retain_until_ms)).filter(|timestamp| timestamp.0 != 0)
    }
}

/// A message as it is stored.
pub(super) type StoredMessage = StoredRecord<Outbox>;
