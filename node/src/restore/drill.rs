//! `woad restore-drill`: the child process that tests a backup for the node that started it.
//!
//! It restores the latest backup and the following log into its own directory and checks the result. It creates no new
//! cluster and writes no key to disk, because operators may deliberately keep the cluster key on a different disk than
//! the data.

use std::fs;
use std::io::{self, BufRead as _, Read as _, Write as _};
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::thread;
use std::time::Duration;

use raft_store::recovery::restore::RestoreSession;
use raft_store::trust::ClusterKey;
use serde::{Deserialize, Serialize};
use tokio::signal::unix::{SignalKind, signal};
use woad_identity::cluster_settings::BackupSchedule;
use woad_identity::restore::{RestorePlan, check_signing, revocations_since};
use zeroize::{Zeroize as _, Zeroizing};

use super::rebuild_states::{self, StateContents};
use super::{RestoreCommandError, key_ring, plan, remove_dir_with_retries, verify_replay};
use crate::backup::{BackupTargetError, open_target};
use crate::config::Config;
use crate::store::StoreOptions;

/// The maximum duration of a drill.
pub(crate) const DRILL_TIMEOUT: Duration = Duration::from_hours(6);
/// The interval between checks of the free disk space.
const DISK_POLL_INTERVAL: Duration = Duration::from_secs(1);
/// The state exists twice on disk: once as of the backup (read from it or rebuilt by replay), and once as the last
/// known state.
const STATE_COPIES: u64 = 2;
/// The disk space that an empty database takes, in addition to the states.
const DATABASE_OVERHEAD: u64 = 512 * 1024 * 1024;
/// The maximum size of a request, enough for a few hundred keys.
const MAX_REQUEST_BYTES: u64 = 64 * 1024;
/// Makes the kernel kill this process first when memory is short, rather than the node.
const OOM_SCORE_ADJ: &str = "1000";

/// The node's request to this process, as one line of JSON on standard input. End of input means that the node no
/// longer waits for the result.
#[derive(Serialize, Deserialize)]
pub(crate) struct DrillRequest {
    /// The backup target, as in [`BackupSchedule`].
    pub(crate) to: String,
    pub(crate) credentials_file: String,
    #[serde(rename = "mark")]
    pub(crate) target_id: String,
    /// The cluster ID.
    pub(crate) cluster: String,
    /// The directory to restore into. It is removed before and after the drill.
    #[serde(rename = "folder")]
    pub(crate) dir: PathBuf,
    /// The number of bytes that must stay free on that disk.
    #[serde(rename = "spared")]
    pub(crate) reserved_bytes: u64,
    /// The cluster keys that decrypt the backups, the current one first.
    pub(crate) keys: Vec<[u8; 32]>,
}

impl Drop for DrillRequest {
    fn drop(&mut self) {
        self.keys.zeroize();
    }
}

/// The result of the drill, as one line of JSON on standard output.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct DrillOutcome {
    /// The backup's name. Empty if none was found.
    pub(crate) backup: String,
    /// The reason why the backup cannot be relied on. Empty if the drill succeeded.
    #[serde(rename = "fault")]
    pub(crate) error: String,
}

/// The reason why a drill failed.
#[derive(Debug, thiserror::Error)]
enum DrillError {
    #[error(transparent)]
    Restore(#[from] RestoreCommandError),
    #[error(transparent)]
    Target(#[from] BackupTargetError),
    #[error("{0}")]
    Io(#[from] io::Error),
    #[error("the cluster keys cannot be read")]
    InvalidKeys,
    #[error(
        "the restored state may need {needed} MiB on the node's disk, but of the {free} MiB that are free the \
         drill may use only {available}"
    )]
    InsufficientSpace { needed: u64, free: u64, available: u64 },
    #[error("the restored state exceeded the disk space allowed for a drill")]
    DiskLimitExceeded,
    #[error("the drill took longer than {} hours", DRILL_TIMEOUT.as_secs() / 3600)]
    TimedOut,
    #[error("{0}")]
    ChecksFailed(String),
}

/// Runs the drill requested on standard input, and writes the outcome to standard output.
///
/// # Errors
/// When standard input holds no valid request, or standard output cannot be written.
pub fn run() -> io::Result<ExitCode> {
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build()?;
    {
        let _runtime_guard = runtime.enter();
        // systemd signals all processes of a service, and a terminal all processes that it started. This process must
        // exit only when the node does: otherwise the node would mistake a shutdown for a failed drill, and the
        // directory would not be removed.
        for kind in [SignalKind::terminate(), SignalKind::interrupt(), SignalKind::hangup()] {
            // Once a listener has been registered, the signal no longer terminates the process.
            drop(signal(kind)?);
        }
    }
    // Fails only where there is no /proc.
    let _ = fs::write("/proc/self/oom_score_adj", OOM_SCORE_ADJ);
    let mut line = Zeroizing::new(String::with_capacity(usize::try_from(MAX_REQUEST_BYTES).unwrap_or_default()));
    io::stdin().lock().take(MAX_REQUEST_BYTES).read_line(&mut line)?;
    let request: DrillRequest = serde_json::from_str(&line)?;
    let dir = request.dir.clone();
    exit_when_stdin_closes(dir.clone())?;
    let outcome = runtime.block_on(run_with_limits(request));
    runtime.shutdown_background();
    remove_dir_with_retries(&dir);
    writeln!(io::stdout(), "{}", serde_json::to_string(&outcome)?)?;
    Ok(ExitCode::SUCCESS)
}

/// Exits this process when the node exits or stops waiting. The directory is removed first, because it holds all users'
/// data.
fn exit_when_stdin_closes(dir: PathBuf) -> io::Result<()> {
    let wait = move || {
        let _ = io::copy(&mut io::stdin().lock(), &mut io::sink());
        remove_dir_with_retries(&dir);
        // Blocking work cannot be stopped in any other way.
        std::process::exit(1);
    };
    thread::Builder::new().name("node".to_owned()).spawn(wait).map(drop)
}

/// Returns the number of free bytes on a directory's disk.
fn free_bytes(dir: &Path) -> io::Result<u64> {
    let disk = rustix::fs::statvfs(dir)?;
    Ok(disk.f_bavail.saturating_mul(disk.f_frsize))
}

/// Returns how many of the free bytes must stay free: half of them, and at least the node's reserve.
fn min_free_bytes(free: u64, reserved: u64) -> u64 {
    (free / 2).max(reserved)
}

/// Runs the drill within the limits on time and disk space.
async fn run_with_limits(request: DrillRequest) -> DrillOutcome {
    let dir = request.dir.clone();
    let reserved = request.reserved_bytes;
    let (name, name_rx) = std::sync::mpsc::channel();
    let attempt = async {
        remove_dir_with_retries(&dir);
        fs::DirBuilder::new().mode(0o700).create(&dir)?;
        let min_free = min_free_bytes(free_bytes(&dir)?, reserved);
        // Runs in its own task, because it blocks its thread for a long time.
        let drill = tokio::spawn(async move { restore_and_check(&request, &name).await });
        let disk_watch = async {
            while free_bytes(&dir).is_ok_and(|free| free >= min_free) {
                tokio::time::sleep(DISK_POLL_INTERVAL).await;
            }
        };
        tokio::select! {
            result = drill => result.unwrap_or_else(|error| Err(DrillError::ChecksFailed(error.to_string()))),
            () = disk_watch => Err(DrillError::DiskLimitExceeded),
            () = tokio::time::sleep(DRILL_TIMEOUT) => Err(DrillError::TimedOut),
        }
    };
    let failure = attempt.await.err().map_or_default(|failure| failure.to_string());
    DrillOutcome { backup: name_rx.try_recv().unwrap_or_default(), error: failure }
}

/// Restores the latest backup and checks it. Sends the backup's name as soon as it is known.
async fn restore_and_check(request: &DrillRequest, name: &std::sync::mpsc::Sender<String>) -> Result<(), DrillError> {
    let keys: Option<Vec<ClusterKey>> = request.keys.iter().map(|key| ClusterKey::from_bytes(key)).collect();
    let keys = keys.ok_or(DrillError::InvalidKeys)?;
    let ring = key_ring(&keys).map_err(RestoreCommandError::from)?;
    let schedule = BackupSchedule {
        to: request.to.clone(),
        credentials_file: request.credentials_file.clone(),
        target_id: request.target_id.clone(),
        ..BackupSchedule::default()
    };
    let target = open_target(&schedule).await?;
    let catalogue = target.load_catalogue().await.map_err(RestoreCommandError::from)?;
    let incarnation = plan::find_incarnation(&catalogue, None, &request.cluster).map_err(RestoreCommandError::from)?;
    let plan = plan::build_plan(incarnation, None, &ring).map_err(RestoreCommandError::from)?;
    let manifest = &plan.to_restore_point.backup.manifest;
    let _ = name.send(manifest.name.clone());
    let needed = manifest.plain_bytes.saturating_mul(STATE_COPIES).saturating_add(DATABASE_OVERHEAD);
    let free = free_bytes(&request.dir)?;
    let available = free.saturating_sub(min_free_bytes(free, request.reserved_bytes));
    if needed > available {
        return Err(DrillError::InsufficientSpace {
            needed: needed >> 20,
            free: free >> 20,
            available: available >> 20,
        });
    }

    let mut config = Config::default();
    config.node.data_dir.clone_from(&request.dir);
    let options = StoreOptions::from(&config);
    verify_replay::verify_replay(options.clone(), &target, incarnation, plan.to_restore_point.backup, &ring).await?;
    let restoring = RestoreSession::begin(options.into()).map_err(RestoreCommandError::from)?;
    let states = rebuild_states::rebuild_states(&restoring, &target, &plan, &ring, &keys).await?;
    // The changes that a restore would reapply or list must be readable too.
    let changes = states.compare(|past, last| RestorePlan::new(past, last, revocations_since(past, last)?))?;
    let StateContents { inventory, chains, .. } = states.inspect_contents(&changes)?;
    let signing = states.at_restore_point.view(check_signing).map_err(RestoreCommandError::from)?;
    let problems: Vec<String> =
        inventory.inconsistencies.into_iter().chain(chains.broken_chains).chain(signing).collect();
    if problems.is_empty() { Ok(()) } else { Err(DrillError::ChecksFailed(problems.join("; "))) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn drill_leaves_the_disk_space_that_the_node_needs() {
        const GIB: u64 = 1024 * 1024 * 1024;
        for (free, available) in [(20, 10), (10, 5), (7, 2), (3, 0)] {
            assert_eq!((free * GIB).saturating_sub(min_free_bytes(free * GIB, 5 * GIB)), available * GIB, "{free} GiB");
        }
    }
}
