//! Tests backup targets that are full, or that several processes write to concurrently.

use std::collections::BTreeSet;
use std::fs;
use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use woad_tests::{Cluster, ClusterSetup, SmallDisk, eventually, read_dir_contents};

use crate::operator::{combined_output, list_backups, wait_until_saved, woadctl, woadctl_ok};

/// The free space to leave, in KiB: less than a backup needs.
const FREE_KIB: u64 = 4;
const KEEP: usize = 2;
const PRUNE_TIMEOUT: Duration = Duration::from_secs(30);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn failures_on_a_full_disk_do_not_affect_existing_backups() -> Result<()> {
    let dir = tempfile::tempdir()?;
    let Some(disk) = SmallDisk::mount(dir.path(), "16M")? else { return Ok(()) };
    let target = dir.path().join("backups");
    fs::create_dir(&target)?;
    let target = target.to_str().context("the path is not UTF-8")?;
    let cluster = Cluster::start(ClusterSetup { nodes: 1, ..ClusterSetup::default() }).await?;
    let node = cluster.node(0)?;

    // Two concurrent operators get two backups.
    let create = ["backup", "create", "--to", target];
    tokio::try_join!(woadctl_ok(node, &create), woadctl_ok(node, &create))?;
    let good_backups = list_backups(node, &[target]).await.context("a list")?;
    let before = read_dir_contents(target.as_ref())?;
    ensure!(good_backups.len() == KEEP, "{good_backups:?}");

    disk.fill(FREE_KIB)?;
    for _ in 0..3 {
        let failed = woadctl(node, &create).await?;
        ensure!(
            !failed.status.success() && combined_output(&failed).contains("no space is left"),
            "{}",
            combined_output(&failed)
        );
    }
    ensure!(read_dir_contents(target.as_ref())? == before, "a good backup was changed, or a failed run left files");
    ensure!(list_backups(node, &[target]).await.as_ref() == Some(&good_backups), "a failed run is listed as a backup");

    disk.free();
    // Change the state first: of two backups of the same state, neither is newer.
    woadctl_ok(node, &["realm", "create", "later", "--issuer", "https://later.example.org"]).await?;
    woadctl_ok(node, &create).await?;
    woadctl_ok(node, &["backup", "prune", "--yes", "--keep", &KEEP.to_string(), "--from", target]).await?;
    let remaining = list_backups(node, &[target]).await.context("a list")?;
    let remaining_set: BTreeSet<_> = remaining.iter().collect();
    let good_set: BTreeSet<_> = good_backups.iter().collect();
    ensure!(
        remaining.len() == KEEP && remaining_set.intersection(&good_set).count() == KEEP - 1,
        "{remaining:?}, before {good_set:?}"
    );
    for name in &remaining {
        woadctl_ok(node, &["backup", "verify", name, "--from", target]).await?;
    }

    // A schedule that keeps fewer backups frees space before it needs any, so that the log can be saved.
    disk.fill(0)?;
    let to = format!("backup.to={target}");
    woadctl_ok(node, &["settings", "update", &to, "backup.keep=1", "backup.ship_log=1s"]).await?;
    let poll = async || list_backups(node, &[target]).await.filter(|remaining| remaining.len() == 1);
    eventually("the older backup is removed", PRUNE_TIMEOUT, poll).await?;
    wait_until_saved(node, &[target]).await?;
    cluster.finish().await
}
