//! Restore drills: a low-priority child process restores the latest backup alongside the node.

use std::io;
use std::os::unix::process::CommandExt as _;
use std::process::Stdio;
use std::time::Duration;

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::process::Command;
use tokio::time::timeout;
use woad_identity::cluster_settings::BackupSchedule;
use zeroize::Zeroizing;

use super::BackupService;
use super::pack::run_low_priority;
use super::runner::BoxError;
use crate::resources::{memory_limit, memory_used};
use crate::restore::drill::{DRILL_TIMEOUT, DrillOutcome, DrillRequest};

/// The drill's directory within the data directory.
const DRILL_DIR: &str = "restore-drill";
/// This process's executable, even if an upgrade has replaced the file.
const CURRENT_EXE: &str = "/proc/self/exe";
/// The free memory that a drill needs.
const REQUIRED_MEMORY: u64 = 512 * 1024 * 1024;
/// The child process enforces its own time limit. The node waits this much longer before it gives up.
const TIMEOUT_MARGIN: Duration = Duration::from_secs(60);
/// The maximum size of the child process's response.
const MAX_RESPONSE_BYTES: u64 = 64 * 1024;

impl BackupService {
    /// Returns whether a verified backup exists. Until then, a drill could only fail.
    #[must_use]
    pub fn has_verified_backup(&self) -> bool {
        self.status_board.get().is_some_and(|status| status.verified_ms.is_some())
    }

    /// Returns the name of the latest backup known to this node.
    fn latest_backup(&self) -> Option<String> {
        self.status_board.get()?.newest
    }

    /// Restores the latest backup in a child process, which exits when the returned future is dropped. Returns `None`
    /// if the drill failed while a new backup was created, because the backup it was reading may have been pruned.
    pub(crate) async fn run_drill(&self, schedule: &BackupSchedule) -> Option<DrillOutcome> {
        let before = self.latest_backup();
        let outcome = self.restore_latest(schedule).await;
        let outcome =
            outcome.unwrap_or_else(|error| DrillOutcome { error: error.to_string(), ..DrillOutcome::default() });
        (outcome.error.is_empty() || self.latest_backup() == before).then_some(outcome)
    }

    async fn restore_latest(&self, schedule: &BackupSchedule) -> Result<DrillOutcome, BoxError> {
        let keys = self
            .source
            .cluster_keys()
            .ok_or("this node is sealed and cannot decrypt backups without the cluster key")?;
        let free = memory_limit().saturating_sub(memory_used().unwrap_or_default());
        if free < REQUIRED_MEMORY {
            return Err(format!(
                "the drill needs {} MiB of memory, but only {} MiB are free",
                REQUIRED_MEMORY >> 20,
                free >> 20
            )
            .into());
        }
        let request = DrillRequest {
            to: schedule.to.clone(),
            credentials_file: schedule.credentials_file.clone(),
            target_id: schedule.target_id.clone(),
            cluster: self.source.cluster_id().to_owned(),
            dir: self.data_dir.join(DRILL_DIR),
            reserved_bytes: self.reserved_disk_bytes()?,
            keys: keys.iter().map(|key| *key.expose()).collect(),
        };
        // A child process inherits the priority of the thread that spawns it.
        run_low_priority(async move || timeout(DRILL_TIMEOUT + TIMEOUT_MARGIN, run_drill_process(request)).await?).await
    }

    /// Returns the number of bytes that a drill must leave free. With less, the node would consider its disk nearly
    /// full and reject new records.
    fn reserved_disk_bytes(&self) -> io::Result<u64> {
        let disk = rustix::fs::statvfs(&self.data_dir)?;
        let reserve = disk.f_blocks.saturating_mul(disk.f_frsize) / 100 * u64::from(self.watermarks.soft_percent);
        // Add a quarter, because the node itself continues to write.
        Ok(reserve.min(self.watermarks.soft_bytes) / 4 * 5)
    }

    /// Removes the leftovers of a drill that was killed together with the node.
    pub(super) fn remove_drill_dir(&self) {
        crate::restore::remove_dir_with_retries(&self.data_dir.join(DRILL_DIR));
    }
}

async fn run_drill_process(request: DrillRequest) -> Result<DrillOutcome, BoxError> {
    let mut command = std::process::Command::new(CURRENT_EXE);
    command.arg0("woad").arg("restore-drill").stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
    let mut child = Command::from(command).spawn()?;
    let (Some(mut stdin), Some(stdout)) = (child.stdin.take(), child.stdout.take()) else {
        return Err("cannot open pipes to the drill process".into());
    };
    let mut line = Zeroizing::new(serde_json::to_vec(&request)?);
    line.push(b'\n');
    stdin.write_all(&line).await?;
    let mut response = Vec::new();
    stdout.take(MAX_RESPONSE_BYTES).read_to_end(&mut response).await?;
    let status = child.wait().await?;
    // Kept open until here, because closing stdin tells the process to abort.
    drop(stdin);
    serde_json::from_slice(&response).map_err(|_| format!("the drill process exited unexpectedly ({status})").into())
}
