use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::{Cluster, Node, eventually};

const PATH: &str = "/v1/cluster/log-level";
const PATIENCE: Duration = Duration::from_secs(20);

async fn set(node: &Node, wanted: Value) -> Result<(u16, Value)> {
    let answer = node.admin.send("PUT", PATH, "application/json", wanted.to_string().into()).await?;
    Ok((answer.status, answer.json()?))
}

/// Returns the log level of each node.
fn levels(answer: &Value) -> Result<Vec<&str>> {
    let nodes = answer.get("nodes").and_then(Value::as_array).context("no nodes")?;
    nodes.iter().map(|node| node.get("level").and_then(Value::as_str).context("no level")).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn all_nodes_log_more_for_a_time_without_a_restart() -> Result<()> {
    let cluster = Cluster::three().await?;
    let [one, two, three] = &cluster.nodes[..] else { panic!("three nodes") };
    let says_more = || three.log().contains("\"level\":\"DEBUG\"");
    let configured = one.admin.show(PATH).await?;
    ensure!(!says_more() && levels(&configured)?.iter().all(|level| level.starts_with("info")), "{configured}");

    let (status, refused) = set(one, json!({"level": "loud"})).await?;
    ensure!(status == 400 && refused["detail"].to_string().contains("`loud` is no level"), "{status}: {refused}");
    let (status, answer) = set(one, json!({"level": "debug", "seconds": 3})).await?;
    ensure!(status == 200 && levels(&answer)? == ["debug"; 3], "{status}: {answer}");
    eventually("another node logs more", PATIENCE, async || says_more().then_some(())).await?;

    let ended = async || (two.admin.show(PATH).await.ok()? == configured).then_some(());
    eventually("the configuration counts again", PATIENCE, ended).await?;
    let said = async || three.log().contains("the configured log level counts again").then_some(());
    eventually("the third node says so, too", PATIENCE, said).await?;
    cluster.finish().await
}
