//! The replicas' own comparison, requested as an operator would: digests of the whole state at one index.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use woad_tests::{Node, eventually};

/// The timeout for a comparison. A small state is read very quickly.
const COMPARISON_TIMEOUT: Duration = Duration::from_secs(20);

/// Starts a comparison on a node, and waits until every member has responded or is unable to.
pub(crate) async fn run_round(via_node: &Node) -> Result<Value> {
    let started = via_node.admin.post_empty("/v1/cluster/verify").await?.expect_status(200)?.json()?;
    let index = started.get("index").and_then(Value::as_u64).context("the response has no index")?;
    let check = async || {
        let status = via_node.admin.get_json("/v1/cluster/agreement").await.ok()?;
        let round = status.get("round")?.clone();
        let is_current = round.get("index").and_then(Value::as_u64)? >= index;
        let has_silent_node = round.get("nodes")?.as_array()?.iter().any(|node| node_verdict(node) == "silent");
        (is_current && !has_silent_node).then_some(round)
    };
    Ok(eventually("every replica has reported its digest", COMPARISON_TIMEOUT, check).await?.0)
}

/// Returns the comparison's verdict on a node.
fn node_verdict(node: &Value) -> &str {
    node.get("standing").and_then(Value::as_str).unwrap_or_default()
}

/// Checks that all replicas are equal, byte for byte.
pub(crate) async fn check_replicas_equal(via_node: &Node) -> Result<()> {
    let round = run_round(via_node).await?;
    let agreed = round.get("agreement").and_then(Value::as_str) == Some("agreed");
    ensure!(agreed, "the replicas differ: {round}");
    Ok(())
}
