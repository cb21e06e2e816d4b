//! The nodes and their binaries, and the check whether one node can safely be stopped for a restart.

use serde::Deserialize;
use serde_json::Value;

use crate::table::{cell, is, list};

/// Health findings that forbid stopping a healthy node.
const SERIOUS: [&str; 7] = ["no-quorum", "silent", "unanswered", "cut-off", "fault", "disk-full", "clock"];

/// The state of a node's running and installed binary.
#[derive(Clone, Debug, Deserialize)]
pub(super) struct Program {
    pub(super) running: String,
    pub(super) replaced: bool,
    pub(super) fault: Option<String>,
    pub(super) ready: bool,
    pub(super) started_ms: u64,
}

/// A cluster member, as an upgrade sees it.
#[derive(Debug)]
pub(super) struct Node {
    pub(super) id: u64,
    pub(super) host: String,
    pub(super) leads: bool,
    /// The version last reported to the other nodes.
    pub(super) version: Option<String>,
    /// `None` if the node does not respond, or if its version cannot report this.
    pub(super) program: Option<Program>,
    /// Whether the node is still catching up, and so is neither a voter nor a read replica yet.
    catches_up: bool,
}

impl Node {
    /// Returns whether the installed binary differs from the running one.
    pub(super) fn waits_for_restart(&self) -> bool {
        self.program.as_ref().is_none_or(|program| program.replaced)
    }

    /// Returns the running version.
    pub(super) fn running(&self) -> Option<&str> {
        self.program.as_ref().map(|program| program.running.as_str()).or(self.version.as_deref())
    }
}

/// Builds the list of members from the cluster status and the nodes' binary reports.
pub(super) fn nodes(status: &Value, programs: &Value) -> Vec<Node> {
    let member = |member: &Value| {
        let id = member.get("id")?.as_u64()?;
        let program = list(programs, "nodes").iter().find(|node| node.get("node").and_then(Value::as_u64) == Some(id));
        let address = cell(member, "peer_address");
        Some(Node {
            id,
            host: address.rsplit_once(':').map_or(address.clone(), |(host, _)| host.to_owned()),
            leads: is(member, "leader"),
            version: member.get("version").and_then(Value::as_str).map(str::to_owned),
            program: program.and_then(|node| serde_json::from_value(node.get("program")?.clone()).ok()),
            catches_up: !is(member, "voter") && !is(member, "reader"),
        })
    };
    list(status, "members").iter().filter_map(member).collect()
}

/// Returns the reason why no node may be stopped now, if there is one. Uses each node's own report, because what the
/// other nodes know about it may be seconds old.
pub(super) fn hindrance(status: &Value, nodes: &[Node]) -> Option<String> {
    let findings = status.get("health").map(|health| list(health, "findings")).unwrap_or_default();
    let serious = |finding: &&Value| SERIOUS.iter().any(|code| finding.get("code").is_some_and(|is| is == code));
    if let Some(finding) = findings.iter().find(serious) {
        return Some(cell(finding, "what"));
    }
    nodes.iter().find_map(|node| match &node.program {
        Some(program) if !program.ready => Some(format!("node {} is not ready", node.id)),
        _ if node.catches_up => Some(format!("node {} is still catching up", node.id)),
        _ => None,
    })
}
