//! The implementation of [`ClusterControl`] for operators.

use openraft::Instant as _;
use openraft::async_runtime::WatchReceiver;
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use openraft::ServerState;
use raft_store_core::agreement::AgreementStatus;
use raft_store_core::cluster::{
    Answerer, ClusterControl, ClusterError, ClusterStatus, JoinToken as Shown, Member, Newcomer, RefusedPeer,
    TrustStatus, UpgradePlan,
};
use raft_store_core::store::BoxFuture;
use raft_store_core::{Level, NodeId, Read as _, Request, Revision, StoreError, TxDecision, View};

use super::Cluster;
use super::nodes::{KnownNode, NodeState, all_nodes};
use super::roles::NOT_YET;
use super::rotate::Bundle;
use crate::trust::{JoinToken, PeerAddress, cluster_record, join_tokens, rotation};
use crate::types::members_until_removal;

/// Interval between checks whether the CA is still being rotated.
const LOOK_AGAIN: Duration = Duration::from_millis(100);

impl Cluster {
    /// Waits until the CA is no longer being rotated, because a join token pins a single CA.
    async fn authority_settled(&self, within: Duration) -> Result<(), ClusterError> {
        let since = self.env.boot();
        while self.rotates_authority() {
            if self.env.boot().saturating_sub(since) > within {
                let why = "the CA is being rotated, and a join token pins a single CA: create the token after the \
                    rotation has finished (woadctl cluster status)";
                return Err(ClusterError::Unsafe(why.to_owned()));
            }
            tokio::time::sleep(LOOK_AGAIN).await;
        }
        Ok(())
    }

    async fn make_join_token(&self, cx: &Request, valid: Duration, newcomer: Newcomer) -> Result<Shown, ClusterError> {
        self.authority_settled(cx.within).await?;
        let addresses: Vec<PeerAddress> =
            self.members().into_iter().filter_map(|(_, peer)| peer.address.parse().ok()).collect();
        let fill = |buffer: &mut [u8]| self.env.fill_random(buffer);
        let shared = self.store.view(cx, raft_store_core::Freshness::Linearizable, |view| {
            // The issuing CA comes first.
            Ok(rotation::trusted(view)?.first().and_then(crate::trust::CaPin::of))
        });
        let pin = shared.await?.answer.ok_or(StoreError::Stopped)?;
        let token = JoinToken::generate(pin, addresses, &fill).ok_or(StoreError::Stopped)?;
        let made = self.store.transact(cx, |tx| {
            if newcomer != Newcomer::default() && tx.level() < Level::READERS {
                return Ok(TxDecision::NoWrite(Err(NOT_YET.to_owned())));
            }
            let made = join_tokens::create(tx, &token, valid, None, newcomer)?.map_err(|error| error.to_string());
            Ok(if made.is_ok() { TxDecision::Commit(made) } else { TxDecision::NoWrite(made) })
        });
        let expires = made.await?.answer.map_err(ClusterError::Unsafe)?;
        Ok(Shown { token: token.to_text().to_string(), expires })
    }
}

/// Returns whether a node is a voter regardless of how a membership change in progress ends. Only the first (old)
/// configuration of a joint membership counts, because the change may still fail to commit for lack of a vote there.
fn votes(halves: &[BTreeSet<u64>], node: u64) -> bool {
    halves.first().is_some_and(|before| before.contains(&node))
}

/// Returns the members whose promotion has started but is not committed. Raft already needs their votes, but the
/// cluster cannot rely on them to survive a failure.
pub(super) fn pending_voters(metrics: &openraft::RaftMetrics<crate::types::TypeConfig>) -> Vec<u64> {
    let halves = metrics.committed_membership_config.membership().get_joint_config();
    let (committed, pending): (Vec<u64>, Vec<u64>) =
        metrics.membership_config.voter_ids().partition(|id| votes(halves, *id));
    // A node that is catching up replays past promotions, and may not know yet that any of the voters is committed.
    let is_catching_up = metrics.local_committed < metrics.cluster_committed || committed.is_empty();
    if is_catching_up { Vec::new() } else { pending }
}

impl Cluster {
    /// Returns whether an operator has confirmed custody of the recovery bundle, according to this replica.
    fn custody_confirmed(&self) -> bool {
        let confirmed = || -> Option<bool> {
            let kv = self.shared.view().ok()?;
            let view = View::open(&kv, &*self.sealer, self.shared.clock.now()).ok()?;
            Some(cluster_record::get(&view).ok()??.custody_confirmed)
        };
        confirmed().unwrap_or(false)
    }

    /// Returns the records of all nodes, according to this replica.
    pub(crate) fn records(&self) -> Vec<KnownNode> {
        let read = || -> Option<Vec<KnownNode>> {
            let kv = self.shared.view().ok()?;
            all_nodes(&View::open(&kv, &*self.sealer, self.shared.clock.now()).ok()?).ok()
        };
        read().unwrap_or_default()
    }
}

impl ClusterControl for Cluster {
    fn status(&self) -> ClusterStatus {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched().clone();
        // Operators act on a promotion or removal that they see, so it is shown only once it is committed.
        let halves = metrics.committed_membership_config.membership().get_joint_config();
        let nodes = members_until_removal(&metrics);
        let index = |id: Option<crate::types::LogId>| id.map_or(0, |id| id.index);
        let (room, now, records) = (self.space.seen(), self.env.boot(), self.records());
        let members = nodes.iter().map(|(id, node)| {
            let own = *id == self.node;
            let record = records.iter().find(|record| record.id == *id);
            let heard = self.peers.lately(*id, now);
            let matched = metrics.replication.as_ref().and_then(|known| known.get(id)?.as_ref().map(|id| id.index));
            let ack = metrics.heartbeat.as_ref().and_then(|known| known.get(id)?.as_ref().map(|at| at.elapsed()));
            Member {
                id: NodeId(*id),
                peer_address: node.address.clone(),
                voter: votes(halves, *id),
                reader: record.is_some_and(|record| record.state == NodeState::Reader),
                replaces: record.and_then(|record| record.replaces),
                leader: metrics.current_leader == Some(*id),
                matched,
                last_ack_ms: ack.map(|ack| u64::try_from(ack.as_millis()).unwrap_or(u64::MAX)),
                missed_calls: self.reach.silent_seconds(*id),
                disk: if own { Some(room.space) } else { heard.as_ref().map(|heard| heard.disk) },
                supports: if own { Some(Level::SUPPORTED.0) } else { heard.as_ref().map(|heard| heard.supports.0) },
                version: if own { Some(self.version.clone()) } else { heard.map(|heard| heard.version) },
                behind: self.gate.is_behind(*id),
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
            last_log: metrics.last_log_index.unwrap_or_default(),
            applied: index(metrics.last_applied),
            purged: index(metrics.purged),
            snapshot: index(metrics.snapshot),
            level: position.level.0,
            clock: self.shared.clock.now(),
            sealed: self.sealer.is_sealed(),
            custody_confirmed: self.custody_confirmed(),
            trust: TrustStatus {
                certificate_expires: self.credentials.as_ref().map(|own| own.tls.presented_until()).unwrap_or_default(),
                incarnation: metrics.last_log_index.unwrap_or_default() >> crate::recovery::INCARNATION_BITS,
                rotations: self.rotations(),
            },
            version: self.version.clone(),
            disk: room.space,
            disk_free: room.free,
            fault: self.shared.database.faults.first().map(|fault| fault.to_string()),
            members: members.collect(),
            health: self.cluster_health(),
        }
    }

    fn create_join_token<'a>(
        &'a self,
        cx: &'a Request,
        valid: Duration,
        newcomer: Newcomer,
    ) -> BoxFuture<'a, Result<Shown, ClusterError>> {
        Box::pin(self.make_join_token(cx, valid, newcomer))
    }

    fn promote<'a>(&'a self, cx: &'a Request, node: NodeId) -> BoxFuture<'a, Result<bool, ClusterError>> {
        Box::pin(self.let_vote(cx, node))
    }

    fn demote<'a>(&'a self, cx: &'a Request, node: NodeId, anyway: bool) -> BoxFuture<'a, Result<(), ClusterError>> {
        Box::pin(self.let_read_only(cx, node, anyway))
    }

    fn remove<'a>(
        &'a self,
        _: &'a Request,
        node: NodeId,
        destroyed: bool,
    ) -> BoxFuture<'a, Result<Option<Bundle>, ClusterError>> {
        Box::pin(self.remove_anywhere(node, !destroyed))
    }

    fn rotate_key<'a>(&'a self, cx: &'a Request) -> BoxFuture<'a, Result<Bundle, ClusterError>> {
        Box::pin(self.rotate_key_here(cx))
    }

    fn rotate_authority<'a>(&'a self, cx: &'a Request) -> BoxFuture<'a, Result<Bundle, ClusterError>> {
        Box::pin(self.rotate_authority_here(cx))
    }

    fn finish_rotation<'a>(&'a self, cx: &'a Request) -> BoxFuture<'a, Result<Vec<NodeId>, ClusterError>> {
        Box::pin(self.finish_rotations(cx))
    }

    fn confirm_custody<'a>(&'a self, cx: &'a Request) -> BoxFuture<'a, Result<bool, ClusterError>> {
        Box::pin(async move {
            let noted = self.store.transact(cx, |tx| {
                let news = cluster_record::confirm_custody(tx)?;
                Ok(if news { TxDecision::Commit(true) } else { TxDecision::NoWrite(false) })
            });
            Ok(noted.await?.answer)
        })
    }

    fn agreement(&self) -> AgreementStatus {
        self.agreement_seen().unwrap_or_default()
    }

    fn take_refused_peers(&self) -> Vec<RefusedPeer> {
        self.refused.take()
    }

    fn verify<'a>(&'a self, cx: &'a Request) -> BoxFuture<'a, Result<Revision, ClusterError>> {
        Box::pin(crate::agreement::ask(self, &self.inside, cx, "asked for", None))
    }

    fn answer_with(&self, answerer: Arc<Answerer>) {
        // Set once, when the node starts.
        let _ = self.answerer.set(answerer);
    }

    fn ask<'a>(&'a self, question: &'a str) -> BoxFuture<'a, Vec<(NodeId, String)>> {
        Box::pin(self.ask_all(question))
    }

    fn upgrade_plan(&self) -> UpgradePlan {
        self.plan_upgrade()
    }

    fn raise_level<'a>(&'a self, cx: &'a Request) -> BoxFuture<'a, Result<u32, ClusterError>> {
        Box::pin(self.finalise_upgrade(cx))
    }

    fn transfer<'a>(&'a self, _: &'a Request, to: Option<NodeId>) -> BoxFuture<'a, Result<NodeId, ClusterError>> {
        Box::pin(self.transfer_anywhere(to))
    }
}

#[cfg(test)]
mod tests {
    use openraft::ChangeMembers;

    use super::*;
    use crate::single_node::one_node;
    use crate::types::PeerNode;

    #[tokio::test(flavor = "multi_thread")]
    async fn an_uncommitted_promotion_is_not_reported() {
        let (_folder, node) = one_node().await;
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
        let (_folder, node) = one_node().await;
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
    fn a_node_votes_once_the_change_that_makes_it_a_voter_is_through() {
        let (two, three) = (BTreeSet::from([1, 2]), BTreeSet::from([1, 2, 3]));
        assert!(!votes(&[two.clone(), three.clone()], 3), "2 may be lost before it has agreed");
        assert!(votes(std::slice::from_ref(&three), 3));
        assert!(votes(&[three, two.clone()], 3), "its vote still counts");
        assert!(!votes(&[two], 3) && !votes(&[], 3));
    }
}
