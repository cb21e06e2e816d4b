//! I12: the replicas' own comparison, requested as an operator would: digests of the whole state at one index.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use serde_json::Value;
use woad_tests::{Node, eventually};

/// The timeout for a comparison. A small state is read very quickly.
const READS: Duration = Duration::from_secs(20);

/// Starts a comparison on a node, and waits until every member has responded or is unable to.
pub(crate) async fn round(at: &Node) -> Result<Value> {
    let begun = at.admin.order("/v1/cluster/verify").await?.expect(200)?.json()?;
    let index = begun.get("index").and_then(Value::as_u64).context("the response has no index")?;
    let look = async || {
        let seen = at.admin.show("/v1/cluster/agreement").await.ok()?;
        let round = seen.get("round")?.clone();
        let ours = round.get("index").and_then(Value::as_u64)? >= index;
        let silent = round.get("nodes")?.as_array()?.iter().any(|node| standing(node) == "silent");
        (ours && !silent).then_some(round)
    };
    Ok(eventually("every replica has reported its digest", READS, look).await?.0)
}

/// Returns the comparison's verdict on a node.
fn standing(node: &Value) -> &str {
    node.get("standing").and_then(Value::as_str).unwrap_or_default()
}

/// Checks that all replicas are equal, byte for byte.
pub(crate) async fn equal(at: &Node) -> Result<()> {
    let round = round(at).await?;
    let agreed = round.get("agreement").and_then(Value::as_str) == Some("agreed");
    ensure!(agreed, "the replicas differ: {round}");
    Ok(())
}
