//! Tests several restores of the same backup, as when the first one used the wrong time, and several recoveries of one
//! cluster.

use std::fs;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::{Cluster, ClusterSetup};

use crate::operator::{self, combined_output, restore, woadctl_ok};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn tokens_of_an_earlier_restore_of_the_same_backup_are_not_accepted() -> Result<()> {
    let dir = tempfile::tempdir()?;
    let path = dir.path().join("backups");
    let bundle = dir.path().join("bundle.json");
    let target = operator::create_target(&path)?;
    let mut cluster = Cluster::start(ClusterSetup { nodes: 1, ..ClusterSetup::default() }).await?;
    fs::write(&bundle, &cluster.recovery_bundle)?;
    let realm = cluster.create_realm(0, json!({})).await?;
    let client = cluster.create_client(0, &realm, "job").await?;
    let original = cluster.node(0)?.https.obtain_token(&client).await?;
    woadctl_ok(cluster.node(0)?, &["backup", "create", "--to", target]).await?;

    // The second restore knows nothing of its predecessor. The third knows it from the data directory, the fourth from
    // a backup.
    let mut superseded: Vec<String> = Vec::new();
    for (is_disk_lost, is_backed_up, incarnation) in
        [(false, false, 1), (true, false, 1), (false, false, 2), (true, true, 3)]
    {
        let node = cluster.node_mut(0)?;
        if is_backed_up {
            woadctl_ok(node, &["backup", "create", "--to", target]).await?;
        }
        node.terminate().await?;
        if is_disk_lost {
            fs::remove_dir_all(node.data_dir())?;
        }
        let restored = restore(node, target, &bundle, if is_disk_lost { &["--no-schedule"] } else { &[] })?;
        ensure!(restored.status.success(), "{}", combined_output(&restored));
        ensure!(
            combined_output(&restored).contains("no backup schedule") == is_disk_lost,
            "{}",
            combined_output(&restored)
        );
        ensure!(combined_output(&restored).contains("woadctl token create join"), "{}", combined_output(&restored));
        node.start(None)?;
        node.wait_until_ready().await?;
        ensure!(node.status_number("incarnation").await? == incarnation);
        ensure!(node.https.introspect(&client, &original).await?.active() == Some(true));
        for token in &superseded {
            let response = node.https.introspect(&client, token).await?;
            ensure!(response.active() == Some(false), "after restore {}: {}", superseded.len() + 1, response.body);
        }
        // The token's revision is then above those of the next restore's first entries, unless that starts at a higher
        // index.
        cluster.create_client(0, &realm, "later").await?;
        let node = cluster.node(0)?;
        superseded.push(node.https.obtain_token(&client).await?);
    }
    cluster.finish().await
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn recoveries_from_two_survivors_reject_each_others_tokens() -> Result<()> {
    let mut cluster = Cluster::start(ClusterSetup::default()).await?;
    let realm = cluster.create_realm(0, json!({})).await?;
    let client = cluster.create_client(0, &realm, "job").await?;
    let original = cluster.node(0)?.https.obtain_token(&client).await?;
    // After a linearizable read, the second survivor has the client too.
    ensure!(cluster.node(1)?.https.introspect(&client, &original).await?.active() == Some(true));
    let status = cluster.node(0)?.status().await?;
    let id = status.get("cluster_id").and_then(Value::as_str).context("no cluster id")?;
    for node in &mut cluster.nodes {
        node.kill().await?;
    }
    for node in cluster.nodes.iter().take(2) {
        let recovered = node.run_command(&["recover", "--yes", id, "--keep-tokens"])?;
        ensure!(recovered.status.success(), "{}", combined_output(&recovered));
    }
    let mut tokens = Vec::new();
    for node in cluster.nodes.iter_mut().take(2) {
        node.start(None)?;
        node.wait_until_ready().await?;
        tokens.push(node.https.obtain_token(&client).await?);
    }
    for (node, node_token) in cluster.nodes.iter().zip(&tokens) {
        ensure!(node.https.introspect(&client, &original).await?.active() == Some(true));
        for token in &tokens {
            ensure!(node.https.introspect(&client, token).await?.active() == Some(token == node_token));
        }
    }
    // The final check compares the states of the running nodes.
    cluster.node_mut(1)?.terminate().await?;
    cluster.finish().await
}
