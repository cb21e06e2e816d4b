//! Tests of the per-client rate limit, which applies across all nodes.

use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::json;
use woad_tests::eventually;

use crate::world::World;

/// The nodes exchange their counts twice a second.
const HEARD: Duration = Duration::from_secs(20);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_a_client_asked_for_at_one_node_counts_at_all() -> Result<()> {
    let world = World::new().await?;
    let (nodes, realm) = (&world.cluster.nodes, &world.realm);
    let limited = json!({ "settings": { "client_requests_per_minute": 40 } }).to_string();
    nodes[0].admin.send("PATCH", &format!("/v1/realms/{}", realm.id), "application/json", limited.into()).await?;
    let busy = world.cluster.client(0, realm, "busy").await?;
    let calm = world.cluster.client(0, realm, "calm").await?;
    // The second node must have seen the client, or it does not request the client's count from its peers.
    ensure!(nodes[1].https.ask_token(&busy, "storage.read:/").await?.status == 200);
    let over = async || {
        let answer = nodes[0].https.ask_token(&busy, "storage.read:/").await.ok()?;
        (answer.status == 429).then_some(answer)
    };
    let (refused, _) = eventually("the client has had its share", HEARD, over).await?;
    let after: u64 = refused.header("retry-after").parse()?;
    ensure!((1..=120).contains(&after), "Retry-After: {after}");
    // Slowly enough that these requests alone stay below the limit: only the first node's count can exceed it.
    let elsewhere = async || {
        tokio::time::sleep(Duration::from_millis(600)).await;
        (nodes[1].https.ask_token(&busy, "storage.read:/").await.ok()?.status == 429).then_some(())
    };
    eventually("the other node knows of it", HEARD, elsewhere).await?;
    for node in &nodes[..2] {
        ensure!(
            node.https.ask_token(&calm, "storage.read:/").await?.status == 200,
            "another client is as free as before"
        );
    }
    let own = json!({ "client": { "requests_per_minute": 100_000 } }).to_string();
    let path = realm.client_path("busy");
    nodes[0].admin.send("PATCH", &path, "application/json", own.into()).await?;
    world.cluster.finish().await
}
