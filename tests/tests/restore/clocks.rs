//! Tests backups with a wall clock that ran ahead for a while and was then corrected.

use anyhow::{Result, ensure};
use woad_tests::{Cluster, FalseClock, Setup, not_exercised};

use crate::operator::{self, another_backup, done};

const YEAR: i64 = 365 * 24 * 3600;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_clock_that_was_a_year_ahead_neither_stops_backups_nor_ages_them() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let path = folder.path().join("backups");
    let place = [operator::place(&path)?];
    let mut cluster = Cluster::start(Setup { nodes: 1, ..Setup::default() }).await?;
    cluster.show_complaints_only();
    // 10 s is the shortest allowed interval.
    let schedule = [&format!("backup.to={}", place[0]), "backup.every=10s", "backup.keep=1", "backup.keep_for=30d"];
    done(cluster.node(0)?, &[&["settings", "set"], schedule.as_slice()].concat()).await?;
    let mut before = another_backup(cluster.node(0)?, &place, 0).await?;

    for ahead in [true, false] {
        let node = cluster.node_mut(0)?;
        if !ahead {
            node.site.behind_true_clock();
        } else if !node.site.behind_false_clock(&FalseClock::By(YEAR)) {
            not_exercised("no libfaketime")?;
            return cluster.finish().await;
        }
        node.terminate().await?;
        node.start(None)?;
        node.ready().await?;
        let all = another_backup(cluster.node(0)?, &place, before.len()).await?;
        ensure!(before.iter().all(|name| all.contains(name)), "{before:?} were there, and now {all:?}");
        before = all;
    }
    let words = ["backup", "prune", "--yes", "--keep", "1", "--keep-for", "30d", "--from", place[0]];
    let pruned = done(cluster.node(0)?, &words).await?;
    ensure!(pruned["removed"].as_array().is_some_and(Vec::is_empty), "{pruned}");
    cluster.finish().await
}
