//! Creates and restores backups with the commands that operators use.

use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};
use serde_json::Value;
use woad_tests::{Node, program};

/// A directory that holds one backup, and the recovery bundle that decrypts it.
pub(super) struct Place {
    backups: PathBuf,
    pub(super) bundle: PathBuf,
}

/// The duration and size of a completed backup.
pub(super) struct Made {
    pub(super) took: Duration,
    pub(super) sealed_bytes: u64,
    pub(super) plain_bytes: u64,
}

impl Place {
    /// Creates an empty backup directory.
    pub(super) fn new(folder: &Path) -> anyhow::Result<Self> {
        let place = Self { backups: folder.join("backups"), bundle: folder.join("recovery-bundle.json") };
        std::fs::create_dir(&place.backups)?;
        Ok(place)
    }

    /// Removes the previous backup and returns the command that creates a new one.
    pub(super) fn command(&self, node: &Node) -> anyhow::Result<Command> {
        std::fs::remove_dir_all(&self.backups)?;
        std::fs::create_dir(&self.backups)?;
        let mut command = Command::new(program("woadctl")?);
        command.arg("--socket").arg(node.data().join("woad.sock"));
        command.args(["--output", "json", "backup", "create", "--to"]).arg(&self.backups).stderr(Stdio::null());
        Ok(command)
    }

    /// Creates a backup.
    pub(super) fn create(&self, node: &Node) -> anyhow::Result<Made> {
        let mut command = self.command(node)?;
        let start = Instant::now();
        let output = command.output()?;
        let took = start.elapsed();
        ensure!(output.status.success(), "the backup failed");
        let answer: Value = serde_json::from_slice(&output.stdout)?;
        let bytes = |name: &str| answer.pointer(name).and_then(Value::as_u64).with_context(|| format!("no {name}"));
        let (sealed_bytes, plain_bytes) = (bytes("/backup/sealed_bytes")?, bytes("/backup/plain_bytes")?);
        Ok(Made { took, sealed_bytes, plain_bytes })
    }

    /// Returns the ID of the cluster that created the backup. After a restore, the node belongs to a different cluster.
    fn cluster(&self) -> anyhow::Result<String> {
        let entries = std::fs::read_dir(&self.backups)?.collect::<Result<Vec<_>, _>>()?;
        let folder = entries.iter().find(|entry| entry.path().is_dir()).context("there is no backup")?;
        Ok(folder.file_name().to_string_lossy().into_owned())
    }

    /// Restores the backup into a stopped node, and deletes the data that it replaced.
    pub(super) fn restore(&self, node: &Node) -> anyhow::Result<Duration> {
        let fresh = self.bundle.with_extension("new");
        let text = |path: &Path| path.to_str().map(str::to_owned).context("the path is not valid UTF-8");
        let (from, bundle, new) = (text(&self.backups)?, text(&self.bundle)?, text(&fresh)?);
        let cluster = self.cluster()?;
        let words =
            ["restore", "--from", &from, "--cluster", &cluster, "--bundle", &bundle, "--new-bundle", &new, "--yes"];
        let start = Instant::now();
        let output = node.run(&words)?;
        let took = start.elapsed();
        ensure!(output.status.success(), "the restore failed: {}", String::from_utf8_lossy(&output.stderr));
        std::fs::rename(fresh, &self.bundle)?;
        for entry in std::fs::read_dir(node.data())? {
            let entry = entry?;
            if entry.file_name().to_string_lossy().starts_with("replaced-") {
                std::fs::remove_dir_all(entry.path())?;
            }
        }
        Ok(took)
    }
}

/// Returns the checkpoint that the node's last backup was read from.
pub(super) fn checkpoint(node: &Node) -> anyhow::Result<PathBuf> {
    let entries = std::fs::read_dir(node.data().join("snapshots"))?.collect::<Result<Vec<_>, _>>()?;
    let newest = entries.into_iter().max_by_key(|entry| entry.metadata().and_then(|meta| meta.modified()).ok());
    Ok(newest.context("the node has no checkpoint")?.path())
}
