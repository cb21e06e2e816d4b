//! The stored record of the cluster's settings.

use prost::Message;
use raft_store_core::row::preserve_unknown_fields;
use raft_store_core::{AbortError, ClusterLevel, Table, TableId};
use schemars::JsonSchema;
use serde::Serialize;

use crate::tables;

/// Cluster-wide settings.
#[derive(Clone, PartialEq, Eq, Message, Serialize, JsonSchema)]
pub struct ClusterSettings {
    /// The backup schedule; null if backups are created only at an operator's request.
    #[prost(message, optional, tag = "1")]
    pub backup: Option<BackupSchedule>,
}

/// The schedule and target of backups. Every field is explicit, so nothing depends on a reader's defaults.
#[derive(Clone, PartialEq, Eq, Message, Serialize, JsonSchema)]
pub struct BackupSchedule {
    /// The backup target: the full path of a directory that all nodes have, or `s3://bucket/prefix`. Never contains a
    /// secret.
    #[prost(string, tag = "1")]
    pub to: String,
    /// The interval between full backups, in seconds.
    #[prost(uint32, tag = "2")]
    pub every_seconds: u32,
    /// The number of full backups to keep.
    #[prost(uint32, tag = "3")]
    pub keep: u32,
    /// How long full backups are kept, in seconds; null if only their number decides.
    #[prost(uint64, optional, tag = "4")]
    pub keep_for_seconds: Option<u64>,
    /// The interval at which the log since the last backup is shipped, in seconds.
    #[prost(uint32, tag = "5")]
    pub ship_log_seconds: u32,
    /// The amount of log, in bytes, that the nodes keep while it cannot be shipped.
    #[prost(uint64, tag = "6")]
    pub log_cap_bytes: u64,
    /// Public keys (`age1…`) whose owners can decrypt the backups, in addition to the cluster's own key.
    #[prost(string, repeated, tag = "7")]
    pub recipients: Vec<String>,
    /// The full path, on every node, of a file with the credentials for the backup target; empty if there is none.
    #[prost(string, tag = "8")]
    pub credentials_file: String,
    /// The ID that the first backup left at the target, by which nodes recognise the target; empty if there is none
    /// yet.
    #[prost(string, tag = "9")]
    #[serde(rename = "mark")]
    pub target_id: String,
    /// The interval between restore drills, in seconds; null if the cluster runs no automatic drills.
    #[prost(uint32, optional, tag = "10")]
    pub drill_every_seconds: Option<u32>,
}

/// A version of the settings.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct SettingsVersion {
    /// The version number: 1, 2, 3, …
    #[prost(uint64, tag = "1")]
    pub version: u64,
    /// When the version was created, cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub changed_ms: u64,
    /// The operator who created the version; empty if the cluster itself did.
    #[prost(string, tag = "3")]
    pub author: String,
    /// An encoded [`ClusterSettings`]. It is kept as bytes, because decoding loses the fields that this release does
    /// not know.
    #[prost(bytes = "vec", tag = "4")]
    pub(super) settings: Vec<u8>,
    /// The last restore drill at the backup target. Only the latest version has it.
    #[prost(message, optional, tag = "5")]
    pub(super) drill: Option<LastDrill>,
}

/// The result of the last restore drill.
#[derive(Clone, PartialEq, Eq, Message)]
pub(super) struct LastDrill {
    /// When the drill ended, cluster time in ms.
    #[prost(uint64, tag = "1")]
    pub(super) ended_ms: u64,
    /// The reason why the backup is unreliable; empty if it was restored and all checks passed.
    #[prost(string, tag = "2")]
    pub(super) failure: String,
    /// When the last successful drill ended, cluster time in ms; zero if no drill has succeeded.
    #[prost(uint64, tag = "3")]
    pub(super) succeeded_ms: u64,
}

impl SettingsVersion {
    /// Decodes the settings of this version.
    ///
    /// # Errors
    /// When the record is corrupt.
    pub fn settings(&self) -> Result<ClusterSettings, AbortError> {
        ClusterSettings::decode(self.settings.as_slice()).map_err(|_| AbortError::corrupt(LatestSettings::NAME))
    }
}

/// [`ClusterSettings`] with each section still encoded.
#[derive(Clone, PartialEq, Eq, Message)]
struct EncodedSections {
    #[prost(bytes = "vec", optional, tag = "1")]
    backup: Option<Vec<u8>>,
}

/// Encodes settings. Fields of `old` that this release does not know are preserved in each section that remains.
pub(super) fn encode(settings: &ClusterSettings, old: &[u8]) -> Result<Vec<u8>, AbortError> {
    let sections = EncodedSections::decode(old).map_err(|_| AbortError::corrupt(LatestSettings::NAME))?;
    let old_backup = sections.backup.unwrap_or_default();
    let backup = settings.backup.as_ref();
    let backup = backup.map(|backup| preserve_unknown_fields::<BackupSchedule>(&old_backup, backup.encode_to_vec()));
    Ok(preserve_unknown_fields::<EncodedSections>(old, EncodedSections { backup }.encode_to_vec()))
}

/// The version that is in effect, stored under the empty key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LatestSettings;

impl Table for LatestSettings {
    type Key = ();
    type Row = SettingsVersion;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::CLUSTER_SETTINGS;
    const NAME: &'static str = "cluster settings";
    const SINCE: ClusterLevel = ClusterLevel::BACKUPS;
}

/// The earlier versions, by number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PreviousSettings;

impl Table for PreviousSettings {
    type Key = u64;
    type Row = SettingsVersion;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::PREVIOUS_CLUSTER_SETTINGS;
    const NAME: &'static str = "former cluster settings";
    const SINCE: ClusterLevel = ClusterLevel::BACKUPS;
}
