//! Demo step: the first node creates the cluster. The others join with a token, and become voters once they have caught
//! up.

use std::time::{Duration, Instant};

use serde_json::Value;
use woad_admin_api::cluster::{CREATE_JOIN_TOKEN, CreateJoinTokenRequest, INIT, STATUS};

use crate::admin::ApiCall;
use crate::demo::cluster::DemoCluster;
use crate::demo::error::DemoError;
use crate::demo::node::DemoNode;
use crate::demo::reporter::Reporter;
use crate::table::array_field;

/// A process starts in tens of milliseconds, but a cold start on a busy machine takes several seconds.
const START_TIMEOUT: Duration = Duration::from_secs(30);
/// Time limit for joining, catching up and being promoted to a voter.
const JOIN_TIMEOUT: Duration = Duration::from_secs(60);
/// Lifetime of a join token in seconds. The token is used immediately.
const JOIN_TOKEN_SECONDS: u64 = 300;

pub(super) async fn run(cluster: &mut DemoCluster, reporter: &Reporter) -> Result<(), DemoError> {
    reporter.print_detail(&format!("           the node binary is {}", cluster.processes.binary().display()));
    if let Some(node) = cluster.nodes.first().cloned() {
        init_first_node(cluster, &node, reporter).await?;
    }
    join_remaining_nodes(cluster, reporter).await?;
    reporter.print_result(
        "Node 1 created the cluster; nodes 2 and 3 joined, each with a single-use token. Any two nodes keep it \
         available.",
    );
    Ok(())
}

/// Joins the nodes without data to the first node, and waits until all are ready.
pub(super) async fn join_remaining_nodes(cluster: &mut DemoCluster, reporter: &Reporter) -> Result<(), DemoError> {
    let nodes = cluster.nodes.clone();
    let Some((member, others)) = nodes.split_first() else { return Ok(()) };
    for (voters, node) in (2..).zip(others) {
        join_node(cluster, member, node, voters, reporter).await?;
    }
    for node in &nodes {
        let started = Instant::now();
        reporter
            .wait_with_progress(
                &format!("node {} is ready", node.number),
                cluster.wait_until_ready(node, START_TIMEOUT),
            )
            .await?;
        reporter.print_event(&format!("node {} returns 200 at {}/readyz", node.number, node.url), started.elapsed());
    }
    Ok(())
}

async fn init_first_node(cluster: &mut DemoCluster, node: &DemoNode, reporter: &Reporter) -> Result<(), DemoError> {
    let started = Instant::now();
    let pid = cluster.processes.start(node)?;
    reporter.wait_with_progress("node 1 starts", cluster.wait_for_socket(node, START_TIMEOUT)).await?;
    reporter.print_event(&format!("node 1 started without data (pid {pid})"), started.elapsed());

    let started = Instant::now();
    let response = node.call_admin(ApiCall::new(&INIT, &[])).await?;
    let bundle = response.get("recovery_bundle");
    let id = bundle.and_then(|bundle| bundle.get("cluster_id")).and_then(Value::as_str);
    let (Some(bundle), Some(id)) = (bundle, id) else {
        return Err(DemoError::CheckFailed("the response to cluster init has no recovery bundle".to_owned()));
    };
    cluster.save_bundle(bundle)?;
    reporter.print_request(node, "POST /v1/cluster/init", &format!("cluster {id}, recovery bundle"), started.elapsed());
    Ok(())
}

async fn join_node(
    cluster: &mut DemoCluster,
    member: &DemoNode,
    node: &DemoNode,
    voters: usize,
    reporter: &Reporter,
) -> Result<(), DemoError> {
    let started = Instant::now();
    let call = ApiCall::with_body(
        &CREATE_JOIN_TOKEN,
        &[],
        &CreateJoinTokenRequest { valid_seconds: Some(JOIN_TOKEN_SECONDS), ..CreateJoinTokenRequest::default() },
    );
    let response = member.call_admin(call).await?;
    let token = response.get("token").and_then(Value::as_str);
    node.write_join_token(token.ok_or_else(|| DemoError::CheckFailed("the response has no join token".to_owned()))?)?;
    reporter.print_request(member, "POST /v1/cluster/join-tokens", "a join token", started.elapsed());

    let started = Instant::now();
    let pid = cluster.processes.start(node)?;
    let condition = format!("node {} joins and becomes a voter", node.number);
    let joined = cluster.wait_until(&condition, JOIN_TIMEOUT, async || {
        let status = member.try_call_admin(ApiCall::new(&STATUS, &[])).await;
        let count = status.map_or_default(|status| count_voters(&status));
        if count == voters { Ok(()) } else { Err(format!("{count} voters")) }
    });
    reporter.wait_with_progress(&condition, joined).await?;
    reporter.print_event(
        &format!("node {} joined with the token and is a voter (pid {pid})", node.number),
        started.elapsed(),
    );
    Ok(())
}

fn count_voters(status: &Value) -> usize {
    array_field(status, "members").iter().filter(|member| member.get("voter") == Some(&Value::Bool(true))).count()
}
