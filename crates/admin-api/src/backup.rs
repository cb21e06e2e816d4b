//! Backup endpoints and status.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// Options for an on-demand backup.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "CreateBackup")]
pub struct CreateBackupRequest {
    /// Additional recipients (`age1…`) that can decrypt the backup, besides the cluster's recovery bundle.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub recipients: Vec<String>,
}

/// The status of scheduled backups, as reported by the node that runs the schedule. Nodes exchange this structure, so
/// fields may only be added.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct BackupStatus {
    /// The node that runs the schedule.
    pub node: u64,
    /// The backup target.
    #[serde(rename = "place")]
    pub target: String,
    /// The name of the latest backup.
    pub newest: Option<String>,
    /// Cluster time of the state in the latest backup, in ms.
    pub newest_ms: Option<u64>,
    /// Cluster time of the state in the latest backup that was read back in full and verified, in ms.
    pub verified_ms: Option<u64>,
    /// The index of the last log entry that has been saved.
    pub saved_index: u64,
    /// The latest time to which the cluster can be restored, according to the backup target. Cluster time, in ms.
    pub saved_ms: Option<u64>,
    /// The last time at which nothing was left to save. Later writes are lost if all nodes are lost. Node clock, in ms.
    pub complete_ms: Option<u64>,
    /// The error with which backups fail. Empty if they succeed.
    #[serde(rename = "backup_fault")]
    pub backup_error: String,
    /// The error with which saving the log fails. Empty if it succeeds.
    #[serde(rename = "log_fault")]
    pub log_error: String,
    /// The time at which the cluster's last successful restore drill finished. Cluster time, in ms.
    pub drilled_ms: Option<u64>,
    /// The reason why the backups are not proven to be restorable. Empty if they are, or if no drills are configured.
    #[serde(rename = "drill_fault")]
    pub drill_error: String,
    /// The time at which the current failure began. Node clock, in ms.
    pub failing_since_ms: Option<u64>,
}

endpoints! {
    /// Create a backup and stream its sealed objects as they become ready
    CREATE: Post "/v1/backups" [Optional CreateBackupRequest];
    /// Show the keys that decrypt this cluster's backups
    KEYS: Get "/v1/backups/keys";
}
