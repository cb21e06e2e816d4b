//! Cluster administration: status types and operations. The replicated store implements them, and `api/protocols/admin`
//! exposes them over HTTP.

use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;

use zeroize::Zeroizing;

use crate::agreement::AgreementStatus;
use crate::health::ClusterHealth;
use crate::ids::{NodeId, Revision, Timestamp};
use crate::store::{BoxFuture, StoreError, StoreRequest};

/// The free-space state of a node's disk (docs/internals/store.md, rule 17).
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub enum DiskSpace {
    /// Free space is above both watermarks.
    #[default]
    Ample,
    /// Free space is below the soft watermark: writes that create records are rejected.
    Low,
    /// Free space is below the hard watermark: the node is not ready, does not lead, and has released its reserve.
    Exhausted,
}

impl DiskSpace {
    /// All states, from best to worst.
    pub const ALL: [Self; 3] = [Self::Ample, Self::Low, Self::Exhausted];

    /// Returns the state's one-word name.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Ample => "ample",
            Self::Low => "low",
            Self::Exhausted => "exhausted",
        }
    }
}

/// The status of a cluster member, as seen by one node.
#[derive(Clone, Debug, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts, each of which operators see by name")]
pub struct MemberStatus {
    /// The member's node ID.
    pub id: NodeId,
    /// The address of the member's peer listener.
    pub peer_address: String,
    /// Whether the member is a voter. False for a learner, and for a node whose promotion is not committed yet.
    pub voter: bool,
    /// Whether the member is a read replica, which has all data and serves every request but never votes.
    pub read_replica: bool,
    /// The member that this one was admitted to replace.
    pub replaces: Option<NodeId>,
    /// Whether the member is believed to be the leader.
    pub leader: bool,
    /// The last log index known to be replicated to the member. Known only on the leader.
    pub matched_index: Option<u64>,
    /// Time since the member last responded to the leader, in ms. Known only on the leader.
    pub last_ack_ms: Option<u64>,
    /// The number of consecutive calls from this node, one per second, that the member has not responded to. A member
    /// that responds to none can still be heard from through its own calls.
    pub missed_calls: u32,
    /// The disk state that the member reported; `None` if it has not been heard from recently.
    pub disk: Option<DiskSpace>,
    /// The highest cluster level that the member reported to support; `None` if it has not been heard from recently.
    pub supported_level: Option<u32>,
    /// The software version that the member reported; `None` if it has not been heard from recently.
    pub version: Option<String>,
    /// Whether this node rejects the member because it has lost data that it once had. It must rejoin the cluster.
    pub lost_data: bool,
}

/// How far the cluster level can be raised (docs/internals/store.md, rule 20).
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct UpgradePlan {
    /// The current cluster level.
    pub level: u32,
    /// The highest level that every member supports; equal to `level` while there is a blocker.
    pub reachable_level: u32,
    /// The highest level that the responding node supports.
    pub supported_level: u32,
    /// The reasons the level cannot be raised to `newest`, with the remedy: one sentence per node.
    pub blockers: Vec<String>,
}

/// One node's view of certificates and keys.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct TrustStatus {
    /// When the node's peer certificate expires, in ms since the Unix epoch.
    pub certificate_expires_at: Timestamp,
    /// The incarnation of the state. It increases with each recovery from a lost quorum and with each restore.
    pub incarnation: u64,
    /// Rotations in progress.
    pub rotations: Vec<RotationStatus>,
}

/// A rotation of the cluster key or the CA that is in progress.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RotationStatus {
    /// The name of the key or CA being rotated.
    pub subject: String,
    /// The step that every node must complete now.
    pub stage: String,
    /// When the rotation started, in cluster time.
    pub started_at: Timestamp,
    /// The nodes that have not completed the step.
    pub waiting_for: Vec<NodeId>,
}

/// The status of the cluster, as seen by one node.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ClusterStatus {
    /// The cluster's permanent UUID.
    pub cluster_id: String,
    /// The responding node.
    pub node: NodeId,
    /// The node's Raft state: `leader`, `follower`, `candidate` or `learner`.
    pub state: String,
    /// The node's current term.
    pub term: u64,
    /// The leader, if known.
    pub leader: Option<NodeId>,
    /// The last index in the node's log.
    pub last_log_index: u64,
    /// The last applied index.
    pub applied_index: u64,
    /// The index up to which the log has been purged.
    pub purged_index: u64,
    /// The index of the latest snapshot.
    pub snapshot_index: u64,
    /// Cluster level.
    pub level: u32,
    /// Cluster time.
    pub clock: Timestamp,
    /// Whether the node lacks the cluster key.
    pub sealed: bool,
    /// Whether an operator has confirmed that the recovery bundle is stored safely.
    pub custody_confirmed: bool,
    /// Certificates and keys.
    pub trust: TrustStatus,
    /// Software version.
    pub version: String,
    /// The free-space state of the node's disk.
    pub disk: DiskSpace,
    /// Free bytes on the disk, excluding the reserve.
    pub disk_free: u64,
    /// The fatal error that took the node out of service, if any.
    pub fatal_error: Option<String>,
    /// All members.
    pub members: Vec<MemberStatus>,
    /// The health of the whole cluster.
    pub health: ClusterHealth,
}

/// The role of a joining node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct JoinOptions {
    /// Whether the node joins as a read replica, which never votes.
    pub read_replica: bool,
    /// The member that the node replaces. That member stays in the cluster until it is removed.
    pub replaces: Option<NodeId>,
}

/// A newly issued token that lets one node join. It is shown only once.
#[derive(Clone, PartialEq, Eq)]
pub struct IssuedJoinToken {
    /// The token to start the new node with.
    pub token: String,
    /// When the token expires, in cluster time.
    pub expires_at: Timestamp,
}

/// The state of a removed member's data and keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MemberData {
    /// They are known to be destroyed.
    Destroyed,
    /// They may still exist, so the cluster key and the CA must be rotated.
    MayExist,
}

/// An error from a cluster operation.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ClusterError {
    /// There is no such member.
    #[error("node {0} is not a cluster member")]
    MemberNotFound(NodeId),
    /// The operation would leave no quorum, or no quorum that is caught up.
    #[error("{0}")]
    Unsafe(String),
    /// The remaining voters would tolerate fewer failures than the current ones. The operator can override this.
    #[error("{0}")]
    ReducesFaultTolerance(String),
    /// Another membership change is in progress.
    #[error("another membership change is in progress")]
    Busy,
    /// The store returned a [`StoreError`].
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// The [`RejectedPeer::kind`] of nodes that belong to another cluster.
pub const OTHER_CLUSTER: &str = "other_cluster";

/// Peers that were rejected for the same reason.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RejectedPeer {
    /// The reason for the rejection.
    pub kind: &'static str,
    /// The peer's IP address, if known.
    pub ip: Option<IpAddr>,
    /// The number of rejections.
    pub count: u64,
}

/// The state of one member's compaction.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CompactionState {
    /// The compaction is in progress.
    Running,
    /// The data directory no longer holds the deleted data.
    Done,
    /// The compaction has finished, but deleted data may remain where it cannot be removed now.
    Incomplete,
    /// The compaction stopped early.
    Failed,
    /// The member did not respond.
    Unreachable,
    /// The member's version cannot compact.
    Unsupported,
}

impl CompactionState {
    /// Returns the state's one-word name.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Running => "running",
            Self::Done => "done",
            Self::Incomplete => "incomplete",
            Self::Failed => "failed",
            Self::Unreachable => "unreachable",
            Self::Unsupported => "unsupported",
        }
    }
}

/// The progress or result of one member's compaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CompactionStatus {
    /// The state of the compaction.
    pub state: CompactionState,
    /// The current step, or why deleted data may remain. Empty once the compaction is done.
    pub message: String,
    /// The size of the member's database and snapshots at the start, once it is known.
    pub bytes_before: Option<u64>,
    /// The size of the member's database and snapshots at the end, once it is known.
    pub bytes_after: Option<u64>,
}

impl CompactionStatus {
    /// Creates a status without sizes.
    #[must_use]
    pub fn new(state: CompactionState, message: &str) -> Self {
        Self { state, message: message.to_owned(), bytes_before: None, bytes_after: None }
    }
}

/// Handles application-level queries from other members. Returns `None` if it has no information.
pub type QueryHandler = dyn Fn(&str) -> Option<String> + Send + Sync;

/// Operations on the cluster. Each can be called on any member; the leader carries it out.
pub trait ClusterControl: Send + Sync {
    /// Returns the cluster status as seen by this node. Never waits for other nodes.
    fn status(&self) -> ClusterStatus;
    /// Creates a single-use join token. Returns once the token is durable on a quorum.
    fn create_join_token<'a>(
        &'a self,
        cx: &'a StoreRequest,
        lifetime: Duration,
        join_options: JoinOptions,
    ) -> BoxFuture<'a, Result<IssuedJoinToken, ClusterError>>;
    /// Promotes a read replica to a voter, which takes effect once it has caught up. Returns whether it is already a
    /// voter.
    fn promote<'a>(&'a self, _: &'a StoreRequest, node: NodeId) -> BoxFuture<'a, Result<bool, ClusterError>> {
        Box::pin(async move { Err(ClusterError::MemberNotFound(node)) })
    }
    /// Demotes a voter to a read replica. Returns once it no longer votes. The flag forces the demotion even if the
    /// remaining voters tolerate fewer failures.
    fn demote<'a>(&'a self, _: &'a StoreRequest, node: NodeId, _: bool) -> BoxFuture<'a, Result<(), ClusterError>> {
        Box::pin(async move { Err(ClusterError::MemberNotFound(node)) })
    }
    /// Removes a member. Returns once the new membership is committed. Unless the member's data and keys are known to
    /// be destroyed, this also starts rotations of the cluster key and the CA, and returns the new recovery bundle.
    fn remove<'a>(
        &'a self,
        cx: &'a StoreRequest,
        node: NodeId,
        member_data: MemberData,
    ) -> BoxFuture<'a, Result<Option<Zeroizing<String>>, ClusterError>>;
    /// Starts a rotation of the cluster key and returns the new recovery bundle, which is available only this once. The
    /// rotation continues in the background.
    fn rotate_key<'a>(&'a self, cx: &'a StoreRequest) -> BoxFuture<'a, Result<Zeroizing<String>, ClusterError>>;
    /// Starts a rotation of the CA and returns the new recovery bundle, which is available only this once. The rotation
    /// continues in the background.
    fn rotate_ca<'a>(&'a self, cx: &'a StoreRequest) -> BoxFuture<'a, Result<Zeroizing<String>, ClusterError>>;
    /// Stops rotations from waiting for unresponsive nodes, and returns those nodes. They cannot return with their
    /// current state.
    fn finish_rotation<'a>(&'a self, cx: &'a StoreRequest) -> BoxFuture<'a, Result<Vec<NodeId>, ClusterError>>;
    /// Records that the recovery bundle is stored safely. Returns `false` if that was already recorded.
    fn confirm_custody<'a>(&'a self, cx: &'a StoreRequest) -> BoxFuture<'a, Result<bool, ClusterError>>;
    /// Returns how far the cluster level can be raised. Never waits for other nodes.
    fn upgrade_plan(&self) -> UpgradePlan {
        UpgradePlan::default()
    }
    /// Irreversibly raises the cluster level to the highest that every member supports. Returns the resulting level.
    fn raise_level<'a>(&'a self, _: &'a StoreRequest) -> BoxFuture<'a, Result<u32, ClusterError>> {
        Box::pin(async { Err(ClusterError::Unsafe("cannot raise the cluster level: there is no cluster".to_owned())) })
    }
    /// Transfers leadership to a voter (`None`: the most up-to-date one). Returns once that voter is the leader.
    fn transfer_leadership<'a>(
        &'a self,
        cx: &'a StoreRequest,
        to: Option<NodeId>,
    ) -> BoxFuture<'a, Result<NodeId, ClusterError>>;
    /// Returns this node's view of the agreement between replicas. Never waits for other nodes.
    fn agreement(&self) -> AgreementStatus {
        AgreementStatus::default()
    }
    /// Returns the peers rejected at this node's peer port since the last call.
    fn take_rejected_peers(&self) -> Vec<RejectedPeer> {
        Vec::new()
    }
    /// Sets the handler for queries from other members. Only the first call has an effect.
    fn set_query_handler(&self, _: Arc<QueryHandler>) {}
    /// Queries every member, including this node, and returns the responses of those that have information. Waits at
    /// most one second for a voter, and two if either node is a learner.
    fn query_members<'a>(&'a self, _: &'a str) -> BoxFuture<'a, Vec<(NodeId, String)>> {
        Box::pin(async { Vec::new() })
    }
    /// Asks every replica to hash its state, and returns the log index at which they do so. Does not wait for the
    /// hashes.
    fn verify<'a>(&'a self, _: &'a StoreRequest) -> BoxFuture<'a, Result<Revision, ClusterError>> {
        Box::pin(async { Err(ClusterError::Unsafe("there are no replicas to compare".to_owned())) })
    }
    /// Returns a new log index for [`compact_member`](Self::compact_member), above everything committed so far.
    fn prepare_compaction<'a>(&'a self, _: &'a StoreRequest) -> BoxFuture<'a, Result<Revision, ClusterError>> {
        Box::pin(async { Err(ClusterError::Unsafe("there is no data directory to compact".to_owned())) })
    }
    /// Makes a member remove from its data directory everything that was deleted before a log index, and returns its
    /// progress within two seconds. Repeat the call with the same index until the state is no longer
    /// [`CompactionState::Running`].
    fn compact_member(&self, node: NodeId, _: Revision) -> BoxFuture<'_, Result<CompactionStatus, ClusterError>> {
        Box::pin(async move { Err(ClusterError::MemberNotFound(node)) })
    }
}

/// A node's own fitness to serve, collected without waiting and without disk access.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts, each of which readiness shows by name")]
pub struct NodeHealth {
    /// Whether the node is a member of a cluster.
    pub initialised: bool,
    /// Whether the node has applied everything that was committed when it started.
    pub recovered: bool,
    /// The leader, if known.
    pub leader: Option<u64>,
    /// Time since this node sent its last successful `ReadIndex`; `None` if there has been none since startup. A quorum
    /// acknowledged the leader after that request was sent, however late the responses arrived.
    pub quorum_age: Option<Duration>,
    /// Whether the node is a member without a vote, such as a read replica. It may be far from the voters.
    pub is_learner: bool,
    /// The number of committed entries that are not applied yet.
    pub apply_lag: u64,
    /// Whether the node lacks the cluster key.
    pub sealed: bool,
    /// The offset of the node's clock from the voters' median, in ms; `None` while too few voters have reported their
    /// time.
    pub clock_offset_ms: Option<i64>,
    /// Whether storage works and Raft is running. Once false, it stays false until the process restarts.
    pub storage_ok: bool,
    /// Whether the oldest sync in progress is older than one second.
    pub fsync_stalled: bool,
    /// The reason the node is permanently quarantined: its state differs from the majority's, or cannot be read.
    pub quarantine_reason: Option<String>,
    /// The free-space state of the node's disk.
    pub disk: DiskSpace,
    /// The fatal error that took the node out of service, if any. The node does not recover until the process restarts.
    pub fatal_error: Option<String>,
}
