//! The timeouts that depend on the distance between members (docs/internals/adr/0084).
//!
//! Voters are close to each other, and must notice a failure quickly. A learner may be 300 ms of round trip away, and
//! no quorum waits for it. A timeout is chosen each time it is used, so that it follows promotions and demotions.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use openraft::alias::WatchReceiverOf;
use openraft::async_runtime::WatchReceiver;
use openraft::metrics::RaftServerMetrics;
use raft_store_core::health::SILENCE_TIMEOUT;

use crate::limits::READ_REPLICA_MAX_QUORUM_AGE;
use crate::machine::Raft;
use crate::types::{StoredMembership, TypeConfig};

/// The timeouts of a node, or of a link between two nodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Timeouts {
    /// For the TCP and TLS handshakes, which take two round trips.
    pub(crate) connect: Duration,
    /// For a short call, such as a hello. It takes three round trips on a new connection.
    pub(crate) call: Duration,
    /// For the leader's response to a `ReadIndex`. It takes four round trips on a new connection.
    pub(crate) read_index: Duration,
    /// For a freshness probe.
    pub(crate) probe: Duration,
    /// How long an issuing read waits for a quorum before it falls back on the grace period, if there is one. A read
    /// takes up to two round trips, because it cannot share a `ReadIndex` that is already in flight.
    pub(crate) issuing_read: Duration,
    /// How long a linearizable read waits for a quorum.
    pub(crate) linearizable_read: Duration,
    /// A node reports that it is cut off when no quorum has responded for this long.
    pub(crate) cut_off: Duration,
}

impl Timeouts {
    /// A connection attempt ends sooner than an election. A new leader is elected within 1.5 s, so a leader change only
    /// delays a linearizable read; without a quorum, the read fails within two seconds.
    pub(crate) const VOTER: Self = Self {
        connect: Duration::from_millis(400),
        call: Duration::from_millis(800),
        read_index: Duration::from_millis(450),
        probe: Duration::from_millis(450),
        issuing_read: Duration::from_millis(300),
        linearizable_read: Duration::from_millis(1_900),
        cut_off: SILENCE_TIMEOUT,
    };

    /// These leave room for round trips of up to 500 ms. A linearizable read outlasts an election and the new leader's
    /// first connection, and still ends before a request's deadline.
    const LEARNER: Self = Self {
        connect: Duration::from_millis(1_500),
        call: Duration::from_secs(2),
        read_index: Duration::from_secs(2),
        probe: Duration::from_millis(2_500),
        issuing_read: Duration::from_secs(1),
        linearizable_read: Duration::from_secs(4),
        cut_off: READ_REPLICA_MAX_QUORUM_AGE,
    };

    /// Returns the timeouts of the link between two nodes.
    fn between(membership: &StoredMembership, one: u64, other: u64) -> Self {
        let has_learner = is_learner(membership, one) || (other != one && is_learner(membership, other));
        if has_learner { Self::LEARNER } else { Self::VOTER }
    }
}

/// Returns whether a node is a member without a vote: a read replica, or a node that waits to be promoted.
pub(crate) fn is_learner(membership: &StoredMembership, node: u64) -> bool {
    membership.get_node(&node).is_some() && !membership.voter_ids().any(|voter| voter == node)
}

type ServerMetrics = WatchReceiverOf<TypeConfig, RaftServerMetrics<TypeConfig>>;

/// Chooses timeouts by the current membership. Until Raft is running, they are those of a voter.
#[derive(Clone, Default)]
pub(crate) struct TimeoutSelector(Arc<OnceLock<ServerMetrics>>);

impl TimeoutSelector {
    /// Connects the selector to Raft, once that is running.
    pub(crate) fn set_raft(&self, raft: &Raft) {
        self.0.get_or_init(|| raft.server_metrics());
    }

    /// Returns the timeouts of this node's own reads.
    pub(crate) fn local(&self) -> Timeouts {
        self.select(None)
    }

    /// Returns the timeouts of the link to a peer.
    pub(crate) fn for_peer(&self, peer: u64) -> Timeouts {
        self.select(Some(peer))
    }

    fn select(&self, peer: Option<u64>) -> Timeouts {
        let Some(metrics) = self.0.get() else { return Timeouts::VOTER };
        let metrics = metrics.borrow_watched();
        Timeouts::between(&metrics.membership_config, metrics.id, peer.unwrap_or(metrics.id))
    }
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use raft_store_core::limits::DEFAULT_DEADLINE;

    use super::*;
    use crate::types::{Membership, PeerNode};

    #[test]
    fn only_links_of_a_learner_have_longer_timeouts() {
        let nodes: BTreeMap<u64, PeerNode> = (1..=3).map(|id| (id, PeerNode::default())).collect();
        let membership = StoredMembership::new(None, Membership::new(vec![BTreeSet::from([1, 2])], nodes).unwrap());
        for (one, other, expected) in [
            (1, 1, Timeouts::VOTER),
            (1, 2, Timeouts::VOTER),
            (1, 3, Timeouts::LEARNER),
            (3, 1, Timeouts::LEARNER),
            (3, 3, Timeouts::LEARNER),
            // Node 4 is not a member.
            (4, 1, Timeouts::VOTER),
        ] {
            assert_eq!(Timeouts::between(&membership, one, other), expected, "{one} to {other}");
        }
    }

    #[test]
    fn learner_timeouts_cover_their_round_trips() {
        let round_trip = Duration::from_millis(500);
        let timeouts = Timeouts::LEARNER;
        for (timeout, round_trips) in [
            (timeouts.connect, 2),
            (timeouts.call, 3),
            (timeouts.read_index, 4),
            (timeouts.probe, 4),
            (timeouts.issuing_read, 2),
        ] {
            assert!(timeout >= round_trip * round_trips, "{timeout:?} for {round_trips} round trips");
        }
        assert!(timeouts.linearizable_read < DEFAULT_DEADLINE);
    }
}
