//! `woadctl upgrade run`: restarts one node at a time with the binary that is installed on its host.

use std::time::{Duration, Instant};

use clap::Args;
use serde_json::{Value, json};
use woad_admin_api::cluster::{PROGRAMS, RESTART, STATUS};

use super::nodes::{Node, hindrance, nodes};
use crate::admin::Call;
use crate::commands::Operator;
use crate::commands::token::whole_seconds;
use crate::confirm::Confirmation;
use crate::failure::Failure;
use crate::output::note;

/// Interval between checks of the cluster state.
const LOOK: Duration = Duration::from_millis(500);
/// How long the cluster must stay healthy if a member's version cannot report its own readiness. It takes this long to
/// notice that such a member is down.
const STEADY: Duration = Duration::from_secs(4);

#[derive(Args)]
pub(crate) struct RunArgs {
    /// Restart only this node; can be repeated.
    #[arg(long = "node", value_name = "NODE")]
    nodes: Vec<u64>,
    /// Also restart nodes that already run the installed binary.
    #[arg(long)]
    all: bool,
    /// How long to wait for a node to come back and catch up, and for the other nodes to be healthy.
    #[arg(long, value_name = "TIME", default_value = "5m", value_parser = whole_seconds)]
    patience: Duration,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// Fetches the current cluster status and the list of nodes.
async fn look(operator: &Operator) -> Result<(Value, Vec<Node>), Failure> {
    let status = operator.call(Call::ask(&STATUS, &[])).await?;
    let programs = match operator.call(Call::ask(&PROGRAMS, &[])).await {
        Ok(programs) => programs,
        // The queried node runs a version that does not report binaries.
        Err(Failure::Refused { status: 404, .. }) => Value::Null,
        Err(failure) => return Err(failure),
    };
    let nodes = nodes(&status, &programs);
    Ok((status, nodes))
}

/// Waits until all nodes are healthy and `also` reports no problem, then returns them.
async fn well(
    operator: &Operator,
    patience: Duration,
    also: impl Fn(&[Node]) -> Option<String>,
) -> Result<Vec<Node>, Failure> {
    let began = Instant::now();
    let mut since = None;
    let mut told = false;
    loop {
        let (why, silent) = match look(operator).await {
            Ok((status, nodes)) => match also(&nodes).or_else(|| hindrance(&status, &nodes)) {
                None => {
                    let since = *since.get_or_insert_with(Instant::now);
                    let can_tell = nodes.iter().all(|node| node.program.is_some());
                    if can_tell || since.elapsed() >= STEADY {
                        return Ok(nodes);
                    }
                    tokio::time::sleep(LOOK).await;
                    continue;
                }
                Some(why) => (why, false),
            },
            // The queried node may be the one that is restarting.
            Err(failure @ (Failure::Unreachable { .. } | Failure::Unavailable(_))) => (failure.to_string(), true),
            Err(failure) => return Err(failure),
        };
        since = None;
        if began.elapsed() >= patience {
            let next = "no other node was changed; fix this, then run the same command again to continue";
            return Err(Failure::Stopped(format!("{why}; {next}")));
        }
        if !told && !silent && began.elapsed() > Duration::from_secs(5) {
            note(&format!("waiting: {why}"));
            told = true;
        }
        tokio::time::sleep(LOOK).await;
    }
}

/// Returns the nodes to restart, in order. The leader comes last, so that leadership changes only once.
fn due<'a>(nodes: &'a [Node], args: &RunArgs) -> Vec<&'a Node> {
    let wanted = |node: &&Node| {
        let named = args.nodes.is_empty() || args.nodes.contains(&node.id);
        named && (args.all || !args.nodes.is_empty() || node.waits_for_restart())
    };
    let mut due: Vec<&Node> = nodes.iter().filter(wanted).collect();
    due.sort_by_key(|node| (node.leads, node.id));
    due
}

/// Retries a request as long as it has had no effect. A node that has just restarted may not have reached the others
/// yet.
async fn patiently<T>(patience: Duration, ask: impl AsyncFn() -> Result<T, Failure>) -> Result<T, Failure> {
    let began = Instant::now();
    loop {
        match ask().await {
            Err(Failure::Unreachable { .. } | Failure::Unavailable(_)) if began.elapsed() < patience => {
                tokio::time::sleep(LOOK).await;
            }
            answer => return answer,
        }
    }
}

async fn restart(operator: &Operator, node: &Node, patience: Duration) -> Result<(), Failure> {
    let id = node.id.to_string();
    match patiently(patience, async || operator.call(Call::ask(&RESTART, &[&id])).await).await {
        // The queried node may be the one that restarts, in which case its response can be lost.
        Ok(_) | Err(Failure::Unknown(_)) => note(&format!("node {id} is restarting")),
        Err(failure)
            if failure.is_kind("restart-it-there") || matches!(failure, Failure::Refused { status: 404, .. }) =>
        {
            let (version, host) = (node.version.as_deref().unwrap_or("an old version"), &node.host);
            note(&format!(
                "node {id} runs {version}, which can't be restarted remotely. On {host}, run: sudo systemctl \
                 restart woad"
            ));
        }
        Err(failure) => return Err(failure),
    }
    let (id, before) = (node.id, node.program.as_ref().map(|program| program.started_ms));
    let back = |nodes: &[Node]| {
        let now = nodes.iter().find(|node| node.id == id).and_then(|node| node.program.as_ref());
        match now {
            Some(program) if Some(program.started_ms) != before => None,
            _ => Some(format!("node {id} has not come back; check its log: journalctl -u woad")),
        }
    };
    let nodes = well(operator, patience, back).await?;
    let running = nodes.iter().find(|node| node.id == id).and_then(|node| node.program.as_ref());
    let running = running.map(|program| program.running.clone()).unwrap_or_default();
    note(&format!("node {id} is back with version {running}"));
    Ok(())
}

pub(crate) async fn run(operator: &Operator, args: &RunArgs) -> Result<(), Failure> {
    let (_, nodes) = look(operator).await?;
    if let Some(unknown) = args.nodes.iter().find(|id| !nodes.iter().any(|node| node.id == **id)) {
        return Err(Failure::Usage(format!("there is no node {unknown}")));
    }
    for node in &nodes {
        if let Some(fault) = node.program.as_ref().and_then(|program| program.fault.as_ref()) {
            let why = format!("the binary installed on {} can't be started: {fault}", node.host);
            return Err(Failure::Stopped(why));
        }
    }
    let due: Vec<u64> = due(&nodes, args).iter().map(|node| node.id).collect();
    if !due.is_empty() {
        let list = due.iter().map(ToString::to_string).collect::<Vec<_>>().join(", then ");
        args.confirmation.ask(&format!("Restart node {list}, each only when all other nodes are healthy?"))?;
    }
    for id in &due {
        let nodes = well(operator, args.patience, |_| None).await?;
        if let Some(node) = nodes.iter().find(|node| node.id == *id) {
            restart(operator, node, args.patience).await?;
        }
    }
    let (_, nodes) = patiently(args.patience, async || look(operator).await).await?;
    let versions = nodes.iter().map(|node| json!({ "node": node.id, "version": node.running() }));
    let answer = json!({ "restarted": due, "nodes": versions.collect::<Vec<_>>() });
    operator.output.show(&answer, |_| told(&nodes, &due))
}

/// Formats the closing message, with the next step.
fn told(nodes: &[Node], restarted: &[u64]) -> String {
    let mut versions: Vec<&str> = nodes.iter().filter_map(Node::running).collect();
    versions.sort_unstable();
    versions.dedup();
    let first = if restarted.is_empty() { "every node already runs the binary installed on its host\n" } else { "" };
    match versions.as_slice() {
        [one] => format!("{first}all nodes run version {one}. To see whether the cluster level can be raised: \
            woadctl upgrade plan\n"),
        several => {
            let versions = several.join(" and ");
            format!("{first}the nodes run versions {versions}: install the newest on all hosts, then run this \
                command again\n")
        }
    }
}
