//! Initialises, joins and restarts simulated members.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use raft_store_core::cluster::JoinOptions;
use raft_store_core::{StoreRequest, TableDescriptor, TxDecision, backfill};

use super::FakeDisk;
use crate::cluster::{NodeFiles, insert_first_node, mark_active, register_node};
use crate::dial::{PeerAcceptor, PeerDialer};
use crate::disk::{Database, SyncThread};
use crate::env::SharedEnv;
use crate::node::{
    CompactionPolicy, Node, NodeBuilder, NodeOptions, NodeResources, PeerListener, StartError, StartMode,
};
use crate::trust::keyring::{self, DataKey};
use crate::trust::{ClusterId, ClusterKey, KeyringSealer};
use crate::types::PeerNode;

/// Returns how long the disk's next sync takes.
pub type SyncLatencyFn = Box<dyn FnMut() -> Duration + Send>;

/// How long a new cluster may take to elect a leader and write its first record.
const FIRST_WRITE_TIMEOUT: Duration = Duration::from_secs(15);

/// The components of a simulated member.
pub struct SimulatedNodeParts {
    /// The node ID.
    pub node: u64,
    /// The peer address as `host:port`, as the other members know it.
    pub address: String,
    /// A real directory, which holds only the cluster key.
    pub data_dir: PathBuf,
    /// The simulated disk, which holds everything else.
    pub disk: FakeDisk,
    /// The latency of that disk's syncs.
    pub sync_latency: SyncLatencyFn,
    /// Clocks and randomness. Blocking work runs immediately, on the calling task.
    pub env: SharedEnv,
    /// Opens connections to the other members.
    pub dialer: Arc<dyn PeerDialer>,
    /// Accepts connections from the other members.
    pub acceptor: Box<dyn PeerAcceptor>,
    /// The policy for building snapshots and purging the log.
    pub compaction: CompactionPolicy,
    /// The domain's tables.
    pub tables: Vec<TableDescriptor>,
}

/// Returns the ID of every simulated cluster. The ID and the key are fixed, because nothing is secret in a simulation.
fn cluster_id() -> ClusterId {
    ClusterId::generate(&|bytes| bytes.fill(7))
}

fn cluster_key() -> ClusterKey {
    ClusterKey::generate(&|bytes| bytes.fill(9))
}

fn to_start_error(error: impl std::fmt::Display) -> StartError {
    StartError::Trust(error.to_string())
}

impl SimulatedNodeParts {
    async fn open(self, mode: StartMode, first_data_key: Option<&DataKey>) -> Result<Node, StartError> {
        let files = NodeFiles::new(&self.data_dir, None);
        if files.load_key()?.is_none() {
            files.store_key(&cluster_key())?;
        }
        let env = self.env.clone();
        let sealer = Arc::new(KeyringSealer::new(move |buffer| env.fill_random(buffer)));
        if let Some(first) = first_data_key {
            sealer.init_with_first_key(cluster_key(), first).map_err(to_start_error)?;
        }
        let database = Arc::new(Database::fake(&self.disk, &self.data_dir)?);
        let sync_thread = SyncThread::simulated(Arc::clone(&database), self.sync_latency)?;
        let options = NodeOptions {
            data_dir: self.data_dir,
            peer_listen: ([0, 0, 0, 0], 0).into(),
            peer_advertise: self.address,
            peer_addresses: std::collections::BTreeMap::new(),
            cluster_key_file: None,
            debug_fsync_delay: None,
            debug_certificate_lifetime: None,
            compaction: self.compaction,
            watermarks: crate::disk::Watermarks::default(),
            tables: self.tables,
            late_indexes: Vec::new(),
            version: "simulated".to_owned(),
            audit_observer: None,
        };
        let builder =
            NodeBuilder { env: self.env, options, files, lock: None, node: self.node, cluster: cluster_id(), mode };
        builder.check_owner(&database)?;
        let disk_monitor = Arc::new(crate::disk::DiskMonitor::unlimited());
        let resources = NodeResources {
            database,
            sync_thread,
            disk_monitor,
            sentinel: None,
            dialer: self.dialer,
            listener: PeerListener::Plain(self.acceptor),
            tls: None,
        };
        builder.assemble(sealer, resources).await
    }
}

/// Creates a cluster of the given members, of which this node is the first. The others must be opened with [`join`]
/// concurrently.
///
/// # Errors
/// See [`StartError`].
pub async fn init(parts: SimulatedNodeParts, members: &[(u64, String)]) -> Result<Node, StartError> {
    let env = parts.env.clone();
    let fill_random = |buffer: &mut [u8]| env.fill_random(buffer);
    let first = DataKey::generate(keyring::FIRST_KEY_ID, &fill_random);
    let wrapping = keyring::wrap_key(&first, &cluster_key(), &fill_random).map_err(to_start_error)?;
    let node = parts.open(StartMode::Init, Some(&first)).await?;
    let peers: BTreeMap<u64, PeerNode> =
        members.iter().map(|(id, address)| (*id, PeerNode { address: address.clone() })).collect();
    node.raft.initialize(peers).await.map_err(|error| StartError::Raft(error.to_string()))?;
    let request = StoreRequest { id: "init".to_owned(), timeout: FIRST_WRITE_TIMEOUT };
    let written = node.cluster.store.transact(&request, |tx| {
        keyring::add(tx, keyring::FIRST_KEY_ID, &wrapping)?;
        backfill::init_cluster_level(tx)?;
        for (id, address) in members {
            if *id == 1 {
                insert_first_node(tx, address)?;
            } else {
                let allocated = register_node(tx, address, JoinOptions::default())?;
                mark_active(tx, allocated)?;
            }
        }
        Ok(TxDecision::Commit(()))
    });
    written.await.map_err(|error| StartError::Raft(error.to_string()))?;
    Ok(node)
}

/// Assigns an ID to a new node, as the cluster does once the node has presented a valid join token. The leader then
/// makes it a learner, and a voter once it has caught up.
///
/// # Errors
/// When the transaction fails.
pub async fn admit(node: &Node, address: &str) -> Result<u64, raft_store_core::StoreError> {
    let request = StoreRequest::new("join");
    let allocated = node
        .cluster
        .store
        .transact(&request, |tx| Ok(TxDecision::Commit(register_node(tx, address, JoinOptions::default())?)));
    Ok(allocated.await?.value)
}

/// Opens a member that has been admitted and has no data yet.
///
/// # Errors
/// See [`StartError`].
pub async fn join(parts: SimulatedNodeParts) -> Result<Node, StartError> {
    parts.open(StartMode::Join, None).await
}

/// Restarts an existing member.
///
/// # Errors
/// See [`StartError`].
pub async fn start(parts: SimulatedNodeParts) -> Result<Node, StartError> {
    parts.open(StartMode::Restart, None).await
}
