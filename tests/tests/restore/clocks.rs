//! Tests backups with a wall clock that ran ahead for a while and was then corrected.

use anyhow::{Result, ensure};
use woad_tests::{Cluster, ClusterSetup, FakeClock, skip_test};

use crate::operator::{self, wait_for_new_backup, woadctl_ok};

const YEAR: i64 = 365 * raft_store_core::DAY_SECS.cast_signed();

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn clock_that_was_a_year_ahead_neither_stops_backups_nor_ages_them() -> Result<()> {
    let dir = tempfile::tempdir()?;
    let path = dir.path().join("backups");
    let target = [operator::create_target(&path)?];
    let mut cluster = Cluster::start(ClusterSetup { nodes: 1, ..ClusterSetup::default() }).await?;
    cluster.hide_info_logs();
    // 10 s is the shortest allowed interval.
    let schedule = [&format!("backup.to={}", target[0]), "backup.every=10s", "backup.keep=1", "backup.keep_for=30d"];
    woadctl_ok(cluster.node(0)?, &[&["settings", "update"], schedule.as_slice()].concat()).await?;
    let mut before = wait_for_new_backup(cluster.node(0)?, &target, 0).await?;

    for ahead in [true, false] {
        let node = cluster.node_mut(0)?;
        if !ahead {
            node.spec.use_real_clock();
        } else if !node.spec.use_fake_clock(&FakeClock::OffsetSeconds(YEAR)) {
            skip_test("no libfaketime")?;
            return cluster.finish().await;
        }
        node.terminate().await?;
        node.start(None)?;
        node.wait_until_ready().await?;
        let backups = wait_for_new_backup(cluster.node(0)?, &target, before.len()).await?;
        ensure!(
            before.iter().all(|name| backups.contains(name)),
            "backups are missing: had {before:?}, now {backups:?}"
        );
        before = backups;
    }
    let args = ["backup", "prune", "--yes", "--keep", "1", "--keep-for", "30d", "--from", target[0]];
    let pruned = woadctl_ok(cluster.node(0)?, &args).await?;
    ensure!(pruned["removed"].as_array().is_some_and(Vec::is_empty), "{pruned}");
    cluster.finish().await
}
