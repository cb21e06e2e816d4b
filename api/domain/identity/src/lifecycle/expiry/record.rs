//! The stored record of an expiry.

use raft_store_core::{AbortError, ClusterLevel, Table, TableId};

use super::subject::LifecycleSubject;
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
            /// The name used in APIs and audit events.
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

            fn from_stored(number: u32) -> Result<Self, AbortError> {
                match number {
                    $($number => Ok(Self::$value),)+
                    _ => Err(AbortError::corrupt($what)),
                }
            }
        }
    };
}

stored! {
    /// The stage of an expiry. Each stage starts with its email, and lasts until the date that the email gives.
    ExpiryStage "expiry stage" {
        /// The end time is approaching.
        Announced 1 "announced",
        /// The end time has passed, or the account or client is unused. It will be suspended.
        PendingSuspension 2 "pending-suspension",
        /// The account or client is suspended, or its end time has taken effect automatically. No further stage
        /// follows.
        Suspended 3 "suspended",
        /// As `Suspended`, but the account or client will be removed.
        PendingRemoval 4 "pending-removal",
    }
}

stored! {
    /// The cause of an expiry.
    ExpiryCause "expiry cause" {
        /// The account's end time.
        EndTime 1 "end-date",
        /// The account or client is unused.
        Unused 2 "unused",
    }
}

/// The progress of an account's or client's expiry.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ExpiryState {
    /// A [`ExpiryStage`].
    #[prost(uint32, tag = "1")]
    stage: u32,
    /// A [`ExpiryCause`].
    #[prost(uint32, tag = "2")]
    cause: u32,
    /// The start of this stage, in milliseconds of cluster time.
    #[prost(uint64, tag = "3")]
    pub since_ms: u64,
    /// The earliest start of the next stage as given in the email, in milliseconds of cluster time. Zero if no stage
    /// follows, or no email has been written yet.
    #[prost(uint64, tag = "4")]
    pub until_ms: u64,
    /// Whether the next stage has been approved, where approval was requested.
    #[prost(bool, tag = "5")]
    pub approved: bool,
    /// The [ID](MessageId) of the email that announced the stage; empty if there was no recipient.
    #[prost(bytes = "vec", tag = "6")]
    message_id: Vec<u8>,
}

impl ExpiryState {
    /// Creates the state at the start of a stage.
    #[must_use]
    pub fn new(stage: ExpiryStage, cause: ExpiryCause, since_ms: u64) -> Self {
        Self { stage: stage.stored(), cause: cause.stored(), since_ms, ..Self::default() }
    }

    /// Records the deadline that the stage's email gives, and the email's ID.
    #[must_use]
    pub fn with_notice(self, until_ms: u64, message: Option<MessageId>) -> Self {
        Self { until_ms, message_id: message.map_or_default(|id| id.0.to_vec()), ..self }
    }

    /// Postpones the stage by `ms` milliseconds, and forgets its email.
    pub(super) fn postponed_by(self, ms: u64) -> Self {
        Self { since_ms: self.since_ms + ms, until_ms: self.until_ms + ms, message_id: Vec::new(), ..self }
    }

    /// Returns the current stage.
    ///
    /// # Errors
    /// When the record holds a value that this version does not know.
    pub fn stage(&self) -> Result<ExpiryStage, AbortError> {
        ExpiryStage::from_stored(self.stage)
    }

    /// Returns the cause of the expiry.
    ///
    /// # Errors
    /// When the record holds a value that this version does not know.
    pub fn cause(&self) -> Result<ExpiryCause, AbortError> {
        ExpiryCause::from_stored(self.cause)
    }

    /// Returns the ID of the email that announced the stage.
    #[must_use]
    pub fn message(&self) -> Option<MessageId> {
        <[u8; 16]>::try_from(self.message_id.as_slice()).ok().map(MessageId)
    }
}

/// Expiry states by realm and subject.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ExpiryStates;

impl Table for ExpiryStates {
    type Key = (RealmId, LifecycleSubject);
    type Row = ExpiryState;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::EXPIRIES;
    const NAME: &'static str = "endings";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
}
