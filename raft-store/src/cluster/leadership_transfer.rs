//! Leadership transfer (docs/internals/store.md, rule 19). A failed transfer stops writes until the next election, so
//! the target is checked first.

use openraft::Instant as _;
use openraft::async_runtime::WatchReceiver;
use std::time::Duration;

use raft_store_core::NodeId;
use raft_store_core::cluster::{ClusterError, DiskSpace};
use tonic::Status;

use super::disk_probe::describe_failure;
use super::{Cluster, SYNC_STALL_THRESHOLD, error_to_status};
use crate::proto;
use crate::types::Vote;

/// A target that lags by more entries than this is rejected.
const MAX_TARGET_LAG: u64 = 1_000;
/// A target must have responded to the leader within this time: one and a half heartbeat intervals.
const MAX_ACK_AGE: Duration = Duration::from_millis(375);
/// How long a candidate's disk probe may take before the next candidate is probed as well.
const PROBE_HEAD_START: Duration = Duration::from_millis(100);
/// How long in-flight proposals may take to reach the target.
const DRAIN_TIMEOUT: Duration = Duration::from_millis(500);
/// How long the target may take to become the leader.
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(2);
/// Interval between queries to the target whether it is the leader. Usually it has announced itself by then.
const LEADER_QUERY_INTERVAL: Duration = Duration::from_millis(100);

fn takeover_timeout_error() -> ClusterError {
    ClusterError::Unsafe("the target did not take over in time".to_owned())
}

impl Cluster {
    /// Returns the voters that this leader could transfer leadership to, best first.
    pub(crate) fn transfer_candidates(&self) -> Vec<u64> {
        let now = self.env.boot_time();
        // Cloned, because `voters` takes the same read lock and would deadlock behind Raft's next update if it were
        // still held.
        let metrics = self.raft.metrics().borrow_watched().clone();
        let last = metrics.last_log_index.unwrap_or_default();
        let Some(replication) = metrics.replication.as_ref() else { return Vec::new() };
        let voters = self.voters();
        let mut up_to_date: Vec<(u64, u64)> = replication
            .iter()
            .filter(|(id, _)| voters.contains(id) && **id != self.node && !self.quarantine.is_diverged(**id))
            .filter(|(id, _)| self.peers.disk(**id, now) != Some(DiskSpace::Exhausted))
            .filter(|(id, _)| {
                metrics.heartbeat.as_ref().and_then(|beats| beats.get(id)).is_some_and(|ack| {
                    ack.as_ref().is_some_and(|acknowledged_at| acknowledged_at.elapsed() < MAX_ACK_AGE)
                })
            })
            .filter_map(|(id, matched)| matched.as_ref().map(|matched| (matched.index, *id)))
            .filter(|(index, _)| index + MAX_TARGET_LAG >= last)
            .collect();
        up_to_date.sort_unstable();
        up_to_date.into_iter().rev().map(|(_, id)| id).collect()
    }

    /// Transfers leadership, as the leader. A target of zero means the most up-to-date voter.
    pub(crate) async fn transfer_as_leader(&self, to: u64) -> Result<u64, Status> {
        self.transfer_locally((to != 0).then_some(to)).await.map_err(|error| error_to_status(&error))
    }

    /// Waits briefly for candidates, or for `to` to become one: right after startup or an election, no follower has
    /// responded yet.
    async fn wait_for_candidates(&self, to: Option<u64>) -> Result<Vec<u64>, ClusterError> {
        for _ in 0..8 {
            let mut candidates = self.transfer_candidates();
            candidates.retain(|node| to.is_none_or(|to| to == *node));
            if !candidates.is_empty() {
                return Ok(candidates);
            }
            tokio::time::sleep(Duration::from_millis(40)).await;
        }
        Err(ClusterError::Unsafe("no recently responding voter is caught up".to_owned()))
    }

    /// Picks the best candidate that can write to its disk: it cannot win the election without storing its vote.
    async fn select_target(&self, to: Option<u64>) -> Result<u64, ClusterError> {
        let candidates = self.wait_for_candidates(to).await?;
        let probe = |(node, rank): (u64, u32)| async move {
            if rank > 0 {
                tokio::time::sleep(PROBE_HEAD_START * rank).await;
            }
            if self.can_write(node).await { Ok(node) } else { Err(()) }
        };
        let first = futures::future::select_ok(candidates.iter().copied().zip(0..).map(probe).map(Box::pin));
        first.await.map(|(node, _)| node).map_err(|()| ClusterError::Unsafe(describe_failure(&candidates)))
    }

    async fn transfer_locally(&self, to: Option<u64>) -> Result<u64, ClusterError> {
        let _change = self.lock_changes().await?;
        if to == Some(self.node) {
            return Ok(self.node);
        }
        if let Some(to) = to.filter(|to| !self.voters().contains(to)) {
            if self.is_member(to) {
                return Err(ClusterError::Unsafe(format!("node {to} is not a voter, so it cannot be the leader")));
            }
            return Err(ClusterError::MemberNotFound(NodeId(to)));
        }
        let to = self.select_target(to).await?;
        // Drain first: a target that lacks an entry would reject the transfer, and nothing would be written until the
        // next election.
        let _paused = self.proposer.pause();
        self.wait_until_drained(to).await?;
        let stopped_error = |_| ClusterError::Store(raft_store_core::StoreError::Stopped);
        let mut votes = self.raft.watch_vote_progress();
        let term = self.raft.metrics().borrow_watched().current_term;
        self.raft.trigger().transfer_leader(to).await.map_err(stopped_error)?;
        // A leader whose transfer expires stands for election. If it wins, proposals must not stay paused.
        let is_reelection =
            |vote: Vote| vote.committed && vote.leader_id.node_id == self.node && vote.leader_id.term > term;
        tokio::select! {
            biased;
            result = self.wait_for_leader(to) => result,
            Ok(_) = votes.wait_until(|vote| vote.is_some_and(is_reelection)) => Err(takeover_timeout_error()),
        }
    }

    /// Waits until all proposed entries are replicated to the target.
    async fn wait_until_drained(&self, to: u64) -> Result<(), ClusterError> {
        let is_behind = || {
            let metrics = self.raft.metrics();
            let metrics = metrics.borrow_watched();
            let matched = metrics.replication.as_ref().and_then(|by_node| by_node.get(&to)?.map(|id| id.index));
            matched < metrics.last_log_index
        };
        let since = self.env.boot_time();
        while is_behind() {
            if self.env.boot_time().saturating_sub(since) > DRAIN_TIMEOUT {
                return Err(ClusterError::Unsafe("the target did not catch up in time".to_owned()));
            }
            tokio::time::sleep(Duration::from_millis(2)).await;
        }
        Ok(())
    }

    /// Waits until this node sees `to` as the leader. A new leader announces itself, but is also queried in case it
    /// cannot reach this node.
    pub(super) async fn wait_for_leader(&self, to: u64) -> Result<u64, ClusterError> {
        let mut metrics = self.raft.server_metrics();
        let waited = tokio::time::timeout(TRANSFER_TIMEOUT, async {
            while metrics.borrow_and_update().current_leader != Some(to) {
                match tokio::time::timeout(LEADER_QUERY_INTERVAL, metrics.changed()).await {
                    Ok(Ok(())) => {}
                    Ok(Err(_)) => return,
                    Err(_) => self.query_leader(to).await,
                }
            }
        });
        waited.await.map_err(|_| {
            if self.sync_thread.stalled_for() > SYNC_STALL_THRESHOLD {
                ClusterError::Unsafe(format!(
                    "the disk of node {} hangs, so the node cannot determine the leader: use another node",
                    self.node
                ))
            } else {
                takeover_timeout_error()
            }
        })?;
        Ok(to)
    }

    /// Transfers leadership, whichever node is the leader.
    pub(super) async fn transfer_via_leader(&self, to: Option<NodeId>) -> Result<NodeId, ClusterError> {
        let to = to.map(|to| to.0);
        let Some((leader, peer)) = self.remote_leader() else {
            return self.transfer_locally(to).await.map(NodeId);
        };
        let mut client = self.client(leader, &peer.address);
        let request = proto::TransferLeaderRequest { to: to.unwrap_or_default() };
        let response = client.transfer_leader(request).await;
        // A leader whose disk hangs cannot record its successor, and reports a failure although the transfer has
        // worked.
        let successor = self.raft.server_metrics().borrow_watched().current_leader.filter(|current| *current != leader);
        if response.is_err()
            && let Some(successor) = successor.filter(|successor| to.is_none_or(|to| to == *successor))
        {
            return Ok(NodeId(successor));
        }
        let transferred = response.map_err(|status| match to {
            Some(to) if status.code() == tonic::Code::NotFound => ClusterError::MemberNotFound(NodeId(to)),
            _ => super::status_to_error(&status),
        })?;
        Ok(NodeId(transferred.into_inner().leader))
    }
}

#[cfg(test)]
mod tests {
    use crate::single_node::start_single_node;

    #[tokio::test(flavor = "multi_thread")]
    async fn listing_candidates_does_not_deadlock_with_updates_of_the_metrics() {
        let (_folder, node) = start_single_node().await;
        let raft = node.raft.clone();
        // Raft publishes its metrics after each request.
        let updates = tokio::spawn(async move {
            for _ in 0..2_000 {
                raft.with_raft_state(|_| ()).await.unwrap();
            }
        });
        while !updates.is_finished() {
            assert!(node.cluster.transfer_candidates().is_empty());
        }
        updates.await.unwrap();
        node.shutdown().await;
    }
}
