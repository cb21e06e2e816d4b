//! Tracks the newest heartbeat that each peer has acknowledged, which is the only evidence of leadership that a read
//! accepts.
//!
//! A heartbeat stream carries one request at a time, so each response belongs to a known request. A response to an
//! append contains only a log ID, at which several requests may end (docs/internals/adr/0056).

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicU64, Ordering};

use tokio::sync::watch;

use crate::types::LeaderId;

/// A heartbeat's position in the order in which this node sends heartbeats, across all peers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct SequenceNumber(u64);

/// A heartbeat, as recorded before it is sent.
#[derive(Clone, Copy, Debug)]
pub(super) struct SentHeartbeat {
    number: SequenceNumber,
    leader: LeaderId,
}

/// The newest acknowledged heartbeat of each peer.
#[derive(Default)]
pub(crate) struct HeartbeatAcks {
    next: AtomicU64,
    newest: watch::Sender<BTreeMap<u64, SentHeartbeat>>,
}

impl HeartbeatAcks {
    /// Assigns a sequence number to a heartbeat of `leader`. Call this before the heartbeat is sent.
    pub(super) fn register(&self, leader: LeaderId) -> SentHeartbeat {
        SentHeartbeat { number: SequenceNumber(self.next.fetch_add(1, Ordering::SeqCst)), leader }
    }

    /// Records that `peer` knew no later leader when it received `heartbeat`.
    pub(super) fn acknowledge(&self, peer: u64, heartbeat: SentHeartbeat) {
        self.newest.send_modify(|newest| {
            if newest.get(&peer).is_none_or(|recorded| recorded.number < heartbeat.number) {
                newest.insert(peer, heartbeat);
            }
        });
    }

    /// Returns the sequence number of the next heartbeat. Heartbeats with this or a higher number are sent after this
    /// call.
    pub(crate) fn next_number(&self) -> SequenceNumber {
        SequenceNumber(self.next.load(Ordering::SeqCst))
    }

    /// Waits until a majority of each voter set has acknowledged a heartbeat of `leader` numbered `first` or higher.
    /// There are two sets during a membership change. The leader counts in each set in which it is a voter. There is no
    /// timeout.
    pub(crate) async fn wait_for_quorum(&self, leader: LeaderId, first: SequenceNumber, voter_sets: &[BTreeSet<u64>]) {
        let has_quorum = |newest: &BTreeMap<u64, SentHeartbeat>| {
            let has_confirmed = |voter: &&u64| {
                **voter == leader.node_id
                    || newest.get(voter).is_some_and(|acked| acked.leader == leader && acked.number >= first)
            };
            let has_majority = |voters: &BTreeSet<u64>| voters.iter().filter(has_confirmed).count() > voters.len() / 2;
            !voter_sets.is_empty() && voter_sets.iter().all(has_majority)
        };
        // This fails only when the sender is dropped, and `self` owns the sender.
        drop(self.newest.subscribe().wait_for(has_quorum).await);
    }
}

#[cfg(test)]
mod tests {
    use futures::FutureExt;
    use openraft::vote::RaftLeaderId;

    use super::*;

    type VoterSets = &'static [&'static [u64]];

    /// Returns node 1 as the leader of a term.
    fn leader(term: u64) -> LeaderId {
        LeaderId::new(term, 1)
    }

    fn is_confirmed(acks: &HeartbeatAcks, first: SequenceNumber, voter_sets: VoterSets) -> bool {
        let voter_sets: Vec<BTreeSet<u64>> = voter_sets.iter().map(|set| set.iter().copied().collect()).collect();
        acks.wait_for_quorum(leader(7), first, &voter_sets).now_or_never().is_some()
    }

    #[test]
    fn heartbeat_sent_before_the_read_never_confirms_it() {
        let acks = HeartbeatAcks::default();
        let earlier = acks.register(leader(7));
        let first = acks.next_number();
        acks.acknowledge(2, earlier);
        assert!(!is_confirmed(&acks, first, &[&[1, 2, 3]]));

        acks.acknowledge(2, acks.register(leader(7)));
        assert!(is_confirmed(&acks, first, &[&[1, 2, 3]]));
        acks.acknowledge(2, earlier);
        assert!(is_confirmed(&acks, first, &[&[1, 2, 3]]), "an older response replaced a newer one");
    }

    #[test]
    fn a_heartbeat_of_another_term_confirms_nothing() {
        for term in [6, 8] {
            let acks = HeartbeatAcks::default();
            let first = acks.next_number();
            acks.acknowledge(2, acks.register(leader(term)));
            assert!(!is_confirmed(&acks, first, &[&[1, 2, 3]]), "term {term}");
        }
    }

    #[test]
    fn every_set_of_voters_needs_a_majority() {
        let cases: [(VoterSets, &[u64], bool); 10] = [
            (&[&[1]], &[], true),
            (&[&[1, 2]], &[], false),
            (&[&[1, 2, 3, 4]], &[2], false),
            (&[&[1, 2, 3, 4, 5]], &[2, 5], true),
            // A learner does not count, nor does a leader that is no longer a voter.
            (&[&[1, 2, 3]], &[4], false),
            (&[&[2, 3, 4]], &[2], false),
            (&[&[2, 3, 4]], &[2, 3], true),
            (&[&[1, 2, 3], &[1, 4, 5]], &[2, 3], false),
            (&[&[1, 2, 3], &[1, 4, 5]], &[2, 4], true),
            (&[], &[2, 3], false),
        ];
        for (voter_sets, peers, expected) in cases {
            let acks = HeartbeatAcks::default();
            let first = acks.next_number();
            for peer in peers {
                acks.acknowledge(*peer, acks.register(leader(7)));
            }
            assert_eq!(is_confirmed(&acks, first, voter_sets), expected, "{peers:?} of {voter_sets:?}");
        }
    }
}
