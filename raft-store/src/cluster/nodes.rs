//! Records of every node that the cluster has ever had. IDs are never reused, and removed nodes stay recorded.

use std::collections::BTreeSet;

use prost::Message;
use raft_store_core::cluster::JoinOptions;
use raft_store_core::{
    AbortError, NodeId, Read, RecordSet, SetAccessPath, SetId, StoredRecord, Table, TableId, Tx, View,
};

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
    /// [`ClusterLevel::READ_REPLICAS`](raft_store_core::ClusterLevel::READ_REPLICAS) on.
    ReadReplica,
}

impl NodeState {
    const fn number(self) -> i32 {
        match self {
            Self::Joining => 1,
            Self::Active => 2,
            Self::Removed => 3,
            Self::ReadReplica => 4,
        }
    }

    fn from_number(number: i32) -> Result<Self, AbortError> {
        Ok(match number {
            1 => Self::Joining,
            2 => Self::Active,
            3 => Self::Removed,
            4 => Self::ReadReplica,
            _ => return Err(AbortError::corrupt("node state")),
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
    /// [`ClusterLevel::READ_REPLICAS`](raft_store_core::ClusterLevel::READ_REPLICAS) on.
    #[prost(uint64, tag = "4")]
    pub(crate) replaces: u64,
}

/// The set of all nodes. A join reads it to find the highest ID, so concurrent joins are serialised.
pub(crate) struct AllNodes;

impl RecordSet for AllNodes {
    type Table = Nodes;
    type Prefix = ();
    const ID: SetId = SetId(1);
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;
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
pub(crate) struct NodeRecord {
    pub(crate) id: u64,
    pub(crate) address: String,
    pub(crate) state: NodeState,
    pub(crate) replaces: Option<NodeId>,
}

fn to_node_record(stored: &StoredRecord<Nodes>) -> Result<NodeRecord, AbortError> {
    Ok(NodeRecord {
        id: stored.key,
        address: stored.row.address.clone(),
        state: NodeState::from_number(stored.row.state)?,
        replaces: Some(stored.row.replaces).filter(|node| *node != 0).map(NodeId),
    })
}

/// Lists all nodes, including removed ones.
pub(crate) fn list_nodes(read: &dyn Read) -> Result<Vec<NodeRecord>, AbortError> {
    read.all::<AllNodes>(&())?.iter().map(to_node_record).collect()
}

/// Returns the IDs of removed nodes, with which no node communicates any more.
pub(crate) fn removed_node_ids(view: &View<'_>) -> Result<BTreeSet<u64>, AbortError> {
    let nodes = list_nodes(view)?;
    Ok(nodes.into_iter().filter(|node| node.state == NodeState::Removed).map(|node| node.id).collect())
}

fn put(tx: &mut Tx<'_>, id: u64, address: &str, state: NodeState) -> Result<(), AbortError> {
    let replaces = tx.get::<Nodes>(&id)?.map_or(0, |stored| stored.row.replaces);
    put_row(tx, id, NodeRow { address: address.to_owned(), state: state.number(), since_ms: tx.now().0, replaces })
}

fn put_row(tx: &mut Tx<'_>, id: u64, row: NodeRow) -> Result<(), AbortError> {
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<Nodes>(id, row)?;
    Ok(())
}

/// Writes the cluster's first node.
pub(crate) fn insert_first_node(tx: &mut Tx<'_>, address: &str) -> Result<(), AbortError> {
    put(tx, 1, address, NodeState::Active)
}

/// After a lost quorum, keeps one node as a member and marks all others as removed.
pub(crate) fn remove_all_except(tx: &mut Tx<'_>, id: u64, address: &str) -> Result<(), AbortError> {
    for node in list_nodes(tx)? {
        if node.id != id && node.state != NodeState::Removed {
            put(tx, node.id, &node.address, NodeState::Removed)?;
            events::record(tx, events::NODE_REMOVED, node.id.to_string(), "lost with the quorum".to_owned());
        }
    }
    put(tx, id, address, NodeState::Active)
}

/// Returns the IDs of the nodes that are members or are joining.
pub(crate) fn current_node_ids(read: &dyn Read) -> Result<Vec<u64>, AbortError> {
    let nodes = list_nodes(read)?;
    Ok(nodes.into_iter().filter(|node| node.state != NodeState::Removed).map(|node| node.id).collect())
}

/// Records a new node under the next ID and returns that ID. IDs increase and are never reused. `join_options` may
/// differ from the default only from [`ClusterLevel::READ_REPLICAS`](raft_store_core::ClusterLevel::READ_REPLICAS) on.
pub(crate) fn register_node(tx: &mut Tx<'_>, address: &str, join_options: JoinOptions) -> Result<u64, AbortError> {
    let id = list_nodes(tx)?.iter().map(|node| node.id).max().unwrap_or_default() + 1;
    let state = if join_options.read_replica { NodeState::ReadReplica } else { NodeState::Joining };
    let replaces = join_options.replaces.map_or(0, |node| node.0);
    put_row(tx, id, NodeRow { address: address.to_owned(), state: state.number(), since_ms: tx.now().0, replaces })?;
    Ok(id)
}

/// Records a node's address. Returns whether it has changed.
pub(crate) fn set_address(tx: &mut Tx<'_>, id: u64, address: &str) -> Result<bool, AbortError> {
    let Some(stored) = tx.get::<Nodes>(&id)? else { return Ok(false) };
    if stored.row.address == address || stored.row.state == NodeState::Removed.number() {
        return Ok(false);
    }
    events::record(tx, events::NODE_MOVED, id.to_string(), format!("address={address} before={}", stored.row.address));
    put(tx, id, address, NodeState::from_number(stored.row.state)?)?;
    Ok(true)
}

/// Records that a joining node has become a voter. Returns whether the record changed: an operator may have decided
/// otherwise in the meantime.
pub(crate) fn mark_active(tx: &mut Tx<'_>, id: u64) -> Result<bool, AbortError> {
    let joining = tx.get::<Nodes>(&id)?.is_some_and(|stored| stored.row.state == NodeState::Joining.number());
    Ok(joining && set_state(tx, id, NodeState::Active)?)
}

/// Records a node's new state. Returns whether it has changed.
pub(crate) fn set_state(tx: &mut Tx<'_>, id: u64, state: NodeState) -> Result<bool, AbortError> {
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
    use raft_store_core::{TableDescriptor, Timestamp, TxDecision};

    use super::*;

    #[test]
    fn joining_node_demoted_meanwhile_stays_a_read_replica() {
        let store = MemoryStore::new(Timestamp(1_000), [TableDescriptor::for_table::<Nodes>()]);
        let register_and_demote = |tx: &mut Tx<'_>| {
            let replaces = Some(NodeId(7));
            let node = register_node(tx, "a:1", JoinOptions { replaces, ..JoinOptions::default() })?;
            set_state(tx, node, NodeState::ReadReplica)?;
            assert!(!mark_active(tx, node)?);
            set_state(tx, node, NodeState::Joining)?;
            assert!(mark_active(tx, node)?);
            set_address(tx, node, "b:1")?;
            Ok(TxDecision::Commit(()))
        };
        store.run(register_and_demote).unwrap();
        let recorded = store.with_view(|view| list_nodes(view)).unwrap();
        let replaces = Some(NodeId(7));
        assert_eq!(recorded, [NodeRecord { id: 1, address: "b:1".to_owned(), state: NodeState::Active, replaces }]);
    }
}
