//! Backups.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;

/// The options of a backup.
#[derive(Clone, Debug, Default, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct CreateBackup {
    /// Further recipients (`age1…`) who can open it, beside the cluster's recovery bundle.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub recipients: Vec<String>,
}

/// How the schedule of backups is getting on, as the node that runs it knows. Nodes send it to each other, so fields are only
/// ever added.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default)]
pub struct BackupStatus {
    /// The node that runs the schedule.
    pub node: u64,
    /// Where the backups lie.
    pub place: String,
    /// The newest backup.
    pub newest: Option<String>,
    /// Cluster time of its state, ms.
    pub newest_ms: Option<u64>,
    /// Cluster time of the state of the newest backup that was read completely and found whole, ms.
    pub verified_ms: Option<u64>,
    /// The last log entry that is saved.
    pub saved_index: u64,
    /// The last moment to which the cluster can be restored, as found at the place; cluster time, ms.
    pub saved_ms: Option<u64>,
    /// When nothing was left to save: what was written since is lost with all nodes. By the node's clock, ms.
    pub complete_ms: Option<u64>,
    /// Why backups fail; empty: they don't.
    pub backup_fault: String,
    /// Why the log isn't saved; empty: it is.
    pub log_fault: String,
    /// When the last restore drill of the cluster ended that succeeded, cluster time, ms.
    pub drilled_ms: Option<u64>,
    /// Why it is not known that the backups can be restored; empty: it is known, or nobody asked for drills.
    pub drill_fault: String,
    /// Since when something fails, by the node's clock, ms.
    pub failing_since_ms: Option<u64>,
}

endpoints! {
    /// Makes a backup and sends its objects, sealed, as they are ready
    CREATE: Post "/v1/backups" [Optional CreateBackup];
    /// Shows the keys that open this cluster's backups
    KEYS: Get "/v1/backups/keys";
}
