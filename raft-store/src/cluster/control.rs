//! The implementation of [`ClusterControl`] for operators.

use openraft::Instant as _;
use openraft::async_runtime::WatchReceiver;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use openraft::ServerState;
use raft_store_core::agreement::AgreementStatus;
use raft_store_core::cluster::{
    ClusterControl, ClusterError, ClusterStatus, CompactionStatus, IssuedJoinToken, JoinOptions, MemberData,
    MemberStatus, QueryHandler, RejectedPeer, TrustStatus, UpgradePlan,
};
use raft_store_core::store::BoxFuture;
use raft_store_core::{ClusterLevel, NodeId, Read as _, Revision, StoreError, StoreRequest, TxDecision, View};

use super::Cluster;
use super::nodes::{NodeRecord, NodeState, list_nodes};
use super::roles::LEVEL_TOO_LOW_MESSAGE;
use super::rotate::RecoveryBundleText;
use crate::trust::{JoinToken, PeerAddress, cluster_record, join_token_table, rotation};
use crate::types::members_until_removal;

/// Interval between checks whether the CA is still being rotated.
const POLL_INTERVAL: Duration = Duration::from_millis(100);

impl Cluster {
    /// Waits until the CA is no longer being rotated, because a join token pins a single CA.
    async fn wait_for_ca_rotation(&self, timeout: Duration) -> Result<(), ClusterError> {
        let since = self.env.boot_time();
        while self.is_rotating_ca() {
            if self.env.boot_time().saturating_sub(since) > timeout {
                let reason = "the CA is being rotated, and a join token pins a single CA: create the token after the \
                    rotation has finished (woadctl cluster status)";
                return Err(ClusterError::Unsafe(reason.to_owned()));
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
        Ok(())
    }

    async fn issue_join_token(
        &self,
        cx: &StoreRequest,
        lifetime: Duration,
        join_options: JoinOptions,
    ) -> Result<IssuedJoinToken, ClusterError> {
        self.wait_for_ca_rotation(cx.timeout).await?;
        let addresses: Vec<PeerAddress> =
            self.members().into_iter().filter_map(|(_, peer)| peer.address.parse().ok()).collect();
        let fill_random = |buffer: &mut [u8]| self.env.fill_random(buffer);
        let shared = self.store.view(cx, raft_store_core::Freshness::Linearizable, |view| {
            // The issuing CA comes first.
            Ok(rotation::trusted_cas(view)?.first().and_then(crate::trust::CaPin::from_certificate))
        });
        let pin = shared.await?.value.ok_or(StoreError::Stopped)?;
        let token = JoinToken::generate(pin, addresses, &fill_random).ok_or(StoreError::Stopped)?;
        let created = self.store.transact(cx, |tx| {
            if join_options != JoinOptions::default() && tx.level() < ClusterLevel::READ_REPLICAS {
                return Ok(TxDecision::NoWrite(Err(LEVEL_TOO_LOW_MESSAGE.to_owned())));
            }
            let created =
                join_token_table::create(tx, &token, lifetime, None, join_options)?.map_err(|error| error.to_string());
            Ok(if created.is_ok() { TxDecision::Commit(created) } else { TxDecision::NoWrite(created) })
        });
        let expires_at = created.await?.value.map_err(ClusterError::Unsafe)?;
        Ok(IssuedJoinToken { token: token.to_text().to_string(), expires_at })
    }
}

/// Returns whether a node is a voter regardless of how a membership change in progress ends. Only the first (old)
/// configuration of a joint membership counts, because the change may still fail to commit for lack of a vote there.
fn is_voter_in(configs: &[BTreeSet<u64>], node: u64) -> bool {
    configs.first().is_some_and(|before| before.contains(&node))
}

/// Returns the members whose promotion has started but is not committed. Raft already needs their votes, but the
/// cluster cannot rely on them to survive a failure.
pub(super) fn pending_voters(metrics: &openraft::RaftMetrics<crate::types::TypeConfig>) -> Vec<u64> {
    let configs = metrics.committed_membership_config.membership().get_joint_config();
    let (committed, pending): (Vec<u64>, Vec<u64>) =
        metrics.membership_config.voter_ids().partition(|id| is_voter_in(configs, *id));
    // A node that is catching up replays past promotions, and may not know yet that any of the voters is committed.
    let is_catching_up = metrics.local_committed < metrics.cluster_committed || committed.is_empty();
    if is_catching_up { Vec::new() } else { pending }
}

impl Cluster {
    /// Returns whether an operator has confirmed custody of the recovery bundle, according to this replica.
    fn is_custody_confirmed(&self) -> bool {
        let is_confirmed = || -> Option<bool> {
            let kv = self.shared.view().ok()?;
            let view = View::open(&kv, &*self.sealer, self.shared.clock.now()).ok()?;
            Some(cluster_record::get(&view).ok()??.custody_confirmed)
        };
        is_confirmed().unwrap_or(false)
    }

    /// Returns the records of all nodes, according to this replica.
    pub(crate) fn node_records(&self) -> Vec<NodeRecord> {
        let read = || -> Option<Vec<NodeRecord>> {
            let kv = self.shared.view().ok()?;
            list_nodes(&View::open(&kv, &*self.sealer, self.shared.clock.now()).ok()?).ok()
        };
        read().unwrap_or_default()
    }
}

impl ClusterControl for Cluster {
    fn status(&self) -> ClusterStatus {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched().clone();
        // Operators act on a promotion or removal that they see, so it is shown only once it is committed.
        let configs = metrics.committed_membership_config.membership().get_joint_config();
        let nodes = members_until_removal(&metrics);
        let to_index = |id: Option<crate::types::LogId>| id.map_or(0, |id| id.index);
        let disk_usage = self.disk_monitor.usage();
        let now = self.env.boot_time();
        let records = self.node_records();
        let members = nodes.iter().map(|(id, node)| {
            let is_local = *id == self.node;
            let record = records.iter().find(|record| record.id == *id);
            let peer_info = self.peers.get_recent(*id, now);
            let matched_index =
                metrics.replication.as_ref().and_then(|by_node| by_node.get(id)?.as_ref().map(|id| id.index));
            let ack = metrics
                .heartbeat
                .as_ref()
                .and_then(|by_node| by_node.get(id)?.as_ref().map(|acknowledged_at| acknowledged_at.elapsed()));
            MemberStatus {
                id: NodeId(*id),
                peer_address: node.address.clone(),
                voter: is_voter_in(configs, *id),
                read_replica: record.is_some_and(|record| record.state == NodeState::ReadReplica),
                replaces: record.and_then(|record| record.replaces),
                leader: metrics.current_leader == Some(*id),
                matched_index,
                last_ack_ms: ack.map(|ack| u64::try_from(ack.as_millis()).unwrap_or(u64::MAX)),
                missed_calls: self.reachability.silent_seconds(*id),
                disk: if is_local {
                    Some(disk_usage.space)
                } else {
                    peer_info.as_ref().map(|peer_info| peer_info.disk)
                },
                supported_level: if is_local {
                    Some(ClusterLevel::SUPPORTED.0)
                } else {
                    peer_info.as_ref().map(|peer_info| peer_info.supported_level.0)
                },
                version: if is_local {
                    Some(self.version.clone())
                } else {
                    peer_info.map(|peer_info| peer_info.version)
                },
                lost_data: self.gate.has_lost_entries(*id),
            }
        });
        let position = self.shared.progress.lock().position;
        ClusterStatus {
            cluster_id: self.id_text.clone(),
            node: NodeId(self.node),
            state: match metrics.state {
                ServerState::Leader => "leader",
                ServerState::Follower => "follower",
                ServerState::Candidate => "candidate",
                ServerState::Learner => "learner",
                ServerState::Shutdown => "stopped",
            }
            .to_owned(),
            term: metrics.current_term,
            leader: metrics.current_leader.map(NodeId),
            last_log_index: metrics.last_log_index.unwrap_or_default(),
            applied_index: to_index(metrics.last_applied),
            purged_index: to_index(metrics.purged),
            snapshot_index: to_index(metrics.snapshot),
            level: position.level.0,
            clock: self.shared.clock.now(),
            sealed: self.sealer.is_sealed(),
            custody_confirmed: self.is_custody_confirmed(),
            trust: TrustStatus {
                certificate_expires_at: self
                    .credentials
                    .as_ref()
                    .map_or_default(|is_local| is_local.tls.certificate_expiry()),
                incarnation: metrics.last_log_index.unwrap_or_default() >> crate::recovery::INCARNATION_BITS,
                rotations: self.rotations(),
            },
            version: self.version.clone(),
            disk: disk_usage.space,
            disk_free: disk_usage.free_bytes,
            fatal_error: self.shared.database.fatal_errors.first().map(|fatal_error| fatal_error.to_string()),
            members: members.collect(),
            health: self.cluster_health(),
        }
    }

    fn create_join_token<'a>(
        &'a self,
        cx: &'a StoreRequest,
        lifetime: Duration,
        join_options: JoinOptions,
    ) -> BoxFuture<'a, Result<IssuedJoinToken, ClusterError>> {
        Box::pin(self.issue_join_token(cx, lifetime, join_options))
    }

    fn promote<'a>(&'a self, cx: &'a StoreRequest, node: NodeId) -> BoxFuture<'a, Result<bool, ClusterError>> {
        Box::pin(self.promote_to_voter(cx, node))
    }

    fn demote<'a>(
        &'a self,
        cx: &'a StoreRequest,
        node: NodeId,
        force: bool,
    ) -> BoxFuture<'a, Result<(), ClusterError>> {
        Box::pin(self.demote_to_read_replica(cx, node, force))
    }

    fn remove<'a>(
        &'a self,
        _: &'a StoreRequest,
        node: NodeId,
        member_data: MemberData,
    ) -> BoxFuture<'a, Result<Option<RecoveryBundleText>, ClusterError>> {
        let rotate = member_data != MemberData::Destroyed;
        Box::pin(self.remove_member(node, rotate))
    }

    fn rotate_key<'a>(&'a self, cx: &'a StoreRequest) -> BoxFuture<'a, Result<RecoveryBundleText, ClusterError>> {
        Box::pin(self.start_key_rotation(cx))
    }

    fn rotate_ca<'a>(&'a self, cx: &'a StoreRequest) -> BoxFuture<'a, Result<RecoveryBundleText, ClusterError>> {
        Box::pin(self.start_ca_rotation(cx))
    }

    fn finish_rotation<'a>(&'a self, cx: &'a StoreRequest) -> BoxFuture<'a, Result<Vec<NodeId>, ClusterError>> {
        Box::pin(self.finish_rotations(cx))
    }

    fn confirm_custody<'a>(&'a self, cx: &'a StoreRequest) -> BoxFuture<'a, Result<bool, ClusterError>> {
        Box::pin(async move {
            let transaction = self.store.transact(cx, |tx| {
                let changed = cluster_record::confirm_custody(tx)?;
                Ok(if changed { TxDecision::Commit(true) } else { TxDecision::NoWrite(false) })
            });
            Ok(transaction.await?.value)
        })
    }

    fn agreement(&self) -> AgreementStatus {
        self.local_agreement_status().unwrap_or_default()
    }

    fn take_rejected_peers(&self) -> Vec<RejectedPeer> {
        self.rejected_peers.take()
    }

    fn verify<'a>(&'a self, cx: &'a StoreRequest) -> BoxFuture<'a, Result<Revision, ClusterError>> {
        Box::pin(crate::agreement::request_round(self, &self.internal_store, cx, "asked for", None))
    }

    fn prepare_compaction<'a>(&'a self, cx: &'a StoreRequest) -> BoxFuture<'a, Result<Revision, ClusterError>> {
        Box::pin(async move { self.commit_empty_entry(cx).await.map_err(ClusterError::Store) })
    }

    fn compact_member(&self, node: NodeId, index: Revision) -> BoxFuture<'_, Result<CompactionStatus, ClusterError>> {
        Box::pin(self.request_compaction(node, index))
    }

    fn set_query_handler(&self, handler: Arc<QueryHandler>) {
        // Set once, when the node starts.
        let _ = self.query_handler.set(handler);
    }

    fn query_members<'a>(&'a self, query: &'a str) -> BoxFuture<'a, Vec<(NodeId, String)>> {
        Box::pin(self.query_all_members(query))
    }

    fn upgrade_plan(&self) -> UpgradePlan {
        self.plan_upgrade()
    }

    fn raise_level<'a>(&'a self, cx: &'a StoreRequest) -> BoxFuture<'a, Result<u32, ClusterError>> {
        Box::pin(self.finalise_upgrade(cx))
    }

    fn transfer_leadership<'a>(
        &'a self,
        _: &'a StoreRequest,
        to: Option<NodeId>,
    ) -> BoxFuture<'a, Result<NodeId, ClusterError>> {
        Box::pin(self.transfer_via_leader(to))
    }
}

#[cfg(test)]
mod tests {
    use openraft::ChangeMembers;

    use super::*;
    use crate::single_node::start_single_node;
    use crate::types::PeerNode;

    #[tokio::test(flavor = "multi_thread")]
    async fn an_uncommitted_promotion_is_not_reported() {
        let (_folder, node) = start_single_node().await;
        let unreachable = PeerNode { address: crate::ports::free().unwrap().to_string() };
        node.raft.add_learner(2, unreachable, false).await.unwrap();
        let wait = node.raft.wait(None);
        tokio::select! {
            result = node.raft.change_membership(ChangeMembers::AddVoterIds([2].into()), false) => panic!("{result:?}"),
            appended = wait.voter_ids([1, 2], "the promotion is appended") => drop(appended.unwrap()),
        }
        let voters: Vec<bool> = node.cluster.status().members.iter().map(|member| member.voter).collect();
        assert_eq!(voters, [true, false]);
        let summary = node.cluster.cluster_health().summary;
        assert!(
            summary.starts_with("NO QUORUM: 1 of 2 voters") && summary.contains("node 2 is being promoted"),
            "{summary}"
        );
        node.shutdown().await;
    }

    #[tokio::test(flavor = "multi_thread")]
    async fn a_node_that_replays_the_log_reports_no_past_promotion() {
        let (_folder, node) = start_single_node().await;
        let wait = node.raft.wait(None);
        let mut metrics = wait.metrics(|metrics| metrics.local_committed.is_some(), "a commit").await.unwrap();
        node.shutdown().await;
        // The log ends with the first of a promotion's two entries.
        let last = metrics.local_committed;
        let nodes =
            std::collections::BTreeMap::from([1, 2].map(|id| (id, PeerNode { address: format!("n{id}:7443") })));
        let joint = crate::types::Membership::new(vec![[1].into(), [1, 2].into()], nodes).unwrap();
        metrics.membership_config = crate::types::StoredMembership::new(last, joint).into();
        metrics.committed_membership_config = metrics.membership_config.clone();
        metrics.cluster_committed = last;
        assert_eq!(pending_voters(&metrics), [2]);

        metrics.cluster_committed.as_mut().unwrap().index += 1;
        assert!(pending_voters(&metrics).is_empty());
    }

    #[test]
    fn node_is_a_voter_once_its_promotion_is_complete() {
        let two_voters = BTreeSet::from([1, 2]);
        let three_voters = BTreeSet::from([1, 2, 3]);
        assert!(
            !is_voter_in(&[two_voters.clone(), three_voters.clone()], 3),
            "node 2 may be lost before it accepts the new configuration"
        );
        assert!(is_voter_in(std::slice::from_ref(&three_voters), 3));
        assert!(is_voter_in(&[three_voters, two_voters.clone()], 3), "the node still votes in a joint configuration");
        assert!(!is_voter_in(&[two_voters], 3) && !is_voter_in(&[], 3));
    }
}
