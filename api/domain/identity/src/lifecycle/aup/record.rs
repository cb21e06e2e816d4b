//! The stored records of an AUP, apart from its [`AupTerms`](super::AupTerms).

use raft_store_core::{ClusterLevel, Table, TableId};

use crate::ids::RealmId;
use crate::tables;

/// The content of a realm's AUP. Empty means "not set"; at least one of the URL and the text is always set.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct AupDocument {
    /// The URL at which the policy is published.
    #[prost(string, tag = "1")]
    pub url: String,
    /// The policy itself, as plain text.
    #[prost(string, tag = "2")]
    pub text: String,
    /// A one-line description.
    #[prost(string, tag = "3")]
    pub description: String,
    /// The numbers of days before a signature expires on which its user is reminded, largest first.
    #[prost(uint32, repeated, tag = "4")]
    pub reminder_days: Vec<u32>,
    /// The time at which the realm got its first AUP, in milliseconds of cluster time.
    #[prost(uint64, tag = "5")]
    pub created_ms: u64,
}

/// AUPs by realm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AupDocuments;

impl Table for AupDocuments {
    type Key = RealmId;
    type Row = AupDocument;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::ACCEPTABLE_USE_POLICIES;
    const NAME: &'static str = "rules of use";
    // Nodes of 0.2 would let every user continue without a signature.
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
}

/// The progress of a realm's AUP reminders. Each reminder time falls into exactly one run, so that no user is reminded
/// twice.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ReminderProgress {
    /// All reminders that were due up to this time have been sent. In milliseconds of cluster time.
    #[prost(uint64, tag = "1")]
    pub sent_until_ms: u64,
    /// The time up to which the current run sends reminders; zero if no run is in progress.
    #[prost(uint64, tag = "2")]
    pub run_until_ms: u64,
    /// The last user that the current run has examined; empty if none yet.
    #[prost(bytes = "vec", tag = "3")]
    pub last_user: Vec<u8>,
}

/// The [`ReminderProgress`] of each realm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct AupReminders;

impl Table for AupReminders {
    type Key = RealmId;
    type Row = ReminderProgress;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::AUP_REMINDERS;
    const NAME: &'static str = "reminders of rules";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
}
