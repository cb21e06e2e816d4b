//! Tests the backups of a leader that has lost its followers.

use std::fs;
use std::time::Duration;

use anyhow::{Result, ensure};
use woad_tests::{Cluster, ClusterSetup, eventually};

use crate::operator::{self, wait_for_new_backup, wait_until_saved, woadctl_ok};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn leader_that_loses_its_quorum_saves_the_last_acknowledged_writes() -> Result<()> {
    let dir = tempfile::tempdir()?;
    let path = dir.path().join("backups");
    let target = [operator::create_target(&path)?];
    let mut cluster = Cluster::start(ClusterSetup::default()).await?;
    cluster.hide_info_logs();
    woadctl_ok(cluster.node(0)?, &["settings", "update", &format!("backup.to={}", target[0]), "backup.ship_log=1h"])
        .await?;
    wait_for_new_backup(cluster.node(0)?, &target, 0).await?;

    let leader = cluster.wait_for_leader(&[0, 1, 2]).await?;
    let backed_up = cluster.node(leader)?.status_number("applied").await?;
    woadctl_ok(cluster.node(leader)?, &["realm", "create", "last", "--issuer", "https://last.example.org"]).await?;
    // The same outage makes the backup target unavailable for a while.
    let unmounted = dir.path().join("unmounted");
    fs::rename(&path, &unmounted)?;
    let followers = [(leader + 1) % 3, (leader + 2) % 3];
    for follower in followers {
        cluster.node_mut(follower)?.kill().await?;
    }
    let has_failed = async || cluster.node(leader).ok()?.log().contains("saving the log failed").then_some(());
    eventually("the first shipment fails", Duration::from_secs(30), has_failed).await?;
    fs::rename(&unmounted, &path)?;
    ensure!(wait_until_saved(cluster.node(leader)?, &target).await? > backed_up);

    for follower in followers {
        cluster.node_mut(follower)?.start(None)?;
    }
    cluster.finish().await
}
