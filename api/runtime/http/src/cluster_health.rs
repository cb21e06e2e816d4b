//! The cluster health that pages may show, if operators allow it.

/// A summary of the cluster's health.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ClusterHealthSummary {
    /// The number of nodes.
    pub nodes: usize,
    /// The number of nodes that respond to this one, including itself.
    pub reachable: usize,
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
