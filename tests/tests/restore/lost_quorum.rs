//! Tests the backups of a leader that has lost its followers.

use std::fs;
use std::time::Duration;

use anyhow::{Result, ensure};
use woad_tests::{Cluster, Setup, eventually};

use crate::operator::{self, all_saved, another_backup, done};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_leader_that_loses_its_quorum_saves_the_last_acknowledged_writes() -> Result<()> {
    let folder = tempfile::tempdir()?;
    let path = folder.path().join("backups");
    let place = [operator::place(&path)?];
    let mut cluster = Cluster::start(Setup::default()).await?;
    cluster.show_complaints_only();
    done(cluster.node(0)?, &["settings", "set", &format!("backup.to={}", place[0]), "backup.ship_log=1h"]).await?;
    another_backup(cluster.node(0)?, &place, 0).await?;

    let leader = cluster.leader(&[0, 1, 2]).await?;
    let backed_up = cluster.node(leader)?.figure("applied").await?;
    done(cluster.node(leader)?, &["realm", "create", "last", "--issuer", "https://last.example.org"]).await?;
    // The same outage makes the backup target unavailable for a while.
    let unmounted = folder.path().join("unmounted");
    fs::rename(&path, &unmounted)?;
    let followers = [(leader + 1) % 3, (leader + 2) % 3];
    for follower in followers {
        cluster.node_mut(follower)?.kill().await?;
    }
    let has_failed = async || cluster.node(leader).ok()?.log().contains("the log is not saved").then_some(());
    eventually("the first shipment fails", Duration::from_secs(30), has_failed).await?;
    fs::rename(&unmounted, &path)?;
    ensure!(all_saved(cluster.node(leader)?, &place).await? > backed_up);

    for follower in followers {
        cluster.node_mut(follower)?.start(None)?;
    }
    cluster.finish().await
}
