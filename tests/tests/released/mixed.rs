//! Tests nodes of the last release alongside current nodes: each version can lead, and the cluster level is not raised
//! until the last old node is upgraded.

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use tempfile::TempDir;
use woad_tests::{Client, Cluster, Person, Realm, Site};

use crate::last_release;

/// The version of the last release.
const OLD_VERSION: &str = "0.3.0";

/// Creates a user on each node in turn and reads it on the next, and checks that each node's token is active on the
/// next.
async fn works(cluster: &Cluster, realm: &Realm, client: &Client, when: &str) -> Result<()> {
    let name = when.replace(' ', "-");
    for (place, node) in cluster.nodes.iter().enumerate() {
        let person = Person::create(&node.admin, realm, &format!("{name}-{place}")).await.context(when.to_owned())?;
        let next = cluster.node((place + 1) % cluster.nodes.len())?;
        let path = format!("/v1/realms/{}/users/{}", realm.id, person.id);
        let found = next.admin.show(&path).await?;
        ensure!(found.get("user_name") == Some(&json!(person.user_name)), "{when}: {path}");
        let token = node.https.token(client).await?;
        ensure!(next.https.introspect(client, &token).await?.active() == Some(true), "{when}: node {place}'s token");
    }
    Ok(())
}

async fn lead(cluster: &Cluster, place: usize) -> Result<()> {
    let all: Vec<usize> = (0..cluster.nodes.len()).collect();
    let leader = cluster.leader(&all).await?;
    if leader != place {
        let to = cluster.node(place)?.figure("node").await?;
        // Older releases may report the transfer as rejected although it succeeded.
        drop(cluster.node(leader)?.admin.post("/v1/cluster/transfer", &json!({ "to": to })).await?);
    }
    let leads = woad_tests::eventually("it leads", std::time::Duration::from_secs(20), async || {
        (cluster.leader(&all).await.ok()? == place).then_some(())
    });
    leads.await.map(drop)
}

#[tokio::test(flavor = "multi_thread")]
#[ignore = "needs the last release's program: make upgrade-check"]
async fn an_old_node_and_two_new_ones_form_a_cluster_until_the_upgrade_is_finalised() -> Result<()> {
    let old = last_release()?;
    let first = Site { program: Some(old.clone()), ..Site::loopback()? };
    let folder = TempDir::with_prefix("woad-mixed-")?;
    let mut cluster = Cluster::at(vec![first, Site::loopback()?, Site::loopback()?], 3, folder.path()).await?;
    let realm = cluster.realm(0, json!({})).await?;
    let client = cluster.client(0, &realm, "job").await?;
    lead(&cluster, 0).await?;
    works(&cluster, &realm, &client, "the old one leads").await?;
    lead(&cluster, 1).await?;
    works(&cluster, &realm, &client, "a new one leads").await?;

    let status = cluster.node(1)?.status().await?;
    let versions = status["members"].as_array().context("no members")?.iter().map(|member| &member["version"]);
    let today = env!("CARGO_PKG_VERSION");
    ensure!(versions.eq([OLD_VERSION, today, today]), "{status}");
    let plan = cluster.node(1)?.admin.show("/v1/cluster/upgrade").await?;
    // A release may not introduce a new level. Then there is nothing to finalise, and a rollback stays possible.
    let brings_level = plan["level"] != plan["newest"];
    if brings_level {
        ensure!(plan["possible"] == plan["level"], "{plan}");
        let hindrance = format!("node 1 has version {OLD_VERSION}");
        ensure!(plan["hindrances"][0].as_str().is_some_and(|why| why.starts_with(&hindrance)), "{plan}");
        let refused = cluster.node(1)?.admin.order("/v1/cluster/upgrade/finalise").await?;
        ensure!(refused.status == 409 && refused.body.contains(&hindrance), "{refused:?}");
    }

    cluster.node_mut(0)?.terminate().await?;
    cluster.node_mut(0)?.site.program = None;
    cluster.node_mut(0)?.start(None)?;
    cluster.node_mut(0)?.ready().await?;
    let newest = plan["newest"].clone();
    let raised = woad_tests::eventually("the upgrade is finalised", std::time::Duration::from_secs(20), async || {
        let answer = cluster.node(2).ok()?.admin.order("/v1/cluster/upgrade/finalise").await.ok()?;
        answer.expect(200).ok()?.json().ok()
    });
    let raised: Value = raised.await?.0;
    ensure!(raised["level"] == newest, "{raised}");
    works(&cluster, &realm, &client, "after the upgrade").await?;

    cluster.node_mut(0)?.terminate().await?;
    cluster.node_mut(0)?.site.program = Some(old);
    cluster.node_mut(0)?.start(None)?;
    if brings_level {
        let ended = cluster.node_mut(0)?.exited().await?;
        ensure!(ended.code() == Some(70), "an old version serves a newer cluster: {ended}");
        cluster.node_mut(0)?.site.program = None;
        cluster.node_mut(0)?.start(None)?;
    }
    cluster.node_mut(0)?.ready().await?;
    cluster.finish().await
}
