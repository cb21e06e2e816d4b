//! Detects a leader that can call the other members but that they cannot reach. Its heartbeats would keep them as
//! followers indefinitely, while their reads and writes never arrive. Followers report this in their heartbeat
//! responses, and the leader steps down. The next leader may not reach it either, so the old leader asks who the leader
//! is.

use std::collections::BTreeMap;
use std::time::Duration;

use openraft::async_runtime::WatchReceiver;
use openraft::raft::AppendEntriesRequest;
use parking_lot::Mutex;
use raft_store_core::health::MISSED_CALLS;

use super::Cluster;
use crate::convert::{vote_from, vote_to};
use crate::proto;
use crate::types::Vote;

/// How long to wait for a member to report the leader.
const SAYS: Duration = Duration::from_millis(800);
/// How long a follower's complaint stays valid.
const FRESH: Duration = Duration::from_secs(1);

/// Consecutive calls that a member did not respond to.
struct MissedCalls {
    count: u32,
    /// When the first and the last of them were sent, in boot time.
    first: Duration,
    last: Duration,
}

/// This node's view of the connectivity between itself and the other members.
#[derive(Default)]
pub(crate) struct Reach {
    /// The consecutive calls that each member did not respond to.
    missed: Mutex<BTreeMap<u64, MissedCalls>>,
    /// When each follower last reported that it cannot reach this leader, in boot time.
    complaints: Mutex<BTreeMap<u64, Duration>>,
}

impl Reach {
    /// Records whether a member responded to the call that was sent at the boot time `sent`.
    pub(crate) fn called(&self, node: u64, sent: Duration, answered: bool) {
        let mut missed = self.missed.lock();
        if answered {
            missed.remove(&node);
        } else {
            let calls = missed.entry(node).or_insert(MissedCalls { count: 0, first: sent, last: sent });
            calls.count = calls.count.saturating_add(1);
            calls.last = calls.last.max(sent);
        }
    }

    /// Returns the number of calls that a member has missed since it last responded.
    fn missed(&self, node: u64) -> u32 {
        self.missed.lock().get(&node).map_or(0, |calls| calls.count)
    }

    /// Returns for how many seconds a member has not responded. Members are called once a second, but more often at
    /// startup and during a membership change, so at most one call per second counts.
    pub(crate) fn silent_seconds(&self, node: u64) -> u32 {
        self.missed.lock().get(&node).map_or(0, |calls| {
            let rounded = (calls.last.saturating_sub(calls.first) + Duration::from_millis(500)).as_secs();
            calls.count.min(u32::try_from(rounded + 1).unwrap_or(u32::MAX))
        })
    }

    /// Returns whether a member has stopped responding to calls.
    pub(crate) fn misses(&self, node: u64) -> bool {
        self.missed(node) >= MISSED_CALLS
    }

    /// Records whether a follower's heartbeat response said that it cannot reach this leader.
    pub(crate) fn told(&self, by: u64, now: Duration, unreached: bool) {
        let mut complaints = self.complaints.lock();
        if unreached {
            complaints.insert(by, now);
        } else if complaints.contains_key(&by) {
            complaints.remove(&by);
        }
    }

    /// Returns whether so many voters cannot reach this leader that the rest, including the leader, are not a quorum.
    fn serves_no_quorum(&self, voters: &[u64], now: Duration) -> bool {
        let complaints = self.complaints.lock();
        let complains = |voter: &&u64| complaints.get(voter).is_some_and(|at| now.saturating_sub(*at) < FRESH);
        let complaining = voters.iter().filter(complains).count();
        complaining > 0 && voters.len() - complaining <= voters.len() / 2
    }
}

impl Cluster {
    /// Returns whether this leader should step down in favour of a reachable one.
    pub(crate) fn is_unreached(&self) -> bool {
        self.reach.serves_no_quorum(&self.voters(), self.env.boot())
    }

    /// Asks the other voters for the leader while this node knows none. A leader announces itself, but may be unable to
    /// reach this node.
    pub(crate) async fn learn_leader(&self) {
        for member in self.voters().into_iter().filter(|member| *member != self.node) {
            if self.raft.metrics().borrow_watched().current_leader.is_some() {
                return;
            }
            self.ask_who_leads(member).await;
        }
    }

    /// Asks a member who the leader is, and adopts its response.
    pub(crate) async fn ask_who_leads(&self, member: u64) {
        let Some((_, peer)) = self.members().into_iter().find(|(id, _)| *id == member) else { return };
        // A pre-vote changes nothing, and its response contains the member's current vote.
        let nobody = Vote::new(0, self.node);
        let request = proto::VoteRequest { vote: Some(vote_to(&nobody)), ..proto::VoteRequest::default() };
        let mut client = self.client(member, &peer.address);
        let Ok(Ok(answer)) = tokio::time::timeout(SAYS, client.pre_vote(request)).await else { return };
        let Ok(vote) = vote_from(answer.into_inner().vote) else { return };
        // A committed vote identifies an elected leader, no matter which node reports it.
        if vote.committed && vote.leader_id.node_id != self.node && vote > self.raft.metrics().borrow_watched().vote {
            let word = AppendEntriesRequest { vote, prev_log_id: None, entries: Vec::new(), leader_commit: None };
            drop(self.raft.append_entries(word).await);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_leader_is_unreached_when_those_who_reach_it_are_no_quorum() {
        let now = Duration::from_secs(100);
        let unreached = |voters: &[u64], by: &[u64]| {
            let reach = Reach::default();
            for by in by {
                reach.told(*by, now, true);
            }
            let later = reach.serves_no_quorum(voters, now + FRESH);
            assert!(!later, "nobody has said it lately");
            reach.serves_no_quorum(voters, now)
        };
        assert!(!unreached(&[1], &[]) && !unreached(&[1, 2, 3], &[]));
        assert!(unreached(&[1, 2], &[2]));
        assert!(!unreached(&[1, 2, 3], &[2]) && unreached(&[1, 2, 3], &[2, 3]));
        assert!(!unreached(&[1, 2, 3, 4, 5], &[2, 3]) && unreached(&[1, 2, 3, 4, 5], &[2, 3, 4]));
        assert!(!unreached(&[1, 2, 3], &[2, 7]), "7 has no vote");
    }

    #[test]
    fn frequent_calls_do_not_lengthen_the_reported_silence() {
        for (interval_ms, calls) in [(1000, 5), (999, 5), (1001, 5), (100, 41)] {
            let reach = Reach::default();
            for call in 0..calls {
                reach.called(2, Duration::from_millis(60_000 + call * interval_ms), false);
            }
            assert_eq!(reach.silent_seconds(2), 5, "a call every {interval_ms} ms");
            reach.called(2, Duration::from_secs(65), true);
            assert_eq!(reach.silent_seconds(2), 0);
        }
    }

    #[test]
    fn a_member_is_missed_after_some_calls_in_a_row() {
        let reach = Reach::default();
        for answered in [false, false, true, false, false] {
            reach.called(2, Duration::ZERO, answered);
            assert!(!reach.misses(2));
        }
        reach.called(2, Duration::ZERO, false);
        assert!(reach.misses(2) && !reach.misses(3));
    }
}
