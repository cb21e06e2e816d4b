//! The cluster health that pages may show, if operators allow it.

use raft_store_core::cluster::DiskSpace;
use raft_store_core::health::ClusterCondition;

/// The role of a node in the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum NodeRole {
    /// The voter that orders all writes.
    Leader,
    /// Any other voter.
    Follower,
    /// A node that will vote once it has caught up.
    Learner,
    /// A node that never votes.
    ReadReplica,
}

/// The health of one node. It omits the node's address, which only operators may see.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NodeSummary {
    /// The node's ID.
    pub id: u64,
    /// The node's role.
    pub role: NodeRole,
    /// Whether the node responds to this one.
    pub is_reachable: bool,
    /// The state of its disk; `None` if it has not been heard from recently.
    pub disk: Option<DiskSpace>,
    /// Its software version; `None` if it has not been heard from recently.
    pub version: Option<String>,
}

/// A summary of the cluster's health.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ClusterHealthSummary {
    /// The overall condition.
    pub condition: ClusterCondition,
    /// All nodes.
    pub nodes: Vec<NodeSummary>,
    /// The software version of this node.
    pub version: String,
    /// The latest point in time that a backup covers, as cluster time in ms. `None` if there is no backup, or its state
    /// is unknown.
    pub last_backup_ms: Option<u64>,
}

/// A source of cluster health information. The node implements it.
pub trait ClusterHealthProvider: Send + Sync {
    /// Returns the health as seen by this node, without waiting for other nodes. `None` while the node is starting or
    /// stopping.
    fn health_summary(&self) -> Option<ClusterHealthSummary>;
}
