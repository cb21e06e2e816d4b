//! Initialises, joins and restarts simulated members.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use raft_store_core::cluster::Newcomer;
use raft_store_core::{Declared, Request, TxDecision, fill};

use super::FakeDisk;
use crate::cluster::{NodeFiles, allocate, first_node, settle};
use crate::dial::{Incoming, Net};
use crate::disk::{Database, SyncThread};
use crate::env::SharedEnv;
use crate::node::{Compaction, Door, Entering, Ground, Node, Opening, Options, StartError};
use crate::trust::keyring::{self, DataKey};
use crate::trust::{ClusterId, ClusterKey, KeyringSealer};
use crate::types::PeerNode;

/// Returns how long the disk's next sync takes.
pub type Flush = Box<dyn FnMut() -> Duration + Send>;

/// How long a new cluster may take to elect a leader and write its first record.
const FIRST_WRITE: Duration = Duration::from_secs(15);

/// The components of a simulated member.
pub struct Parts {
    /// The node ID.
    pub node: u64,
    /// The peer address as `host:port`, as the other members know it.
    pub address: String,
    /// A real directory, which holds only the cluster key.
    pub folder: PathBuf,
    /// The simulated disk, which holds everything else.
    pub disk: FakeDisk,
    /// The latency of that disk's syncs.
    pub flush: Flush,
    /// Clocks and randomness. Blocking work runs immediately, on the calling task.
    pub env: SharedEnv,
    /// Opens connections to the other members.
    pub net: Arc<dyn Net>,
    /// Accepts connections from the other members.
    pub incoming: Box<dyn Incoming>,
    /// The policy for building snapshots and purging the log.
    pub compaction: Compaction,
    /// The domain's tables.
    pub tables: Vec<Declared>,
}

/// Returns the ID of every simulated cluster. The ID and the key are fixed, because nothing is secret in a simulation.
fn cluster_id() -> ClusterId {
    ClusterId::generate(&|bytes| bytes.fill(7))
}

fn cluster_key() -> ClusterKey {
    ClusterKey::generate(&|bytes| bytes.fill(9))
}

fn wrong(error: impl std::fmt::Display) -> StartError {
    StartError::Trust(error.to_string())
}

impl Parts {
    async fn open(self, entering: Entering, begin: Option<&DataKey>) -> Result<Node, StartError> {
        let files = NodeFiles::new(&self.folder, None);
        if files.load_key()?.is_none() {
            files.store_key(&cluster_key())?;
        }
        let env = self.env.clone();
        let sealer = Arc::new(KeyringSealer::new(move |buffer| env.fill_random(buffer)));
        if let Some(first) = begin {
            sealer.begin(cluster_key(), first).map_err(wrong)?;
        }
        let database = Arc::new(Database::fake(&self.disk, &self.folder)?);
        let sync = SyncThread::simulated(Arc::clone(&database), self.flush)?;
        let options = Options {
            data_dir: self.folder,
            peer_listen: ([0, 0, 0, 0], 0).into(),
            peer_advertise: self.address,
            peer_addresses: std::collections::BTreeMap::new(),
            cluster_key_file: None,
            debug_fsync_delay: None,
            debug_certificate_life: None,
            compaction: self.compaction,
            watermarks: crate::disk::Watermarks::default(),
            tables: self.tables,
            late_indexes: Vec::new(),
            version: "simulated".to_owned(),
            audit_observer: None,
        };
        let opening =
            Opening { env: self.env, options, files, lock: None, node: self.node, cluster: cluster_id(), entering };
        opening.check_owner(&database)?;
        let space = Arc::new(crate::disk::DiskMonitor::endless());
        let ground = Ground {
            database,
            sync,
            space,
            sentinel: None,
            net: self.net,
            door: Door::Plain(self.incoming),
            tls: None,
        };
        opening.assemble(sealer, ground).await
    }
}

/// Creates a cluster of the given members, of which this node is the first. The others must be opened with [`join`]
/// concurrently.
///
/// # Errors
/// See [`StartError`].
pub async fn init(parts: Parts, members: &[(u64, String)]) -> Result<Node, StartError> {
    let env = parts.env.clone();
    let fill = |buffer: &mut [u8]| env.fill_random(buffer);
    let first = DataKey::generate(keyring::FIRST, &fill);
    let wrapping = keyring::wrapped(&first, &cluster_key(), &fill).map_err(wrong)?;
    let node = parts.open(Entering::Init, Some(&first)).await?;
    let peers: BTreeMap<u64, PeerNode> =
        members.iter().map(|(id, address)| (*id, PeerNode { address: address.clone() })).collect();
    node.raft.initialize(peers).await.map_err(|error| StartError::Raft(error.to_string()))?;
    let request = Request { id: "init".to_owned(), within: FIRST_WRITE };
    let written = node.cluster.store.transact(&request, |tx| {
        keyring::add(tx, keyring::FIRST, &wrapping)?;
        fill::begin_cluster(tx)?;
        for (id, address) in members {
            if *id == 1 {
                first_node(tx, address)?;
            } else {
                let given = allocate(tx, address, Newcomer::default())?;
                settle(tx, given)?;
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
    let request = Request::new("join");
    let given =
        node.cluster.store.transact(&request, |tx| Ok(TxDecision::Commit(allocate(tx, address, Newcomer::default())?)));
    Ok(given.await?.answer)
}

/// Opens a member that has been admitted and has no data yet.
///
/// # Errors
/// See [`StartError`].
pub async fn join(parts: Parts) -> Result<Node, StartError> {
    parts.open(Entering::Join, None).await
}

/// Restarts an existing member.
///
/// # Errors
/// See [`StartError`].
pub async fn start(parts: Parts) -> Result<Node, StartError> {
    parts.open(Entering::Again, None).await
}
