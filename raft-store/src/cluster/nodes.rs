//! Records of every node that the cluster has ever had. IDs are never reused, and removed nodes stay recorded.

use std::collections::BTreeSet;

use prost::Message;
use raft_store_core::cluster::Newcomer;
use raft_store_core::{Abort, NodeId, Read, Set, SetId, Stored, Table, TableId, Through, Tx, View};

use crate::trust::events;

/// The intended state of a node. The leader changes Raft's membership accordingly.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum NodeState {
    /// The node has its certificate. It becomes a learner, and a voter once it has caught up.
    Joining,
    /// The node is a voter.
    Active,
    /// The node was removed, and all nodes reject it.
    Removed,
    /// The node is a permanent learner: it serves reads and never votes. Written from
    /// [`Level::READERS`](raft_store_core::Level::READERS) on.
    Reader,
}

impl NodeState {
    const fn number(self) -> i32 {
        match self {
            Self::Joining => 1,
            Self::Active => 2,
            Self::Removed => 3,
            Self::Reader => 4,
        }
    }

    fn of(number: i32) -> Result<Self, Abort> {
        Ok(match number {
            1 => Self::Joining,
            2 => Self::Active,
            3 => Self::Removed,
            4 => Self::Reader,
            _ => return Err(Abort::corrupt("node state")),
        })
    }
}

/// One record for each node ID that was ever assigned.
pub(crate) struct Nodes;

/// The stored fields of a node record.
#[derive(Clone, PartialEq, Message)]
pub(crate) struct NodeRow {
    #[prost(string, tag = "1")]
    pub(crate) address: String,
    #[prost(int32, tag = "2")]
    pub(crate) state: i32,
    #[prost(uint64, tag = "3")]
    pub(crate) since_ms: u64,
    /// The node that this one was admitted to replace; 0 for none. Written from
    /// [`Level::READERS`](raft_store_core::Level::READERS) on.
    #[prost(uint64, tag = "4")]
    pub(crate) replaces: u64,
}

/// The set of all nodes. A join reads it to find the highest ID, so concurrent joins are serialised.
pub(crate) struct AllNodes;

impl Set for AllNodes {
    type Of = Nodes;
    type Prefix = ();
    const ID: SetId = SetId(1);
    const THROUGH: Through = Through::Primary;
    fn prefixes(_: &u64, _: &NodeRow) -> Vec<()> {
        vec![()]
    }
}

impl Table for Nodes {
    type Key = u64;
    type Row = NodeRow;
    type Indexes = ();
    type Sets = (AllNodes,);
    const ID: TableId = TableId(20);
    const NAME: &'static str = "nodes";
}

/// A node as recorded in the replicated state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct KnownNode {
    pub(crate) id: u64,
    pub(crate) address: String,
    pub(crate) state: NodeState,
    pub(crate) replaces: Option<NodeId>,
}

fn known(stored: &Stored<Nodes>) -> Result<KnownNode, Abort> {
    Ok(KnownNode {
        id: stored.key,
        address: stored.row.address.clone(),
        state: NodeState::of(stored.row.state)?,
        replaces: Some(stored.row.replaces).filter(|node| *node != 0).map(NodeId),
    })
}

/// Lists all nodes, including removed ones.
pub(crate) fn all_nodes(read: &impl Read) -> Result<Vec<KnownNode>, Abort> {
    read.all::<AllNodes>(&())?.iter().map(known).collect()
}

/// Returns the IDs of removed nodes, with which no node communicates any more.
pub(crate) fn removed_nodes(view: &View<'_>) -> Result<BTreeSet<u64>, Abort> {
    let nodes = all_nodes(view)?;
    Ok(nodes.into_iter().filter(|node| node.state == NodeState::Removed).map(|node| node.id).collect())
}

fn put(tx: &mut Tx<'_>, id: u64, address: &str, state: NodeState) -> Result<(), Abort> {
    let replaces = tx.get::<Nodes>(&id)?.map_or(0, |stored| stored.row.replaces);
    put_row(tx, id, NodeRow { address: address.to_owned(), state: state.number(), since_ms: tx.now().0, replaces })
}

fn put_row(tx: &mut Tx<'_>, id: u64, row: NodeRow) -> Result<(), Abort> {
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Nodes>(id, row)?;
    Ok(())
}

/// Writes the cluster's first node.
pub(crate) fn first_node(tx: &mut Tx<'_>, address: &str) -> Result<(), Abort> {
    put(tx, 1, address, NodeState::Active)
}

/// After a lost quorum, keeps one node as a member and marks all others as removed.
pub(crate) fn leave_only(tx: &mut Tx<'_>, id: u64, address: &str) -> Result<(), Abort> {
    for node in all_nodes(tx)? {
        if node.id != id && node.state != NodeState::Removed {
            put(tx, node.id, &node.address, NodeState::Removed)?;
            events::record(tx, events::NODE_REMOVED, node.id.to_string(), "lost with the quorum".to_owned());
        }
    }
    put(tx, id, address, NodeState::Active)
}

/// Returns the IDs of the nodes that are members or are joining.
pub(crate) fn present_nodes(read: &impl Read) -> Result<Vec<u64>, Abort> {
    let nodes = all_nodes(read)?;
    Ok(nodes.into_iter().filter(|node| node.state != NodeState::Removed).map(|node| node.id).collect())
}

/// Records a new node under the next ID and returns that ID. IDs increase and are never reused. `newcomer` may differ
/// from the default only from [`Level::READERS`](raft_store_core::Level::READERS) on.
pub(crate) fn allocate(tx: &mut Tx<'_>, address: &str, newcomer: Newcomer) -> Result<u64, Abort> {
    let id = all_nodes(tx)?.iter().map(|node| node.id).max().unwrap_or_default() + 1;
    let state = if newcomer.reader { NodeState::Reader } else { NodeState::Joining };
    let replaces = newcomer.replaces.map_or(0, |node| node.0);
    put_row(tx, id, NodeRow { address: address.to_owned(), state: state.number(), since_ms: tx.now().0, replaces })?;
    Ok(id)
}

/// Records a node's address. Returns whether it has changed.
pub(crate) fn set_address(tx: &mut Tx<'_>, id: u64, address: &str) -> Result<bool, Abort> {
    let Some(stored) = tx.get::<Nodes>(&id)? else { return Ok(false) };
    if stored.row.address == address || stored.row.state == NodeState::Removed.number() {
        return Ok(false);
    }
    events::record(tx, events::NODE_MOVED, id.to_string(), format!("address={address} before={}", stored.row.address));
    put(tx, id, address, NodeState::of(stored.row.state)?)?;
    Ok(true)
}

/// Records that a joining node has become a voter. Returns whether the record changed: an operator may have decided
/// otherwise in the meantime.
pub(crate) fn settle(tx: &mut Tx<'_>, id: u64) -> Result<bool, Abort> {
    let joining = tx.get::<Nodes>(&id)?.is_some_and(|stored| stored.row.state == NodeState::Joining.number());
    Ok(joining && set_state(tx, id, NodeState::Active)?)
}

/// Records a node's new state. Returns whether it has changed.
pub(crate) fn set_state(tx: &mut Tx<'_>, id: u64, state: NodeState) -> Result<bool, Abort> {
    let Some(stored) = tx.get::<Nodes>(&id)? else { return Ok(false) };
    if stored.row.state == state.number() || stored.row.state == NodeState::Removed.number() {
        return Ok(false);
    }
    put(tx, id, &stored.row.address, state)?;
    Ok(true)
}

#[cfg(test)]
mod tests {
    use raft_store_core::memory::MemoryStore;
    use raft_store_core::{Declared, Timestamp, TxDecision};

    use super::*;

    #[test]
    fn a_joining_node_that_was_made_a_reader_meanwhile_stays_one() {
        let store = MemoryStore::new(Timestamp(1_000), [Declared::of::<Nodes>()]);
        let record = |tx: &mut Tx<'_>| {
            let replaces = Some(NodeId(7));
            let node = allocate(tx, "a:1", Newcomer { replaces, ..Newcomer::default() })?;
            set_state(tx, node, NodeState::Reader)?;
            assert!(!settle(tx, node)?);
            set_state(tx, node, NodeState::Joining)?;
            assert!(settle(tx, node)?);
            set_address(tx, node, "b:1")?;
            Ok(TxDecision::Commit(()))
        };
        store.run(record).unwrap();
        let known = store.look(|view| all_nodes(view)).unwrap();
        let replaces = Some(NodeId(7));
        assert_eq!(known, [KnownNode { id: 1, address: "b:1".to_owned(), state: NodeState::Active, replaces }]);
    }
}
