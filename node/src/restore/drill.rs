//! `woad restore-drill`: the process that tries a backup for the node that started it.
//!
//! It restores the newest backup and the log behind it into a folder of its own and checks the result, but makes no new
//! cluster of it and writes no key to the disk: those who keep the cluster key on another disk than the data do so for a
//! reason.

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

/// How long a drill may take.
pub(crate) const LONGEST: Duration = Duration::from_secs(6 * 3600);
/// Time between two looks at the disk.
const LOOK: Duration = Duration::from_secs(1);
/// The state is there twice: as it was proven or in the backup, and the last one known.
const COPIES: u64 = 2;
/// Beside the states: what a database takes before it holds anything.
const ROOM: u64 = 512 * 1024 * 1024;
/// Bytes of an order at most: some hundred keys.
const MAX_ORDER: u64 = 64 * 1024;
/// The kernel ends this process first when memory is short, and never the node for it.
const ENDS_FIRST: &str = "1000";

/// What the node tells this process, in one line of JSON on standard input. The input's end means that nobody waits for the
/// result any more.
#[derive(Serialize, Deserialize)]
pub(crate) struct Order {
    /// Where the backups lie, as in [`BackupSchedule`].
    pub(crate) to: String,
    pub(crate) credentials_file: String,
    pub(crate) mark: String,
    /// The cluster's id.
    pub(crate) cluster: String,
    /// Where to restore to. It is removed before and after.
    pub(crate) folder: PathBuf,
    /// Bytes that have to stay free on that disk.
    pub(crate) spared: u64,
    /// The cluster keys that open the backups, the present one first.
    pub(crate) keys: Vec<[u8; 32]>,
}

impl Drop for Order {
    fn drop(&mut self) {
        self.keys.zeroize();
    }
}

/// What came of it, in one line of JSON on standard output.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Outcome {
    /// The backup's name; empty: none was found.
    pub(crate) backup: String,
    /// Why it can't be relied on; empty: it can be.
    pub(crate) fault: String,
}

/// Why a backup can't be relied on.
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
        "the restored state may need {needed} MiB on the node's disk, and of the {free} MiB that are free it gets {room}"
    )]
    Room { needed: u64, free: u64, room: u64 },
    #[error("the restored state took more of the node's disk than it may")]
    TooLarge,
    #[error("it took longer than {} hours", LONGEST.as_secs() / 3600)]
    TooLong,
    #[error("{0}")]
    Checks(String),
}

/// Does what standard input says.
///
/// # Errors
/// When standard input holds no order, or standard output takes no answer.
pub fn run() -> io::Result<ExitCode> {
    let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build()?;
    {
        let _within = runtime.enter();
        // systemd tells all processes of a service to end, and a terminal all that it started. This one ends when the node does:
        // otherwise the node would take a stop for a drill that failed, and nobody would remove the folder.
        for kind in [SignalKind::terminate(), SignalKind::interrupt(), SignalKind::hangup()] {
            // From the first listener on, the signal no longer ends the process.
            drop(signal(kind)?);
        }
    }
    // Refused only where there is no /proc.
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

/// Ends this process when the node does, or waits for it no longer. Everybody's data are in the folder: it goes before.
fn end_with_the_node(folder: PathBuf) -> io::Result<()> {
    let wait = move || {
        let _ = io::copy(&mut io::stdin().lock(), &mut io::sink());
        remove_folder(&folder);
        // Work that blocks can't be stopped otherwise.
        std::process::exit(1);
    };
    thread::Builder::new().name("node".to_owned()).spawn(wait).map(drop)
}

/// Bytes that are free on a folder's disk.
fn free(folder: &Path) -> io::Result<u64> {
    let disk = rustix::fs::statvfs(folder)?;
    Ok(disk.f_bavail.saturating_mul(disk.f_frsize))
}

/// Bytes that have to stay free of so many: half of them, and what the node needs for itself.
fn least(free: u64, spared: u64) -> u64 {
    (free / 2).max(spared)
}

/// Tries the backup within the limits of time and disk.
async fn bounded(order: Order) -> Outcome {
    let (folder, spared) = (order.folder.clone(), order.spared);
    let (name, named) = std::sync::mpsc::channel();
    let tried = async {
        remove_folder(&folder);
        fs::DirBuilder::new().mode(0o700).create(&folder)?;
        let least = least(free(&folder)?, spared);
        // In a task of its own, because it blocks its thread for long.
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

/// Restores the newest backup and checks it. Tells its name as soon as it is known.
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
    // The changes that a restore would repeat or list have to be readable, too.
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
