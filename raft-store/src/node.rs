//! A running node: how it is initialised, joined to a cluster or restarted, and shut down in order.

mod assemble;
mod data_dir_owner;
mod move_damaged_data;
mod open_database;
mod options;
mod peer_runtime;
mod raft_config;
mod resources;
mod start;
mod stop;
mod table_observer;

#[cfg(feature = "simulation")]
pub(crate) use assemble::{NodeBuilder, StartMode};
pub use move_damaged_data::move_damaged_data;
pub(crate) use move_damaged_data::{DAMAGED_PREFIX, REPLACED_PREFIX, move_aside};
pub use options::{CompactionPolicy, DataDirState, NodeOptions, REJOIN_ADVICE, StartError};
#[cfg(feature = "simulation")]
pub(crate) use resources::{NodeResources, PeerListener};
pub use start::{init, inspect_data_dir, join, start};

pub(crate) use data_dir_owner::{check_owner, encode_owner, load_node_identity};
pub(crate) use open_database::{ExpectedDatabase, open_database};
pub(crate) use start::{MEMBER_FILE, lock_data_dir, parse_advertised_address, read_member_file, write_member_file};

use openraft::async_runtime::WatchReceiver;
use std::sync::Arc;

use prometheus::core::Collector;
use raft_store_core::Store;
use raft_store_core::cluster::{ClusterControl, NodeHealth};

use self::peer_runtime::PeerRuntime;
use crate::agreement::AgreementMetrics;
use crate::cluster::Cluster;
use crate::disk::{DataDirLock, Database, SyncThread};
use crate::fatal_error::FatalError;
use crate::machine::Raft;
use crate::metrics::{PeerFailureCounter, StoreCollector, StoreMetrics};
use crate::origin::FreshnessTracker;

/// A running member of a cluster.
pub struct Node {
    pub(crate) raft: Raft,
    pub(crate) cluster: Arc<Cluster>,
    freshness: Arc<FreshnessTracker>,
    metrics: Arc<StoreMetrics>,
    failures: Arc<PeerFailureCounter>,
    agreement_metrics: AgreementMetrics,
    sync_thread: Arc<SyncThread>,
    recovered: Arc<std::sync::atomic::AtomicBool>,
    stop: tokio_util::sync::CancellationToken,
    #[cfg(feature = "simulation")]
    pub(crate) log: crate::disk::LogStore,
    /// Taken by the shutdown, which closes the resources in order.
    resources: parking_lot::Mutex<Option<OwnedResources>>,
}

/// The resources that the shutdown closes last.
struct OwnedResources {
    database: Arc<Database>,
    runtime: PeerRuntime,
    lock: Option<DataDirLock>,
}

impl Node {
    /// Returns the store handle that the protocol handlers use.
    #[must_use]
    pub fn store(&self) -> Store {
        self.cluster.store.clone()
    }

    /// Returns the cluster administration interface.
    #[must_use]
    pub fn control(&self) -> Arc<dyn ClusterControl> {
        Arc::clone(&self.cluster) as Arc<dyn ClusterControl>
    }

    /// Returns the source from which backups are read.
    #[must_use]
    pub fn backup(&self) -> crate::backup::BackupSource {
        crate::backup::BackupSource::new(Arc::clone(&self.cluster))
    }

    /// Returns this node's health from local knowledge. Never waits or touches the disk.
    #[must_use]
    pub fn health(&self) -> NodeHealth {
        // Read before the leader, so that a deposed leader does not pair its old role with an age that it obtained as a
        // follower.
        let quorum_age = self.freshness.age().map(|age| age.max(std::time::Duration::from_millis(1)));
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched().clone();
        let committed = metrics.local_committed.map_or(0, |id| id.index);
        let applied = metrics.last_applied.map_or(0, |id| id.index);
        NodeHealth {
            initialised: true,
            recovered: self.recovered.load(std::sync::atomic::Ordering::Relaxed),
            leader: metrics.current_leader,
            quorum_age,
            is_learner: crate::net::is_learner(&metrics.membership_config, self.cluster.node),
            apply_lag: committed.saturating_sub(applied),
            sealed: self.cluster.sealer.is_sealed(),
            clock_offset_ms: self.cluster.clock_offsets.skew_ms(self.cluster.node, &self.cluster.voters()),
            storage_ok: metrics.running_state.is_ok() && !self.sync_thread.stats().has_failed(),
            quarantine_reason: self.cluster.quarantine.reason(),
            fsync_stalled: self.sync_thread.stalled_for() > crate::cluster::SYNC_STALL_THRESHOLD,
            disk: self.cluster.disk_monitor.usage().space,
            fatal_error: self.cluster.shared.database.fatal_errors.first().map(|fatal_error| fatal_error.to_string()),
        }
    }

    /// Waits until a fatal error has taken this node out of service.
    pub async fn wait_for_fatal_error(&self) -> FatalError {
        self.cluster.shared.database.fatal_errors.wait().await
    }

    /// Returns this replica's applied index and a SHA-256 digest of its whole state, including retained outcomes. If
    /// two replicas have different digests at the same index, one of them is corrupt. This reads the whole state, so it
    /// is slow and must run on a thread that may block.
    ///
    /// # Errors
    /// When the state cannot be read.
    pub fn state_digest(&self) -> std::io::Result<(raft_store_core::Revision, [u8; 32])> {
        crate::machine::digest(&self.cluster.shared)
    }

    /// Returns this node's metrics collectors.
    #[must_use]
    pub fn collectors(&self) -> Vec<Box<dyn Collector>> {
        let mut collectors = self.metrics.collectors();
        collectors.push(self.failures.collector());
        collectors.extend(self.cluster.shared.stats.collectors());
        collectors.extend(self.sync_thread.stats().collectors());
        collectors.extend(self.cluster.shared.database.read_stats.collectors());
        collectors.extend(self.agreement_metrics.collectors());
        let source = crate::metrics::CollectorSource {
            cluster: Arc::clone(&self.cluster),
            freshness: Arc::clone(&self.freshness),
        };
        match StoreCollector::new(source) {
            Ok(collector) => collectors.push(Box::new(collector)),
            Err(error) => tracing::error!(%error, "failed to create the store's metrics"),
        }
        collectors
    }
}
