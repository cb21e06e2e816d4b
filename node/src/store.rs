//! The node's interface to a replicated store. This is the only module that knows which store is behind the listeners.

pub mod memory;
mod replicated;

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use prometheus::core::Collector;
use raft_store::backup::BackupSource;
use raft_store_core::Store;
use raft_store_core::cluster::{ClusterControl, NodeHealth};
use raft_store_core::store::BoxFuture;
use zeroize::Zeroizing;

use crate::config::{Config, SecretText};

/// The advertised peer address of a standalone node. It is unreachable, so that no other node can join.
pub(crate) const UNREACHABLE_PEER_ADDRESS: &str = "127.0.0.1:1";

/// The options of a store.
#[derive(Clone, Debug)]
pub struct StoreOptions {
    /// The directory that holds all data.
    pub data_dir: PathBuf,
    /// The address to listen on for the other nodes.
    pub peer_listen: SocketAddr,
    /// The address that the other nodes connect to.
    pub peer_advertise: String,
    /// Additional addresses of other members, by node ID.
    pub peer_addresses: BTreeMap<u64, String>,
    /// The path of the cluster key, if it is not in the data directory.
    pub cluster_key_file: Option<PathBuf>,
    /// A delay added to every flush.
    pub debug_fsync_delay: Option<Duration>,
    /// Overrides the lifetime of peer certificates.
    pub debug_certificate_lifetime: Option<Duration>,
    /// Overrides the number of log bytes after which a snapshot is built.
    pub debug_snapshot_bytes: Option<u64>,
    /// The thresholds at which the disk is considered nearly full and full.
    pub watermarks: raft_store::Watermarks,
}

impl From<&Config> for StoreOptions {
    fn from(config: &Config) -> Self {
        Self {
            data_dir: config.node.data_dir.clone(),
            peer_listen: config.peer.listen,
            peer_advertise: config.peer.advertised_address(),
            peer_addresses: config.peer.members(),
            cluster_key_file: config.cluster.key_file.clone(),
            debug_fsync_delay: config.node.debug_fsync_delay.map(|delay| delay.0),
            debug_certificate_lifetime: config.node.debug_certificate_life.map(|lifetime| lifetime.0),
            debug_snapshot_bytes: config.node.debug_snapshot_bytes,
            watermarks: config.limits.watermarks(),
        }
    }
}

/// The contents of a data directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DataDirState {
    /// The directory holds no cluster data.
    Empty,
    /// The directory holds the data of a cluster member.
    Member,
}

/// An error in creating, joining or opening a store.
#[derive(Debug, thiserror::Error)]
pub enum StoreOpenError {
    /// The data directory cannot be inspected.
    #[error("data directory: {0}")]
    DataDir(#[source] BoxError),
    /// The cluster could not be created.
    #[error("cannot create the cluster: {0}")]
    Init(#[source] BoxError),
    /// The cluster could not be joined.
    #[error("cannot join the cluster: {0}")]
    Join(#[source] BoxError),
    /// The member could not be started.
    #[error("cannot open the store: {0}")]
    Start(#[source] BoxError),
}

/// An error from the store implementation.
pub type BoxError = Box<dyn std::error::Error + Send + Sync>;

/// The printable recovery bundle of a new cluster. It is shown only once.
pub type BundleText = Zeroizing<String>;

/// The future of a store that is being opened.
pub type OpenFuture<T> = BoxFuture<'static, Result<T, StoreOpenError>>;

/// Creates, joins and opens stores.
pub trait StoreOpener: Send + Sync {
    /// Inspects the data directory.
    ///
    /// # Errors
    /// [`StoreOpenError::DataDir`] when the directory cannot be inspected.
    fn data_dir_state(&self, options: &StoreOptions) -> Result<DataDirState, StoreOpenError>;
    /// Creates a cluster that consists of this node.
    fn init(&self, options: StoreOptions) -> OpenFuture<(Arc<dyn ClusterMember>, BundleText)>;
    /// Joins the cluster that issued the token.
    fn join(&self, options: StoreOptions, token: SecretText) -> OpenFuture<Arc<dyn ClusterMember>>;
    /// Opens the store of an existing member.
    fn start(&self, options: StoreOptions) -> OpenFuture<Arc<dyn ClusterMember>>;
}

/// An open store, as a member of its cluster.
pub trait ClusterMember: Send + Sync {
    /// Returns the store handle that protocols use.
    fn store(&self) -> Store;
    /// Returns the handle for cluster administration.
    fn control(&self) -> Arc<dyn ClusterControl>;
    /// Returns the member's own view of its health. Never blocks and never touches the disk.
    fn health(&self) -> NodeHealth;
    /// Returns the source of state copies for backups, or `None` if the store does not support them.
    fn backup_source(&self) -> Option<BackupSource> {
        None
    }
    /// Returns the store's metric collectors.
    fn collectors(&self) -> Vec<Box<dyn Collector>>;
    /// Waits until the store has failed permanently.
    fn wait_for_failure(&self) -> BoxFuture<'_, raft_store::FatalError> {
        Box::pin(std::future::pending())
    }
    /// Stops the store gracefully (docs/internals/store.md, rule 18). It must not be used afterwards.
    fn shutdown(&self) -> BoxFuture<'_, ()>;
}

/// Returns the opener for this binary's store.
#[must_use]
pub fn default_opener() -> Box<dyn StoreOpener> {
    Box::new(replicated::ReplicatedOpener)
}

/// Returns the store's metric collectors without opening a store, for the metrics reference.
#[must_use]
pub fn collectors() -> Vec<Box<dyn Collector>> {
    raft_store::describe_metrics().unwrap_or_default()
}
