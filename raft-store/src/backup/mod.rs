//! Reads for backups from a running node: a copy of the state at one log index, and the log entries after it.

pub(crate) mod framing;
mod log;
mod log_retention;
mod state;

use std::sync::Arc;
use std::sync::atomic::Ordering;

use raft_store_core::{Freshness, StoreError, StoreRequest, View};
use zeroize::Zeroizing;

pub(crate) use log::entry_timestamp;
pub use log::{LogCopy, LogCopyError};
pub use log_retention::BackupLogRetention;
pub use state::{StateBatch, StateCopy};

use crate::cluster::Cluster;
use crate::recovery::INCARNATION_BITS;
use crate::trust::cluster_key::KEY_BYTES;
use crate::trust::{ClusterKey, earlier_keys};

/// A key derived from a cluster key, used only for backups.
pub type BackupSecret = Zeroizing<[u8; KEY_BYTES]>;

/// The log position of a copy of the state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CopyPosition {
    /// The cluster ID.
    pub cluster: String,
    /// The incarnation of the state.
    pub incarnation: u64,
    /// The node that made the copy.
    pub node: u64,
    /// The cluster level.
    pub level: u32,
    /// The index of the last log entry included.
    pub index: u64,
    /// That entry's term.
    pub term: u64,
    /// The cluster time at that entry, in ms.
    pub time_ms: u64,
}

/// Reads copies from a running member. Cheap to clone.
#[derive(Clone)]
pub struct BackupSource {
    cluster: Arc<Cluster>,
}

impl BackupSource {
    pub(crate) const fn new(cluster: Arc<Cluster>) -> Self {
        Self { cluster }
    }

    /// Copies the state, including everything acknowledged before this call.
    ///
    /// # Errors
    /// When no quorum responds in time, or the disk fails.
    pub async fn copy_state(&self, cx: &StoreRequest) -> Result<StateCopy, StoreError> {
        self.cluster.internal_store.view(cx, Freshness::Linearizable, |_| Ok(())).await?;
        let shared = Arc::clone(&self.cluster.shared);
        let cluster = self.cluster.id_text.clone();
        let node = self.cluster.node;
        let copied = self.cluster.env.spawn_blocking(move || StateCopy::create(&shared, cluster, node)).await;
        copied.and_then(|copied| copied).map_err(|error| {
            tracing::error!(%error, "the state cannot be copied for a backup");
            StoreError::Stopped
        })
    }

    /// Copies up to about `max_bytes` of the committed entries after index `after`. Returns `None` if there are none
    /// yet.
    ///
    /// # Errors
    /// See [`LogCopyError`].
    pub async fn copy_log(&self, after: u64, max_bytes: usize) -> Result<Option<LogCopy>, LogCopyError> {
        let log = self.cluster.log.clone();
        let applied = self.cluster.shared.applied_index().0;
        self.cluster.env.spawn_blocking(move || LogCopy::read(&log, after, applied, max_bytes)).await?
    }

    /// Returns the cluster ID.
    #[must_use]
    pub fn cluster_id(&self) -> &str {
        &self.cluster.id_text
    }

    /// Returns this node's last applied index and its incarnation.
    #[must_use]
    pub fn applied(&self) -> (u64, u64) {
        let applied = self.cluster.shared.applied_index().0;
        (applied, applied >> INCARNATION_BITS)
    }

    /// Returns the backup secrets: first that of the current cluster key, which seals new backups, then those of
    /// previous keys. Returns `None` on a node without a cluster key.
    #[must_use]
    pub fn secrets(&self) -> Option<Vec<BackupSecret>> {
        Some(self.cluster_keys()?.iter().map(ClusterKey::backup_secret).collect())
    }

    /// Returns the current cluster key, followed by previous ones. They decrypt everything in a backup and must not
    /// leave this machine. Returns `None` on a node without a cluster key.
    #[must_use]
    pub fn cluster_keys(&self) -> Option<Vec<ClusterKey>> {
        let current = self.cluster.sealer.cluster_key()?;
        let kv = self.cluster.shared.view().ok()?;
        let view = View::open(&kv, &*self.cluster.sealer, self.cluster.shared.clock.now()).ok()?;
        let earlier = earlier_keys::list(&view).ok()?;
        let earlier = earlier.into_iter().filter(|key| key.id() != current.id());
        Some(std::iter::once((*current).clone()).chain(earlier).collect())
    }

    /// Keeps log entries above `after` from being purged, as long as they take no more than the given number of bytes.
    /// `None` means that backups need no entries. The setting is lost at a restart, after which no entry is purged for
    /// a few minutes, and a manual compaction waits until this is called.
    pub fn set_log_retention(&self, retention: Option<BackupLogRetention>) {
        *self.cluster.backup_retention.lock() = retention;
        self.cluster.is_backup_retention_known.store(true, Ordering::SeqCst);
    }
}
