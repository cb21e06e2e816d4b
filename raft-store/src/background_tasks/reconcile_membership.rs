//! The leader's task that adds, promotes, demotes and removes members until Raft's membership matches the node records.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use openraft::ChangeMembers;
use openraft::async_runtime::WatchReceiver;
use raft_store_core::{StoreRequest, TxDecision, View};

use super::{BackgroundTasks, LOG_TARGET};
use crate::cluster::{FormerVoters, NodeState, list_nodes, mark_active};
use crate::types::PeerNode;

/// Interval between membership checks.
pub(super) const MEMBERSHIP_INTERVAL: Duration = Duration::from_millis(200);
/// A learner at most this many entries behind the leader becomes a voter.
const MAX_PROMOTION_LAG: u64 = 100;

impl BackgroundTasks {
    /// Brings Raft's membership in line with the node records, one step at a time. Transfers leadership when this node
    /// is not fit to lead.
    pub(super) async fn reconcile_membership(&self) {
        if !self.is_leader() {
            return;
        }
        // A disk probe can take seconds and must not delay a leadership transfer. It is cancelled when this leader
        // becomes unfit, and it does not hold the lock, which a stopping leader needs.
        let checked = tokio::select! {
            biased;
            (reason, to) = self.wait_for_step_down_reason() => {
                tracing::error!(target: LOG_TARGET, reason, "transferring leadership");
                drop(self.cluster.transfer_as_leader(to).await);
                return;
            }
            step = self.next_checked_step() => step,
        };
        let Some(checked) = checked else { return };
        let Ok(change) = self.cluster.change_lock.try_lock() else { return };
        let step = self.next_step().filter(|step| self.is_leader() && *step == checked);
        if let Some(MembershipStep::TransferLeadership) = step {
            drop(change);
            drop(self.cluster.transfer_as_leader(0).await);
        } else if let Some(step) = step
            && let Err(error) = self.execute_step(step).await
        {
            tracing::warn!(target: LOG_TARGET, %error, "a membership step failed and will be retried");
        }
    }

    /// Waits until this node is the leader but should step down. Returns the result of
    /// [`Cluster::find_step_down_reason`].
    async fn wait_for_step_down_reason(&self) -> (&'static str, u64) {
        loop {
            if self.is_leader()
                && let Some(handover) = self.cluster.find_step_down_reason()
            {
                return handover;
            }
            tokio::time::sleep(MEMBERSHIP_INTERVAL).await;
        }
    }

    /// Returns the next step, unless another change is in progress or the step promotes a node that fails the disk
    /// probe.
    async fn next_checked_step(&self) -> Option<MembershipStep> {
        // While another change holds the lock, every round would repeat the probe in vain.
        drop(self.cluster.change_lock.try_lock().ok()?);
        match self.next_step()? {
            MembershipStep::Promote(id) => {
                self.cluster.probe_for_promotion(id).await.then_some(MembershipStep::Promote(id))
            }
            step => Some(step),
        }
    }

    /// Returns the next step that brings Raft's membership in line with the node records. Returns `None` until this
    /// leader has applied an entry of its own term, because it may not know earlier decisions yet, and while the
    /// current membership is uncommitted, because it may still be reverted.
    fn next_step(&self) -> Option<MembershipStep> {
        let metrics = self.cluster.raft.metrics().borrow_watched().clone();
        let has_applied_own_term = metrics.last_applied.is_some_and(|id| id.leader_id.term == metrics.current_term);
        let config = &metrics.membership_config;
        if !has_applied_own_term || config.log_id() > &metrics.last_applied {
            return None;
        }
        if config.membership().get_joint_config().len() > 1 {
            return Some(MembershipStep::LeaveJoint);
        }
        let kv = self.cluster.shared.view().ok()?;
        let view = View::open(&kv, &*self.cluster.sealer, self.cluster.shared.clock.now()).ok()?;
        let last = metrics.last_log_index.unwrap_or_default();
        let matched = metrics.replication.unwrap_or_default();
        for node in list_nodes(&view).ok()? {
            let recorded = config.membership().get_node(&node.id);
            let is_member = recorded.is_some();
            let is_voter = config.voter_ids().any(|id| id == node.id);
            match node.state {
                NodeState::Removed if node.id == self.cluster.node => return Some(MembershipStep::TransferLeadership),
                NodeState::Removed if is_member => return Some(MembershipStep::Remove(node.id)),
                NodeState::Removed => {}
                _ if recorded.is_some_and(|recorded| recorded.address != node.address) => {
                    return Some(MembershipStep::UpdateAddress(node.id, node.address));
                }
                _ if !is_member => return Some(MembershipStep::AddLearner(node.id, node.address)),
                NodeState::Joining if is_voter => return Some(MembershipStep::MarkActive(node.id)),
                // A leader that has completed a joint membership may have removed its own vote.
                NodeState::ReadReplica if node.id == self.cluster.node => {
                    return Some(MembershipStep::TransferLeadership);
                }
                NodeState::ReadReplica if is_voter => return Some(MembershipStep::Demote(node.id)),
                NodeState::Joining | NodeState::Active
                    if !is_voter && !self.cluster.is_promotion_postponed(node.id) =>
                {
                    let matched_index = matched.get(&node.id).and_then(Option::as_ref).map_or(0, |id| id.index);
                    if matched_index > 0 && matched_index + MAX_PROMOTION_LAG >= last && self.cluster.is_alive(node.id)
                    {
                        return Some(MembershipStep::Promote(node.id));
                    }
                }
                NodeState::Joining | NodeState::Active | NodeState::ReadReplica => {}
            }
        }
        None
    }

    async fn execute_step(&self, step: MembershipStep) -> Result<(), raft_store_core::cluster::ClusterError> {
        match step {
            MembershipStep::Remove(id) => self.cluster.remove_from_membership(id).await,
            MembershipStep::AddLearner(id, address) => {
                let node = PeerNode { address };
                let added = self.cluster.raft.add_learner(id, node, false).await;
                added.map(drop).map_err(|_| raft_store_core::cluster::ClusterError::Busy)
            }
            MembershipStep::UpdateAddress(id, address) => {
                let moved = BTreeMap::from([(id, PeerNode { address })]);
                self.cluster.change_membership(ChangeMembers::SetNodes(moved), FormerVoters::Remove).await
            }
            MembershipStep::Promote(id) => {
                // A new voter that has just failed would raise the quorum without contributing to it.
                if !self.cluster.find_responding_members().await.contains(&id) {
                    return Ok(());
                }
                let change = ChangeMembers::AddVoterIds(BTreeSet::from([id]));
                self.cluster.change_membership(change, FormerVoters::Remove).await
            }
            MembershipStep::Demote(id) => {
                let change = ChangeMembers::RemoveVoters(BTreeSet::from([id]));
                self.cluster.change_membership(change, FormerVoters::KeepAsLearners).await
            }
            MembershipStep::LeaveJoint => {
                let change = ChangeMembers::AddVoterIds(BTreeSet::new());
                self.cluster.change_membership(change, FormerVoters::KeepAsLearners).await
            }
            // The caller does this, because a transfer takes the lock that is held here.
            MembershipStep::TransferLeadership => Ok(()),
            MembershipStep::MarkActive(id) => {
                let request = StoreRequest::new("membership");
                let settled = self.cluster.store.transact(&request, |tx| {
                    let changed = mark_active(tx, id)?;
                    Ok(if changed { TxDecision::Commit(true) } else { TxDecision::NoWrite(false) })
                });
                if settled.await?.value {
                    tracing::info!(target: LOG_TARGET, node = id, "a node has joined as voter");
                }
                Ok(())
            }
        }
    }
}

/// One step in reconciling Raft's membership with the node records.
#[derive(PartialEq, Eq)]
enum MembershipStep {
    Remove(u64),
    AddLearner(u64, String),
    /// The member's address has changed.
    UpdateAddress(u64, String),
    Promote(u64),
    /// The voter becomes a permanent learner.
    Demote(u64),
    /// This leader is being demoted or removed, so another node must lead.
    TransferLeadership,
    /// Completes a joint membership whose leader was lost between its two entries. Only leaders up to release 0.3 write
    /// one.
    LeaveJoint,
    MarkActive(u64),
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::single_node::start_single_node;
    use crate::types::Membership;

    #[tokio::test(flavor = "multi_thread")]
    async fn joint_membership_left_by_an_earlier_leader_is_completed() {
        let (_folder, node) = start_single_node().await;
        let nodes: BTreeMap<u64, PeerNode> = node.cluster.members().into_iter().collect();
        let joint = Membership::new(vec![BTreeSet::from([1]); 2], nodes).unwrap();
        let written = node.raft.append_membership(joint, openraft::EntryPayload::Blank, []).await.unwrap();
        let wait = node.raft.wait(Some(Duration::from_secs(60)));
        let changed = wait.metrics(|metrics| *metrics.membership_config.log_id() > Some(written.log_id), "a change");
        assert_eq!(changed.await.unwrap().membership_config.membership().get_joint_config().len(), 1);
        node.shutdown().await;
    }
}
