//! Demo step: the killed node restarts with its existing data and catches up on the writes that it missed.

use std::time::{Duration, Instant};

use serde_json::Value;
use woad_admin_api::cluster::STATUS;

use super::DemoCredentials;
use super::kill_leader::FailoverOutcome;
use super::revoke::{self, RevokedToken};
use crate::admin::ApiCall;
use crate::demo::cluster::DemoCluster;
use crate::demo::error::DemoError;
use crate::demo::node::DemoNode;
use crate::demo::reporter::Reporter;

/// Time limit for recovery and for replicating a few seconds' worth of log.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(30);

pub(super) async fn run(
    cluster: &mut DemoCluster,
    failover: &FailoverOutcome,
    revoked: &RevokedToken,
    credentials: &DemoCredentials,
    reporter: &Reporter,
) -> Result<(), DemoError> {
    let restarted = &failover.killed;
    let started = Instant::now();
    let pid = cluster.processes.start(restarted)?;
    reporter
        .wait_with_progress(
            &format!("node {} is ready", restarted.number),
            cluster.wait_until_ready(restarted, CATCH_UP_TIMEOUT),
        )
        .await?;
    reporter.print_event(&format!("node {} restarted (pid {pid}) and is ready", restarted.number), started.elapsed());

    let started = Instant::now();
    let nodes = cluster.nodes.clone();
    let applied = cluster.wait_until("all three nodes have applied the same log index", CATCH_UP_TIMEOUT, async || {
        let mut indexes = Vec::new();
        for node in &nodes {
            indexes.push(fetch_applied_index(node).await);
        }
        match indexes.as_slice() {
            [Some(first), rest @ ..] if rest.iter().all(|other| *other == Some(*first)) => Ok(*first),
            _ => Err(format!("{indexes:?}")),
        }
    });
    let index = reporter.wait_with_progress("the node catches up", applied).await?;
    reporter.print_event(&format!("all three nodes have applied the log up to index {index}"), started.elapsed());

    reporter.print_result(&format!("Node {} restarted with its existing data and has caught up.", restarted.number));

    // This token was revoked while the node was down.
    revoke::expect_inactive(restarted, credentials, &revoked.0, reporter).await?;
    let mut running_nodes = failover.survivors.clone();
    running_nodes.push(std::sync::Arc::clone(restarted));
    reporter.print_detail("           and a token that the restarted node revokes itself:");
    revoke::run(&running_nodes, credentials, reporter).await?;
    Ok(())
}

async fn fetch_applied_index(node: &DemoNode) -> Option<u64> {
    let status = node.try_call_admin(ApiCall::new(&STATUS, &[])).await.ok()?;
    status.get("applied").and_then(Value::as_u64)
}
