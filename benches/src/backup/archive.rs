//! The baseline for backups, as an administrator would take them without Woad: `tar | zstd | age`, and plain copies.

use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::{Duration, Instant};

use anyhow::{Context as _, ensure};

/// The peer's name in result rows.
pub(super) const PEER_NAME: &str = "tar, zstd, age of the same checkpoint";

/// An encrypted archive of a directory.
pub(super) struct Archive {
    age_binary: PathBuf,
    dir: PathBuf,
}

impl Archive {
    /// Creates an archive directory with a newly generated key.
    pub(super) fn new(age: &Path, dir: &Path) -> anyhow::Result<Self> {
        let archive = Self { age_binary: age.to_owned(), dir: dir.join("archive") };
        std::fs::create_dir(&archive.dir)?;
        archive.run_shell("\"$AGE-keygen\" -o key 2>/dev/null; \"$AGE-keygen\" -y key >recipient", Path::new("/"))?;
        Ok(archive)
    }

    /// Runs a bash command line in the archive's directory and returns how long it took.
    fn run_shell(&self, script: &str, checkpoint: &Path) -> anyhow::Result<Duration> {
        let mut command = Command::new("bash");
        command.args(["-euo", "pipefail", "-c", script]).current_dir(&self.dir);
        command.env("AGE", &self.age_binary).env("CHECKPOINT", checkpoint);
        let start = Instant::now();
        ensure!(command.status().context("cannot run bash")?.success(), "command failed: {script}");
        Ok(start.elapsed())
    }

    /// Packs a directory at the compression level that backups use, and waits until the archive is on disk.
    pub(super) fn pack(&self, checkpoint: &Path) -> anyhow::Result<Duration> {
        let script = "tar -C \"$CHECKPOINT\" -c . | zstd -q -1 | \"$AGE\" -R recipient >packed; sync packed";
        self.run_shell(script, checkpoint)
    }

    /// Unpacks the archive and waits until the files are on disk.
    pub(super) fn unpack(&self) -> anyhow::Result<Duration> {
        let script = "mkdir unpacked; \"$AGE\" -d -i key packed | zstd -q -d | tar -C unpacked -x; sync -f unpacked";
        let elapsed = self.run_shell(script, Path::new("/"))?;
        std::fs::remove_dir_all(self.dir.join("unpacked"))?;
        Ok(elapsed)
    }

    /// Copies a directory without compression or encryption.
    pub(super) fn copy(&self, checkpoint: &Path) -> anyhow::Result<Duration> {
        let elapsed = self.run_shell("cp -r \"$CHECKPOINT\" copied; sync -f copied", checkpoint)?;
        std::fs::remove_dir_all(self.dir.join("copied"))?;
        Ok(elapsed)
    }

    /// Returns the size of the latest archive in bytes.
    pub(super) fn size(&self) -> anyhow::Result<u64> {
        Ok(std::fs::metadata(self.dir.join("packed"))?.len())
    }
}
