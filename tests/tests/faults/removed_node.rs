use std::time::Duration;

use anyhow::{Result, ensure};
use bytes::Bytes;
use serde_json::Value;
use woad_tests::peer::{self, CallOutcome, PeerIdentity};
use woad_tests::{Realm, eventually};

use crate::fixture::Fixture;

const TIMEOUT: Duration = Duration::from_secs(15);

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_removed_node_can_neither_talk_to_the_others_nor_serve() -> Result<()> {
    let mut fixture = Fixture::new().await?;
    let leader = fixture.cluster.wait_for_leader(&[0, 1, 2]).await?;
    let removed_index = (leader + 1) % 3;
    let admin_node = (leader + 2) % 3;
    let id = fixture.node(removed_index).status_number("node").await?;
    let cluster = fixture.node(removed_index).status().await?;
    let cluster = cluster.get("cluster_id").and_then(Value::as_str).unwrap_or_default().to_owned();
    let token = fixture.node(removed_index).https.obtain_token(&fixture.client).await?;
    let hello = peer::encode_hello(&cluster, u8::try_from(id)?);
    let identity = PeerIdentity::from_data_dir(&fixture.node(removed_index).data_dir())?;
    let before = peer::call(fixture.node(admin_node).peer_address, Some(&identity), "Hello", &hello).await?;
    ensure!(before == CallOutcome::GrpcStatus(0), "a member's call must be accepted: {before:?}");

    let path = format!("/v1/cluster/members/{id}");
    let removed =
        fixture.node(admin_node).admin.send("DELETE", &path, "", Bytes::new()).await?.expect_status(200)?.json()?;
    for secret in ["/recovery_bundle/cluster_key", "/recovery_bundle/ca_private_key"] {
        fixture.cluster.register_secret(removed.pointer(secret).and_then(Value::as_str).unwrap_or_default());
    }

    for index in [leader, admin_node] {
        let is_call_rejected = async || {
            let outcome = peer::call(fixture.node(index).peer_address, Some(&identity), "Hello", &hello).await.ok()?;
            matches!(outcome, CallOutcome::GrpcStatus(peer::PERMISSION_DENIED) | CallOutcome::Disconnected)
                .then_some(())
        };
        eventually("the removed node's calls are rejected", TIMEOUT, is_call_rejected).await?;
        let status = fixture.node(index).status().await?;
        let members = status.get("members").and_then(Value::as_array).map_or(0, Vec::len);
        ensure!(members == 2, "{members} members at node {}", index + 1);
    }
    let is_unready = async || {
        fixture.node(removed_index).admin.get("/readyz").await.ok().filter(|readiness| readiness.status == 503)
    };
    eventually("the removed node is unready", TIMEOUT, is_unready).await?;

    let path = format!("/v1/realms/{}/clients", fixture.realm.id);
    let written = fixture.node(removed_index).admin.post(&path, &Realm::client_body("ghost")).await?;
    ensure!(written.status == 503, "a write at the removed node must return 503: {} {}", written.status, written.body);
    let read = fixture.node(removed_index).https.introspect(&fixture.client, &token).await?;
    ensure!(read.active().is_none(), "the removed node still serves introspection: {}", read.body);
    for index in [leader, admin_node] {
        let response = fixture.node(index).admin.get(&fixture.realm.client_path("ghost")).await?;
        ensure!(response.status == 404, "node {} sees the removed node's write: {}", index + 1, response.body);
        let token = fixture.node(index).https.obtain_token(&fixture.client).await?;
        fixture.node(index).https.revoke(&fixture.client, &token).await?.expect_status(200)?;
    }
    fixture.cluster.nodes[removed_index].terminate().await?;
    fixture.cluster.finish().await
}
