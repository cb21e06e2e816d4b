use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::json;
use woad_tests::{BackgroundWriters, ClusterSetup, eventually};

use crate::fixture::Fixture;

/// The log size that triggers a snapshot. It is small enough that one minute of writes exceeds what the log retains.
pub(crate) const SNAPSHOT_BYTES: u64 = 64 * 1024;
const TIMEOUT: Duration = Duration::from_secs(45);

impl Fixture {
    pub(crate) async fn with_small_snapshots(spare_count: usize) -> Result<Self> {
        Self::with_setup(
            ClusterSetup { nodes: 3, spare_nodes: spare_count, snapshot_bytes: Some(SNAPSHOT_BYTES) },
            json!({}),
        )
        .await
    }

    /// Writes on the given nodes until each of them has purged its log beyond `index`.
    pub(crate) async fn write_until_purged(
        &self,
        node_indices: &[usize],
        index: u64,
    ) -> Result<woad_tests::AcknowledgedWrites> {
        let nodes = self.cluster.nodes.iter().filter(|node| node_indices.contains(&node.index));
        let writers = BackgroundWriters::start(nodes.clone(), &self.realm, &self.client, 3);
        let are_logs_purged = async || {
            for node in nodes.clone() {
                node.status_number("purged").await.ok().filter(|purged| *purged > index)?;
            }
            Some(())
        };
        let ((), elapsed) = eventually("the logs are purged", TIMEOUT, are_logs_purged).await?;
        let acknowledged = writers.stop().await;
        println!("{} writes, logs purged beyond {index} after {elapsed:?}", acknowledged.timestamps.len());
        Ok(acknowledged)
    }

    async fn assert_snapshot_installed(&self, index: usize) -> Result<()> {
        let metrics = self.node(index).admin.get("/metrics").await?.expect_status(200)?.body;
        let installs = metrics.lines().find(|line| line.starts_with("woad_snapshot_installs"));
        ensure!(
            installs.is_some_and(|line| !line.ends_with(" 0")),
            "the follower caught up without a snapshot: {installs:?}"
        );
        Ok(())
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn follower_rebuilt_from_a_snapshot_has_the_same_data_in_every_table() -> Result<()> {
    let mut fixture = Fixture::with_small_snapshots(0).await?;
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    let follower = (leader + 1) % 3;
    let others: Vec<usize> = fixture.other_nodes(follower).map(|node| node.index).collect();
    let last = fixture.node(follower).status_number("last_log").await?;
    let (status, elapsed) = fixture.cluster.nodes[follower].terminate().await?;
    ensure!(status.success() && elapsed < Duration::from_secs(3), "{status} after {elapsed:?}");

    let acknowledged = fixture.write_until_purged(&others, last).await?;
    fixture.cluster.nodes[follower].start(None)?;
    let ready = fixture.cluster.nodes[follower].wait_until_ready().await?;
    fixture.cluster.assert_replicas_equal().await?;
    fixture.assert_snapshot_installed(follower).await?;
    println!("ready {ready:?} after its start");
    fixture.assert_writes_durable(&acknowledged).await?;
    fixture.cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn revocation_that_arrives_in_a_snapshot_applies_to_a_cached_token() -> Result<()> {
    let fixture = Fixture::with_small_snapshots(0).await?;
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    let follower = fixture.node((leader + 1) % 3);
    let others: Vec<usize> = fixture.other_nodes(follower.index).map(|node| node.index).collect();
    let revoked = follower.https.obtain_token(&fixture.client).await?;
    let kept = follower.https.obtain_token(&fixture.client).await?;
    for token in [&revoked, &kept] {
        ensure!(follower.https.introspect(&fixture.client, token).await?.active() == Some(true));
    }

    follower.pause()?;
    // Entries that the leader has already sent wait in the follower's socket, so the revocation comes after them.
    fixture.write_until_purged(&others, fixture.node(leader).status_number("last_log").await?).await?;
    fixture.node(leader).https.revoke(&fixture.client, &revoked).await?.expect_status(200)?;
    fixture.write_until_purged(&others, fixture.node(leader).status_number("last_log").await?).await?;
    follower.resume()?;

    for (token, expected) in [(&revoked, false), (&kept, true)] {
        let introspect = async || follower.https.introspect(&fixture.client, token).await.ok()?.active();
        let (is_active, _) = eventually("the follower introspects tokens again", TIMEOUT, introspect).await?;
        ensure!(is_active == expected, "the follower reports active: {is_active}");
    }
    fixture.assert_snapshot_installed(follower.index).await?;
    fixture.cluster.finish().await
}
