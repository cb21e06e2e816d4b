//! Restricts the peer port to members, even if other nodes have a valid certificate.

use std::collections::BTreeSet;

use arc_swap::ArcSwap;

#[derive(Debug, Default)]
struct RemovedNodes {
    /// The IDs of removed nodes.
    removed: BTreeSet<u64>,
}

/// Decides whether a node may use the peer service. It is checked on every call, and for every message of a stream.
///
/// A node that is not in this replica's membership may be a member that joined after the last entry applied here, so
/// only IDs that are known to be removed are rejected. IDs are never reused.
#[derive(Debug, Default)]
pub(crate) struct PeerGate {
    removed_nodes: ArcSwap<RemovedNodes>,
    /// Nodes that this node, as the leader, found to have lost acknowledged entries.
    nodes_with_lost_data: ArcSwap<BTreeSet<u64>>,
    /// Removed nodes whose call has been logged. A removed node that is still running calls many times a second.
    logged_nodes: parking_lot::Mutex<BTreeSet<u64>>,
}

impl PeerGate {
    /// Replaces the set of removed nodes.
    pub(crate) fn set_removed(&self, removed: BTreeSet<u64>) {
        self.removed_nodes.store(std::sync::Arc::new(RemovedNodes { removed }));
    }

    /// Returns whether the node may call this node.
    pub(crate) fn is_admitted(&self, node: u64) -> bool {
        !self.removed_nodes.load().removed.contains(&node) && !self.has_lost_entries(node)
    }

    /// Rejects a node from now on, because its log has lost entries that it had acknowledged (docs/internals/store.md,
    /// rule 15).
    pub(crate) fn reject_for_lost_data(&self, node: u64) {
        self.nodes_with_lost_data.rcu(|nodes| {
            let mut nodes = BTreeSet::clone(nodes);
            nodes.insert(node);
            nodes
        });
    }

    /// Returns whether the node was found to have lost acknowledged entries.
    pub(crate) fn has_lost_entries(&self, node: u64) -> bool {
        self.nodes_with_lost_data.load().contains(&node)
    }

    /// Checks whether Raft may send to the node. It may send to a removed node, because a majority may need that node
    /// until its removal is committed.
    pub(crate) fn check_target(&self, node: u64) -> Result<(), tonic::Status> {
        if self.has_lost_entries(node) { Err(tonic::Status::permission_denied(DATA_LOST_MESSAGE)) } else { Ok(()) }
    }

    /// Checks whether the node may call this node, and returns the gRPC status to send if not.
    pub(crate) fn check(&self, node: u64) -> Result<(), tonic::Status> {
        if self.is_admitted(node) {
            return Ok(());
        }
        self.check_target(node)?;
        if self.logged_nodes.lock().insert(node) {
            tracing::warn!(node, "rejected a call from a removed node");
        }
        Err(tonic::Status::permission_denied(REMOVED_MESSAGE))
    }
}

/// The error message for a removed node. The text is part of the protocol.
const REMOVED_MESSAGE: &str = "this node was removed from the cluster";

/// The error message for a node that has lost acknowledged entries. The text is part of the protocol.
const DATA_LOST_MESSAGE: &str = "this node has lost what it had acknowledged: it must join again as a new node";

/// Returns whether a peer rejected a call because this node has lost acknowledged entries.
pub(crate) fn is_data_lost_status(status: &tonic::Status) -> bool {
    status.code() == tonic::Code::PermissionDenied && status.message() == DATA_LOST_MESSAGE
}

/// Returns whether a peer rejected a call because this node was removed.
pub(crate) fn is_removed_status(status: &tonic::Status) -> bool {
    status.code() == tonic::Code::PermissionDenied && status.message() == REMOVED_MESSAGE
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_removed_nodes_and_nodes_that_lost_data_are_rejected() {
        let gate = PeerGate::default();
        gate.set_removed(BTreeSet::from([2]));
        gate.reject_for_lost_data(3);
        assert!(gate.check(1).is_ok());
        assert!(is_removed_status(&gate.check(2).unwrap_err()) && !gate.has_lost_entries(2));
        assert!(is_data_lost_status(&gate.check(3).unwrap_err()));
        assert!(gate.check_target(2).is_ok() && is_data_lost_status(&gate.check_target(3).unwrap_err()));
        gate.set_removed(BTreeSet::new());
        assert!(!gate.is_admitted(3));
    }
}
