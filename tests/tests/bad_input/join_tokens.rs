use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::{Cluster, ClusterSetup, eventually};

/// The shortest lifetime that a join token can have.
const MIN_TOKEN_LIFETIME_SECONDS: u64 = 10;

/// Returns the join token with its secret altered.
fn with_wrong_secret(token: &str) -> Result<String> {
    let mut parts: Vec<String> = token.split('.').map(str::to_owned).collect();
    let secret = parts.get_mut(2).context("no secret")?;
    *secret = secret.chars().rev().collect();
    Ok(parts.join("."))
}

/// Returns what a node has logged since its last start.
fn last_run_log(cluster: &Cluster, index: usize) -> Result<String> {
    let log = cluster.node(index)?.log();
    Ok(log.rsplit("---- start").next().unwrap_or_default().to_owned())
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn wrong_used_expired_and_foreign_join_tokens_are_rejected() -> Result<()> {
    let mut cluster = Cluster::start(ClusterSetup { nodes: 1, spare_nodes: 2, ..ClusterSetup::default() }).await?;
    let other_cluster = Cluster::start_secondary().await?;
    let used = cluster.create_join_token(0).await?;
    cluster.node_mut(1)?.start(Some(&used))?;
    cluster.node_mut(1)?.wait_until_ready().await?;

    let short_lifetime_body = json!({"valid_seconds": MIN_TOKEN_LIFETIME_SECONDS});
    let created = cluster
        .node(0)?
        .admin
        .post("/v1/cluster/join-tokens", &short_lifetime_body)
        .await?
        .expect_status(201)?
        .json()?;
    let until = created.get("expires_ms").and_then(Value::as_u64).context("no expiry")?;
    let expired = created.get("token").and_then(Value::as_str).context("no token")?.to_owned();
    let valid = cluster.create_join_token(0).await?;
    let foreign = other_cluster.create_join_token(0).await?;
    for (name, token) in [
        ("a word", "token".to_owned()),
        ("an old version", valid.replace("woad1", "woad0")),
        ("half", valid.chars().take(valid.len() / 2).collect()),
        ("a wrong secret", with_wrong_secret(&valid)?),
        ("used", used),
        ("expired", expired),
    ] {
        if name == "expired" {
            let node = cluster.node(0)?;
            let has_expired = async || node.status_number("clock_ms").await.ok().filter(|clock| *clock > until + 500);
            eventually("the token has expired", Duration::from_secs(15), has_expired).await?;
        }
        cluster.node_mut(2)?.start(Some(&token))?;
        let status = cluster.node_mut(2)?.wait_for_exit().await.with_context(|| format!("join token: {name}"))?;
        ensure!(!status.success(), "{name}: {status}");
        let log = last_run_log(&cluster, 2)?;
        ensure!(log.contains("token"), "{name}: the log does not mention the token: {log}");
        ensure!(!cluster.node(2)?.data_dir().join("member").exists(), "{name}: the node recorded itself as a member");
    }
    // A token that pins another cluster is valid only for that cluster.
    let pinned: Vec<&str> = valid.split('.').collect();
    let mut crossed: Vec<&str> = foreign.split('.').collect();
    if let (Some(to), Some(from)) = (crossed.last_mut(), pinned.last()) {
        *to = from;
    }
    cluster.node_mut(2)?.start(Some(&crossed.join(".")))?;
    ensure!(!cluster.node_mut(2)?.wait_for_exit().await?.success(), "a token with another cluster's pin was accepted");

    cluster.node_mut(2)?.start(Some(&valid))?;
    cluster.node_mut(2)?.wait_until_ready().await?;
    let status = cluster.node(0)?.status().await?;
    let members = status.get("members").and_then(Value::as_array).map_or(0, Vec::len);
    ensure!(members == 3, "{members} members");
    other_cluster.finish().await?;
    cluster.finish().await
}
