//! Cluster-wide settings and their version history.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;
use crate::object::JsonObject;
use crate::optional_fields::fields;

fields! {
    /// The schedule and target of backups. Omitted fields are left unchanged; null resets a field to its default.
    BackupSchedule {
        /// The absolute path of a directory that all nodes share, or `s3://bucket/prefix`, without user, password or
        /// key.
        to: String,
        /// The interval between full backups, in seconds. Default: one day.
        every_seconds: Option<u32>,
        /// The number of full backups to keep. Default: 7.
        keep: Option<u32>,
        /// The retention period of full backups, in seconds. Default: only the number of backups is considered.
        keep_for_seconds: Option<u64>,
        /// The interval at which the log since the last backup is shipped, in seconds. Default: 60.
        ship_log_seconds: Option<u32>,
        /// The amount of log that nodes keep while it cannot be shipped, in bytes. Default: 4 GiB.
        log_cap_bytes: Option<u64>,
        /// Public keys (`age1…`) that backups are encrypted to, in addition to the cluster's own key. Default: none.
        recipients: Option<Vec<String>>,
        /// The absolute path, on every node, of a file with the credentials for the backup target. Default: none.
        credentials_file: Option<String>,
        /// The interval between restore drills, in seconds. Default: no automatic drills.
        drill_every_seconds: Option<u32>,
    }
}

fields! {
    /// Changes to the cluster settings, as a merge patch (RFC 7396).
    #[schemars(rename = "UpdateSettings")]
    UpdateSettingsRequest {
        /// The backup schedule. Null: backups are created only when an operator requests one.
        backup: Option<JsonObject<BackupSchedule>>,
    }
}

/// The settings version to roll back to.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(rename = "RollBack")]
pub struct RollBackSettingsRequest {
    /// The version number.
    pub version: u64,
}

endpoints! {
    /// Show the cluster's settings.
    SHOW: Get "/v1/cluster/settings" {"stale"};
    /// Update the specified settings atomically.
    UPDATE: Patch "/v1/cluster/settings" [Required UpdateSettingsRequest];
    /// List the last 100 versions of the settings, newest first.
    HISTORY: Get "/v1/cluster/settings/history" {"stale"};
    /// Create a new version of the settings with the content of an earlier one.
    ROLL_BACK: Post "/v1/cluster/settings/roll-back" [Required RollBackSettingsRequest];
}
