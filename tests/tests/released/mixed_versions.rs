//! Tests nodes of the last release alongside current nodes: each version can lead, and the cluster level is not raised
//! until the last old node is upgraded.

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tempfile::TempDir;
use woad_tests::{Client, Cluster, NodeSpec, Realm, TestUser};

use crate::last_release_binary;

/// The version of the last release.
const OLD_VERSION: &str = "0.3.0";

/// Creates a user on each node in turn and reads it on the next, and checks that each node's token is active on the
/// next.
async fn assert_cluster_works(cluster: &Cluster, realm: &Realm, client: &Client, phase: &str) -> Result<()> {
    let name = phase.replace(' ', "-");
    for (index, node) in cluster.nodes.iter().enumerate() {
        let user = TestUser::create(&node.admin, realm, &format!("{name}-{index}")).await.context(phase.to_owned())?;
        let next = cluster.node((index + 1) % cluster.nodes.len())?;
        let path = format!("/v1/realms/{}/users/{}", realm.id, user.id);
        let fetched = next.admin.get_json(&path).await?;
        ensure!(fetched.get("user_name") == Some(&json!(user.user_name)), "{phase}: {path}");
        let token = node.https.obtain_token(client).await?;
        ensure!(
            next.https.introspect(client, &token).await?.active() == Some(true),
            "{phase}: the token of node {index} is not active"
        );
    }
    Ok(())
}

async fn transfer_leadership(cluster: &Cluster, index: usize) -> Result<()> {
    let all_nodes: Vec<usize> = (0..cluster.nodes.len()).collect();
    let leader = cluster.wait_for_leader(&all_nodes).await?;
    if leader != index {
        let to = cluster.node(index)?.status_number("node").await?;
        // Older releases may report the transfer as rejected although it succeeded.
        drop(cluster.node(leader)?.admin.post("/v1/cluster/transfer", &json!({ "to": to })).await?);
    }
    let leadership_wait =
        woad_tests::eventually("the chosen node is the leader", std::time::Duration::from_secs(20), async || {
            (cluster.wait_for_leader(&all_nodes).await.ok()? == index).then_some(())
        });
    leadership_wait.await.map(drop)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the last release's program: make upgrade-check"]
async fn old_node_and_two_new_ones_form_a_cluster_until_the_upgrade_is_finalised() -> Result<()> {
    let old = last_release_binary()?;
    let first = NodeSpec { binary: Some(old.clone()), ..NodeSpec::loopback()? };
    let dir = TempDir::with_prefix("woad-mixed-")?;
    let mut cluster =
        Cluster::start_from_specs(vec![first, NodeSpec::loopback()?, NodeSpec::loopback()?], 3, dir.path()).await?;
    let realm = cluster.create_realm(0, json!({})).await?;
    let client = cluster.create_client(0, &realm, "job").await?;
    transfer_leadership(&cluster, 0).await?;
    assert_cluster_works(&cluster, &realm, &client, "the old one leads").await?;
    transfer_leadership(&cluster, 1).await?;
    assert_cluster_works(&cluster, &realm, &client, "a new one leads").await?;

    let status = cluster.node(1)?.status().await?;
    let versions = status["members"].as_array().context("no members")?.iter().map(|member| &member["version"]);
    let current_version = env!("CARGO_PKG_VERSION");
    ensure!(versions.eq([OLD_VERSION, current_version, current_version]), "{status}");
    let plan = cluster.node(1)?.admin.get_json("/v1/cluster/upgrade").await?;
    // A release may not introduce a new level. Then there is nothing to finalise, and a rollback stays possible.
    let has_new_level = plan["level"] != plan["newest"];
    if has_new_level {
        ensure!(plan["possible"] == plan["level"], "{plan}");
        let blocker = format!("node 1 has version {OLD_VERSION}");
        ensure!(plan["hindrances"][0].as_str().is_some_and(|reason| reason.starts_with(&blocker)), "{plan}");
        let rejection = cluster.node(1)?.admin.post_empty("/v1/cluster/upgrade/finalise").await?;
        ensure!(rejection.status == 409 && rejection.body.contains(&blocker), "{rejection:?}");
    }

    cluster.node_mut(0)?.terminate().await?;
    cluster.node_mut(0)?.spec.binary = None;
    cluster.node_mut(0)?.start(None)?;
    cluster.node_mut(0)?.wait_until_ready().await?;
    let newest = plan["newest"].clone();
    let raised = woad_tests::eventually("the upgrade is finalised", std::time::Duration::from_secs(20), async || {
        let response = cluster.node(2).ok()?.admin.post_empty("/v1/cluster/upgrade/finalise").await.ok()?;
        response.expect_status(200).ok()?.json().ok()
    });
    let raised: Value = raised.await?.0;
    ensure!(raised["level"] == newest, "{raised}");
    assert_cluster_works(&cluster, &realm, &client, "after the upgrade").await?;

    cluster.node_mut(0)?.terminate().await?;
    cluster.node_mut(0)?.spec.binary = Some(old);
    cluster.node_mut(0)?.start(None)?;
    if has_new_level {
        let exit_status = cluster.node_mut(0)?.wait_for_exit().await?;
        ensure!(exit_status.code() == Some(70), "an old version serves a newer cluster: {exit_status}");
        cluster.node_mut(0)?.spec.binary = None;
        cluster.node_mut(0)?.start(None)?;
    }
    cluster.node_mut(0)?.wait_until_ready().await?;
    cluster.finish().await
}
