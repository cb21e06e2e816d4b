//! The stored records of the outbox.

use std::time::Duration;

use raft_store_core::{
    Abort, Index, IndexId, Level, Read, Set, SetId, Stored, Table, TableId, Through, Timestamp, Unique,
};

use super::queue::MessagesByQueue;
use crate::ids::MessageId;
use crate::tables;

/// How long a message is tried: a mail server that is down over a long weekend loses none.
pub const LIFE: Duration = Duration::from_secs(4 * 86_400);
/// How long a message is still listed after its end.
pub const KEPT: Duration = Duration::from_secs(7 * 86_400);

/// Declares an enumeration whose values are stored as numbers, and named in APIs.
macro_rules! stored {
    ($(#[$doc:meta])* $name:ident $what:literal { $($(#[$of:meta])* $value:ident $number:literal $text:literal,)+ }) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
        pub enum $name {
            $($(#[$of])* $value,)+
        }

        impl $name {
            /// All of them.
            pub const ALL: &[Self] = &[$(Self::$value),+];

            /// Its name in APIs, metrics and the audit log.
            #[must_use]
            pub const fn name(self) -> &'static str {
                match self {
                    $(Self::$value => $text,)+
                }
            }

            /// The one of that name.
            #[must_use]
            pub fn by_name(name: &str) -> Option<Self> {
                Self::ALL.iter().copied().find(|value| value.name() == name)
            }

            pub(super) const fn stored(self) -> u8 {
                match self {
                    $(Self::$value => $number,)+
                }
            }

            pub(super) fn from_stored(number: u32) -> Result<Self, Abort> {
                let found = Self::ALL.iter().copied().find(|value| u32::from(value.stored()) == number);
                found.ok_or_else(|| Abort::corrupt($what))
            }
        }
    };
}

stored! {
    /// What a message is.
    Kind "kind of a message" {
        /// A mail to a person.
        Mail 1 "mail",
        /// A POST request to a server.
        Webhook 2 "webhook",
    }
}

stored! {
    /// What became of a message.
    State "state of a message" {
        /// It is to be sent, now or later.
        Waiting 1 "waiting",
        /// It is being sent.
        UnderWay 2 "under-way",
        /// It may have been delivered or not; somebody has to decide.
        InDoubt 3 "in-doubt",
        /// The receiver has it.
        Sent 4 "sent",
        /// The receiver refused it, or could not be reached in time.
        Failed 5 "failed",
        /// An operator dropped it.
        Dropped 6 "dropped",
        /// A newer one about the same took its place before it was sent.
        Replaced 7 "replaced",
    }
}

stored! {
    /// How urgent a message is, the most urgent first. It decides the order of sending within its
    /// [queue](super::Queue), and the share of the queue that the message may use.
    Priority "priority of a message" {
        /// It takes access away, as a logout does. Never rejected.
        Revocation 1 "revocation",
        /// A request caused it and a user waits for it, as for a password link.
        Urgent 2 "urgent",
        /// A security notice about a change of an account or a client.
        Notice 3 "notice",
        /// It is about the suspension or removal of what has expired or is unused, which may be thousands at once.
        Lifecycle 4 "lifecycle",
        /// A reminder, which may go to a whole realm.
        Bulk 5 "bulk",
    }
}

impl Kind {
    /// How long after an attempt began the process that made it counts as ended: longer than an attempt may take.
    pub(super) const fn patience_ms(self) -> u64 {
        match self {
            Self::Mail => 180_000,
            Self::Webhook => 30_000,
        }
    }
}

/// A message without what it says.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Message {
    /// A [`Kind`].
    #[prost(uint32, tag = "1")]
    pub kind: u32,
    /// A [`State`].
    #[prost(uint32, tag = "2")]
    pub state: u32,
    /// The mail address, or the server of a webhook without the path, which may hold a secret.
    #[prost(string, tag = "3")]
    pub to: String,
    /// What it is for, in a word that programs know.
    #[prost(string, tag = "4")]
    pub about: String,
    /// Cluster time in ms, as all times here.
    #[prost(uint64, tag = "5")]
    pub created_ms: u64,
    /// When it is tried next, while it waits.
    #[prost(uint64, tag = "6")]
    pub next_ms: u64,
    /// When it is given up.
    #[prost(uint64, tag = "7")]
    pub ends_ms: u64,
    /// When what it says ceases to be true, so that nobody may send it any more; zero: never.
    #[prost(uint64, tag = "8")]
    pub valid_until_ms: u64,
    /// How often it was tried.
    #[prost(uint32, tag = "9")]
    pub attempts: u32,
    /// What the receiver answered last, or why there was no answer.
    #[prost(string, tag = "10")]
    pub answer: String,
    /// The node that sends it, or did so last.
    #[prost(uint64, tag = "11")]
    pub node: u64,
    /// Tells that node's process from its earlier and later ones.
    #[prost(uint64, tag = "12")]
    pub process: u64,
    /// When it came to its state.
    #[prost(uint64, tag = "13")]
    pub since_ms: u64,
    /// When the record goes; zero: not before it has come to an end.
    #[prost(uint64, tag = "14")]
    pub kept_until_ms: u64,
    /// Of several waiting messages with one topic only the newest is sent. Empty: it has none.
    #[prost(string, tag = "15")]
    pub topic: String,
    /// How often its receiver was reached and did not take it. Pauses grow with it, and not with the attempts: after an hour
    /// without a mail server nobody should wait for hours because it then asks to come back in a minute.
    #[prost(uint32, tag = "16")]
    pub put_off: u32,
    /// A [`Priority`]; zero if it was written below [`Level::RELEASE_0_4`].
    #[prost(uint32, tag = "17")]
    pub priority: u32,
}

impl Message {
    /// What it is.
    ///
    /// # Errors
    /// When the record holds a value that this version does not know.
    pub fn kind(&self) -> Result<Kind, Abort> {
        Kind::from_stored(self.kind)
    }

    /// What became of it.
    ///
    /// # Errors
    /// When the record holds a value that this version does not know.
    pub fn state(&self) -> Result<State, Abort> {
        State::from_stored(self.state)
    }

    /// How urgent it is. A message that was stored without a priority counts as a notice.
    #[must_use]
    pub fn priority(&self) -> Priority {
        Priority::from_stored(self.priority).unwrap_or(Priority::Notice)
    }

    pub(super) const fn is(&self, state: State) -> bool {
        self.state == state.stored() as u32
    }

    /// The receiver that a slow one must not hold up. All mails go to one server.
    #[must_use]
    pub fn host(&self) -> &str {
        if self.kind == u32::from(Kind::Mail.stored()) { "" } else { &self.to }
    }

    pub(super) fn kind_byte(&self) -> u8 {
        u8::try_from(self.kind).unwrap_or_default()
    }
}

/// The realm's id, empty for a message of the cluster itself, and the message's.
pub type MessageKey = (String, MessageId);

/// Messages by realm and id, and so by age.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Outbox;

impl Table for Outbox {
    type Key = MessageKey;
    type Row = Message;
    type Indexes = (MessagesByTurn, UnsettledByState, MessageByTopic, MessagesByQueue);
    type Sets = (WaitingMessages, UnsettledMessages);
    const ID: TableId = tables::OUTBOX;
    const NAME: &'static str = "outbox";
    const SINCE: Level = Level::PEOPLE;
    fn expires(row: &Message) -> Option<Timestamp> {
        Some(Timestamp(row.kept_until_ms)).filter(|at| at.0 != 0)
    }
}

/// Whether the cluster's level lets the outbox be read and written.
pub(super) fn is_there(read: &impl Read) -> bool {
    read.level() >= Outbox::SINCE
}

/// Waiting messages by kind, receiver and the time of their next attempt.
#[derive(Clone, Copy, Debug)]
pub struct MessagesByTurn;

impl Index for MessagesByTurn {
    type Of = Outbox;
    type Key = (u8, String, u64);
    const ID: IndexId = tables::MESSAGES_BY_TURN;
    const NAME: &'static str = "messages by turn";
    const UNIQUE: bool = false;
    fn keys(_: &MessageKey, row: &Message) -> Vec<Self::Key> {
        let key = || (row.kind_byte(), row.host().to_owned(), row.next_ms);
        row.is(State::Waiting).then(key).into_iter().collect()
    }
}

/// Messages that are under way or in doubt, by state and kind.
#[derive(Clone, Copy, Debug)]
pub struct UnsettledByState;

impl Index for UnsettledByState {
    type Of = Outbox;
    type Key = (u8, u8);
    const ID: IndexId = tables::UNSETTLED_BY_STATE;
    const NAME: &'static str = "unsettled messages";
    const UNIQUE: bool = false;
    fn keys(_: &MessageKey, row: &Message) -> Vec<Self::Key> {
        let state = [State::UnderWay, State::InDoubt].into_iter().find(|state| row.is(*state));
        state.map(|state| (state.stored(), row.kind_byte())).into_iter().collect()
    }
}

/// The waiting message of a topic.
#[derive(Clone, Copy, Debug)]
pub struct MessageByTopic;

impl Index for MessageByTopic {
    type Of = Outbox;
    type Key = (String, String);
    const ID: IndexId = tables::MESSAGE_BY_TOPIC;
    const NAME: &'static str = "message by topic";
    const UNIQUE: bool = true;
    fn keys((realm, _): &MessageKey, row: &Message) -> Vec<Self::Key> {
        let has_one = row.is(State::Waiting) && !row.topic.is_empty();
        has_one.then(|| (realm.clone(), row.topic.clone())).into_iter().collect()
    }
}

impl Unique for MessageByTopic {}

/// The waiting messages of a kind, to be counted.
#[derive(Clone, Copy, Debug)]
pub struct WaitingMessages;

impl Set for WaitingMessages {
    type Of = Outbox;
    type Prefix = (u8,);
    const ID: SetId = tables::WAITING_MESSAGES;
    const THROUGH: Through = Through::Index(tables::MESSAGES_BY_TURN);
    fn prefixes(key: &MessageKey, row: &Message) -> Vec<Self::Prefix> {
        MessagesByTurn::keys(key, row).into_iter().map(|(kind, ..)| (kind,)).collect()
    }
}

/// The messages of a kind that are under way, or in doubt, to be counted.
#[derive(Clone, Copy, Debug)]
pub struct UnsettledMessages;

impl Set for UnsettledMessages {
    type Of = Outbox;
    type Prefix = (u8, u8);
    const ID: SetId = tables::UNSETTLED_MESSAGES;
    const THROUGH: Through = Through::Index(tables::UNSETTLED_BY_STATE);
    fn prefixes(key: &MessageKey, row: &Message) -> Vec<Self::Prefix> {
        UnsettledByState::keys(key, row)
    }
}

/// What a message says, sealed. Apart from the message, whose record each attempt writes anew.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct SealedContent {
    /// An encoded [`Content`](super::Content).
    #[prost(bytes = "vec", tag = "1")]
    pub sealed: Vec<u8>,
    /// When the record goes; zero: with the message's end.
    #[prost(uint64, tag = "2")]
    pub kept_until_ms: u64,
}

/// Contents by the key of their message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Contents;

impl Table for Contents {
    type Key = MessageKey;
    type Row = SealedContent;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::OUTBOX_CONTENTS;
    const NAME: &'static str = "contents of messages";
    const SINCE: Level = Level::PEOPLE;
    fn expires(row: &SealedContent) -> Option<Timestamp> {
        Some(Timestamp(row.kept_until_ms)).filter(|at| at.0 != 0)
    }
}

/// A message as it is stored.
pub(super) type StoredMessage = Stored<Outbox>;
