//! Cluster management: membership, admission of new nodes, and leadership.

mod address_change;
mod catch_up;
mod control;
mod disk_probe;
mod files;
mod finish_rotation;
mod health;
mod hello;
mod join;
mod join_error;
mod leadership_transfer;
mod nodes;
mod peer_status;
mod query;
mod reachability;
mod remove;
mod roles;
mod rotate;
mod step_down;
mod upgrade;

pub(crate) use catch_up::{CatchUpTracker, LogRetention, MAX_RETAINED_BYTES};
pub(crate) use files::NodeFiles;
pub(crate) use health::HealthReports;
pub(crate) use join::request_join;
pub(crate) use join_error::JoinClusterError;
#[cfg(feature = "simulation")]
pub(crate) use nodes::register_node;
pub(crate) use nodes::{
    NodeState, Nodes, insert_first_node, list_nodes, mark_active, remove_all_except, removed_node_ids,
};
pub(crate) use peer_status::PeerDirectory;
pub(crate) use reachability::Reachability;
pub(crate) use remove::FormerVoters;
pub(crate) use step_down::SYNC_STALL_THRESHOLD;

use openraft::async_runtime::WatchReceiver;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use raft_store_core::cluster::{ClusterError, QueryHandler};
use raft_store_core::{Mutant, Store, Timestamp};

use crate::agreement::Quarantine;
use crate::certificate_renewal::PeerCredentials;
use crate::disk::{DiskMonitor, LogStore, SyncThread};
use crate::env::SharedEnv;
use crate::machine::{Raft, SharedState, StateObserver};
use crate::manual_compaction::CompactionTracker;
use crate::net::{ChannelPurpose, PeerChannels, PeerGate, RejectedPeerCounter};
use crate::origin::{ClockOffsets, FreshnessTracker, LeaderReads, Proposer};
use crate::proto;
use crate::tracked_tasks::TrackedTasks;
use crate::trust::{ClusterId, ClusterKeyId, KeyringSealer};
use crate::types::{LogId, PeerNode};

/// How long an operator's change waits for a change in progress.
const CHANGE_LOCK_TIMEOUT: std::time::Duration = std::time::Duration::from_secs(5);

/// A node's handle on its cluster.
pub(crate) struct Cluster {
    pub(crate) id: ClusterId,
    pub(crate) id_text: String,
    pub(crate) node: u64,
    pub(crate) data_dir: PathBuf,
    pub(crate) raft: Raft,
    pub(crate) shared: Arc<SharedState>,
    pub(crate) store: Store,
    pub(crate) channels: Arc<PeerChannels>,
    pub(crate) sealer: Arc<KeyringSealer>,
    pub(crate) clock_offsets: Arc<ClockOffsets>,
    pub(crate) leader_reads: LeaderReads,
    pub(crate) proposer: Proposer,
    pub(crate) freshness: Arc<FreshnessTracker>,
    pub(crate) peers: Arc<PeerDirectory>,
    pub(crate) reachability: Arc<Reachability>,
    pub(crate) catch_up: Arc<CatchUpTracker>,
    pub(crate) health_reports: HealthReports,
    /// Handles queries from other members.
    pub(crate) query_handler: std::sync::OnceLock<Arc<QueryHandler>>,
    pub(crate) log: LogStore,
    pub(crate) disk_monitor: Arc<DiskMonitor>,
    pub(crate) gate: Arc<PeerGate>,
    pub(crate) sync_thread: Arc<SyncThread>,
    pub(crate) env: SharedEnv,
    pub(crate) version: String,
    pub(crate) rejected_peers: Arc<RejectedPeerCounter>,
    pub(crate) quarantine: Arc<Quarantine>,
    /// The store handle for this node's own tasks; see [`crate::origin::InternalStore`].
    pub(crate) internal_store: Store,
    pub(crate) files: NodeFiles,
    /// `None` in a simulation, where peers have no certificates.
    pub(crate) credentials: Option<PeerCredentials>,
    pub(crate) certificate_lifetime_ms: u64,
    pub(crate) observer: Arc<dyn StateObserver>,
    /// Messages about peer addresses that have been logged, so that each is logged only once.
    pub(crate) logged_messages: parking_lot::Mutex<BTreeSet<String>>,
    /// For each node that failed a disk probe, the boot time until which its promotion is postponed.
    pub(crate) postponed_promotions: parking_lot::Mutex<BTreeMap<u64, std::time::Duration>>,
    /// The part of the log that is retained for backups.
    pub(crate) backup_retention: parking_lot::Mutex<Option<crate::backup::BackupLogRetention>>,
    /// Whether `backup_retention` has been set since this node started. Until then, backups may need any entry.
    pub(crate) is_backup_retention_known: std::sync::atomic::AtomicBool,
    /// The latest compaction that an operator has requested.
    pub(crate) manual_compaction: CompactionTracker,
    /// The cluster key that this node last generated for a rotation, and when.
    pub(crate) new_key: parking_lot::Mutex<Option<(ClusterKeyId, tokio::time::Instant)>>,
    /// Serialises membership and leadership changes, and the rotation steps on which they depend.
    pub(crate) change_lock: tokio::sync::Mutex<()>,
    pub(crate) tasks: TrackedTasks,
    /// The highest vote that this node has granted to others since it started.
    #[cfg(feature = "simulation")]
    pub(crate) granted_vote: parking_lot::Mutex<Option<crate::types::Vote>>,
}

impl Cluster {
    pub(crate) fn data_dir(&self) -> &Path {
        &self.data_dir
    }

    pub(crate) fn cluster_id(&self) -> &str {
        &self.id_text
    }

    /// Returns the ID of the last entry that this member has, in its log or in a snapshot. It is never below the last
    /// applied entry, although the log ends earlier between a snapshot installation and the purge that follows it.
    pub(crate) fn last_stored_log_id(&self) -> Option<LogId> {
        let installed = self.shared.installed_snapshot.lock().filter(|_| !Mutant::InstalledForgotten.is_active());
        self.log.last_log_id().max(installed)
    }

    /// Takes the lock for changes of membership or leadership. The background tasks hold it briefly after a node has
    /// joined.
    pub(crate) async fn lock_changes(&self) -> Result<tokio::sync::MutexGuard<'_, ()>, ClusterError> {
        tokio::time::timeout(CHANGE_LOCK_TIMEOUT, self.change_lock.lock()).await.map_err(|_| ClusterError::Busy)
    }

    /// Returns whether this node has clock readings from a majority of the voters.
    pub(crate) fn has_clock_quorum(&self) -> bool {
        self.clock_offsets.median(self.node, &self.voters()).is_some()
    }

    /// Returns the wall-clock time, corrected to the voters' median if this node's clock is clearly off. All nodes
    /// would reject a certificate issued with a wrong clock.
    pub(crate) fn corrected_wall_time(&self) -> Timestamp {
        let skew = self.clock_offsets.skew_ms(self.node, &self.voters()).unwrap_or_default();
        let wall = self.env.wall_ms();
        let time =
            if skew.abs() > raft_store_core::health::MAX_CLOCK_OFFSET_MS { wall.saturating_sub(skew) } else { wall };
        Timestamp(u64::try_from(time).unwrap_or_default())
    }

    /// If the node is sealed, checks whether its cluster key has been installed.
    pub(crate) fn try_unseal(&self) {
        if self.sealer.is_sealed()
            && let Ok(view) = self.shared.view()
        {
            self.observer.on_state_changed(&view);
        }
    }

    /// Returns the members in this node's Raft membership.
    pub(crate) fn members(&self) -> Vec<(u64, PeerNode)> {
        let metrics = self.raft.server_metrics();
        let metrics = metrics.borrow_watched();
        metrics.membership_config.nodes().map(|(id, node)| (*id, node.clone())).collect()
    }

    pub(crate) fn voters(&self) -> Vec<u64> {
        self.raft.voter_ids().collect()
    }

    /// Returns the leader and its address, unless this node is the leader.
    pub(crate) fn remote_leader(&self) -> Option<(u64, PeerNode)> {
        let leader = self.raft.server_metrics().borrow_watched().current_leader?;
        let node = self.members().into_iter().find(|(id, _)| *id == leader)?;
        (leader != self.node).then_some(node)
    }

    pub(crate) fn client(&self, node: u64, address: &str) -> proto::peer_client::PeerClient<tonic::transport::Channel> {
        self.channels.client(node, address, ChannelPurpose::Calls)
    }
}

/// Converts another member's gRPC error status into an error.
pub(crate) fn status_to_error(status: &tonic::Status) -> ClusterError {
    match status.code() {
        tonic::Code::FailedPrecondition => ClusterError::Unsafe(status.message().to_owned()),
        tonic::Code::Aborted => ClusterError::Busy,
        _ => ClusterError::Store(raft_store_core::StoreError::Unavailable {
            retry_after: std::time::Duration::from_secs(1),
        }),
    }
}

/// Converts an error into the gRPC status that is sent to another member.
pub(crate) fn error_to_status(error: &ClusterError) -> tonic::Status {
    match error {
        ClusterError::Busy => tonic::Status::aborted(error.to_string()),
        ClusterError::Unsafe(reason) | ClusterError::ReducesFaultTolerance(reason) => {
            tonic::Status::failed_precondition(reason.clone())
        }
        ClusterError::MemberNotFound(_) => tonic::Status::not_found(error.to_string()),
        ClusterError::Store(raft_store_core::StoreError::OutcomeUnknown { .. }) => {
            tonic::Status::unknown(error.to_string())
        }
        ClusterError::Store(_) => tonic::Status::unavailable(error.to_string()),
    }
}
