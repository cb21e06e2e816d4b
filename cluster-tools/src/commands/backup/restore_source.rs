//! The options that select the backup to restore and the scratch directory.

use std::fs;
use std::path::{Path, PathBuf};

use clap::Args;
use serde_json::Value;
use tempfile::TempDir;
use woad_backup::{IncarnationBackups, TargetAddress};

use super::target::{ObjectStoreArgs, TargetLocation, backup_error, parse_address};
use crate::commands::OperatorContext;
use crate::error::CliError;
use crate::units;

/// The space that RocksDB and the node's log need before they hold any data.
const OVERHEAD_BYTES: u64 = 512 * 1024 * 1024;
/// The state exists twice during a restore: as of the restore point, and as last known.
const STATE_COPIES: u64 = 2;
/// The directory to use if the temporary directory is too small.
const FALLBACK_TEMP_DIR: &str = "/var/tmp";

/// The backup to restore, and the means to restore it on this machine.
#[derive(Args)]
pub(crate) struct RestoreSourceArgs {
    /// Backup target: a directory, or `s3://BUCKET/PREFIX`. Nothing is written there. Default: the target of the
    /// cluster's backup schedule.
    #[arg(long, value_name = "TARGET", value_parser = parse_address)]
    from: Option<TargetAddress>,
    /// Recovery bundle that opens the backup.
    #[arg(long, value_name = "FILE")]
    pub(super) bundle: PathBuf,
    #[command(flatten)]
    store: ObjectStoreArgs,
    /// ID of the cluster whose backup to use. Default: the cluster of the bundle.
    #[arg(long, value_name = "CLUSTER-ID")]
    pub(super) cluster: Option<String>,
    /// Restore point: a time with its time zone ("2026-12-18 10:00:04+01:00", or ...Z for UTC), the last date to
    /// include, or the index of the last log entry. Default: everything that was saved.
    #[arg(long, value_name = "TIME|INDEX")]
    pub(super) until: Option<String>,
    /// Directory on a disk with enough space for the restored state, which is removed afterwards. Default: the
    /// temporary directory, or else /var/tmp.
    #[arg(long, value_name = "DIR")]
    pub(super) scratch: Option<PathBuf>,
    /// Path of the node binary. Default: `woad` next to this program.
    #[arg(long, value_name = "PATH")]
    pub(super) node_binary: Option<PathBuf>,
}

impl RestoreSourceArgs {
    /// Returns the backup target. Asks the node if the command line does not specify it.
    pub(super) async fn resolve_target(&self, operator: &OperatorContext) -> Result<TargetLocation, CliError> {
        TargetLocation::resolve(operator, "--from", self.from.as_ref(), &self.store).await
    }

    pub(super) fn find_node_binary(&self) -> Result<PathBuf, CliError> {
        let sibling_path = || std::env::current_exe().map(|woadctl| woadctl.with_file_name("woad"));
        let path = match &self.node_binary {
            // A name without a directory would be searched for in PATH.
            Some(path) => std::path::absolute(path),
            None => sibling_path(),
        };
        let path = path.map_err(CliError::Io)?;
        if path.is_file() {
            return Ok(path);
        }
        Err(CliError::Usage(format!(
            "{} does not exist; pass the path of the node binary with --node-binary",
            path.display()
        )))
    }

    /// Creates a private directory on a disk with enough free space.
    pub(super) async fn create_scratch_dir(&self, location: &TargetLocation) -> Result<TempDir, CliError> {
        let required = self.estimate_required_bytes(location).await?;
        let candidates = match &self.scratch {
            Some(dir) => vec![dir.clone()],
            None => vec![std::env::temp_dir(), PathBuf::from(FALLBACK_TEMP_DIR)],
        };
        let mut attempts = Vec::new();
        for location in &candidates {
            match free_bytes(location) {
                Ok(free) if free >= required => return create_temp_dir(location),
                Ok(free) => attempts.push(format!("{} has {} free", location.display(), units::format_bytes(free))),
                Err(failure) => attempts.push(failure.to_string()),
            }
        }
        Err(CliError::Usage(format!(
            "the restored state may need {}, but {}; pass a directory with more space: --scratch DIR",
            units::format_bytes(required),
            attempts.join(", ")
        )))
    }

    /// Estimates the number of bytes that a restore needs.
    async fn estimate_required_bytes(&self, location: &TargetLocation) -> Result<u64, CliError> {
        let catalogue = location.open()?.load_catalogue().await.map_err(backup_error)?;
        let from_bundle = || {
            let text = fs::read_to_string(&self.bundle).ok()?;
            let bundle: Value = serde_json::from_str(text.trim()).ok()?;
            Some(bundle.get("cluster_id")?.as_str()?.to_owned())
        };
        let cluster = self.cluster.clone().or_else(from_bundle).unwrap_or_default().trim().to_ascii_lowercase();
        let largest_backup_bytes = |incarnation: &IncarnationBackups| {
            incarnation.backups.iter().map(|backup| backup.manifest.plain_bytes).max()
        };
        // If there is no such backup, the restore itself reports that.
        let state = catalogue.find_incarnation(&cluster).and_then(largest_backup_bytes).unwrap_or_default();
        Ok(state.saturating_mul(STATE_COPIES).saturating_add(OVERHEAD_BYTES))
    }
}

fn free_bytes(location: &Path) -> Result<u64, CliError> {
    let disk = rustix::fs::statvfs(location);
    let disk = disk.map_err(|error| CliError::File { path: location.to_owned(), source: error.into() })?;
    Ok(disk.f_bavail.saturating_mul(disk.f_frsize))
}

fn create_temp_dir(location: &Path) -> Result<TempDir, CliError> {
    // The directory's mode is 0700 by default.
    let created = tempfile::Builder::new().prefix("woad-copy-").tempdir_in(location);
    created.map_err(|source| CliError::File { path: location.to_owned(), source })
}
