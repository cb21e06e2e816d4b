//! The options for opening a node, and the errors that can prevent it.

use std::collections::BTreeMap;
use std::io;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use raft_store_core::backfill::IndexBackfill;
use raft_store_core::{AuditObserver, TableDescriptor};

use crate::cluster::JoinClusterError;
use crate::disk::{OpenError, SentinelError, Watermarks};
use crate::trust::KeyFileError;
use crate::trust::ca::NODE_LIFETIME_MS;

/// The policy for building snapshots and purging the log (docs/internals/store.md, rule 17).
#[derive(Clone, Copy, Debug)]
pub struct CompactionPolicy {
    /// A snapshot is built after this many bytes of log.
    pub snapshot_bytes: u64,
    /// A snapshot is built after this interval, if anything was written.
    pub snapshot_interval: Duration,
    /// Bytes of log that are retained for followers.
    pub retention_bytes: u64,
    /// How long log entries are retained for followers.
    pub retention_period: Duration,
}

impl Default for CompactionPolicy {
    fn default() -> Self {
        Self {
            snapshot_bytes: 256 * 1024 * 1024,
            snapshot_interval: Duration::from_secs(600),
            retention_bytes: 1024 * 1024 * 1024,
            retention_period: Duration::from_secs(600),
        }
    }
}

/// The options of a node.
#[derive(Clone)]
pub struct NodeOptions {
    /// The directory that holds all of the node's data.
    pub data_dir: PathBuf,
    /// The address on which to listen for other nodes.
    pub peer_listen: SocketAddr,
    /// The address that other nodes connect to, as `host:port`.
    pub peer_advertise: String,
    /// Additional addresses of other members, by node ID. Needed when all members change their addresses at the same
    /// time.
    pub peer_addresses: BTreeMap<u64, String>,
    /// The path of the cluster key, if it is not in the data directory.
    pub cluster_key_file: Option<PathBuf>,
    /// An extra delay after every sync, to simulate a disk that really syncs. For benchmarks.
    pub debug_fsync_delay: Option<Duration>,
    /// Overrides the 90-day lifetime of the peer certificates that this node issues. For tests.
    pub debug_certificate_lifetime: Option<Duration>,
    /// The policy for building snapshots and purging the log.
    pub compaction: CompactionPolicy,
    /// The thresholds at which the disk counts as nearly full and as full.
    pub watermarks: Watermarks,
    /// All tables of the domain. The leader rejects writes to any other table.
    pub tables: Vec<TableDescriptor>,
    /// All indexes of the domain that were added to a table that already had records.
    pub late_indexes: Vec<IndexBackfill>,
    /// This software's version, shown to operators.
    pub version: String,
    /// Is notified of the audit events that this node's transactions commit, including the store's own.
    pub audit_observer: Option<Arc<AuditObserver>>,
}

impl NodeOptions {
    pub(crate) fn certificate_lifetime_ms(&self) -> u64 {
        let configured = self.debug_certificate_lifetime.and_then(|lifetime| u64::try_from(lifetime.as_millis()).ok());
        configured.unwrap_or(NODE_LIFETIME_MS)
    }
}

/// The state of a data directory.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DataDirState {
    /// The directory is empty, or holds the remains of an interrupted init or join.
    Fresh,
    /// The directory belongs to a member of a cluster.
    Member,
}

/// The remedy when a node's data must not be served.
pub const REJOIN_ADVICE: &str = "This node must not serve again under its old ID: run `woadctl cluster rejoin NODE` on a \
    healthy node, then `woad rejoin` on this one (docs/operate/runbook.md, \"A damaged node\")";

/// The reason a node could not be initialised, joined to a cluster or started.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    /// The file system failed, or the peer listener's address is not usable.
    #[error(transparent)]
    Io(#[from] io::Error),
    /// Another process is using the data directory.
    #[error("another process uses the data directory {0}")]
    Locked(PathBuf),
    /// The database is not usable.
    #[error(transparent)]
    Database(#[from] OpenError),
    /// A key or certificate file is not usable.
    #[error(transparent)]
    File(#[from] KeyFileError),
    /// The data directory already belongs to a member.
    #[error("the data directory already belongs to node {node} of cluster {cluster}")]
    AlreadyMember {
        /// The member's node ID.
        node: u64,
        /// The member's cluster ID.
        cluster: String,
    },
    /// The data directory does not belong to a member.
    #[error("the data directory does not belong to a cluster member: run init or join first")]
    NotMember,
    /// The data on disk must not be served.
    #[error("{reason}. {REJOIN_ADVICE}")]
    Damaged {
        /// A description of the damage, including the affected file.
        reason: String,
    },
    /// The disk is failing.
    #[error("disk failure: {0}")]
    Disk(String),
    /// A committed entry cannot be applied.
    #[error("cannot apply a committed entry: {0}")]
    Apply(String),
    /// Database, certificate and key do not belong to the same node.
    #[error("the data directory mixes nodes: {0}")]
    MismatchedFiles(String),
    /// The cluster is at a level that this version does not support.
    #[error(
        "the cluster is at level {found}, but this version supports only up to level {supported}: install a newer version"
    )]
    UnsupportedLevel {
        /// The cluster level of the stored state.
        found: u32,
        /// The highest cluster level that this binary supports.
        supported: u32,
    },
    /// The system clock is obviously wrong.
    #[error("the system clock shows {0} ms since 1970, which cannot be right; set the clock first")]
    ImplausibleClock(u64),
    /// The advertised peer address is malformed.
    #[error("{0:?} is not host:port")]
    InvalidAddress(String),
    /// The cluster did not admit this node.
    #[error(transparent)]
    Join(#[from] JoinClusterError),
    /// Key material or TLS is not usable.
    #[error("key or certificate error: {0}")]
    Trust(String),
    /// Raft did not start.
    #[error("raft: {0}")]
    Raft(String),
}

impl From<SentinelError> for StartError {
    fn from(error: SentinelError) -> Self {
        match error {
            SentinelError::WrongOwner { .. } => Self::MismatchedFiles(error.to_string()),
            SentinelError::Io { source, .. } => Self::Io(source),
            _ => Self::Damaged { reason: error.to_string() },
        }
    }
}

pub(super) fn trust_error(error: impl std::fmt::Display) -> StartError {
    StartError::Trust(error.to_string())
}
