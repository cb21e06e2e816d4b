//! `woadctl upgrade run`: one node after the other restarts as the program that is installed on its host.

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

/// How often the cluster is looked at.
const LOOK: Duration = Duration::from_millis(500);
/// For how long a cluster must be well while a member is of a version that can't say so itself: it is missed that late.
const STEADY: Duration = Duration::from_secs(4);

#[derive(Args)]
pub(crate) struct RunArgs {
    /// Restart this node alone; may repeat.
    #[arg(long = "node", value_name = "NODE")]
    nodes: Vec<u64>,
    /// Restart nodes that run the installed program, too.
    #[arg(long)]
    all: bool,
    /// How long a node may take to come back and catch up, and the others to be well.
    #[arg(long, value_name = "TIME", default_value = "5m", value_parser = whole_seconds)]
    patience: Duration,
    #[command(flatten)]
    confirmation: Confirmation,
}

/// The cluster at one moment.
async fn look(operator: &Operator) -> Result<(Value, Vec<Node>), Failure> {
    let status = operator.call(Call::ask(&STATUS, &[])).await?;
    let programs = match operator.call(Call::ask(&PROGRAMS, &[])).await {
        Ok(programs) => programs,
        // The node that is asked is of a version that has no programs to tell of.
        Err(Failure::Refused { status: 404, .. }) => Value::Null,
        Err(failure) => return Err(failure),
    };
    let nodes = nodes(&status, &programs);
    Ok((status, nodes))
}

/// Returns the nodes once all of them are well, and `also` holds.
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
            // It may be the node that restarts.
            Err(failure @ (Failure::Unreachable { .. } | Failure::Unavailable(_))) => (failure.to_string(), true),
            Err(failure) => return Err(failure),
        };
        since = None;
        if began.elapsed() >= patience {
            let next = "no other node was touched; once this is mended, run the same command again, and it goes on";
            return Err(Failure::Stopped(format!("{why}; {next}")));
        }
        if !told && !silent && began.elapsed() > Duration::from_secs(5) {
            note(&format!("waiting: {why}"));
            told = true;
        }
        tokio::time::sleep(LOOK).await;
    }
}

/// The nodes to restart in their order: the leader last, so that leadership changes once.
fn due<'a>(nodes: &'a [Node], args: &RunArgs) -> Vec<&'a Node> {
    let wanted = |node: &&Node| {
        let named = args.nodes.is_empty() || args.nodes.contains(&node.id);
        named && (args.all || !args.nodes.is_empty() || node.waits_for_restart())
    };
    let mut due: Vec<&Node> = nodes.iter().filter(wanted).collect();
    due.sort_by_key(|node| (node.leads, node.id));
    due
}

/// Asks again while nothing has happened: a node that has just come back may not have reached the others yet.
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
        // The node that is asked may itself be the one, and its answer be lost.
        Ok(_) | Err(Failure::Unknown(_)) => note(&format!("node {id} restarts")),
        Err(failure)
            if failure.is_kind("restart-it-there") || matches!(failure, Failure::Refused { status: 404, .. }) =>
        {
            let (version, host) = (node.version.as_deref().unwrap_or("an old version"), &node.host);
            note(&format!(
                "node {id} runs {version}, which can't be restarted from here. On {host}: sudo systemctl restart woad"
            ));
        }
        Err(failure) => return Err(failure),
    }
    let (id, before) = (node.id, node.program.as_ref().map(|program| program.started_ms));
    let back = |nodes: &[Node]| {
        let now = nodes.iter().find(|node| node.id == id).and_then(|node| node.program.as_ref());
        match now {
            Some(program) if Some(program.started_ms) != before => None,
            _ => Some(format!("node {id} has not come back; its log tells why: journalctl -u woad")),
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
            let why = format!("the program that is installed on {} can't be started: {fault}", node.host);
            return Err(Failure::Stopped(why));
        }
    }
    let due: Vec<u64> = due(&nodes, args).iter().map(|node| node.id).collect();
    if !due.is_empty() {
        let list = due.iter().map(ToString::to_string).collect::<Vec<_>>().join(", then ");
        args.confirmation.ask(&format!("Restart node {list}, each when all others are well?"))?;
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

/// The closing message, with the next step.
fn told(nodes: &[Node], restarted: &[u64]) -> String {
    let mut versions: Vec<&str> = nodes.iter().filter_map(Node::running).collect();
    versions.sort_unstable();
    versions.dedup();
    let first = if restarted.is_empty() { "every node runs the program that is installed on its host\n" } else { "" };
    match versions.as_slice() {
        [one] => format!("{first}all nodes run version {one}. What the cluster may write now: woadctl upgrade plan\n"),
        several => {
            let versions = several.join(" and ");
            format!("{first}the nodes run versions {versions}: install the newest on all hosts, then run this again\n")
        }
    }
}
