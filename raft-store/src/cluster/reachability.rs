//! Detects a leader that can call the other members but that they cannot reach. Its heartbeats would keep them as
//! followers indefinitely, while their reads and writes never arrive. Followers report this in their heartbeat
//! responses, and the leader steps down. The next leader may not reach it either, so the old leader asks who the leader
//! is.

use std::collections::BTreeMap;
use std::time::Duration;

use openraft::async_runtime::WatchReceiver;
use openraft::raft::AppendEntriesRequest;
use parking_lot::Mutex;
use raft_store_core::health::MISSED_CALLS_THRESHOLD;

use super::Cluster;
use crate::convert::{vote_from_proto, vote_to_proto};
use crate::proto;
use crate::types::Vote;

/// How long a follower's complaint stays valid.
const UNREACHABLE_REPORT_TTL: Duration = Duration::from_secs(1);

/// Whether a member responded to a call.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum CallOutcome {
    Responded,
    Missed,
}

/// Consecutive calls that a member did not respond to.
struct MissedCalls {
    count: u32,
    /// When the first and the last of them were sent, in boot time.
    first_sent_at: Duration,
    last_sent_at: Duration,
}

/// This node's view of the connectivity between itself and the other members.
#[derive(Default)]
pub(crate) struct Reachability {
    /// The consecutive calls that each member did not respond to.
    missed_calls: Mutex<BTreeMap<u64, MissedCalls>>,
    /// When each follower last reported that it cannot reach this leader, in boot time.
    unreachable_reports: Mutex<BTreeMap<u64, Duration>>,
}

impl Reachability {
    /// Records whether a member responded to the call that was sent at the boot time `sent`.
    pub(super) fn record_call(&self, node: u64, sent: Duration, outcome: CallOutcome) {
        let mut missed = self.missed_calls.lock();
        if outcome == CallOutcome::Responded {
            missed.remove(&node);
        } else {
            let calls = missed.entry(node).or_insert(MissedCalls { count: 0, first_sent_at: sent, last_sent_at: sent });
            calls.count = calls.count.saturating_add(1);
            calls.last_sent_at = calls.last_sent_at.max(sent);
        }
    }

    /// Returns the number of calls that a member has missed since it last responded.
    fn missed_calls(&self, node: u64) -> u32 {
        self.missed_calls.lock().get(&node).map_or(0, |calls| calls.count)
    }

    /// Returns for how many seconds a member has not responded. Members are called once a second, but more often at
    /// startup and during a membership change, so at most one call per second counts.
    pub(crate) fn silent_seconds(&self, node: u64) -> u32 {
        self.missed_calls.lock().get(&node).map_or(0, |calls| {
            let rounded =
                (calls.last_sent_at.saturating_sub(calls.first_sent_at) + Duration::from_millis(500)).as_secs();
            calls.count.min(u32::try_from(rounded + 1).unwrap_or(u32::MAX))
        })
    }

    /// Returns whether a member has stopped responding to calls.
    pub(crate) fn is_unresponsive(&self, node: u64) -> bool {
        self.missed_calls(node) >= MISSED_CALLS_THRESHOLD
    }

    /// Records whether a follower's heartbeat response said that it cannot reach this leader.
    pub(crate) fn record_follower_report(&self, reporter: u64, now: Duration, is_unreachable: bool) {
        let mut complaints = self.unreachable_reports.lock();
        if is_unreachable {
            complaints.insert(reporter, now);
        } else if complaints.contains_key(&reporter) {
            complaints.remove(&reporter);
        }
    }

    /// Returns whether so many voters cannot reach this leader that the rest, including the leader, are not a quorum.
    fn is_unreachable_by_quorum(&self, voters: &[u64], now: Duration) -> bool {
        let complaints = self.unreachable_reports.lock();
        let has_complained = |voter: &&u64| {
            complaints.get(voter).is_some_and(|reported_at| now.saturating_sub(*reported_at) < UNREACHABLE_REPORT_TTL)
        };
        let complaining = voters.iter().filter(has_complained).count();
        complaining > 0 && voters.len() - complaining <= voters.len() / 2
    }
}

impl Cluster {
    /// Returns whether this leader should step down in favour of a reachable one.
    pub(crate) fn is_unreachable_leader(&self) -> bool {
        self.reachability.is_unreachable_by_quorum(&self.voters(), self.env.boot_time())
    }

    /// Asks the other voters for the leader while this node knows none. A leader announces itself, but may be unable to
    /// reach this node.
    pub(crate) async fn discover_leader(&self) {
        for member in self.voters().into_iter().filter(|member| *member != self.node) {
            if self.raft.metrics().borrow_watched().current_leader.is_some() {
                return;
            }
            self.query_leader(member).await;
        }
    }

    /// Asks a member who the leader is, and adopts its response.
    pub(crate) async fn query_leader(&self, member: u64) {
        let Some((_, peer)) = self.members().into_iter().find(|(id, _)| *id == member) else { return };
        // A pre-vote changes nothing, and its response contains the member's current vote.
        let empty_vote = Vote::new(0, self.node);
        let request = proto::VoteRequest { vote: Some(vote_to_proto(&empty_vote)), ..proto::VoteRequest::default() };
        let mut client = self.client(member, &peer.address);
        let timeout = self.channels.timeouts.for_peer(member).call;
        let Ok(Ok(response)) = tokio::time::timeout(timeout, client.pre_vote(request)).await else {
            return;
        };
        let Ok(vote) = vote_from_proto(response.into_inner().vote) else { return };
        // A committed vote identifies an elected leader, no matter which node reports it.
        if vote.committed && vote.leader_id.node_id != self.node && vote > self.raft.metrics().borrow_watched().vote {
            let heartbeat = AppendEntriesRequest { vote, prev_log_id: None, entries: Vec::new(), leader_commit: None };
            drop(self.raft.append_entries(heartbeat).await);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::CallOutcome::{Missed, Responded};
    use super::*;

    #[test]
    fn leader_is_unreachable_when_the_voters_that_reach_it_are_no_quorum() {
        let now = Duration::from_secs(100);
        let is_unreachable = |voters: &[u64], reporters: &[u64]| {
            let reach = Reachability::default();
            let cannot_reach_leader = true;
            for reporter in reporters {
                reach.record_follower_report(*reporter, now, cannot_reach_leader);
            }
            let is_unreachable_later = reach.is_unreachable_by_quorum(voters, now + UNREACHABLE_REPORT_TTL);
            assert!(!is_unreachable_later, "there is no recent report of unreachability");
            reach.is_unreachable_by_quorum(voters, now)
        };
        assert!(!is_unreachable(&[1], &[]) && !is_unreachable(&[1, 2, 3], &[]));
        assert!(is_unreachable(&[1, 2], &[2]));
        assert!(!is_unreachable(&[1, 2, 3], &[2]) && is_unreachable(&[1, 2, 3], &[2, 3]));
        assert!(!is_unreachable(&[1, 2, 3, 4, 5], &[2, 3]) && is_unreachable(&[1, 2, 3, 4, 5], &[2, 3, 4]));
        assert!(!is_unreachable(&[1, 2, 3], &[2, 7]), "node 7 is not a voter");
    }

    #[test]
    fn frequent_calls_do_not_lengthen_the_reported_silence() {
        for (interval_ms, calls) in [(1000, 5), (999, 5), (1001, 5), (100, 41)] {
            let reach = Reachability::default();
            for call in 0..calls {
                reach.record_call(2, Duration::from_millis(60_000 + call * interval_ms), Missed);
            }
            assert_eq!(reach.silent_seconds(2), 5, "a call every {interval_ms} ms");
            reach.record_call(2, Duration::from_secs(65), Responded);
            assert_eq!(reach.silent_seconds(2), 0);
        }
    }

    #[test]
    fn member_is_unresponsive_after_consecutive_missed_calls() {
        let reach = Reachability::default();
        for outcome in [Missed, Missed, Responded, Missed, Missed] {
            reach.record_call(2, Duration::ZERO, outcome);
            assert!(!reach.is_unresponsive(2));
        }
        reach.record_call(2, Duration::ZERO, Missed);
        assert!(reach.is_unresponsive(2) && !reach.is_unresponsive(3));
    }
}
