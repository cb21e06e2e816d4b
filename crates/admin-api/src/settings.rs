//! Settings of the whole cluster, with their history.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::endpoint::endpoints;
use crate::fields::fields;
use crate::object::Object;

fields! {
    /// When and where backups are made. What is left out stays; null is the default.
    BackupSchedule {
        /// The full path of a folder that all nodes have, or `s3://bucket/prefix`, without user, password or key.
        to: String,
        /// Time from one full backup to the next, s. Default: a day.
        every_seconds: Option<u32>,
        /// How many full backups are kept. Default: 7.
        keep: Option<u32>,
        /// For how long full backups are kept, s. Default: their number alone decides.
        keep_for_seconds: Option<u64>,
        /// How often the log since the last backup is shipped, s. Default: 60.
        ship_log_seconds: Option<u32>,
        /// How much log the nodes keep while it can't be shipped. Default: 4 GiB.
        log_cap_bytes: Option<u64>,
        /// Public keys (`age1…`) that open the backups, beside the cluster's own. Default: none.
        recipients: Option<Vec<String>>,
        /// The full path of a file with the credentials for the place, on every node. Default: none.
        credentials_file: Option<String>,
        /// Time from one restore drill to the next, s. Default: the cluster makes none by itself.
        drill_every_seconds: Option<u32>,
    }
}

fields! {
    /// What changes of the settings, as a merge patch (RFC 7396).
    UpdateSettings {
        /// Null: backups are made only when an operator asks for one.
        backup: Option<Object<BackupSchedule>>,
    }
}

/// Which settings count again.
#[derive(Clone, Copy, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub struct RollBack {
    /// Their version.
    pub version: u64,
}

endpoints! {
    /// Show the cluster's settings.
    SHOW: Get "/v1/cluster/settings" {"stale"};
    /// Change the settings that are named, all at once or none.
    UPDATE: Patch "/v1/cluster/settings" [Required UpdateSettings];
    /// List the last hundred versions of the settings, the newest first.
    HISTORY: Get "/v1/cluster/settings/history" {"stale"};
    /// Make a new version of the settings with the content of an earlier one.
    ROLL_BACK: Post "/v1/cluster/settings/roll-back" [Required RollBack];
}
