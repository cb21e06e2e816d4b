//! Raft safety, as far as it is observable from outside: terms never decrease, only one leader per term commits, and no
//! log is purged beyond its snapshot. Polls every node ten times a second, whatever faults it is subjected to.
//!
//! Two nodes may be elected in one term: openraft orders leaders by term and node ID, and a voter may switch to the
//! higher node as long as it has no entry from the lower one
//! (`docs/internals/adr/0017-simulation-runs-the-real-store.md`). The lower one then never commits.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use serde_json::Value;
use tokio::task::JoinSet;
use woad_tests::{AdminClient, Node};

use crate::invariant;
use crate::verdict::Violation;

const POLL_INTERVAL: Duration = Duration::from_millis(100);

#[derive(Debug, Default)]
struct RaftObservations {
    /// The highest term of each node, by node ID.
    terms: BTreeMap<u64, u64>,
    /// By term and node: the node's last log index when it was first seen as the leader. That entry is its own.
    index_at_election: BTreeMap<(u64, u64), u64>,
    /// For each term, the leader that committed an entry of its own.
    leaders: BTreeMap<u64, u64>,
    violations: Vec<Violation>,
}

impl RaftObservations {
    fn observe(&mut self, status: &Value) -> Option<()> {
        let status_number = |name: &str| status.get(name).and_then(Value::as_u64);
        let node = status_number("node")?;
        let term = status_number("term")?;
        if term == 0 && status_number("last_log")? == 0 {
            // The node is starting, and Raft has not reported its stored state yet.
            return None;
        }
        let state = status.get("state").and_then(Value::as_str).unwrap_or_default();
        let highest = self.terms.entry(node).or_default();
        if term < *highest {
            self.violations.push(Violation::new(
                invariant::RAFT_SAFETY,
                format!("the term of node {node} went from {highest} back to {term}"),
            ));
        }
        // When Raft stops because it cannot save a vote, it reports the term of that vote, which it never acted on.
        if state != "stopped" {
            *highest = term.max(*highest);
        }
        // A leader reports itself as the leader.
        if state == "leader" && status_number("leader") == Some(node) {
            let own_entry = *self.index_at_election.entry((term, node)).or_insert(status_number("last_log")?);
            if status_number("applied")? >= own_entry {
                let leader = *self.leaders.entry(term).or_insert(node);
                if leader != node {
                    self.violations.push(Violation::new(
                        invariant::RAFT_SAFETY,
                        format!("nodes {leader} and {node} both commit in term {term}"),
                    ));
                }
            }
        }
        let purged = status_number("purged")?;
        let snapshot = status_number("snapshot")?;
        if purged > snapshot {
            self.violations.push(Violation::new(
                invariant::RAFT_SAFETY,
                format!("node {node} purged its log up to {purged}, but its snapshot is at {snapshot}"),
            ));
        }
        Some(())
    }
}

/// Monitors the nodes' Raft state until it is dropped.
pub(crate) struct RaftMonitor {
    observations: Arc<Mutex<RaftObservations>>,
    _tasks: JoinSet<()>,
}

impl RaftMonitor {
    /// Starts monitoring the given nodes.
    pub(crate) fn start(nodes: &[Node]) -> Self {
        let observations: Arc<Mutex<RaftObservations>> = Arc::default();
        let mut tasks = JoinSet::new();
        for node in nodes {
            tasks.spawn(poll_status(node.admin.clone(), Arc::clone(&observations)));
        }
        Self { observations, _tasks: tasks }
    }

    /// Returns the violations found since the last call.
    pub(crate) fn take_violations(&self) -> Vec<Violation> {
        std::mem::take(&mut self.observations.lock().unwrap_or_else(PoisonError::into_inner).violations)
    }

    /// Resets the monitor for a new incarnation of the cluster, whose terms may start again.
    pub(crate) fn reset(&self) {
        *self.observations.lock().unwrap_or_else(PoisonError::into_inner) = RaftObservations::default();
    }

    /// Returns the highest term observed.
    pub(crate) fn highest_term(&self) -> u64 {
        self.observations
            .lock()
            .unwrap_or_else(PoisonError::into_inner)
            .terms
            .values()
            .copied()
            .max()
            .unwrap_or_default()
    }
}

async fn poll_status(admin: AdminClient, observations: Arc<Mutex<RaftObservations>>) {
    loop {
        if let Ok(status) = admin.get_json("/v1/cluster").await {
            observations.lock().unwrap_or_else(PoisonError::into_inner).observe(&status);
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    /// Counts the violations in a series of statuses. Each gives a node, its term, its state, and how many of its ten
    /// entries it has applied.
    fn count_violations(statuses: &[(u64, u64, &str, u64)]) -> usize {
        let mut observations = RaftObservations::default();
        for (node, term, state, applied) in statuses {
            let status = json!({"node": node, "term": term, "state": state, "leader": node,
                "last_log": 10, "applied": applied, "purged": 1, "snapshot": 2});
            observations.observe(&status);
        }
        observations.violations.len()
    }

    #[test]
    fn decreasing_terms_and_two_committing_leaders_in_a_term_are_detected() {
        let valid = [(1, 1, "leader", 10), (2, 1, "follower", 10), (2, 2, "leader", 10), (1, 2, "follower", 10)];
        assert_eq!(count_violations(&valid), 0);
        assert_eq!(count_violations(&[(1, 2, "follower", 10), (1, 1, "follower", 10)]), 1);
        assert_eq!(count_violations(&[(1, 1, "leader", 10), (2, 1, "leader", 10)]), 1);
        assert_eq!(count_violations(&[(1, 1, "leader", 9), (2, 1, "leader", 10), (1, 1, "leader", 10)]), 1);
    }

    #[test]
    fn a_node_may_lose_a_term_that_it_reported_only_after_stopping() {
        assert_eq!(count_violations(&[(1, 2, "follower", 10), (1, 3, "stopped", 10), (1, 2, "follower", 10)]), 0);
        assert_eq!(count_violations(&[(1, 2, "follower", 10), (1, 3, "stopped", 10), (1, 1, "follower", 10)]), 1);
    }

    #[test]
    fn leader_superseded_in_its_term_before_it_commits_is_not_a_violation() {
        assert_eq!(count_violations(&[(2, 9, "leader", 9), (3, 9, "leader", 10), (2, 9, "leader", 9)]), 0);
    }
}
