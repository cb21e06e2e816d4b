//! Demo step: checks that every node has every acknowledged write, and that tokens are active unless they were revoked.

use std::sync::Arc;
use std::time::Instant;

use tokio::sync::Semaphore;
use tokio::task::JoinSet;

use super::DemoCredentials;
use super::kill_leader::FailoverOutcome;
use crate::demo::cluster::DemoCluster;
use crate::demo::error::DemoError;
use crate::demo::node::DemoNode;
use crate::demo::oauth;
use crate::demo::reporter::Reporter;

/// Maximum number of concurrent introspection requests.
const CONCURRENCY: usize = 16;

pub(super) async fn run(
    cluster: &DemoCluster,
    failover: &FailoverOutcome,
    credentials: &DemoCredentials,
    reporter: &Reporter,
) -> Result<(), DemoError> {
    let stats = &failover.stats;
    let mut lost = 0;
    for node in &cluster.nodes {
        let started = Instant::now();
        let still_active = count_active(node, credentials, &stats.revoked_tokens).await?;
        reporter.print_event(
            &format!(
                "node {}: {} acknowledged writes read back, {still_active} lost",
                node.number,
                stats.revoked_tokens.len()
            ),
            started.elapsed(),
        );
        lost += still_active;
        let started = Instant::now();
        let active_count = count_active(node, credentials, &stats.unrevoked_tokens).await?;
        reporter.print_event(
            &format!(
                "node {}: {active_count} of {} unrevoked tokens are active",
                node.number,
                stats.unrevoked_tokens.len()
            ),
            started.elapsed(),
        );
        if active_count != stats.unrevoked_tokens.len() {
            return Err(DemoError::CheckFailed(format!("node {} reports unrevoked tokens as inactive", node.number)));
        }
    }
    if lost > 0 {
        return Err(DemoError::CheckFailed(format!("{lost} acknowledged writes are lost")));
    }
    if stats.revoked_tokens.is_empty() || stats.unrevoked_tokens.is_empty() {
        return Err(DemoError::CheckFailed("there was nothing to read back".to_owned()));
    }
    reporter.print_detail("           lost acknowledged writes: 0");
    let writes = stats.revoked_tokens.len();
    reporter.print_result(&format!("All three nodes have all {writes} writes that were acknowledged around the kill."));
    Ok(())
}

/// Counts how many of these tokens a node reports as active.
async fn count_active(
    node: &Arc<DemoNode>,
    credentials: &DemoCredentials,
    tokens: &[String],
) -> Result<usize, DemoError> {
    let permits = Arc::new(Semaphore::new(CONCURRENCY));
    let mut requests = JoinSet::new();
    for token in tokens {
        let node = Arc::clone(node);
        let credentials = credentials.clone();
        let token = token.clone();
        let permits = Arc::clone(&permits);
        requests.spawn(async move {
            // The semaphore is never closed.
            let _permit = permits.acquire().await;
            oauth::check_active(&node, &credentials, &token).await
        });
    }
    let mut active = 0;
    while let Some(response) = requests.join_next().await {
        let response = response.map_err(|error| DemoError::CheckFailed(error.to_string()))??;
        active += usize::from(response.value);
    }
    Ok(active)
}
