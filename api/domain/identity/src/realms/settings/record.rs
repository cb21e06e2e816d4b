//! The stored record of the cluster's settings.

use prost::Message;
use raft_store_core::row::keep_unknown;
use raft_store_core::{Abort, Level, Table, TableId};
use schemars::JsonSchema;
use serde::Serialize;

use crate::tables;

/// Settings of the whole cluster.
#[derive(Clone, PartialEq, Eq, Message, Serialize, JsonSchema)]
pub struct ClusterSettings {
    /// When and where backups are made; null: only when an operator asks for one.
    #[prost(message, optional, tag = "1")]
    pub backup: Option<BackupSchedule>,
}

/// When and where backups are made. Every field is written out: nothing depends on a default of the reader.
#[derive(Clone, PartialEq, Eq, Message, Serialize, JsonSchema)]
pub struct BackupSchedule {
    /// The full path of a folder that all nodes have, or `s3://bucket/prefix`. Never holds a secret.
    #[prost(string, tag = "1")]
    pub to: String,
    /// Time from one full backup to the next, s.
    #[prost(uint32, tag = "2")]
    pub every_seconds: u32,
    /// How many full backups are kept.
    #[prost(uint32, tag = "3")]
    pub keep: u32,
    /// For how long full backups are kept, s; null: their number alone decides.
    #[prost(uint64, optional, tag = "4")]
    pub keep_for_seconds: Option<u64>,
    /// How often the log since the last backup is shipped, s.
    #[prost(uint32, tag = "5")]
    pub ship_log_seconds: u32,
    /// How much log the nodes keep while it can't be shipped.
    #[prost(uint64, tag = "6")]
    pub log_cap_bytes: u64,
    /// Public keys (`age1…`) that open the backups, beside the cluster's own.
    #[prost(string, repeated, tag = "7")]
    pub recipients: Vec<String>,
    /// The full path of a file with the credentials for the place, on every node; empty: none.
    #[prost(string, tag = "8")]
    pub credentials_file: String,
    /// The id that the first backup left at the place, by which nodes know it again; empty: none yet. See
    /// [`note_mark`](super::note_mark).
    #[prost(string, tag = "9")]
    pub mark: String,
    /// Time from one restore drill to the next, s; null: the cluster makes none by itself.
    #[prost(uint32, optional, tag = "10")]
    pub drill_every_seconds: Option<u32>,
}

/// A version of the settings.
#[derive(Clone, PartialEq, Eq, Message)]
pub struct SettingsVersion {
    /// Its number: 1, 2, 3, …
    #[prost(uint64, tag = "1")]
    pub version: u64,
    /// When it was made, cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub changed_ms: u64,
    /// The operator who made it; empty: the cluster itself.
    #[prost(string, tag = "3")]
    pub by: String,
    /// A [`ClusterSettings`]. Kept as bytes, because a decoded one has lost the fields that this program doesn't know.
    #[prost(bytes = "vec", tag = "4")]
    pub(super) settings: Vec<u8>,
    /// The last restore drill at the place of the backups. Only the newest version has it.
    #[prost(message, optional, tag = "5")]
    pub(super) drill: Option<LastDrill>,
}

/// What came of the last restore drill.
#[derive(Clone, PartialEq, Eq, Message)]
pub(super) struct LastDrill {
    /// When it ended, cluster time in ms.
    #[prost(uint64, tag = "1")]
    pub(super) ended_ms: u64,
    /// Why the backup can't be relied on; empty: it was restored, and all checks held.
    #[prost(string, tag = "2")]
    pub(super) fault: String,
    /// When the last one ended that succeeded, cluster time in ms; zero: none has.
    #[prost(uint64, tag = "3")]
    pub(super) succeeded_ms: u64,
}

impl SettingsVersion {
    /// The settings in this version.
    ///
    /// # Errors
    /// When the record is damaged.
    pub fn settings(&self) -> Result<ClusterSettings, Abort> {
        ClusterSettings::decode(self.settings.as_slice()).map_err(|_| Abort::corrupt(NewestSettings::NAME))
    }
}

/// [`ClusterSettings`] with each part still encoded.
#[derive(Clone, PartialEq, Eq, Message)]
struct Parts {
    #[prost(bytes = "vec", optional, tag = "1")]
    backup: Option<Vec<u8>>,
}

/// Encodes settings. What `old` has of fields that this program doesn't know stays, in each part that stays.
pub(super) fn encode(settings: &ClusterSettings, old: &[u8]) -> Result<Vec<u8>, Abort> {
    let parts = Parts::decode(old).map_err(|_| Abort::corrupt(NewestSettings::NAME))?;
    let old_backup = parts.backup.unwrap_or_default();
    let backup = settings.backup.as_ref();
    let backup = backup.map(|backup| keep_unknown::<BackupSchedule>(&old_backup, backup.encode_to_vec()));
    Ok(keep_unknown::<Parts>(old, Parts { backup }.encode_to_vec()))
}

/// The version that counts, at the empty key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NewestSettings;

impl Table for NewestSettings {
    type Key = ();
    type Row = SettingsVersion;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::CLUSTER_SETTINGS;
    const NAME: &'static str = "cluster settings";
    const SINCE: Level = Level::BACKUPS;
}

/// The versions before it, by number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FormerSettings;

impl Table for FormerSettings {
    type Key = u64;
    type Row = SettingsVersion;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::FORMER_CLUSTER_SETTINGS;
    const NAME: &'static str = "former cluster settings";
    const SINCE: Level = Level::BACKUPS;
}
