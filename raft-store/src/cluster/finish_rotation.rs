//! Finishes rotations without the nodes that do not respond. This locks those nodes out, so it needs good evidence.

use std::collections::BTreeSet;
use std::time::Duration;

use raft_store_core::cluster::ClusterError;
use raft_store_core::health::SILENCE_TIMEOUT;
use raft_store_core::{NodeId, StoreRequest, TxDecision};

use super::Cluster;
use crate::trust::rotation;

/// The pause between two rounds of hellos.
const HELLO_PAUSE: Duration = Duration::from_millis(200);
/// The time after which a node that keeps losing its quorum gives up.
const OBSERVATION_TIMEOUT: Duration = SILENCE_TIMEOUT.saturating_mul(3);

/// Measures for how long a quorum has answered every round of hellos. A node's silence means nothing at other times,
/// because it may be this node that is cut off.
#[derive(Default)]
struct QuorumPeriod {
    /// The end of the period's first round, in boot time. The connections may have returned in the middle of that round.
    since: Option<Duration>,
}

impl QuorumPeriod {
    /// Records a round that ended at `now`, and returns the length of the period.
    fn record_round(&mut self, now: Duration, has_quorum: bool) -> Duration {
        self.since = has_quorum.then(|| self.since.unwrap_or(now));
        self.since.map_or_default(|since| now.saturating_sub(since))
    }
}

impl Cluster {
    /// Lets the rotations continue without the unresponsive nodes that they are waiting for. Returns those nodes.
    pub(super) async fn finish_rotations(&self, cx: &StoreRequest) -> Result<Vec<NodeId>, ClusterError> {
        let unresponsive = self.find_unresponsive_pending_nodes().await?;
        let transaction = self.store.transact(cx, |tx| {
            let skipped = rotation::skip_pending_nodes(tx, &unresponsive)?;
            Ok(if skipped.is_empty() { TxDecision::NoWrite(skipped) } else { TxDecision::Commit(skipped) })
        });
        let skipped = if unresponsive.is_empty() { Vec::new() } else { transaction.await?.value };
        if skipped.is_empty() {
            return Err(ClusterError::Unsafe("no rotation is waiting for an unresponsive node".to_owned()));
        }
        Ok(skipped.into_iter().map(NodeId).collect())
    }

    /// Returns the nodes that a rotation is waiting for now, and from which no member hears for [`SILENCE_TIMEOUT`].
    /// Past silence proves nothing, because either node may have just started or joined.
    async fn find_unresponsive_pending_nodes(&self) -> Result<Vec<u64>, ClusterError> {
        let start = self.env.boot_time();
        let pending = self.rotations().into_iter().flat_map(|rotation| rotation.waiting_for);
        let mut silent: BTreeSet<u64> = pending.map(|node| node.0).collect();
        let mut quorum_period = QuorumPeriod::default();
        loop {
            let round_start = self.env.boot_time();
            self.greet(self.members()).await;
            let now = self.env.boot_time();
            silent.retain(|node| !self.has_answered_since(*node, start) && !self.has_reported_since(*node, start));
            let voters = self.voters();
            let answers = voters.iter().filter(|voter| self.has_answered_since(**voter, round_start)).count();
            if silent.is_empty() || quorum_period.record_round(now, answers > voters.len() / 2) >= SILENCE_TIMEOUT {
                return Ok(silent.into_iter().collect());
            }
            if now.saturating_sub(start) >= OBSERVATION_TIMEOUT {
                let reason = "this node reaches no quorum, so it cannot tell which nodes have failed".to_owned();
                return Err(ClusterError::Unsafe(reason));
            }
            tokio::time::sleep(HELLO_PAUSE).await;
        }
    }

    fn has_answered_since(&self, node: u64, boot_time: Duration) -> bool {
        node == self.node || self.peers.get_since(node, boot_time).is_some()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quorum_period_restarts_after_a_round_without_a_quorum() {
        let mut period = QuorumPeriod::default();
        let rounds = [(1, false), (3, true), (4, true), (5, false), (6, true), (9, true)];
        let lengths = rounds.map(|(now, has_quorum)| period.record_round(Duration::from_secs(now), has_quorum));
        assert_eq!(lengths, [0, 0, 1, 0, 0, 3].map(Duration::from_secs));
    }
}
