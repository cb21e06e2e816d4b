//! The type configuration for openraft. These types never leave this crate, and are never written to disk or the
//! network with derived serde.

use std::collections::BTreeMap;
use std::fmt;

use bytes::Bytes;
use openraft::raft::responder::Responder;

/// An encoded, timestamped transaction.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Proposal(pub Bytes);

impl fmt::Display for Proposal {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "transaction of {} bytes", self.0.len())
    }
}

/// A member's peer address, as `host:port`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct PeerNode {
    /// The host and port.
    pub address: String,
}

impl fmt::Display for PeerNode {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.address)
    }
}

/// The phase of an election that a vote request belongs to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ElectionPhase {
    /// The candidate asks whether it would get the vote. This changes nothing.
    PreVote,
    /// The candidate asks for the vote.
    Vote,
}

/// The state machine's response to openraft, which is empty. The origin learns an outcome by applying the entry itself.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct ApplyResponse;

impl fmt::Display for ApplyResponse {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("applied")
    }
}

/// Reports the result of a proposal through a callback, so that no task has to wait for it.
pub(crate) struct CallbackResponder<T>(Box<dyn FnOnce(T) + Send>);

impl<T> CallbackResponder<T> {
    /// Creates a responder that calls `f` once. It runs on openraft's own task, so it must not block.
    pub(crate) fn new(f: impl FnOnce(T) + Send + 'static) -> Self {
        Self(Box::new(f))
    }
}

impl<T: Send + 'static> Responder<TypeConfig, T> for CallbackResponder<T> {
    fn on_complete(self, result: T) {
        (self.0)(result);
    }
}

#[cfg(not(feature = "simulation"))]
pub(crate) type Runtime = openraft::impls::TokioRuntime;
#[cfg(feature = "simulation")]
pub(crate) type Runtime = crate::simulation::SeededRuntime;

/// The store's type configuration for openraft.
#[derive(Debug, Clone, Copy, Default, Eq, PartialEq, Ord, PartialOrd)]
pub(crate) struct TypeConfig {}

impl openraft::RaftTypeConfig for TypeConfig {
    type D = Proposal;
    type R = ApplyResponse;
    type NodeId = u64;
    type Node = PeerNode;
    type Term = u64;
    type LeaderId = openraft::impls::leader_id_adv::LeaderId<u64, u64>;
    type Vote = openraft::impls::Vote<Self::LeaderId>;
    type Membership = Membership;
    type MembershipEdit = openraft::ChangeMembers<u64, PeerNode>;
    type Payload = openraft::EntryPayload<Proposal, Membership>;
    type Entry = openraft::Entry<Self::LeaderId, Self::Payload>;
    type Responder<T>
        = CallbackResponder<T>
    where
        T: openraft::OptionalSend + 'static;
    type Batch<T>
        = openraft::impls::InlineBatch<T>
    where
        T: openraft::OptionalSend + 'static;
    type AsyncRuntime = Runtime;
    type ErrorSource = openraft::impls::BoxedErrorSource;
}

pub(crate) use openraft::alias::{LeaderIdOf, LogIdOf, SnapshotMetaOf, StoredMembershipOf, VoteOf};

pub(crate) type LeaderId = LeaderIdOf<TypeConfig>;
pub(crate) type LogId = LogIdOf<TypeConfig>;
pub(crate) type Vote = VoteOf<TypeConfig>;
pub(crate) type StoredMembership = StoredMembershipOf<TypeConfig>;
pub(crate) type Membership = openraft::Membership<u64, PeerNode>;
pub(crate) type Entry = <TypeConfig as openraft::RaftTypeConfig>::Entry;
pub(crate) type SnapshotMeta = SnapshotMetaOf<TypeConfig>;

/// Returns all members, including those whose removal is not committed yet and can still be undone.
pub(crate) fn members_until_removal(metrics: &openraft::RaftMetrics<TypeConfig>) -> BTreeMap<u64, &PeerNode> {
    let nodes = metrics.committed_membership_config.nodes().chain(metrics.membership_config.nodes());
    nodes.map(|(id, node)| (*id, node)).collect()
}
