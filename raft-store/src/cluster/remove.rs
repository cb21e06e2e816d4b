//! Removes a member. Its node record is changed first, after which every node rejects its calls. The leader then
//! changes Raft's membership, for which the member may still be needed.

use openraft::async_runtime::WatchReceiver;
use std::collections::BTreeSet;
use std::time::Duration;

use openraft::ChangeMembers;
use raft_store_core::cluster::ClusterError;
use raft_store_core::{AttemptId, Freshness, NodeId, StoreError, StoreRequest, TxDecision};
use tonic::Status;

use super::disk_probe::describe_failure;
use super::nodes::{self, NodeState};
use super::rotate::{CA_ROTATION_IN_PROGRESS, ClusterKeyChoice, RecoveryBundleText};
use super::{Cluster, error_to_status};
use crate::proto;
use crate::trust::events;
use crate::trust::rotation::{self, JoinTokensNotBefore, RotationTarget};
use crate::types::members_until_removal;

/// How long a membership change may take.
pub(super) const MEMBERSHIP_CHANGE_TIMEOUT: Duration = Duration::from_secs(10);
/// Interval between checks whether a change has taken effect.
pub(super) const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// The effect of a membership change on the voters that lose their vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FormerVoters {
    Remove,
    KeepAsLearners,
}

impl Cluster {
    pub(super) fn is_member(&self, node: u64) -> bool {
        members_until_removal(&self.raft.metrics().borrow_watched()).contains_key(&node)
    }

    /// Fails if there is no quorum now, or if too few of the remaining voters respond and can write.
    pub(super) async fn check_quorum_without(&self, node: u64) -> Result<(), ClusterError> {
        self.check_quorum_among(node, |voter| self.is_alive(voter))?;
        let mut responding = self.find_responding_members().await;
        // A busy node may miss one hello.
        if self.check_quorum_among(node, |voter| responding.contains(&voter)).is_err() {
            responding = self.find_responding_members().await;
        }
        self.check_quorum_among(node, |voter| responding.contains(&voter))?;
        self.check_disks_without(node).await
    }

    /// Fails if the voters that can write to their disks are not a quorum, with or without `node`.
    async fn check_disks_without(&self, node: u64) -> Result<(), ClusterError> {
        let is_quorum =
            |writable: &BTreeSet<u64>| self.check_quorum_among(node, |voter| writable.contains(&voter)).is_ok();
        let result = self.probe_disks(&self.voters(), is_quorum).await;
        result
            .map_err(|failed| ClusterError::Unsafe(format!("{}: there would be no quorum", describe_failure(&failed))))
    }

    /// Returns the error for a change that may still take effect, and so must not be reported as rejected.
    pub(super) fn outcome_unknown(&self) -> ClusterError {
        ClusterError::Store(StoreError::OutcomeUnknown { attempt: AttemptId(self.env.random_id()) })
    }

    fn check_quorum_among(&self, node: u64, responds: impl Fn(u64) -> bool) -> Result<(), ClusterError> {
        let voters = self.voters();
        let responding = voters.iter().filter(|voter| responds(**voter)).count();
        if responding <= voters.len() / 2 {
            let reason = format!(
                "only {responding} of {} voters responded: there is no quorum to commit the change",
                voters.len()
            );
            return Err(ClusterError::Unsafe(reason));
        }
        let remaining: Vec<u64> = voters.into_iter().filter(|voter| *voter != node).collect();
        if remaining.is_empty() {
            return Err(ClusterError::Unsafe("the node is the last voter".to_owned()));
        }
        let alive = remaining.iter().filter(|voter| responds(**voter)).count();
        if alive <= remaining.len() / 2 {
            let reason =
                format!("only {alive} of the {} remaining voters responded: there would be no quorum", remaining.len());
            return Err(ClusterError::Unsafe(reason));
        }
        Ok(())
    }

    /// Removes a member, as the leader, and waits until the new membership is committed.
    pub(crate) async fn remove_as_leader(&self, node: u64, rotate: bool) -> Result<Option<RecoveryBundleText>, Status> {
        self.remove_locally(node, rotate).await.map_err(|error| error_to_status(&error))
    }

    async fn remove_locally(&self, node: u64, rotate: bool) -> Result<Option<RecoveryBundleText>, ClusterError> {
        if !self.is_member(node) {
            return Err(ClusterError::MemberNotFound(NodeId(node)));
        }
        self.check_quorum_without(node).await?;
        if node == self.node {
            return Err(ClusterError::Unsafe("the node is the leader; transfer leadership first".to_owned()));
        }
        let _change = self.lock_changes().await?;
        let request = StoreRequest { id: "cluster remove".to_owned(), timeout: MEMBERSHIP_CHANGE_TIMEOUT };
        let material = if rotate && self.will_start_rotation(&request, node).await? {
            Some(self.generate_rotation_material(&request, ClusterKeyChoice::GenerateNew).await?)
        } else {
            None
        };
        let removed = self.store.transact(&request, |tx| {
            if !nodes::set_state(tx, node, NodeState::Removed)? {
                return Ok(TxDecision::NoWrite(Ok(false)));
            }
            // Invalidates all join tokens: the removed node may have one, and could use it to admit another node.
            tx.touch::<JoinTokensNotBefore>(&());
            if let Some(material) = &material
                && let Err(in_progress) = self.begin_key_and_ca_rotation(tx, material)?
            {
                return Ok(TxDecision::NoWrite(Err(in_progress)));
            }
            let detail = if rotate { "keys rotate" } else { "destroyed" };
            events::record(tx, events::NODE_REMOVED, node.to_string(), detail.to_owned());
            Ok(TxDecision::Commit(Ok(true)))
        });
        let changed = removed.await?.value.map_err(|_| ClusterError::Unsafe(CA_ROTATION_IN_PROGRESS.to_owned()))?;
        let is_removed = self.wait_for_removal(node).await;
        // If another request has removed the node in the meantime, that request returned the valid bundle. This bundle
        // belongs to no rotation.
        match material.filter(|_| changed) {
            // The keys rotate even if the membership changes only later, and this is the only copy of their bundle.
            Some(material) => self.build_recovery_bundle(material).map(Some),
            None if is_removed => Ok(None),
            None => Err(self.outcome_unknown()),
        }
    }

    /// Returns whether a removal will start new rotations, which it does not if it is already recorded. This must be
    /// known before a key is generated, because that key replaces the only stored copy of a running rotation's key.
    async fn will_start_rotation(&self, request: &StoreRequest, node: u64) -> Result<bool, ClusterError> {
        let read = self.store.view(request, Freshness::Linearizable, |view| {
            let is_issuing = rotation::find_in_progress(view, RotationTarget::Ca)?.is_some_and(|row| row.is_issuing);
            Ok((nodes::current_node_ids(view)?.contains(&node), is_issuing))
        });
        let (is_current, is_issuing) = read.await?.value;
        if is_current && is_issuing {
            return Err(ClusterError::Unsafe(CA_ROTATION_IN_PROGRESS.to_owned()));
        }
        Ok(is_current)
    }

    /// Waits until a recorded removal has taken effect in Raft's membership, and returns whether that happened in time.
    /// While this node is the leader it makes the change itself; any later leader does so in its background tasks.
    async fn wait_for_removal(&self, node: u64) -> bool {
        let since = self.env.boot_time();
        loop {
            if self.raft.as_leader().is_ok() {
                // A failed attempt is retried.
                drop(self.remove_from_membership(node).await);
            }
            if !self.is_member(node) {
                self.channels.remove_peer(node);
                return true;
            }
            if self.env.boot_time().saturating_sub(since) > MEMBERSHIP_CHANGE_TIMEOUT {
                return false;
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Removes a node from Raft's membership.
    pub(crate) async fn remove_from_membership(&self, node: u64) -> Result<(), ClusterError> {
        let node_ids = BTreeSet::from([node]);
        if self.voters().contains(&node) {
            self.change_membership(ChangeMembers::RemoveVoters(node_ids.clone()), FormerVoters::Remove).await?;
        }
        if self.members().iter().any(|(id, _)| *id == node) {
            self.change_membership(ChangeMembers::RemoveNodes(node_ids), FormerVoters::Remove).await?;
        }
        self.channels.remove_peer(node);
        Ok(())
    }

    /// Makes one membership change and waits for its commit.
    pub(crate) async fn change_membership(
        &self,
        change: ChangeMembers<u64, crate::types::PeerNode>,
        former_voters: FormerVoters,
    ) -> Result<(), ClusterError> {
        let retain = former_voters == FormerVoters::KeepAsLearners;
        let changed =
            tokio::time::timeout(MEMBERSHIP_CHANGE_TIMEOUT, self.raft.change_membership(change, retain)).await;
        match changed {
            Ok(Ok(_)) => Ok(()),
            Ok(Err(error)) => {
                tracing::warn!(%error, "membership change failed");
                Err(ClusterError::Busy)
            }
            Err(_) => Err(ClusterError::Store(StoreError::Unavailable { retry_after: Duration::from_secs(1) })),
        }
    }

    /// Removes a member, whichever node is the leader. If the member itself is the leader, leadership is transferred
    /// first.
    pub(super) async fn remove_member(
        &self,
        node: NodeId,
        rotate: bool,
    ) -> Result<Option<RecoveryBundleText>, ClusterError> {
        if !self.is_member(node.0) {
            return Err(ClusterError::MemberNotFound(node));
        }
        self.check_quorum_among(node.0, |voter| self.is_alive(voter))?;
        let is_leader = self.raft.server_metrics().borrow_watched().current_leader == Some(node.0);
        if is_leader {
            // A removal that the next leader would reject is not worth a leadership transfer.
            self.check_disks_without(node.0).await?;
            let next = self.transfer_via_leader(None).await?;
            // This node may be the last to learn of the new leader, and would ask the old one to remove itself.
            self.wait_for_leader(next.0).await?;
        }
        let Some((leader, peer)) = self.remote_leader() else { return self.remove_locally(node.0, rotate).await };
        let mut client = self.client(leader, &peer.address);
        let request = proto::RemoveRequest { node: node.0, rotate };
        let response = client
            .remove(request)
            .await
            .map_err(|status| match status.code() {
                tonic::Code::NotFound => ClusterError::MemberNotFound(node),
                // The leader does not know the outcome, or its response was lost.
                code if code == tonic::Code::Unknown || std::error::Error::source(&status).is_some() => {
                    self.outcome_unknown()
                }
                _ => super::status_to_error(&status),
            })?
            .into_inner();
        let bundle = RecoveryBundleText::new(response.bundle);
        Ok((!bundle.is_empty()).then_some(bundle))
    }
}
