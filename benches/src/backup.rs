//! Backup and restore of many users, compared with `tar | zstd | age` on the same checkpoint, and the effect of a
//! backup on requests.

mod archive;
mod backup_dir;
mod under_load;

use std::path::Path;
use std::time::Duration;

use anyhow::Context as _;
use bytes::Bytes;
use serde_json::Value;
use woad_tests::{Node, eventually};

use crate::harness::{BenchCluster, START_TIMEOUT, wait_until_ready};
use crate::lists::{create_users, wait_until_idle};
use crate::load::{RunSeries, RunStats};
use crate::machine::{memory_mib, reset_peak_memory};
use crate::report::{Report, ResultRow};
use crate::scim::Provisioner;
use crate::{compared_systems, runner};

use archive::Archive;
use backup_dir::BackupDir;

/// The number of runs, alternating with the peer's. With many users, each takes several seconds.
const RUNS: usize = 3;
/// The time within which a single node rotates its cluster key.
const ROTATION_TIMEOUT: Duration = Duration::from_secs(30);

/// Alternating runs of Woad and of the archive tools.
struct PairedRuns {
    users: u32,
    woad: RunSeries,
    baseline: RunSeries,
}

impl PairedRuns {
    fn new(users: usize) -> anyhow::Result<Self> {
        Ok(Self { users: u32::try_from(users)?, woad: RunSeries::default(), baseline: RunSeries::default() })
    }

    /// Returns the statistics of a run that processed all users in the given time.
    fn stats_for(&self, elapsed: Duration) -> RunStats {
        let per_second = f64::from(self.users) / elapsed.as_secs_f64();
        RunStats { per_second, requests: self.users, elapsed, p50: Duration::ZERO, p99: Duration::ZERO }
    }

    fn add(&mut self, ours: Duration, theirs: Option<Duration>) {
        self.woad.add(self.stats_for(ours));
        if let Some(theirs) = theirs {
            self.baseline.add(self.stats_for(theirs));
        }
    }

    fn build_row(&self, name: String) -> anyhow::Result<ResultRow> {
        let ours = self.woad.median()?;
        let row =
            ResultRow::new(name, ours.per_second, "users/s").with_note(format!("{:.2} s", ours.elapsed.as_secs_f64()));
        Ok(match self.baseline.median() {
            Ok(theirs) => {
                row.with_peer_rate(archive::PEER_NAME, theirs.per_second, self.woad.median_ratio(&self.baseline)?)
            }
            // The archive tools are missing, which has already been reported.
            Err(_) => row,
        })
    }
}

/// Obtains a recovery bundle by rotating the cluster key, since each bundle is handed out only once.
async fn save_new_bundle(node: &Node, to: &Path) -> anyhow::Result<()> {
    let response =
        node.admin.send("POST", "/v1/cluster/rotate-key", "", Bytes::new()).await?.expect_status(202)?.json()?;
    let bundle = response.get("recovery_bundle").context("no recovery bundle")?;
    std::fs::write(to, bundle.to_string())?;
    let is_finished = async || {
        let status = node.status().await.ok()?;
        status.get("rotations").and_then(Value::as_array).filter(|in_progress| in_progress.is_empty()).map(drop)
    };
    eventually("the cluster key is replaced", ROTATION_TIMEOUT, is_finished).await.map(drop)
}

/// Runs all backup benchmarks with this many users on one node.
pub(crate) fn run(count: usize) -> anyhow::Result<()> {
    runner::run(async |dir, _, report: &mut Report| {
        let mut cluster = BenchCluster::start_single_node(dir).await?;
        let provisioner = Provisioner::register(&cluster).await?;
        create_users(&provisioner.target([cluster.leader()?], &cluster)?, &provisioner, count).await?;
        let backup_dir = BackupDir::new(dir)?;
        save_new_bundle(cluster.leader()?, &backup_dir.recovery_bundle).await?;
        backup_dir.create_backup(cluster.leader()?)?;
        // Restore first, so that the node's database holds only the state, as a backup does, and not the log of the
        // initial load.
        restore(&mut cluster, &backup_dir).await?;
        wait_until_idle(&cluster).await?;

        let archive = compared_systems::find("age").map(|age| Archive::new(&age, dir)).transpose()?;
        measure_backups(cluster.leader()?, &backup_dir, archive.as_ref(), count, report)?;
        under_load::run(&cluster, &backup_dir, report).await?;
        measure_restores(&mut cluster, &backup_dir, archive.as_ref(), count, report).await?;
        cluster.processes.stop().await
    })
}

/// Restores the newest backup and returns how long the command took.
async fn restore(cluster: &mut BenchCluster, backup_dir: &BackupDir) -> anyhow::Result<Duration> {
    let node = cluster.leader_mut()?;
    node.terminate().await?;
    let elapsed = backup_dir.restore(node)?;
    node.start(None)?;
    wait_until_ready(node, START_TIMEOUT).await?;
    Ok(elapsed)
}

fn measure_backups(
    node: &Node,
    backup_dir: &BackupDir,
    archive: Option<&Archive>,
    count: usize,
    report: &mut Report,
) -> anyhow::Result<()> {
    let process = node.process_id()?;
    let mut runs = PairedRuns::new(count)?;
    let mut copies = PairedRuns::new(count)?;
    let mut memory = (0.0, 0.0);
    let mut sizes = String::new();
    for _ in 0..RUNS {
        reset_peak_memory(process)?;
        let before = memory_mib(process, "VmRSS")?;
        let backup = backup_dir.create_backup(node)?;
        let peak = memory_mib(process, "VmHWM")?;
        if peak - before > memory.1 - memory.0 {
            memory = (before, peak);
        }
        let checkpoint = backup_dir::latest_checkpoint(node)?;
        runs.add(backup.elapsed, archive.map(|archive| archive.pack(&checkpoint)).transpose()?);
        let to_mib = |bytes: u64| bytes >> 20;
        sizes = format!(
            "{} MiB encrypted, from {} MiB of state",
            to_mib(backup.encrypted_bytes),
            to_mib(backup.plain_bytes)
        );
        if let Some(archive) = archive {
            copies.add(archive.copy(&checkpoint)?, None);
            sizes = format!("{sizes}; tar archive {} MiB", to_mib(archive.size()?));
        }
    }
    report.add(runs.build_row(format!("backup of {count} users to a directory, one node"))?.with_note(sizes));
    if archive.is_some() {
        report.add(copies.build_row("disk limit: cp and sync of the same checkpoint".to_owned())?);
    }
    let (before, peak) = memory;
    let row = ResultRow::new("peak memory of the node (RSS) during a backup", peak, "MiB");
    report.add(row.with_comparison(&format!("before the backup {before:.0} MiB, ratio {:.2}", peak / before)));
    Ok(())
}

async fn measure_restores(
    cluster: &mut BenchCluster,
    backup_dir: &BackupDir,
    archive: Option<&Archive>,
    count: usize,
    report: &mut Report,
) -> anyhow::Result<()> {
    let mut runs = PairedRuns::new(count)?;
    for _ in 0..RUNS {
        let elapsed = restore(cluster, backup_dir).await?;
        runs.add(elapsed, archive.map(Archive::unpack).transpose()?);
    }
    report.add(runs.build_row(format!("restore of {count} users from a directory, until the node can start"))?);
    Ok(())
}
