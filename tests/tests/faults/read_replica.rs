use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::{ClusterSetup, Realm, eventually};

use crate::fixture::Fixture;

/// An election or a membership change takes about a second, but a busy machine may be slow.
const TIMEOUT: Duration = Duration::from_secs(30);

impl Fixture {
    /// Returns a member's entry in the cluster status of the given node.
    async fn find_member(&self, node_index: usize, id: u64) -> Option<Value> {
        let status = self.node(node_index).status().await.ok()?;
        let members = status.get("members")?.as_array()?;
        members.iter().find(|member| member["id"] == id).cloned()
    }

    /// Checks that a client created on one node is visible on another, and that a token revoked on the first is
    /// inactive on the second.
    async fn assert_writes_replicate(&self, write_index: usize, read_index: usize, id: &str) -> Result<()> {
        let write_node = self.node(write_index);
        let read_node = self.node(read_index);
        let path = format!("/v1/realms/{}/clients", self.realm.id);
        eventually("a write at the node", TIMEOUT, async || {
            let response = write_node.admin.post(&path, &Realm::client_body(id)).await.ok()?;
            // A retry after an unknown outcome may find that the client already exists.
            [201, 409].contains(&response.status).then_some(())
        })
        .await?;
        read_node.admin.get(&self.realm.client_path(id)).await?.expect_status(200)?;
        let token = write_node.https.obtain_token(&self.client).await?;
        ensure!(
            read_node.https.introspect(&self.client, &token).await?.active() == Some(true),
            "{id}: the token is not active at the read replica"
        );
        write_node.https.revoke(&self.client, &token).await?.expect_status(200)?;
        ensure!(read_node.https.introspect(&self.client, &token).await?.active() == Some(false), "{id}: revoked");
        Ok(())
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn read_replica_serves_all_requests_and_does_not_count_towards_quorum_until_promoted() -> Result<()> {
    const READ_REPLICA: usize = 3;
    let mut fixture =
        Fixture::with_setup(ClusterSetup { spare_nodes: 1, ..ClusterSetup::default() }, json!({})).await?;
    fixture.cluster.join_as_read_replica(READ_REPLICA).await?;
    let id = fixture.node(READ_REPLICA).status_number("node").await?;
    fixture.assert_writes_replicate(READ_REPLICA, 0, "by-the-reader").await?;
    fixture.assert_writes_replicate(0, READ_REPLICA, "read-by-the-reader").await?;
    for node_index in [0, READ_REPLICA] {
        let member = fixture.find_member(node_index, id).await.context("no such member")?;
        ensure!(member["reader"] == true && member["voter"] == false, "{member}");
        eventually("nothing is said against a reader", TIMEOUT, async || {
            let status = fixture.node(node_index).status().await.ok()?;
            (status["health"]["condition"] == "healthy").then_some(())
        })
        .await?;
    }

    // While two voters are unreachable, the read replica reports that it is not ready. It recovers when they return.
    for index in [1, 2] {
        fixture.node(index).pause()?;
    }
    let is_unready =
        async || fixture.node(READ_REPLICA).admin.get("/readyz").await.ok().filter(|response| response.status == 503);
    let cut_off = eventually("the read replica is unready without a quorum", TIMEOUT, is_unready).await;
    for index in [1, 2] {
        fixture.node(index).resume()?;
    }
    cut_off?;
    fixture.cluster.node_mut(READ_REPLICA)?.wait_until_ready().await?;
    fixture.assert_writes_replicate(READ_REPLICA, 1, "after-the-cut").await?;

    // With the read replica and one voter down, the remaining two of three voters are a quorum.
    fixture.cluster.node_mut(READ_REPLICA)?.kill().await?;
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    fixture.cluster.node_mut(leader)?.kill().await?;
    let follower1 = (leader + 1) % 3;
    let follower2 = (leader + 2) % 3;
    fixture.assert_writes_replicate(follower1, follower2, "without-both").await?;
    fixture.cluster.node_mut(leader)?.start(None)?;
    fixture.cluster.node_mut(READ_REPLICA)?.start(None)?;
    fixture.cluster.node_mut(leader)?.wait_until_ready().await?;
    fixture.cluster.node_mut(READ_REPLICA)?.wait_until_ready().await?;

    // Once promoted, it can replace another voter.
    let promote = format!("/v1/cluster/members/{id}/promote");
    fixture.node(follower1).admin.post_empty(&promote).await?.expect_status(200)?;
    let is_voter = async || fixture.find_member(follower1, id).await.filter(|member| member["voter"] == true);
    let member = eventually("the promoted replica is a voter", TIMEOUT, is_voter).await?.0;
    ensure!(member["reader"] == false, "{member}");
    let removed_id = fixture.node(follower1).status_number("node").await?;
    let removed = format!("/v1/cluster/members/{removed_id}?destroyed=true");
    fixture.cluster.node_mut(follower1)?.kill().await?;
    eventually("the dead voter is removed", TIMEOUT, async || {
        let response = fixture.node(follower2).admin.send("DELETE", &removed, "", bytes::Bytes::new()).await.ok()?;
        [204, 404].contains(&response.status).then_some(())
    })
    .await?;
    fixture.assert_writes_replicate(READ_REPLICA, follower2, "as-a-voter").await?;

    // Two voters tolerate no failure, so the operator must confirm the demotion explicitly.
    let demote = format!("/v1/cluster/members/{id}/demote");
    let rejection = fixture.node(follower2).admin.post_empty(&demote).await?;
    ensure!(rejection.status == 409 && rejection.body.contains("tolerates-less"), "{rejection:?}");
    fixture.node(follower2).admin.post_empty(&format!("{demote}?anyway=true")).await?.expect_status(200)?;
    let member = fixture.find_member(follower2, id).await.context("no such member")?;
    ensure!(member["reader"] == true && member["voter"] == false, "{member}");
    fixture.assert_writes_replicate(READ_REPLICA, follower2, "a-reader-again").await?;
    fixture.cluster.finish().await
}
