use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::{Realm, Setup, eventually};

use crate::world::World;

/// An election or a membership change takes about a second, but a busy machine may be slow.
const SOON: Duration = Duration::from_secs(30);

impl World {
    /// Returns a member's entry in the cluster status of the given node.
    async fn member(&self, asked: usize, id: u64) -> Option<Value> {
        let status = self.node(asked).status().await.ok()?;
        let members = status.get("members")?.as_array()?;
        members.iter().find(|member| member["id"] == id).cloned()
    }

    /// Checks that a client created on one node is visible on another, and that a token revoked on the first is
    /// inactive on the second.
    async fn works(&self, at: usize, seen_at: usize, id: &str) -> Result<()> {
        let (writes, reads) = (self.node(at), self.node(seen_at));
        let path = format!("/v1/realms/{}/clients", self.realm.id);
        eventually("a write at the node", SOON, async || {
            let answer = writes.admin.post(&path, &Realm::client_body(id)).await.ok()?;
            // A retry after an unknown outcome may find that the client already exists.
            [201, 409].contains(&answer.status).then_some(())
        })
        .await?;
        reads.admin.get(&self.realm.client_path(id)).await?.expect(200)?;
        let token = writes.https.token(&self.client).await?;
        ensure!(reads.https.introspect(&self.client, &token).await?.active() == Some(true), "{id}: its token");
        writes.https.revoke(&self.client, &token).await?.expect(200)?;
        ensure!(reads.https.introspect(&self.client, &token).await?.active() == Some(false), "{id}: revoked");
        Ok(())
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_reader_serves_everything_and_counts_for_no_quorum_until_it_is_promoted() -> Result<()> {
    const READER: usize = 3;
    let mut world = World::with(Setup { spare: 1, ..Setup::default() }, json!({})).await?;
    let made = world.node(0).admin.post("/v1/cluster/join-tokens", &json!({ "reader": true })).await?.expect(201)?;
    let token = made.json()?["token"].as_str().context("no token")?.to_owned();
    world.cluster.secret(token.split('.').nth(2).context("no secret")?);
    world.cluster.node_mut(READER)?.start(Some(&token))?;
    world.cluster.node_mut(READER)?.ready().await?;
    let id = world.node(READER).figure("node").await?;
    world.works(READER, 0, "by-the-reader").await?;
    world.works(0, READER, "read-by-the-reader").await?;
    for asked in [0, READER] {
        let member = world.member(asked, id).await.context("no such member")?;
        ensure!(member["reader"] == true && member["voter"] == false, "{member}");
        eventually("nothing is said against a reader", SOON, async || {
            let status = world.node(asked).status().await.ok()?;
            (status["health"]["condition"] == "healthy").then_some(())
        })
        .await?;
    }

    // While two voters are unreachable, the read replica reports that it is not ready. It recovers when they return.
    for place in [1, 2] {
        world.node(place).pause()?;
    }
    let unready = async || world.node(READER).admin.get("/readyz").await.ok().filter(|answer| answer.status == 503);
    let cut_off = eventually("it is unready without a quorum", SOON, unready).await;
    for place in [1, 2] {
        world.node(place).wake()?;
    }
    cut_off?;
    world.cluster.node_mut(READER)?.ready().await?;
    world.works(READER, 1, "after-the-cut").await?;

    // With the read replica and one voter down, the remaining two of three voters are a quorum.
    world.cluster.node_mut(READER)?.kill().await?;
    let leader = world.cluster.leader(&[0, 1, 2]).await?;
    world.cluster.node_mut(leader)?.kill().await?;
    let (one, other) = ((leader + 1) % 3, (leader + 2) % 3);
    world.works(one, other, "without-both").await?;
    world.cluster.node_mut(leader)?.start(None)?;
    world.cluster.node_mut(READER)?.start(None)?;
    world.cluster.node_mut(leader)?.ready().await?;
    world.cluster.node_mut(READER)?.ready().await?;

    // Once promoted, it can replace another voter.
    let promote = format!("/v1/cluster/members/{id}/promote");
    world.node(one).admin.order(&promote).await?.expect(200)?;
    let votes = async || world.member(one, id).await.filter(|member| member["voter"] == true);
    let member = eventually("it votes", SOON, votes).await?.0;
    ensure!(member["reader"] == false, "{member}");
    let gone = world.node(one).figure("node").await?;
    let removed = format!("/v1/cluster/members/{gone}?destroyed=true");
    world.cluster.node_mut(one)?.kill().await?;
    eventually("the dead voter is removed", SOON, async || {
        let answer = world.node(other).admin.send("DELETE", &removed, "", bytes::Bytes::new()).await.ok()?;
        [204, 404].contains(&answer.status).then_some(())
    })
    .await?;
    world.works(READER, other, "as-a-voter").await?;

    // Two voters tolerate no failure, so the operator must confirm the demotion explicitly.
    let demote = format!("/v1/cluster/members/{id}/demote");
    let refused = world.node(other).admin.order(&demote).await?;
    ensure!(refused.status == 409 && refused.body.contains("tolerates-less"), "{refused:?}");
    world.node(other).admin.order(&format!("{demote}?anyway=true")).await?.expect(200)?;
    let member = world.member(other, id).await.context("no such member")?;
    ensure!(member["reader"] == true && member["voter"] == false, "{member}");
    world.works(READER, other, "a-reader-again").await?;
    world.cluster.finish().await
}
