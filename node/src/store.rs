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
use raft_store_core::cluster::{ClusterControl, Health};
use raft_store_core::store::BoxFuture;
use zeroize::Zeroizing;

use crate::config::{Config, SecretText};

/// The advertised peer address of a standalone node. It is unreachable, so that no other node can join.
pub(crate) const NO_PEERS: &str = "127.0.0.1:1";

/// The options of a store.
#[derive(Clone, Debug)]
pub struct Options {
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
    pub debug_certificate_life: Option<Duration>,
    /// Overrides the number of log bytes after which a snapshot is built.
    pub debug_snapshot_bytes: Option<u64>,
    /// The thresholds at which the disk is considered nearly full and full.
    pub watermarks: raft_store::Watermarks,
}

impl From<&Config> for Options {
    fn from(config: &Config) -> Self {
        Self {
            data_dir: config.node.data_dir.clone(),
            peer_listen: config.peer.listen,
            peer_advertise: config.peer.advertised(),
            peer_addresses: config.peer.members(),
            cluster_key_file: config.cluster.key_file.clone(),
            debug_fsync_delay: config.node.debug_fsync_delay.map(|delay| delay.0),
            debug_certificate_life: config.node.debug_certificate_life.map(|life| life.0),
            debug_snapshot_bytes: config.node.debug_snapshot_bytes,
            watermarks: config.limits.watermarks(),
        }
    }
}

/// The contents of a data directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Presence {
    /// The directory holds no cluster data.
    Fresh,
    /// The directory holds the data of a cluster member.
    Member,
}

/// An error in creating, joining or opening a store.
#[derive(Debug, thiserror::Error)]
pub enum OpenError {
    /// The data directory cannot be inspected.
    #[error("data directory: {0}")]
    Folder(#[source] Source),
    /// The cluster could not be created.
    #[error("cannot create the cluster: {0}")]
    Init(#[source] Source),
    /// The cluster could not be joined.
    #[error("cannot join the cluster: {0}")]
    Join(#[source] Source),
    /// The member could not be started.
    #[error("cannot open the store: {0}")]
    Start(#[source] Source),
}

/// An error from the store implementation.
pub type Source = Box<dyn std::error::Error + Send + Sync>;

/// The printable recovery bundle of a new cluster. It is shown only once.
pub type Bundle = Zeroizing<String>;

/// The future of a store that is being opened.
pub type Opening<T> = BoxFuture<'static, Result<T, OpenError>>;

/// Creates, joins and opens stores.
pub trait Opener: Send + Sync {
    /// Inspects the data directory.
    ///
    /// # Errors
    /// [`OpenError::Folder`] when the directory cannot be inspected.
    fn presence(&self, options: &Options) -> Result<Presence, OpenError>;
    /// Creates a cluster that consists of this node.
    fn init(&self, options: Options) -> Opening<(Arc<dyn Member>, Bundle)>;
    /// Joins the cluster that issued the token.
    fn join(&self, options: Options, token: SecretText) -> Opening<Arc<dyn Member>>;
    /// Opens the store of an existing member.
    fn start(&self, options: Options) -> Opening<Arc<dyn Member>>;
}

/// An open store, as a member of its cluster.
pub trait Member: Send + Sync {
    /// Returns the store handle that protocols use.
    fn store(&self) -> Store;
    /// Returns the handle for cluster administration.
    fn control(&self) -> Arc<dyn ClusterControl>;
    /// Returns the member's own view of its health. Never blocks and never touches the disk.
    fn health(&self) -> Health;
    /// Returns the source of state copies for backups, or `None` if the store does not support them.
    fn backup(&self) -> Option<BackupSource> {
        None
    }
    /// Returns the store's metric collectors.
    fn collectors(&self) -> Vec<Box<dyn Collector>>;
    /// Waits until the store has failed permanently.
    fn failed(&self) -> BoxFuture<'_, raft_store::Fault> {
        Box::pin(std::future::pending())
    }
    /// Stops the store gracefully (store.md 18). It must not be used afterwards.
    fn shutdown(&self) -> BoxFuture<'_, ()>;
}

/// Returns the opener for this binary's store.
#[must_use]
pub fn opener() -> Box<dyn Opener> {
    Box::new(replicated::ReplicatedOpener)
}

/// Returns the store's metric collectors without opening a store, for the metrics reference.
#[must_use]
pub fn collectors() -> Vec<Box<dyn Collector>> {
    raft_store::described().unwrap_or_default()
}
