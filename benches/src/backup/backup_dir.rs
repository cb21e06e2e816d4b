//! Creates and restores backups with the commands that operators use.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use serde_json::Value;
use woad_tests::{Node, find_program};

/// A directory that holds one backup, and the recovery bundle that decrypts it.
pub(super) struct BackupDir {
    backups: PathBuf,
    pub(super) recovery_bundle: PathBuf,
}

/// The duration and size of a completed backup.
pub(super) struct BackupStats {
    pub(super) elapsed: Duration,
    pub(super) encrypted_bytes: u64,
    pub(super) plain_bytes: u64,
}

impl BackupDir {
    /// Creates an empty backup directory.
    pub(super) fn new(dir: &Path) -> anyhow::Result<Self> {
        let backup_dir = Self { backups: dir.join("backups"), recovery_bundle: dir.join("recovery-bundle.json") };
        std::fs::create_dir(&backup_dir.backups)?;
        Ok(backup_dir)
    }

    /// Removes the previous backup and returns the command that creates a new one.
    pub(super) fn backup_command(&self, node: &Node) -> anyhow::Result<Command> {
        std::fs::remove_dir_all(&self.backups)?;
        std::fs::create_dir(&self.backups)?;
        let mut command = Command::new(find_program("woadctl")?);
        command.arg("--socket").arg(node.data_dir().join("woad.sock"));
        command.args(["--output", "json", "backup", "create", "--to"]).arg(&self.backups).stderr(Stdio::null());
        Ok(command)
    }

    pub(super) fn create_backup(&self, node: &Node) -> anyhow::Result<BackupStats> {
        let mut command = self.backup_command(node)?;
        let start = Instant::now();
        let output = command.output()?;
        let elapsed = start.elapsed();
        ensure!(output.status.success(), "the backup failed");
        let response: Value = serde_json::from_slice(&output.stdout)?;
        let byte_count =
            |name: &str| response.pointer(name).and_then(Value::as_u64).with_context(|| format!("no {name}"));
        let sealed_bytes = byte_count("/backup/sealed_bytes")?;
        let plain_bytes = byte_count("/backup/plain_bytes")?;
        Ok(BackupStats { elapsed, encrypted_bytes: sealed_bytes, plain_bytes })
    }

    /// Returns the ID of the cluster that created the backup. After a restore, the node belongs to a different cluster.
    fn cluster_id(&self) -> anyhow::Result<String> {
        let entries = std::fs::read_dir(&self.backups)?.collect::<Result<Vec<_>, _>>()?;
        let dir = entries.iter().find(|entry| entry.path().is_dir()).context("there is no backup")?;
        Ok(dir.file_name().to_string_lossy().into_owned())
    }

    /// Restores the backup into a stopped node, and deletes the data that it replaced.
    pub(super) fn restore(&self, node: &Node) -> anyhow::Result<Duration> {
        let new_bundle_path = self.recovery_bundle.with_extension("new");
        let path_to_string = |path: &Path| path.to_str().map(str::to_owned).context("the path is not valid UTF-8");
        let from = path_to_string(&self.backups)?;
        let bundle = path_to_string(&self.recovery_bundle)?;
        let new = path_to_string(&new_bundle_path)?;
        let cluster = self.cluster_id()?;
        let args =
            ["restore", "--from", &from, "--cluster", &cluster, "--bundle", &bundle, "--new-bundle", &new, "--yes"];
        let start = Instant::now();
        let output = node.run_command(&args)?;
        let elapsed = start.elapsed();
        ensure!(output.status.success(), "the restore failed: {}", String::from_utf8_lossy(&output.stderr));
        std::fs::rename(new_bundle_path, &self.recovery_bundle)?;
        for entry in std::fs::read_dir(node.data_dir())? {
            let entry = entry?;
            if entry.file_name().to_string_lossy().starts_with("replaced-") {
                std::fs::remove_dir_all(entry.path())?;
            }
        }
        Ok(elapsed)
    }
}

/// Returns the checkpoint that the node's last backup was read from.
pub(super) fn latest_checkpoint(node: &Node) -> anyhow::Result<PathBuf> {
    let entries = std::fs::read_dir(node.data_dir().join("snapshots"))?.collect::<Result<Vec<_>, _>>()?;
    let newest = entries.into_iter().max_by_key(|entry| entry.metadata().and_then(|meta| meta.modified()).ok());
    Ok(newest.context("the node has no checkpoint")?.path())
}
