//! The nodes and their binaries, and the check whether one node can safely be stopped for a restart.

use serde::Deserialize;
use serde_json::Value;

use crate::table::{array_field, format_cell, is_true};

/// Health findings that forbid stopping a healthy node.
const BLOCKING_FINDINGS: [&str; 7] = ["no-quorum", "silent", "unanswered", "cut-off", "fault", "disk-full", "clock"];

/// The state of a node's running and installed binary.
#[derive(Clone, Debug, Deserialize)]
pub(super) struct BinaryStatus {
    pub(super) running: String,
    pub(super) replaced: bool,
    #[serde(rename = "fault")]
    pub(super) error: Option<String>,
    pub(super) ready: bool,
    pub(super) started_ms: u64,
}

/// A cluster member, as an upgrade sees it.
#[derive(Debug)]
pub(super) struct NodeStatus {
    pub(super) id: u64,
    pub(super) host: String,
    pub(super) is_leader: bool,
    /// The version last reported to the other nodes.
    pub(super) version: Option<String>,
    /// `None` if the node does not respond, or if its version cannot report this.
    pub(super) binary: Option<BinaryStatus>,
    /// Whether the node is still catching up, and so is neither a voter nor a read replica yet.
    is_catching_up: bool,
}

impl NodeStatus {
    /// Returns whether the installed binary differs from the running one.
    pub(super) fn needs_restart(&self) -> bool {
        self.binary.as_ref().is_none_or(|binary| binary.replaced)
    }

    /// Returns the running version.
    pub(super) fn running_version(&self) -> Option<&str> {
        self.binary.as_ref().map(|binary| binary.running.as_str()).or(self.version.as_deref())
    }
}

/// Builds the list of members from the cluster status and the nodes' binary reports.
pub(super) fn parse_nodes(status: &Value, binaries: &Value) -> Vec<NodeStatus> {
    let parse_member = |member: &Value| {
        let id = member.get("id")?.as_u64()?;
        let binary =
            array_field(binaries, "nodes").iter().find(|node| node.get("node").and_then(Value::as_u64) == Some(id));
        let address = format_cell(member, "peer_address");
        Some(NodeStatus {
            id,
            host: address.rsplit_once(':').map_or(address.clone(), |(host, _)| host.to_owned()),
            is_leader: is_true(member, "leader"),
            version: member.get("version").and_then(Value::as_str).map(str::to_owned),
            binary: binary.and_then(|node| serde_json::from_value(node.get("program")?.clone()).ok()),
            is_catching_up: !is_true(member, "voter") && !is_true(member, "reader"),
        })
    };
    array_field(status, "members").iter().filter_map(parse_member).collect()
}

/// Returns the reason why no node may be stopped now, if there is one. Uses each node's own report, because what the
/// other nodes know about it may be seconds old.
pub(super) fn find_restart_blocker(status: &Value, nodes: &[NodeStatus]) -> Option<String> {
    let findings = status.get("health").map_or_default(|health| array_field(health, "findings"));
    let is_blocking = |finding: &&Value| {
        BLOCKING_FINDINGS.iter().any(|code| finding.get("code").is_some_and(|actual| actual == code))
    };
    if let Some(finding) = findings.iter().find(is_blocking) {
        return Some(format_cell(finding, "what"));
    }
    nodes.iter().find_map(|node| match &node.binary {
        Some(binary) if !binary.ready => Some(format!("node {} is not ready", node.id)),
        _ if node.is_catching_up => Some(format!("node {} is still catching up", node.id)),
        _ => None,
    })
}
