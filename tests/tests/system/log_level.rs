use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::{Value, json};
use woad_tests::{Cluster, Node, eventually};

const PATH: &str = "/v1/cluster/log-level";
const TIMEOUT: Duration = Duration::from_secs(20);

async fn set_log_level(node: &Node, body: Value) -> Result<(u16, Value)> {
    let response = node.admin.send("PUT", PATH, "application/json", body.to_string().into()).await?;
    Ok((response.status, response.json()?))
}

/// Returns the log level of each node.
fn node_levels(response: &Value) -> Result<Vec<&str>> {
    let nodes = response.get("nodes").and_then(Value::as_array).context("no nodes")?;
    nodes.iter().map(|node| node.get("level").and_then(Value::as_str).context("no level")).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn log_level_is_raised_temporarily_on_all_nodes_without_a_restart() -> Result<()> {
    let cluster = Cluster::start_three_nodes().await?;
    let [first_node, second_node, third_node] = &cluster.nodes[..] else { panic!("expected three nodes") };
    let logs_debug = || third_node.log().contains("\"level\":\"DEBUG\"");
    let configured = first_node.admin.get_json(PATH).await?;
    ensure!(!logs_debug() && node_levels(&configured)?.iter().all(|level| level.starts_with("info")), "{configured}");

    let (status, problem) = set_log_level(first_node, json!({"level": "loud"})).await?;
    ensure!(
        status == 400 && problem["detail"].to_string().contains("`loud` is not a log level"),
        "{status}: {problem}"
    );
    let (status, response) = set_log_level(first_node, json!({"level": "debug", "seconds": 3})).await?;
    ensure!(status == 200 && node_levels(&response)? == ["debug"; 3], "{status}: {response}");
    eventually("another node logs more", TIMEOUT, async || logs_debug().then_some(())).await?;

    let is_reverted = async || (second_node.admin.get_json(PATH).await.ok()? == configured).then_some(());
    eventually("the configuration counts again", TIMEOUT, is_reverted).await?;
    let is_logged = async || third_node.log().contains("the configured log level applies again").then_some(());
    eventually("the third node says so, too", TIMEOUT, is_logged).await?;
    cluster.finish().await
}
