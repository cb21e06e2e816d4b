//! Cluster management: membership, admission of new nodes, and leadership.

mod admit;
mod ask;
mod catching_up;
mod control;
mod disk_probe;
mod files;
mod handover;
mod health;
mod join_error;
mod moved;
mod nodes;
mod peer_status;
mod peers;
mod reach;
mod remove;
mod roles;
mod rotate;
mod transfer;
mod upgrade;

pub(crate) use admit::ask_to_join;
pub(crate) use catching_up::{CatchingUp, LogRetention, MOST_BYTES};
pub(crate) use files::NodeFiles;
pub(crate) use handover::SYNC_STALL;
pub(crate) use health::Reports;
pub(crate) use join_error::JoinRefused;
#[cfg(feature = "simulation")]
pub(crate) use nodes::allocate;
pub(crate) use nodes::{NodeState, Nodes, all_nodes, first_node, leave_only, removed_nodes, settle};
pub(crate) use peer_status::Peers;
pub(crate) use reach::Reach;

use openraft::async_runtime::WatchReceiver;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use raft_store_core::cluster::{Answerer, ClusterError};
use raft_store_core::{Mutant, Store, Timestamp};

use crate::agreement::Quarantine;
use crate::disk::{DiskMonitor, LogStore, SyncThread};
use crate::env::SharedEnv;
use crate::machine::{Observer, Raft, Shared};
use crate::net::{Channels, Gate, Purpose, RefusedPeers};
use crate::origin::{Freshness, LeaderReads, Offsets, Proposer};
use crate::proto;
use crate::renewal::Credentials;
use crate::tasks::TrackedTasks;
use crate::trust::{ClusterId, ClusterKeyId, KeyringSealer};
use crate::types::{LogId, PeerNode};

/// How long an operator's change waits for a change in progress.
const CHANGE_WAIT: std::time::Duration = std::time::Duration::from_secs(5);

/// A node's handle on its cluster.
pub(crate) struct Cluster {
    pub(crate) id: ClusterId,
    pub(crate) id_text: String,
    pub(crate) node: u64,
    pub(crate) folder: PathBuf,
    pub(crate) raft: Raft,
    pub(crate) shared: Arc<Shared>,
    pub(crate) store: Store,
    pub(crate) channels: Arc<Channels>,
    pub(crate) sealer: Arc<KeyringSealer>,
    pub(crate) offsets: Arc<Offsets>,
    pub(crate) leader_reads: LeaderReads,
    pub(crate) proposer: Proposer,
    pub(crate) freshness: Arc<Freshness>,
    pub(crate) peers: Arc<Peers>,
    pub(crate) reach: Arc<Reach>,
    pub(crate) catching_up: Arc<CatchingUp>,
    pub(crate) reports: Reports,
    /// Handles queries from other members.
    pub(crate) answerer: std::sync::OnceLock<Arc<Answerer>>,
    pub(crate) log: LogStore,
    pub(crate) space: Arc<DiskMonitor>,
    pub(crate) gate: Arc<Gate>,
    pub(crate) sync: Arc<SyncThread>,
    pub(crate) env: SharedEnv,
    pub(crate) version: String,
    pub(crate) refused: Arc<RefusedPeers>,
    pub(crate) quarantine: Arc<Quarantine>,
    /// The store handle for this node's own tasks; see [`crate::origin::InternalStore`].
    pub(crate) inside: Store,
    pub(crate) files: NodeFiles,
    /// `None` in a simulation, where peers have no certificates.
    pub(crate) credentials: Option<Credentials>,
    pub(crate) certificate_life_ms: u64,
    pub(crate) observer: Arc<dyn Observer>,
    /// Messages about peer addresses that have been logged, so that each is logged only once.
    pub(crate) said: parking_lot::Mutex<BTreeSet<String>>,
    /// For each node that failed a disk probe, the boot time until which its promotion is postponed.
    pub(crate) postponed_promotions: parking_lot::Mutex<BTreeMap<u64, std::time::Duration>>,
    /// The part of the log that is retained for backups.
    pub(crate) keep_log: parking_lot::Mutex<Option<crate::backup::KeepLog>>,
    /// The cluster key that this node last generated for a rotation, and when.
    pub(crate) new_key: parking_lot::Mutex<Option<(ClusterKeyId, tokio::time::Instant)>>,
    /// Serialises membership and leadership changes.
    pub(crate) change: tokio::sync::Mutex<()>,
    pub(crate) tasks: TrackedTasks,
    /// The highest vote that this node has granted to others since it started.
    #[cfg(feature = "simulation")]
    pub(crate) answered: parking_lot::Mutex<Option<crate::types::Vote>>,
}

impl Cluster {
    pub(crate) fn folder(&self) -> &Path {
        &self.folder
    }

    pub(crate) fn cluster_id(&self) -> &str {
        &self.id_text
    }

    /// Returns the ID of the last entry that this member has, in its log or in a snapshot. It is never below the last
    /// applied entry, although the log ends earlier between a snapshot installation and the purge that follows it.
    pub(crate) fn last_held(&self) -> Option<LogId> {
        let installed = self.shared.installed.lock().filter(|_| !Mutant::InstalledForgotten.lives());
        self.log.last().max(installed)
    }

    /// Takes the lock for changes of membership or leadership. The background tasks hold it briefly after a node has
    /// joined.
    pub(crate) async fn changing(&self) -> Result<tokio::sync::MutexGuard<'_, ()>, ClusterError> {
        tokio::time::timeout(CHANGE_WAIT, self.change.lock()).await.map_err(|_| ClusterError::Busy)
    }

    /// Returns whether this node has clock readings from a majority of the voters.
    pub(crate) fn knows_the_time(&self) -> bool {
        self.offsets.median(self.node, &self.voters()).is_some()
    }

    /// Returns the wall-clock time, corrected to the voters' median if this node's clock is clearly off. All nodes
    /// would reject a certificate issued with a wrong clock.
    pub(crate) fn true_time(&self) -> Timestamp {
        let skew = self.offsets.skew_ms(self.node, &self.voters()).unwrap_or_default();
        let wall = self.env.wall_ms();
        let time = if skew.abs() > raft_store_core::health::CLOCK_OFF_MS { wall.saturating_sub(skew) } else { wall };
        Timestamp(u64::try_from(time).unwrap_or_default())
    }

    /// If the node is sealed, checks whether its cluster key has been installed.
    pub(crate) fn try_unseal(&self) {
        if self.sealer.is_sealed()
            && let Ok(view) = self.shared.view()
        {
            self.observer.changed(&view);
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
    pub(crate) fn other_leader(&self) -> Option<(u64, PeerNode)> {
        let leader = self.raft.server_metrics().borrow_watched().current_leader?;
        let node = self.members().into_iter().find(|(id, _)| *id == leader)?;
        (leader != self.node).then_some(node)
    }

    pub(crate) fn client(&self, node: u64, address: &str) -> proto::peer_client::PeerClient<tonic::transport::Channel> {
        self.channels.client(node, address, Purpose::Calls)
    }
}

/// Converts another member's gRPC error status into an error.
pub(crate) fn refused(status: &tonic::Status) -> ClusterError {
    match status.code() {
        tonic::Code::FailedPrecondition => ClusterError::Unsafe(status.message().to_owned()),
        tonic::Code::Aborted => ClusterError::Busy,
        _ => ClusterError::Store(raft_store_core::StoreError::NotDone { retry: std::time::Duration::from_secs(1) }),
    }
}

/// Converts an error into the gRPC status that is sent to another member.
pub(crate) fn status(error: &ClusterError) -> tonic::Status {
    match error {
        ClusterError::Busy => tonic::Status::aborted(error.to_string()),
        ClusterError::Unsafe(why) | ClusterError::TolerateLess(why) => tonic::Status::failed_precondition(why.clone()),
        ClusterError::NoSuchMember(_) => tonic::Status::not_found(error.to_string()),
        ClusterError::Store(raft_store_core::StoreError::Unknown { .. }) => tonic::Status::unknown(error.to_string()),
        ClusterError::Store(_) => tonic::Status::unavailable(error.to_string()),
    }
}
