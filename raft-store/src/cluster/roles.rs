//! Promotion and demotion between voter and read replica. A node's record holds its intended role, and the leader
//! changes Raft's membership accordingly (`duties.rs`).

use openraft::async_runtime::WatchReceiver as _;
use raft_store_core::cluster::ClusterError;
use raft_store_core::{Level, NodeId, Read as _, Request, TxDecision};

use super::Cluster;
use super::nodes::{self, KnownNode, NodeState};
use super::remove::{LOOK_AGAIN, TAKES};
use crate::trust::events;

/// The error for a write that members running an earlier version would not understand.
pub(super) const NOT_YET: &str = "members running an earlier version support neither read replicas nor replacements: \
    run `woadctl upgrade finalise` once all are upgraded";

/// Returns how many failures this number of voters tolerates.
const fn tolerated(voters: usize) -> usize {
    voters.saturating_sub(1) / 2
}

fn failures(count: usize) -> String {
    match count {
        0 => "no failure".to_owned(),
        1 => "one failure".to_owned(),
        more => format!("{more} failures"),
    }
}

impl Cluster {
    /// Promotes a read replica to a voter. Returns whether it is a voter yet: it has to catch up first.
    pub(super) async fn let_vote(&self, cx: &Request, node: NodeId) -> Result<bool, ClusterError> {
        let noted = self.store.transact(cx, |tx| {
            let found = nodes::all_nodes(tx)?.into_iter().find(|known| known.id == node.0);
            match found.map(|known| known.state) {
                None | Some(NodeState::Removed) => return Ok(TxDecision::NoWrite(false)),
                Some(NodeState::Joining | NodeState::Active) => return Ok(TxDecision::NoWrite(true)),
                Some(NodeState::Reader) => {}
            }
            nodes::set_state(tx, node.0, NodeState::Joining)?;
            events::record(tx, events::NODE_PROMOTED, node.to_string(), String::new());
            Ok(TxDecision::Commit(true))
        });
        if !noted.await?.answer {
            return Err(ClusterError::NoSuchMember(node));
        }
        Ok(self.comes_to_vote(node.0, true).await)
    }

    /// Demotes a voter to a read replica, and waits until it no longer votes.
    pub(super) async fn let_read_only(&self, cx: &Request, node: NodeId, anyway: bool) -> Result<(), ClusterError> {
        if !self.known(node.0) {
            return Err(ClusterError::NoSuchMember(node));
        }
        let voting = self.voters();
        if voting.contains(&node.0) {
            self.check_quorum_without(node.0).await?;
        }
        let noted = self.store.transact(cx, |tx| {
            if tx.level() < Level::READERS {
                return Ok(TxDecision::NoWrite(Err(ClusterError::Unsafe(NOT_YET.to_owned()))));
            }
            // Reading the set of nodes serialises concurrent demotions, so the second is checked against the result of
            // the first.
            let known = nodes::all_nodes(tx)?;
            // A node that has just become a voter is recorded as active slightly later.
            let votes = |known: &&KnownNode| match known.state {
                NodeState::Active => true,
                NodeState::Joining => voting.contains(&known.id),
                NodeState::Reader | NodeState::Removed => false,
            };
            let voters = known.iter().filter(votes).count();
            let left = known.iter().filter(votes).filter(|known| known.id != node.0).count();
            match known.iter().find(|known| known.id == node.0).map(|known| known.state) {
                None | Some(NodeState::Removed) => {
                    return Ok(TxDecision::NoWrite(Err(ClusterError::NoSuchMember(node))));
                }
                Some(NodeState::Reader) => return Ok(TxDecision::NoWrite(Ok(()))),
                Some(NodeState::Joining | NodeState::Active) => {}
            }
            if left == 0 {
                return Ok(TxDecision::NoWrite(Err(ClusterError::Unsafe("it is the last voter".to_owned()))));
            }
            if tolerated(left) < tolerated(voters) && !anyway {
                let (now, then) = (failures(tolerated(voters)), failures(tolerated(left)));
                let why = format!("{voters} voters tolerate {now}; the remaining {left} would tolerate {then}");
                return Ok(TxDecision::NoWrite(Err(ClusterError::TolerateLess(why))));
            }
            nodes::set_state(tx, node.0, NodeState::Reader)?;
            events::record(tx, events::NODE_DEMOTED, node.to_string(), String::new());
            Ok(TxDecision::Commit(Ok(())))
        });
        noted.await?.answer?;
        // The record is authoritative: a change that takes longer continues in the background.
        if self.comes_to_vote(node.0, false).await { Ok(()) } else { Err(self.outcome_unknown()) }
    }

    /// Waits until the node is, or no longer is, a voter in the committed membership. Returns whether that happened in
    /// time.
    async fn comes_to_vote(&self, node: u64, vote: bool) -> bool {
        let since = self.env.boot();
        let metrics = self.raft.metrics();
        let is_voter = || metrics.borrow_watched().committed_membership_config.voter_ids().any(|voter| voter == node);
        while is_voter() != vote {
            if self.env.boot().saturating_sub(since) > TAKES {
                return false;
            }
            tokio::time::sleep(LOOK_AGAIN).await;
        }
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_even_number_tolerates_no_more_than_one_less() {
        assert_eq!([0, 1, 2, 3, 4, 5].map(tolerated), [0, 0, 0, 1, 1, 2]);
    }
}
