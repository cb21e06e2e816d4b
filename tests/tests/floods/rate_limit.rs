//! Tests of the per-client rate limit, which applies across all nodes.

use std::time::Duration;

use anyhow::{Result, ensure};
use serde_json::json;
use woad_tests::eventually;

use crate::fixture::Fixture;

/// The nodes exchange their counts twice a second.
const PROPAGATION_TIMEOUT: Duration = Duration::from_secs(20);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn client_requests_on_one_node_count_towards_the_limit_on_all_nodes() -> Result<()> {
    let fixture = Fixture::new().await?;
    let nodes = &fixture.cluster.nodes;
    let realm = &fixture.realm;
    let limited = json!({ "settings": { "client_requests_per_minute": 40 } }).to_string();
    nodes[0].admin.send("PATCH", &format!("/v1/realms/{}", realm.id), "application/json", limited.into()).await?;
    let busy = fixture.cluster.create_client(0, realm, "busy").await?;
    let calm = fixture.cluster.create_client(0, realm, "calm").await?;
    // The second node must have seen the client, or it does not request the client's count from its peers.
    ensure!(nodes[1].https.request_token(&busy, "storage.read:/").await?.status == 200);
    let is_limited = async || {
        let response = nodes[0].https.request_token(&busy, "storage.read:/").await.ok()?;
        (response.status == 429).then_some(response)
    };
    let (rejection, _) = eventually("the client has had its share", PROPAGATION_TIMEOUT, is_limited).await?;
    let retry_after: u64 = rejection.header("retry-after").parse()?;
    ensure!((1..=120).contains(&retry_after), "Retry-After: {retry_after}");
    // Slowly enough that these requests alone stay below the limit: only the first node's count can exceed it.
    let is_limited_on_other_node = async || {
        tokio::time::sleep(Duration::from_millis(600)).await;
        (nodes[1].https.request_token(&busy, "storage.read:/").await.ok()?.status == 429).then_some(())
    };
    eventually("the other node knows of it", PROPAGATION_TIMEOUT, is_limited_on_other_node).await?;
    for node in &nodes[..2] {
        ensure!(
            node.https.request_token(&calm, "storage.read:/").await?.status == 200,
            "another client must not be rate limited"
        );
    }
    let client_override = json!({ "client": { "requests_per_minute": 100_000 } }).to_string();
    let path = realm.client_path("busy");
    nodes[0].admin.send("PATCH", &path, "application/json", client_override.into()).await?;
    fixture.cluster.finish().await
}
