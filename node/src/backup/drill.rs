//! Restore drills: a low-priority child process restores the latest backup alongside the node.

use std::io;
use std::os::unix::process::CommandExt as _;
use std::process::Stdio;
use std::time::Duration;

use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::process::Command;
use tokio::time::timeout;
use woad_identity::settings::BackupSchedule;
use zeroize::Zeroizing;

use super::Backups;
use super::copy::aside;
use super::runner::Failure;
use crate::resources::{memory_limit, memory_used};
use crate::restore::drill::{LONGEST, Order, Outcome};

/// The drill's directory within the data directory.
const FOLDER: &str = "restore-drill";
/// This process's executable, even if an upgrade has replaced the file.
const OWN_PROGRAM: &str = "/proc/self/exe";
/// The free memory that a drill needs.
const MEMORY: u64 = 512 * 1024 * 1024;
/// The child process enforces its own time limit. The node waits this much longer before it gives up.
const SPARE: Duration = Duration::from_secs(60);
/// The maximum size of the child process's response.
const MAX_ANSWER: u64 = 64 * 1024;

impl Backups {
    /// Returns whether a verified backup exists. Until then, a drill could only fail.
    #[must_use]
    pub fn has_whole_backup(&self) -> bool {
        self.board.get().is_some_and(|status| status.verified_ms.is_some())
    }

    /// Returns the name of the latest backup known to this node.
    fn newest(&self) -> Option<String> {
        self.board.get()?.newest
    }

    /// Restores the latest backup in a child process, which exits when the returned future is dropped. Returns `None`
    /// if the drill failed while a new backup was created, because the backup it was reading may have been pruned.
    pub(crate) async fn drill(&self, schedule: &BackupSchedule) -> Option<Outcome> {
        let before = self.newest();
        let outcome = self.try_newest(schedule).await;
        let outcome = outcome.unwrap_or_else(|error| Outcome { fault: error.to_string(), ..Outcome::default() });
        (outcome.fault.is_empty() || self.newest() == before).then_some(outcome)
    }

    async fn try_newest(&self, schedule: &BackupSchedule) -> Result<Outcome, Failure> {
        let keys =
            self.source.cluster_keys().ok_or("this node is sealed and cannot decrypt backups without the cluster key")?;
        let free = memory_limit().saturating_sub(memory_used().unwrap_or_default());
        if free < MEMORY {
            return Err(format!("the drill needs {} MiB of memory, but only {} MiB are free", MEMORY >> 20, free >> 20).into());
        }
        let order = Order {
            to: schedule.to.clone(),
            credentials_file: schedule.credentials_file.clone(),
            mark: schedule.mark.clone(),
            cluster: self.source.cluster_id().to_owned(),
            folder: self.data.join(FOLDER),
            spared: self.spared()?,
            keys: keys.iter().map(|key| *key.expose()).collect(),
        };
        // A child process inherits the priority of the thread that spawns it.
        aside(async move || timeout(LONGEST + SPARE, ask(order)).await?).await
    }

    /// Returns the number of bytes that a drill must leave free. With less, the node would consider its disk nearly
    /// full and reject new records.
    fn spared(&self) -> io::Result<u64> {
        let disk = rustix::fs::statvfs(&self.data)?;
        let part = disk.f_blocks.saturating_mul(disk.f_frsize) / 100 * u64::from(self.watermarks.soft_percent);
        // Add a quarter, because the node itself continues to write.
        Ok(part.min(self.watermarks.soft_bytes) / 4 * 5)
    }

    /// Removes the leftovers of a drill that was killed together with the node.
    pub(super) fn clear_drill(&self) {
        crate::restore::remove_folder(&self.data.join(FOLDER));
    }
}

async fn ask(order: Order) -> Result<Outcome, Failure> {
    let mut command = std::process::Command::new(OWN_PROGRAM);
    command.arg0("woad").arg("restore-drill").stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::null());
    let mut child = Command::from(command).spawn()?;
    let (Some(mut orders), Some(answers)) = (child.stdin.take(), child.stdout.take()) else {
        return Err("cannot open pipes to the drill process".into());
    };
    let mut line = Zeroizing::new(serde_json::to_vec(&order)?);
    line.push(b'\n');
    orders.write_all(&line).await?;
    let mut answer = Vec::new();
    answers.take(MAX_ANSWER).read_to_end(&mut answer).await?;
    let status = child.wait().await?;
    // Kept open until here, because closing stdin tells the process to abort.
    drop(orders);
    serde_json::from_slice(&answer).map_err(|_| format!("the drill process exited unexpectedly ({status})").into())
}
