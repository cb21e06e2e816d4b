//! The cluster itself: who is in it, who may come in, who leads.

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

/// How long an operator's change waits for one that is under way.
const CHANGE_WAIT: std::time::Duration = std::time::Duration::from_secs(5);

/// What a node knows of its cluster.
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
    /// Answers other members' questions.
    pub(crate) answerer: std::sync::OnceLock<Arc<Answerer>>,
    pub(crate) log: LogStore,
    pub(crate) space: Arc<DiskMonitor>,
    pub(crate) gate: Arc<Gate>,
    pub(crate) sync: Arc<SyncThread>,
    pub(crate) env: SharedEnv,
    pub(crate) version: String,
    pub(crate) refused: Arc<RefusedPeers>,
    pub(crate) quarantine: Arc<Quarantine>,
    /// The store for this node's own tasks, see [`crate::origin::InternalStore`].
    pub(crate) inside: Store,
    pub(crate) files: NodeFiles,
    /// `None` in a simulation, where peers have no certificates.
    pub(crate) credentials: Option<Credentials>,
    pub(crate) certificate_life_ms: u64,
    pub(crate) observer: Arc<dyn Observer>,
    /// What was already logged about peer addresses: each message is logged once.
    pub(crate) said: parking_lot::Mutex<BTreeSet<String>>,
    /// Until when, in boot time, each node that failed a disk probe is not promoted.
    pub(crate) postponed_promotions: parking_lot::Mutex<BTreeMap<u64, std::time::Duration>>,
    /// What part of the log is kept for backups.
    pub(crate) keep_log: parking_lot::Mutex<Option<crate::backup::KeepLog>>,
    /// The cluster key that this node last made for a rotation, and when.
    pub(crate) new_key: parking_lot::Mutex<Option<(ClusterKeyId, tokio::time::Instant)>>,
    /// One change of membership or leadership at a time.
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

    /// The last entry that this member has, in its log or in a snapshot. Never less than what it has applied, although
    /// the log ends earlier between the installation of a snapshot and the purge that follows it.
    pub(crate) fn last_held(&self) -> Option<LogId> {
        let installed = self.shared.installed.lock().filter(|_| !Mutant::InstalledForgotten.lives());
        self.log.last().max(installed)
    }

    /// Takes the lock for changes of membership or leadership. The background tasks hold it briefly after a node has
    /// joined.
    pub(crate) async fn changing(&self) -> Result<tokio::sync::MutexGuard<'_, ()>, ClusterError> {
        tokio::time::timeout(CHANGE_WAIT, self.change.lock()).await.map_err(|_| ClusterError::Busy)
    }

    /// Whether this node has heard the clocks of a majority of the voters.
    pub(crate) fn knows_the_time(&self) -> bool {
        self.offsets.median(self.node, &self.voters()).is_some()
    }

    /// The wall clock, corrected to the voters' median if this node's clock is visibly off: all nodes would refuse a
    /// certificate that was made under a wrong clock.
    pub(crate) fn true_time(&self) -> Timestamp {
        let skew = self.offsets.skew_ms(self.node, &self.voters()).unwrap_or_default();
        let wall = self.env.wall_ms();
        let time = if skew.abs() > raft_store_core::health::CLOCK_OFF_MS { wall.saturating_sub(skew) } else { wall };
        Timestamp(u64::try_from(time).unwrap_or_default())
    }

    /// If the node is sealed, checks whether its cluster key has been put in place.
    pub(crate) fn try_unseal(&self) {
        if self.sealer.is_sealed()
            && let Ok(view) = self.shared.view()
        {
            self.observer.changed(&view);
        }
    }

    /// The members as openraft sees them here.
    pub(crate) fn members(&self) -> Vec<(u64, PeerNode)> {
        let metrics = self.raft.server_metrics();
        let metrics = metrics.borrow_watched();
        metrics.membership_config.nodes().map(|(id, node)| (*id, node.clone())).collect()
    }

    pub(crate) fn voters(&self) -> Vec<u64> {
        self.raft.voter_ids().collect()
    }

    /// The leader and its address, unless this node leads.
    pub(crate) fn other_leader(&self) -> Option<(u64, PeerNode)> {
        let leader = self.raft.server_metrics().borrow_watched().current_leader?;
        let node = self.members().into_iter().find(|(id, _)| *id == leader)?;
        (leader != self.node).then_some(node)
    }

    pub(crate) fn client(&self, node: u64, address: &str) -> proto::peer_client::PeerClient<tonic::transport::Channel> {
        self.channels.client(node, address, Purpose::Calls)
    }
}

/// Turns another member's refusal into an error.
pub(crate) fn refused(status: &tonic::Status) -> ClusterError {
    match status.code() {
        tonic::Code::FailedPrecondition => ClusterError::Unsafe(status.message().to_owned()),
        tonic::Code::Aborted => ClusterError::Busy,
        _ => ClusterError::Store(raft_store_core::StoreError::NotDone { retry: std::time::Duration::from_secs(1) }),
    }
}

/// Turns an error into the refusal that is sent to another member.
pub(crate) fn status(error: &ClusterError) -> tonic::Status {
    match error {
        ClusterError::Busy => tonic::Status::aborted(error.to_string()),
        ClusterError::Unsafe(why) | ClusterError::TolerateLess(why) => tonic::Status::failed_precondition(why.clone()),
        ClusterError::NoSuchMember(_) => tonic::Status::not_found(error.to_string()),
        ClusterError::Store(raft_store_core::StoreError::Unknown { .. }) => tonic::Status::unknown(error.to_string()),
        ClusterError::Store(_) => tonic::Status::unavailable(error.to_string()),
    }
}
