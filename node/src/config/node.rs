//! The `[node]` section: the data directory and debugging options.

use std::path::PathBuf;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{ConfigDuration, ConfigReport};

/// A longer delay indicates a mistaken unit rather than a slow disk.
const MAX_FSYNC_DELAY: ConfigDuration = ConfigDuration(std::time::Duration::from_secs(1));

/// The node's data directory and debugging options.
#[derive(Clone, Debug, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields)]
#[schemars(rename = "Node")]
pub struct NodeConfig {
    /// Directory that holds all of this node's data. It belongs to one process, one node and one cluster, and is
    /// created if missing.
    pub data_dir: PathBuf,
    /// Delay added to every flush to disk, to simulate a slow disk. For benchmarks and tests only.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub debug_fsync_delay: Option<ConfigDuration>,
    /// Lifetime of the peer certificates that this node issues, to observe their expiry. For tests only. Default: 90
    /// days.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub debug_certificate_life: Option<ConfigDuration>,
    /// Build a snapshot after this many bytes of log, and keep a quarter of that. For tests only. Default: 256 MiB and
    /// 1 GiB.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub debug_snapshot_bytes: Option<u64>,
}

impl Default for NodeConfig {
    fn default() -> Self {
        Self {
            data_dir: PathBuf::from("/var/lib/woad"),
            debug_fsync_delay: None,
            debug_certificate_life: None,
            debug_snapshot_bytes: None,
        }
    }
}

impl NodeConfig {
    /// Returns whether the data directory already belongs to a cluster member.
    pub(super) fn has_member_data(&self) -> bool {
        matches!(raft_store::inspect_data_dir(&self.data_dir), Ok(raft_store::DataDirState::Member))
    }

    pub(super) fn check(&self, report: &mut ConfigReport) {
        const KEY: &str = "node.data_dir";
        let path = self.data_dir.display();
        match std::fs::metadata(&self.data_dir) {
            Ok(meta) if meta.is_dir() => report.info(KEY, format!("{path}")),
            Ok(_) => report.error(KEY, format!("{path} is not a directory")),
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => {
                if self.data_dir.parent().is_some_and(|parent| parent.as_os_str().is_empty() || parent.is_dir()) {
                    report.info(KEY, format!("{path} will be created"));
                } else {
                    report.error(KEY, format!("{path}: the parent directory does not exist"));
                }
            }
            Err(error) => report.error(KEY, format!("{path}: {error}")),
        }
        if let Some(lifetime) = self.debug_certificate_life {
            report.warning("node.debug_certificate_life", format!("peer certificates expire after {lifetime}"));
        }
        if let Some(delay) = self.debug_fsync_delay {
            if delay > MAX_FSYNC_DELAY {
                report.error("node.debug_fsync_delay", format!("{delay} is more than {MAX_FSYNC_DELAY}"));
            } else {
                report.warning("node.debug_fsync_delay", format!("every flush takes {delay} longer"));
            }
        }
    }
}
