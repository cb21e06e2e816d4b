//! The stored record of how the reading of a directory, or of SAML metadata, went.

use raft_store_core::{Level, Table, TableId};
use schemars::JsonSchema;
use serde::Serialize;

use crate::ids::{ManagerId, RealmId};
use crate::tables;

/// What one run found. In a run over metadata, what is counted is institutes.
#[derive(Clone, PartialEq, Eq, prost::Message, Serialize, JsonSchema)]
pub struct Report {
    /// When it began, cluster time in ms.
    #[prost(uint64, tag = "1")]
    pub began_ms: u64,
    /// When it ended, cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub ended_ms: u64,
    /// Whether it read everybody, and not only those who were changed.
    #[prost(bool, tag = "3")]
    pub full: bool,
    /// Whether it only counted what it would do.
    #[prost(bool, tag = "4")]
    pub dry_run: bool,
    /// Why it broke off; empty: it did not.
    #[prost(string, tag = "5")]
    pub fault: String,
    /// People whom the directory listed.
    #[prost(uint64, tag = "6")]
    pub read: u64,
    /// New accounts.
    #[prost(uint64, tag = "7")]
    pub created: u64,
    /// Accounts that were changed.
    #[prost(uint64, tag = "8")]
    pub changed: u64,
    /// Accounts that came from another identity manager.
    #[prost(uint64, tag = "9")]
    pub moved: u64,
    /// Accounts that were suspended.
    #[prost(uint64, tag = "10")]
    pub suspended: u64,
    /// People who got no account.
    #[prost(uint64, tag = "11")]
    pub left_out: u64,
    /// People who are not suspended until somebody agrees, because they are many.
    #[prost(uint64, tag = "12")]
    pub waiting: u64,
    /// The first things that could not be taken as they were.
    #[prost(string, repeated, tag = "13")]
    pub notes: Vec<String>,
    /// How many more there were.
    #[prost(uint64, tag = "14")]
    pub more_notes: u64,
    /// Institutes that are no longer in the metadata.
    #[prost(uint64, tag = "15")]
    pub removed: u64,
}

/// How one source of SAML metadata stands.
#[derive(Clone, PartialEq, Eq, prost::Message, Serialize, JsonSchema)]
pub struct Feed {
    /// Its address.
    #[prost(string, tag = "1")]
    pub url: String,
    /// Institutes in the last good document; zero: there was none.
    #[prost(uint64, tag = "2")]
    pub institutes: u64,
    /// When that document ends, in ms; zero: never.
    #[prost(uint64, tag = "3")]
    pub valid_until_ms: u64,
    /// Why the last attempt failed; empty: it did not.
    #[prost(string, tag = "4")]
    pub fault: String,
}

/// How a directory's runs stand. All times are cluster time in ms; zero: never.
#[derive(Clone, PartialEq, Eq, prost::Message, Serialize, JsonSchema)]
pub struct Synchronisation {
    /// How many runs somebody has asked for.
    #[prost(uint64, tag = "1")]
    pub asked: u64,
    /// How many of these have ended.
    #[prost(uint64, tag = "2")]
    pub answered: u64,
    /// Whether the last one that was asked for is a dry run.
    #[prost(bool, tag = "3")]
    pub dry_run_asked: bool,
    /// So many people the run that was asked for may suspend, however many they are.
    #[prost(uint64, tag = "4")]
    pub agreed: u64,
    /// The last run.
    #[prost(message, optional, tag = "5")]
    pub last: Option<Report>,
    /// When the last run began that ended well.
    #[prost(uint64, tag = "6")]
    pub succeeded_ms: u64,
    /// The same of one that read everybody.
    #[prost(uint64, tag = "7")]
    pub full_ms: u64,
    /// People whom that one left waiting.
    #[prost(uint64, tag = "8")]
    pub waiting: u64,
    /// The server that the last good run read.
    #[prost(string, tag = "9")]
    pub server: String,
    /// When that server's certificate ends.
    #[prost(uint64, tag = "10")]
    pub certificate_ends_ms: u64,
    /// The revision of the settings with which the last run was made that was no dry run.
    #[prost(uint64, tag = "11")]
    pub settings_revision: u64,
    /// The sources of SAML metadata.
    #[prost(message, repeated, tag = "12")]
    pub feeds: Vec<Feed>,
    /// Rises whenever institutes are written, so that nodes know when their lists are out of date.
    #[prost(uint64, tag = "13")]
    #[serde(skip)]
    pub generation: u64,
}

/// By realm and identity manager.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Synchronisations;

impl Table for Synchronisations {
    type Key = (RealmId, ManagerId);
    type Row = Synchronisation;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::SYNCHRONISATIONS;
    const NAME: &'static str = "synchronisations";
    const SINCE: Level = Level::PEOPLE;
}
