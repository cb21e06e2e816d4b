//! What pages may tell of the cluster, if its operators allow it.

/// How a cluster fares.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Fares {
    /// Its nodes.
    pub nodes: usize,
    /// Those that answer this one, and this one itself.
    pub answering: usize,
    /// The last moment that is in a backup, cluster time in ms; `None`: there is no backup, or nothing is known of it.
    pub saved_ms: Option<u64>,
}

/// Knows how the cluster fares. The node implements it.
pub trait ClusterNews: Send + Sync {
    /// As this node sees it, without waiting for others; `None`: it is starting or stopping.
    fn fares(&self) -> Option<Fares>;
}
