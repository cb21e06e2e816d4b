//! Promotion and demotion between voter and read replica. A node's record holds its intended role, and the leader
//! changes Raft's membership accordingly (`background_tasks/reconcile_membership.rs`).

use openraft::async_runtime::WatchReceiver as _;
use raft_store_core::cluster::ClusterError;
use raft_store_core::{ClusterLevel, NodeId, Read as _, StoreRequest, TxDecision};

use super::Cluster;
use super::nodes::{self, NodeRecord, NodeState};
use super::remove::{MEMBERSHIP_CHANGE_TIMEOUT, POLL_INTERVAL};
use crate::trust::events;

/// The error for a write that members running an earlier version would not understand.
pub(super) const LEVEL_TOO_LOW_MESSAGE: &str = "members running an earlier version support neither read replicas nor replacements: \
    run `woadctl upgrade finalise` once all are upgraded";

/// Whether a node votes in Raft's membership.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum VotingRole {
    Voter,
    NonVoter,
}

/// Returns how many failures this number of voters tolerates.
const fn tolerated_failures(voters: usize) -> usize {
    voters.saturating_sub(1) / 2
}

fn format_failures(count: usize) -> String {
    match count {
        0 => "no failure".to_owned(),
        1 => "one failure".to_owned(),
        more => format!("{more} failures"),
    }
}

impl Cluster {
    /// Promotes a read replica to a voter. Returns whether it is a voter yet: it has to catch up first.
    pub(super) async fn promote_to_voter(&self, cx: &StoreRequest, node: NodeId) -> Result<bool, ClusterError> {
        let transaction = self.store.transact(cx, |tx| {
            let node_record = nodes::list_nodes(tx)?.into_iter().find(|recorded| recorded.id == node.0);
            match node_record.map(|recorded| recorded.state) {
                None | Some(NodeState::Removed) => return Ok(TxDecision::NoWrite(false)),
                Some(NodeState::Joining | NodeState::Active) => return Ok(TxDecision::NoWrite(true)),
                Some(NodeState::ReadReplica) => {}
            }
            nodes::set_state(tx, node.0, NodeState::Joining)?;
            events::record(tx, events::NODE_PROMOTED, node.to_string(), String::new());
            Ok(TxDecision::Commit(true))
        });
        if !transaction.await?.value {
            return Err(ClusterError::MemberNotFound(node));
        }
        Ok(self.wait_for_role(node.0, VotingRole::Voter).await)
    }

    /// Demotes a voter to a read replica, and waits until it no longer votes.
    pub(super) async fn demote_to_read_replica(
        &self,
        cx: &StoreRequest,
        node: NodeId,
        force: bool,
    ) -> Result<(), ClusterError> {
        if !self.is_member(node.0) {
            return Err(ClusterError::MemberNotFound(node));
        }
        let voter_ids = self.voters();
        if voter_ids.contains(&node.0) {
            self.check_quorum_without(node.0).await?;
        }
        let transaction = self.store.transact(cx, |tx| {
            if tx.level() < ClusterLevel::READ_REPLICAS {
                return Ok(TxDecision::NoWrite(Err(ClusterError::Unsafe(LEVEL_TOO_LOW_MESSAGE.to_owned()))));
            }
            // Reading the set of nodes serialises concurrent demotions, so the second is checked against the result of
            // the first.
            let recorded = nodes::list_nodes(tx)?;
            // A node that has just become a voter is recorded as active slightly later.
            let is_voter = |recorded: &&NodeRecord| match recorded.state {
                NodeState::Active => true,
                NodeState::Joining => voter_ids.contains(&recorded.id),
                NodeState::ReadReplica | NodeState::Removed => false,
            };
            let voters = recorded.iter().filter(is_voter).count();
            let remaining = recorded.iter().filter(is_voter).filter(|recorded| recorded.id != node.0).count();
            match recorded.iter().find(|recorded| recorded.id == node.0).map(|recorded| recorded.state) {
                None | Some(NodeState::Removed) => {
                    return Ok(TxDecision::NoWrite(Err(ClusterError::MemberNotFound(node))));
                }
                Some(NodeState::ReadReplica) => return Ok(TxDecision::NoWrite(Ok(()))),
                Some(NodeState::Joining | NodeState::Active) => {}
            }
            if remaining == 0 {
                return Ok(TxDecision::NoWrite(Err(ClusterError::Unsafe("the node is the last voter".to_owned()))));
            }
            if tolerated_failures(remaining) < tolerated_failures(voters) && !force {
                let now = format_failures(tolerated_failures(voters));
                let tolerated_after = format_failures(tolerated_failures(remaining));
                let reason = format!(
                    "{voters} voters tolerate {now}; the remaining {remaining} would tolerate {tolerated_after}"
                );
                return Ok(TxDecision::NoWrite(Err(ClusterError::ReducesFaultTolerance(reason))));
            }
            nodes::set_state(tx, node.0, NodeState::ReadReplica)?;
            events::record(tx, events::NODE_DEMOTED, node.to_string(), String::new());
            Ok(TxDecision::Commit(Ok(())))
        });
        transaction.await?.value?;
        // The record is authoritative: a change that takes longer continues in the background.
        if self.wait_for_role(node.0, VotingRole::NonVoter).await { Ok(()) } else { Err(self.outcome_unknown()) }
    }

    /// Waits until the node is, or no longer is, a voter in the committed membership. Returns whether that happened in
    /// time.
    async fn wait_for_role(&self, node: u64, role: VotingRole) -> bool {
        let should_vote = role == VotingRole::Voter;
        let since = self.env.boot_time();
        let metrics = self.raft.metrics();
        let is_voter = || metrics.borrow_watched().committed_membership_config.voter_ids().any(|voter| voter == node);
        while is_voter() != should_vote {
            if self.env.boot_time().saturating_sub(since) > MEMBERSHIP_CHANGE_TIMEOUT {
                return false;
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn even_voter_count_tolerates_no_more_failures_than_one_voter_fewer() {
        assert_eq!([0, 1, 2, 3, 4, 5].map(tolerated_failures), [0, 0, 0, 1, 1, 2]);
    }
}
