//! Reads for backups: a copy of the state at one log index, and the log after it, while the node goes on.

mod log;
mod log_retention;
pub(crate) mod plain;
mod state;

use std::sync::Arc;

use raft_store_core::{Freshness, Request, StoreError, View};
use zeroize::Zeroizing;

pub(crate) use log::stamp_of;
pub use log::{LogCopy, LogError};
pub use log_retention::KeepLog;
pub use state::{Piece, StateCopy};

use crate::cluster::Cluster;
use crate::recovery::INCARNATION_BITS;
use crate::trust::cluster_key::KEY_BYTES;
use crate::trust::{ClusterKey, earlier_keys};

/// A key that is derived from a cluster key, for backups alone.
pub type BackupSecret = Zeroizing<[u8; KEY_BYTES]>;

/// Where a copy of the state stands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CopyPosition {
    /// The cluster's id.
    pub cluster: String,
    /// The number of this life of the state.
    pub incarnation: u64,
    /// The node that made the copy.
    pub node: u64,
    /// The cluster's level.
    pub level: u32,
    /// The last log entry in it.
    pub index: u64,
    /// That entry's term.
    pub term: u64,
    /// Cluster time then, ms.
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

    /// A copy of the state, which holds everything that was acknowledged before this call.
    ///
    /// # Errors
    /// When no quorum answers in time, or the disk fails.
    pub async fn state(&self, cx: &Request) -> Result<StateCopy, StoreError> {
        self.cluster.inside.view(cx, Freshness::Linearizable, |_| Ok(())).await?;
        let shared = Arc::clone(&self.cluster.shared);
        let (cluster, node) = (self.cluster.id_text.clone(), self.cluster.node);
        let copied = self.cluster.env.blocking(move || StateCopy::of(&shared, cluster, node)).await;
        copied.and_then(|copied| copied).map_err(|error| {
            tracing::error!(%error, "the state cannot be copied for a backup");
            StoreError::Stopped
        })
    }

    /// Committed entries that follow the one at index `after`, at most about so many bytes of them. `None`: there are
    /// none yet.
    ///
    /// # Errors
    /// See [`LogError`].
    pub async fn log(&self, after: u64, max_bytes: usize) -> Result<Option<LogCopy>, LogError> {
        let (log, applied) = (self.cluster.log.clone(), self.cluster.shared.applied_index().0);
        self.cluster.env.blocking(move || LogCopy::read(&log, after, applied, max_bytes)).await?
    }

    /// The cluster's id.
    #[must_use]
    pub fn cluster_id(&self) -> &str {
        &self.cluster.id_text
    }

    /// The index that this node has applied, and its incarnation.
    #[must_use]
    pub fn applied(&self) -> (u64, u64) {
        let applied = self.cluster.shared.applied_index().0;
        (applied, applied >> INCARNATION_BITS)
    }

    /// The secrets of backups: that of the present cluster key, under which new ones are sealed, then those of earlier
    /// keys. `None` on a node that has no cluster key.
    #[must_use]
    pub fn secrets(&self) -> Option<Vec<BackupSecret>> {
        Some(self.cluster_keys()?.iter().map(ClusterKey::backup_secret).collect())
    }

    /// The cluster key, then earlier ones: they open whatever a backup holds, and must not leave this machine. `None` on a
    /// node that has no cluster key.
    #[must_use]
    pub fn cluster_keys(&self) -> Option<Vec<ClusterKey>> {
        let held = self.cluster.sealer.cluster_key()?;
        let kv = self.cluster.shared.view().ok()?;
        let view = View::open(&kv, &*self.cluster.sealer, self.cluster.shared.clock.now()).ok()?;
        let earlier = earlier_keys::all(&view).ok()?;
        let earlier = earlier.into_iter().filter(|key| key.id() != held.id());
        Some(std::iter::once((*held).clone()).chain(earlier).collect())
    }

    /// Keeps log entries above `after` from being purged, as long as they take no more than `at_most` bytes. `None`:
    /// nobody needs them. Forgotten at a restart, after which no entry is purged for some minutes.
    pub fn keep_log(&self, keep: Option<KeepLog>) {
        *self.cluster.keep_log.lock() = keep;
    }
}
