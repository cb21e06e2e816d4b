//! `woadctl upgrade run`: restarts one node at a time with the binary that is installed on its host.

use std::time::{Duration, Instant};

use clap::Args;
use serde_json::{Value, json};
use woad_admin_api::cluster::{PROGRAMS, RESTART, STATUS};

use super::nodes::{NodeStatus, find_restart_blocker, parse_nodes};
use crate::admin::ApiCall;
use crate::commands::OperatorContext;
use crate::commands::duration_parsers::parse_whole_seconds;
use crate::confirm::ConfirmationArgs;
use crate::error::CliError;
use crate::output::print_note;

/// Interval between checks of the cluster state.
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// How long the cluster must stay healthy if a member's version cannot report its own readiness. It takes this long to
/// notice that such a member is down.
const STABLE_PERIOD: Duration = Duration::from_secs(4);

#[derive(Args)]
pub(crate) struct RunUpgradeArgs {
    /// Restart only this node; can be repeated.
    #[arg(long = "node", value_name = "NODE")]
    nodes: Vec<u64>,
    /// Also restart nodes that already run the installed binary.
    #[arg(long)]
    all: bool,
    /// How long to wait for a node to come back and catch up, and for the other nodes to be healthy.
    #[arg(long, alias = "patience", value_name = "DURATION", default_value = "5m", value_parser = parse_whole_seconds)]
    timeout: Duration,
    #[command(flatten)]
    confirmation: ConfirmationArgs,
}

/// Fetches the current cluster status and the list of nodes.
async fn fetch_cluster_state(operator: &OperatorContext) -> Result<(Value, Vec<NodeStatus>), CliError> {
    let status = operator.call(ApiCall::new(&STATUS, &[])).await?;
    let binaries = match operator.call(ApiCall::new(&PROGRAMS, &[])).await {
        Ok(binaries) => binaries,
        // The queried node runs a version that does not report binaries.
        Err(CliError::Rejected { status: 404, .. }) => Value::Null,
        Err(failure) => return Err(failure),
    };
    let nodes = parse_nodes(&status, &binaries);
    Ok((status, nodes))
}

/// Waits until all nodes are healthy and `extra_check` reports no problem, then returns them.
async fn wait_until_healthy(
    operator: &OperatorContext,
    timeout: Duration,
    extra_check: impl Fn(&[NodeStatus]) -> Option<String>,
) -> Result<Vec<NodeStatus>, CliError> {
    let started = Instant::now();
    let mut healthy_since = None;
    let mut notified = false;
    loop {
        let (reason, is_unreachable) = match fetch_cluster_state(operator).await {
            Ok((status, nodes)) => match extra_check(&nodes).or_else(|| find_restart_blocker(&status, &nodes)) {
                None => {
                    let healthy_since = *healthy_since.get_or_insert_with(Instant::now);
                    let all_report_status = nodes.iter().all(|node| node.binary.is_some());
                    if all_report_status || healthy_since.elapsed() >= STABLE_PERIOD {
                        return Ok(nodes);
                    }
                    tokio::time::sleep(POLL_INTERVAL).await;
                    continue;
                }
                Some(reason) => (reason, false),
            },
            // The queried node may be the one that is restarting.
            Err(failure @ (CliError::Unreachable { .. } | CliError::Unavailable(_))) => (failure.to_string(), true),
            Err(failure) => return Err(failure),
        };
        healthy_since = None;
        if started.elapsed() >= timeout {
            let next = "no other node was changed; fix this, then run the same command again to continue";
            return Err(CliError::Aborted(format!("{reason}; {next}")));
        }
        if !notified && !is_unreachable && started.elapsed() > Duration::from_secs(5) {
            print_note(&format!("waiting: {reason}"));
            notified = true;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

/// Returns the nodes to restart, in order. The leader comes last, so that leadership changes only once.
fn select_nodes_to_restart<'a>(nodes: &'a [NodeStatus], args: &RunUpgradeArgs) -> Vec<&'a NodeStatus> {
    let is_selected = |node: &&NodeStatus| {
        let is_named = args.nodes.is_empty() || args.nodes.contains(&node.id);
        is_named && (args.all || !args.nodes.is_empty() || node.needs_restart())
    };
    let mut pending: Vec<&NodeStatus> = nodes.iter().filter(is_selected).collect();
    pending.sort_by_key(|node| (node.is_leader, node.id));
    pending
}

/// Retries a request as long as it has had no effect. A node that has just restarted may not have reached the others
/// yet.
async fn retry_while_unavailable<T>(
    timeout: Duration,
    request: impl AsyncFn() -> Result<T, CliError>,
) -> Result<T, CliError> {
    let started = Instant::now();
    loop {
        match request().await {
            Err(CliError::Unreachable { .. } | CliError::Unavailable(_)) if started.elapsed() < timeout => {
                tokio::time::sleep(POLL_INTERVAL).await;
            }
            result => return result,
        }
    }
}

async fn restart(operator: &OperatorContext, node: &NodeStatus, timeout: Duration) -> Result<(), CliError> {
    let id = node.id.to_string();
    match retry_while_unavailable(timeout, async || operator.call(ApiCall::new(&RESTART, &[&id])).await).await {
        // The queried node may be the one that restarts, in which case its response can be lost.
        Ok(_) | Err(CliError::OutcomeUnknown(_)) => print_note(&format!("node {id} is restarting")),
        Err(failure)
            if failure.is_kind("restart-it-there") || matches!(failure, CliError::Rejected { status: 404, .. }) =>
        {
            let version = node.version.as_deref().unwrap_or("an old version");
            let host = &node.host;
            print_note(&format!(
                "node {id} runs {version}, which cannot be restarted remotely. On {host}, run: sudo systemctl \
                 restart woad"
            ));
        }
        Err(failure) => return Err(failure),
    }
    let id = node.id;
    let before = node.binary.as_ref().map(|binary| binary.started_ms);
    let check_restarted = |nodes: &[NodeStatus]| {
        let now = nodes.iter().find(|node| node.id == id).and_then(|node| node.binary.as_ref());
        match now {
            Some(binary) if Some(binary.started_ms) != before => None,
            _ => Some(format!("node {id} has not come back; check its log: journalctl -u woad")),
        }
    };
    let nodes = wait_until_healthy(operator, timeout, check_restarted).await?;
    let running = nodes.iter().find(|node| node.id == id).and_then(|node| node.binary.as_ref());
    let running = running.map_or_default(|binary| binary.running.clone());
    print_note(&format!("node {id} is back with version {running}"));
    Ok(())
}

pub(crate) async fn run(operator: &OperatorContext, args: &RunUpgradeArgs) -> Result<(), CliError> {
    let (_, nodes) = fetch_cluster_state(operator).await?;
    if let Some(unknown) = args.nodes.iter().find(|id| !nodes.iter().any(|node| node.id == **id)) {
        return Err(CliError::Usage(format!("there is no node {unknown}")));
    }
    for node in &nodes {
        if let Some(error) = node.binary.as_ref().and_then(|binary| binary.error.as_ref()) {
            let reason = format!("the binary installed on {} cannot be started: {error}", node.host);
            return Err(CliError::Aborted(reason));
        }
    }
    let pending: Vec<u64> = select_nodes_to_restart(&nodes, args).iter().map(|node| node.id).collect();
    if !pending.is_empty() {
        let list = pending.iter().map(ToString::to_string).collect::<Vec<_>>().join(", then ");
        args.confirmation.confirm(&format!("Restart node {list}, each only when all other nodes are healthy?"))?;
    }
    for id in &pending {
        let nodes = wait_until_healthy(operator, args.timeout, |_| None).await?;
        if let Some(node) = nodes.iter().find(|node| node.id == *id) {
            restart(operator, node, args.timeout).await?;
        }
    }
    let (_, nodes) = retry_while_unavailable(args.timeout, async || fetch_cluster_state(operator).await).await?;
    let versions = nodes.iter().map(|node| json!({ "node": node.id, "version": node.running_version() }));
    let result = json!({ "restarted": pending, "nodes": versions.collect::<Vec<_>>() });
    operator.output.print(&result, |_| format_summary(&nodes, &pending))
}

/// Formats the closing message, with the next step.
fn format_summary(nodes: &[NodeStatus], restarted: &[u64]) -> String {
    let mut versions: Vec<&str> = nodes.iter().filter_map(NodeStatus::running_version).collect();
    versions.sort_unstable();
    versions.dedup();
    let prefix = if restarted.is_empty() { "every node already runs the binary installed on its host\n" } else { "" };
    match versions.as_slice() {
        [version] => format!(
            "{prefix}all nodes run version {version}. To see whether the cluster level can be raised: \
            woadctl upgrade plan\n"
        ),
        distinct => {
            let versions = distinct.join(" and ");
            format!(
                "{prefix}the nodes run versions {versions}: install the newest on all hosts, then run this \
                command again\n"
            )
        }
    }
}
