//! The options that select the backup to restore and the scratch directory.

use std::fs;
use std::path::{Path, PathBuf};

use clap::Args;
use serde_json::Value;
use tempfile::TempDir;
use woad_backup::{Address, Life};

use crate::commands::Operator;
use crate::commands::backup::target::{Place, StoreArgs, address, failed};
use crate::failure::Failure;
use crate::units;

/// The space that RocksDB and the node's log need before they hold any data.
const ROOM: u64 = 512 * 1024 * 1024;
/// The state exists twice during a restore: as of the restore point, and as last known.
const COPIES: u64 = 2;
/// The directory to use if the temporary directory is too small.
const LARGE: &str = "/var/tmp";

/// The backup to restore, and the means to restore it on this machine.
#[derive(Args)]
pub(crate) struct SourceArgs {
    /// Backup target: a directory, or `s3://BUCKET/PREFIX`. Nothing is written there. Default: the target of the
    /// cluster's backup schedule.
    #[arg(long, value_name = "PLACE", value_parser = address)]
    from: Option<Address>,
    /// Recovery bundle that opens the backup.
    #[arg(long, value_name = "FILE")]
    pub(super) bundle: PathBuf,
    #[command(flatten)]
    store: StoreArgs,
    /// ID of the cluster whose backup to use. Default: the cluster of the bundle.
    #[arg(long, value_name = "CLUSTER-ID")]
    pub(super) cluster: Option<String>,
    /// Restore point: a time with its time zone ("2026-12-18 10:00:04+01:00", or ...Z for UTC), the last date to
    /// include, or the index of the last log entry. Default: everything that was saved.
    #[arg(long, value_name = "TIME|INDEX")]
    pub(super) until: Option<String>,
    /// Directory on a disk with enough space for the restored state, which is removed afterwards. Default: the
    /// temporary directory, or else /var/tmp.
    #[arg(long, value_name = "FOLDER")]
    pub(super) scratch: Option<PathBuf>,
    /// Path of the node binary. Default: `woad` next to this program.
    #[arg(long, value_name = "PATH")]
    pub(super) node_binary: Option<PathBuf>,
}

impl SourceArgs {
    /// Returns the backup target. Asks the node if the command line does not specify it.
    pub(super) async fn place(&self, operator: &Operator) -> Result<Place, Failure> {
        Place::find(operator, "--from", self.from.as_ref(), &self.store).await
    }

    pub(super) fn binary(&self) -> Result<PathBuf, Failure> {
        let beside = || std::env::current_exe().map(|own| own.with_file_name("woad"));
        let path = match &self.node_binary {
            // A name without a directory would be searched for in PATH.
            Some(path) => std::path::absolute(path),
            None => beside(),
        };
        let path = path.map_err(Failure::Machine)?;
        if path.is_file() {
            return Ok(path);
        }
        Err(Failure::Usage(format!("{} does not exist; pass the path of the node binary with --node-binary", path.display())))
    }

    /// Creates a private directory on a disk with enough free space.
    pub(super) async fn scratch(&self, place: &Place) -> Result<TempDir, Failure> {
        let needed = self.needed(place).await?;
        let places = match &self.scratch {
            Some(named) => vec![named.clone()],
            None => vec![std::env::temp_dir(), PathBuf::from(LARGE)],
        };
        let mut found = Vec::new();
        for place in &places {
            match free(place) {
                Ok(free) if free >= needed => return folder(place),
                Ok(free) => found.push(format!("{} has {} free", place.display(), units::bytes(free))),
                Err(failure) => found.push(failure.to_string()),
            }
        }
        Err(Failure::Usage(format!(
            "the restored state may need {}, but {}; pass a directory with more space: --scratch FOLDER",
            units::bytes(needed),
            found.join(", ")
        )))
    }

    /// Estimates the number of bytes that a restore needs.
    async fn needed(&self, place: &Place) -> Result<u64, Failure> {
        let catalogue = place.open()?.catalogue().await.map_err(failed)?;
        let of_bundle = || {
            let text = fs::read_to_string(&self.bundle).ok()?;
            let bundle: Value = serde_json::from_str(text.trim()).ok()?;
            Some(bundle.get("cluster_id")?.as_str()?.to_owned())
        };
        let cluster = self.cluster.clone().or_else(of_bundle).unwrap_or_default().trim().to_ascii_lowercase();
        let largest = |life: &Life| life.backups.iter().map(|backup| backup.manifest.plain_bytes).max();
        // If there is no such backup, the restore itself reports that.
        let state = catalogue.life(&cluster).and_then(largest).unwrap_or_default();
        Ok(state.saturating_mul(COPIES).saturating_add(ROOM))
    }
}

fn free(place: &Path) -> Result<u64, Failure> {
    let disk = rustix::fs::statvfs(place);
    let disk = disk.map_err(|error| Failure::File { path: place.to_owned(), source: error.into() })?;
    Ok(disk.f_bavail.saturating_mul(disk.f_frsize))
}

fn folder(place: &Path) -> Result<TempDir, Failure> {
    // The directory's mode is 0700 by default.
    let made = tempfile::Builder::new().prefix("woad-copy-").tempdir_in(place);
    made.map_err(|source| Failure::File { path: place.to_owned(), source })
}
