//! The stored state of the synchronisation with a directory or with SAML metadata.

use raft_store_core::{ClusterLevel, Table, TableId};
use schemars::JsonSchema;
use serde::Serialize;

use crate::ids::{RealmId, SourceId};
use crate::tables;

/// The result of one synchronisation run. For SAML metadata, the counts refer to identity providers.
#[derive(Clone, PartialEq, Eq, prost::Message, Serialize, JsonSchema)]
#[schemars(rename = "Report")]
pub struct SyncReport {
    /// When the run started, as cluster time in ms.
    #[prost(uint64, tag = "1")]
    pub began_ms: u64,
    /// When the run finished, as cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub ended_ms: u64,
    /// Whether this was a full sync, which reads all users rather than only those that changed.
    #[prost(bool, tag = "3")]
    pub full: bool,
    /// Whether this was a dry run, which only counts the changes it would make.
    #[prost(bool, tag = "4")]
    pub dry_run: bool,
    /// The error that stopped the run; empty if there was none.
    #[prost(string, tag = "5")]
    #[serde(rename = "fault")]
    pub error: String,
    /// The number of users that the directory listed.
    #[prost(uint64, tag = "6")]
    pub read: u64,
    /// The number of accounts created.
    #[prost(uint64, tag = "7")]
    pub created: u64,
    /// The number of accounts updated.
    #[prost(uint64, tag = "8")]
    pub changed: u64,
    /// The number of accounts moved from another identity source.
    #[prost(uint64, tag = "9")]
    pub moved: u64,
    /// The number of accounts suspended.
    #[prost(uint64, tag = "10")]
    pub suspended: u64,
    /// The number of users for whom no account was created.
    #[prost(uint64, tag = "11")]
    #[serde(rename = "left_out")]
    pub skipped: u64,
    /// The number of users whose suspension awaits approval, because there are so many.
    #[prost(uint64, tag = "12")]
    #[serde(rename = "waiting")]
    pub pending_suspensions: u64,
    /// Notes on the first entries that could not be imported unchanged.
    #[prost(string, repeated, tag = "13")]
    pub notes: Vec<String>,
    /// The number of further notes that were omitted.
    #[prost(uint64, tag = "14")]
    #[serde(rename = "more_notes")]
    pub omitted_notes: u64,
    /// The number of identity providers that are no longer in the metadata.
    #[prost(uint64, tag = "15")]
    pub removed: u64,
}

/// The state of one SAML metadata feed.
#[derive(Clone, PartialEq, Eq, prost::Message, Serialize, JsonSchema)]
#[schemars(rename = "Feed")]
pub struct MetadataFeed {
    /// The URL of the feed.
    #[prost(string, tag = "1")]
    pub url: String,
    /// The number of identity providers in the last valid document; zero if there has been none.
    #[prost(uint64, tag = "2")]
    #[serde(rename = "institutes")]
    pub idp_count: u64,
    /// When that document expires, in ms; zero means never.
    #[prost(uint64, tag = "3")]
    pub valid_until_ms: u64,
    /// The error of the last attempt; empty if it succeeded.
    #[prost(string, tag = "4")]
    #[serde(rename = "fault")]
    pub last_error: String,
    /// When a document with this expiry was first loaded, in ms; zero if that is unknown.
    #[prost(uint64, tag = "5")]
    #[serde(skip)]
    pub first_loaded_ms: u64,
}

/// The synchronisation state of an identity source. All times are cluster time in ms; zero means never.
#[derive(Clone, PartialEq, Eq, prost::Message, Serialize, JsonSchema)]
#[schemars(rename = "Synchronisation")]
pub struct SyncState {
    /// The number of runs that have been requested.
    #[prost(uint64, tag = "1")]
    #[serde(rename = "asked")]
    pub requested_runs: u64,
    /// The number of requested runs that have finished.
    #[prost(uint64, tag = "2")]
    #[serde(rename = "answered")]
    pub completed_runs: u64,
    /// Whether the last requested run is a dry run.
    #[prost(bool, tag = "3")]
    #[serde(rename = "dry_run_asked")]
    pub dry_run_requested: bool,
    /// The number of users that the requested run is approved to suspend, even if that exceeds the usual limit.
    #[prost(uint64, tag = "4")]
    #[serde(rename = "agreed")]
    pub approved_suspensions: u64,
    /// The report of the last run.
    #[prost(message, optional, tag = "5")]
    #[serde(rename = "last")]
    pub last_report: Option<SyncReport>,
    /// When the last successful run started.
    #[prost(uint64, tag = "6")]
    pub succeeded_ms: u64,
    /// When the last successful full sync started.
    #[prost(uint64, tag = "7")]
    pub full_ms: u64,
    /// The number of users whose suspension awaits approval after that sync.
    #[prost(uint64, tag = "8")]
    #[serde(rename = "waiting")]
    pub pending_suspensions: u64,
    /// The server that the last successful run read from.
    #[prost(string, tag = "9")]
    pub server: String,
    /// When that server's certificate expires.
    #[prost(uint64, tag = "10")]
    #[serde(rename = "certificate_ends_ms")]
    pub certificate_expires_ms: u64,
    /// The revision of the settings used by the last run that was not a dry run.
    #[prost(uint64, tag = "11")]
    pub settings_revision: u64,
    /// The SAML metadata feeds.
    #[prost(message, repeated, tag = "12")]
    pub feeds: Vec<MetadataFeed>,
    /// Incremented whenever SAML identity providers are written, so that nodes know when their lists are stale.
    #[prost(uint64, tag = "13")]
    #[serde(skip)]
    pub generation: u64,
    /// When a first sign-in last created no account because the email address was taken. Since level 4.
    #[prost(uint64, tag = "14")]
    #[serde(skip)]
    pub email_conflict_ms: u64,
    /// When a user last signed in with an identifier that another account has in another spelling. Since level 4.
    #[prost(uint64, tag = "15")]
    #[serde(skip)]
    pub duplicate_identifier_ms: u64,
}

/// Synchronisation states by realm and identity source.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SyncStates;

impl Table for SyncStates {
    type Key = (RealmId, SourceId);
    type Row = SyncState;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::SYNCHRONISATIONS;
    const NAME: &'static str = "synchronisations";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
}
