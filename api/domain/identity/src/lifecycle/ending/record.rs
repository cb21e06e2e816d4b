//! The stored record of an end.

use raft_store_core::{Abort, Level, Table, TableId};

use super::whose::Whose;
use crate::ids::{MessageId, RealmId};
use crate::tables;

/// Declares an enumeration whose values are stored as numbers.
macro_rules! stored {
    ($(#[$doc:meta])* $name:ident $what:literal { $($(#[$of:meta])* $value:ident $number:literal $text:literal,)+ }) => {
        $(#[$doc])*
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum $name {
            $($(#[$of])* $value,)+
        }

        impl $name {
            /// Its name in APIs and audit events.
            #[must_use]
            pub const fn name(self) -> &'static str {
                match self {
                    $(Self::$value => $text,)+
                }
            }

            const fn stored(self) -> u32 {
                match self {
                    $(Self::$value => $number,)+
                }
            }

            fn from_stored(number: u32) -> Result<Self, Abort> {
                match number {
                    $($number => Ok(Self::$value),)+
                    _ => Err(Abort::corrupt($what)),
                }
            }
        }
    };
}

stored! {
    /// How far an end has come. Each stage begins with its mail, and lasts until the day that the mail names.
    Stage "stage of an end" {
        /// The end date comes soon.
        Announced 1 "announced",
        /// The end date has passed, or nobody uses the account or client: it is to be suspended.
        PendingSuspension 2 "pending-suspension",
        /// It is suspended, or its end date acts by itself, and it stays so.
        Suspended 3 "suspended",
        /// The same, and it is to be removed.
        PendingRemoval 4 "pending-removal",
    }
}

stored! {
    /// What ends it.
    Cause "cause of an end" {
        /// The account's end date.
        EndDate 1 "end-date",
        /// Nobody uses it.
        Unused 2 "unused",
    }
}

/// How far an end has come.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Ending {
    /// A [`Stage`].
    #[prost(uint32, tag = "1")]
    stage: u32,
    /// A [`Cause`].
    #[prost(uint32, tag = "2")]
    cause: u32,
    /// Since when it is at this stage, cluster time in ms.
    #[prost(uint64, tag = "3")]
    pub since_ms: u64,
    /// When the next stage may come, as the mail said, cluster time in ms; zero: there is none, or no mail was written yet.
    #[prost(uint64, tag = "4")]
    pub until_ms: u64,
    /// Whether somebody who was asked has agreed to the next stage.
    #[prost(bool, tag = "5")]
    pub approved: bool,
    /// The [id](MessageId) of the mail that told of it; empty: there was nobody to write to.
    #[prost(bytes = "vec", tag = "6")]
    message: Vec<u8>,
}

impl Ending {
    /// At the beginning of a stage.
    #[must_use]
    pub fn new(stage: Stage, cause: Cause, since_ms: u64) -> Self {
        Self { stage: stage.stored(), cause: cause.stored(), since_ms, ..Self::default() }
    }

    /// The same with what its mail said.
    #[must_use]
    pub fn told(self, until_ms: u64, message: Option<MessageId>) -> Self {
        Self { until_ms, message: message.map(|id| id.0.to_vec()).unwrap_or_default(), ..self }
    }

    /// The same, with its stage so much later, in ms. The mail counts no more.
    pub(super) fn later(self, ms: u64) -> Self {
        Self { since_ms: self.since_ms + ms, until_ms: self.until_ms + ms, message: Vec::new(), ..self }
    }

    /// How far it has come.
    ///
    /// # Errors
    /// When the record holds a value that this version does not know.
    pub fn stage(&self) -> Result<Stage, Abort> {
        Stage::from_stored(self.stage)
    }

    /// What ends it.
    ///
    /// # Errors
    /// When the record holds a value that this version does not know.
    pub fn cause(&self) -> Result<Cause, Abort> {
        Cause::from_stored(self.cause)
    }

    /// The mail that told of the stage.
    #[must_use]
    pub fn message(&self) -> Option<MessageId> {
        <[u8; 16]>::try_from(self.message.as_slice()).ok().map(MessageId)
    }
}

/// Ends by realm, and by whose they are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Endings;

impl Table for Endings {
    type Key = (RealmId, Whose);
    type Row = Ending;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::ENDINGS;
    const NAME: &'static str = "endings";
    const SINCE: Level = Level::PEOPLE;
}
