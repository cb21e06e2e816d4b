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

use raft_store::recovery::restore::Restoring;
use raft_store::trust::ClusterKey;
use serde::{Deserialize, Serialize};
use tokio::signal::unix::{SignalKind, signal};
use woad_identity::restore::{RestorePlan, signing_faults, withdrawals_since};
use woad_identity::settings::BackupSchedule;
use zeroize::{Zeroize as _, Zeroizing};

use super::build::{self, Contents};
use super::{Failure, key_ring, plan, prove, remove_folder};
use crate::backup::{PlaceError, open_place};
use crate::config::Config;
use crate::store::Options;

/// The maximum duration of a drill.
pub(crate) const LONGEST: Duration = Duration::from_secs(6 * 3600);
/// The interval between checks of the free disk space.
const LOOK: Duration = Duration::from_secs(1);
/// The state exists twice on disk: as it was proven or as in the backup, and as last known.
const COPIES: u64 = 2;
/// The disk space that an empty database takes, in addition to the states.
const ROOM: u64 = 512 * 1024 * 1024;
/// The maximum size of a request, enough for a few hundred keys.
const MAX_ORDER: u64 = 64 * 1024;
/// Makes the kernel kill this process first when memory is short, rather than the node.
const ENDS_FIRST: &str = "1000";

/// The node's request to this process, as one line of JSON on standard input. End of input means that the node no
/// longer waits for the result.
#[derive(Serialize, Deserialize)]
pub(crate) struct Order {
    /// The backup target, as in [`BackupSchedule`].
    pub(crate) to: String,
    pub(crate) credentials_file: String,
    pub(crate) mark: String,
    /// The cluster ID.
    pub(crate) cluster: String,
    /// The directory to restore into. It is removed before and after the drill.
    pub(crate) folder: PathBuf,
    /// The number of bytes that must stay free on that disk.
    pub(crate) spared: u64,
    /// The cluster keys that decrypt the backups, the current one first.
    pub(crate) keys: Vec<[u8; 32]>,
}

impl Drop for Order {
    fn drop(&mut self) {
        self.keys.zeroize();
    }
}

/// The result of the drill, as one line of JSON on standard output.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Outcome {
    /// The backup's name. Empty if none was found.
    pub(crate) backup: String,
    /// The reason why the backup cannot be relied on. Empty if the drill succeeded.
    pub(crate) fault: String,
}

/// The reason why a drill failed.
#[derive(Debug, thiserror::Error)]
enum Fault {
    #[error(transparent)]
    Restore(#[from] Failure),
    #[error(transparent)]
    Place(#[from] PlaceError),
    #[error("{0}")]
    Folder(#[from] io::Error),
    #[error("the cluster keys can't be read")]
    Keys,
    #[error(
        "the restored state may need {needed} MiB on the node's disk, but of the {free} MiB that are free the \
         drill may use only {room}"
    )]
    Room { needed: u64, free: u64, room: u64 },
    #[error("the restored state exceeded the disk space allowed for a drill")]
    TooLarge,
    #[error("the drill took longer than {} hours", LONGEST.as_secs() / 3600)]
    TooLong,
    #[error("{0}")]
    Checks(String),
}

/// Runs the drill requested on standard input, and writes the outcome to standard output.
///
/// # Errors
/// When standard input holds no valid request, or standard output cannot be written.
pub fn run() -> io::Result<ExitCode> {
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build()?;
    {
        let _within = runtime.enter();
        // systemd signals all processes of a service, and a terminal all processes that it started. This process must
        // exit only when the node does: otherwise the node would mistake a shutdown for a failed drill, and the
        // directory would not be removed.
        for kind in [SignalKind::terminate(), SignalKind::interrupt(), SignalKind::hangup()] {
            // Once a listener has been registered, the signal no longer terminates the process.
            drop(signal(kind)?);
        }
    }
    // Fails only where there is no /proc.
    let _ = fs::write("/proc/self/oom_score_adj", ENDS_FIRST);
    let mut line = Zeroizing::new(String::with_capacity(usize::try_from(MAX_ORDER).unwrap_or_default()));
    io::stdin().lock().take(MAX_ORDER).read_line(&mut line)?;
    let order: Order = serde_json::from_str(&line)?;
    let folder = order.folder.clone();
    end_with_the_node(folder.clone())?;
    let outcome = runtime.block_on(bounded(order));
    runtime.shutdown_background();
    remove_folder(&folder);
    writeln!(io::stdout(), "{}", serde_json::to_string(&outcome)?)?;
    Ok(ExitCode::SUCCESS)
}

/// Exits this process when the node exits or stops waiting. The directory is removed first, because it holds all users'
/// data.
fn end_with_the_node(folder: PathBuf) -> io::Result<()> {
    let wait = move || {
        let _ = io::copy(&mut io::stdin().lock(), &mut io::sink());
        remove_folder(&folder);
        // Blocking work cannot be stopped in any other way.
        std::process::exit(1);
    };
    thread::Builder::new().name("node".to_owned()).spawn(wait).map(drop)
}

/// Returns the number of free bytes on a directory's disk.
fn free(folder: &Path) -> io::Result<u64> {
    let disk = rustix::fs::statvfs(folder)?;
    Ok(disk.f_bavail.saturating_mul(disk.f_frsize))
}

/// Returns how many of the free bytes must stay free: half of them, and at least the node's reserve.
fn least(free: u64, spared: u64) -> u64 {
    (free / 2).max(spared)
}

/// Runs the drill within the limits on time and disk space.
async fn bounded(order: Order) -> Outcome {
    let (folder, spared) = (order.folder.clone(), order.spared);
    let (name, named) = std::sync::mpsc::channel();
    let tried = async {
        remove_folder(&folder);
        fs::DirBuilder::new().mode(0o700).create(&folder)?;
        let least = least(free(&folder)?, spared);
        // Runs in its own task, because it blocks its thread for a long time.
        let drill = tokio::spawn(async move { drill(&order, &name).await });
        let grows = async {
            while free(&folder).is_ok_and(|free| free >= least) {
                tokio::time::sleep(LOOK).await;
            }
        };
        tokio::select! {
            done = drill => done.unwrap_or_else(|error| Err(Fault::Checks(error.to_string()))),
            () = grows => Err(Fault::TooLarge),
            () = tokio::time::sleep(LONGEST) => Err(Fault::TooLong),
        }
    };
    let fault = tried.await.err().map(|fault| fault.to_string()).unwrap_or_default();
    Outcome { backup: named.try_recv().unwrap_or_default(), fault }
}

/// Restores the latest backup and checks it. Sends the backup's name as soon as it is known.
async fn drill(order: &Order, name: &std::sync::mpsc::Sender<String>) -> Result<(), Fault> {
    let keys: Option<Vec<ClusterKey>> = order.keys.iter().map(|key| ClusterKey::from_bytes(key)).collect();
    let keys = keys.ok_or(Fault::Keys)?;
    let ring = key_ring(&keys).map_err(Failure::from)?;
    let schedule = BackupSchedule {
        to: order.to.clone(),
        credentials_file: order.credentials_file.clone(),
        mark: order.mark.clone(),
        ..BackupSchedule::default()
    };
    let target = open_place(&schedule).await?;
    let catalogue = target.catalogue().await.map_err(Failure::from)?;
    let life = plan::life(&catalogue, None, &order.cluster).map_err(Failure::from)?;
    let plan = plan::plan(life, None, &ring).map_err(Failure::from)?;
    let manifest = &plan.point.backup.manifest;
    let _ = name.send(manifest.name.clone());
    let (needed, free) = (manifest.plain_bytes.saturating_mul(COPIES).saturating_add(ROOM), free(&order.folder)?);
    let room = free.saturating_sub(least(free, order.spared));
    if needed > room {
        return Err(Fault::Room { needed: needed >> 20, free: free >> 20, room: room >> 20 });
    }

    let mut config = Config::default();
    config.node.data_dir.clone_from(&order.folder);
    let options = Options::from(&config);
    prove::prove(options.clone(), &target, (life, plan.point.backup), &ring).await?;
    let restoring = Restoring::begin(options.into()).map_err(Failure::from)?;
    let states = build::states(&restoring, &target, &plan, &ring, &keys).await?;
    // The changes that a restore would repeat or list must be readable too.
    let changes = states.compare(|past, last| RestorePlan::new(past, last, withdrawals_since(past, last)?))?;
    let Contents { inventory, chains, .. } = states.contents(&changes)?;
    let signing = states.point.view(signing_faults).map_err(Failure::from)?;
    let faults: Vec<String> = inventory.faults.into_iter().chain(chains.broken_chains).chain(signing).collect();
    if faults.is_empty() { Ok(()) } else { Err(Fault::Checks(faults.join("; "))) }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_drill_leaves_the_node_the_disk_that_it_needs() {
        const GIB: u64 = 1024 * 1024 * 1024;
        for (free, room) in [(20, 10), (10, 5), (7, 2), (3, 0)] {
            assert_eq!((free * GIB).saturating_sub(least(free * GIB, 5 * GIB)), room * GIB, "{free} GiB");
        }
    }
}
