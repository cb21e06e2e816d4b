//! The leader's side of a `ReadIndex` (docs/internals/store.md, rule 13).

use std::sync::Arc;
use std::time::Duration;

use openraft::LinearizerOption;
use openraft::async_runtime::WatchReceiver;
use raft_store_core::Timestamp;
use tokio::time::{Instant, timeout_at};

use super::leader_time::LeaderClock;
use crate::machine::Raft;
use crate::net::HeartbeatAcks;

/// How long the leader waits for a quorum's responses.
const QUORUM_TIMEOUT: Duration = Duration::from_millis(400);

/// The reason this node cannot confirm a read as the leader.
#[derive(Debug, thiserror::Error)]
pub(crate) enum LeaderReadError {
    /// Raft has stopped, this node is not the leader, or no quorum responded.
    #[error("{0}")]
    Raft(String),
    #[error("the leader changed during the read")]
    LeaderChanged,
    #[error("no quorum acknowledged a heartbeat in time")]
    NoQuorum,
    #[error("the voters' clocks are not known yet")]
    ClocksUnknown,
}

/// Serves `ReadIndex` requests from this node and its followers.
#[derive(Clone)]
pub(crate) struct LeaderReads {
    pub(crate) raft: Raft,
    pub(crate) acks: Arc<HeartbeatAcks>,
    pub(crate) clock: LeaderClock,
}

impl LeaderReads {
    /// Returns an index that covers every write acknowledged before this call, and the timestamp that the leader would
    /// give an entry now. Completes once a quorum has acknowledged heartbeats that were sent after this call began.
    pub(crate) async fn read_index(&self) -> Result<(u64, Timestamp), LeaderReadError> {
        let first_heartbeat = self.acks.next_number();
        let deadline = Instant::now() + QUORUM_TIMEOUT;
        // openraft chooses the index and sends the heartbeats. Its own confirmation also counts responses to appends,
        // and reads must not depend on how it pairs those with their requests (docs/internals/adr/0056).
        let option = LinearizerOption::new(Some(Duration::ZERO), true).with_wait_timeout(QUORUM_TIMEOUT);
        let linearizer = self.raft.get_read_linearizer(option).await;
        let linearizer = linearizer.map_err(|error| LeaderReadError::Raft(error.to_string()))?;
        let leader = *linearizer.read_log_id().committed_leader_id();
        let (vote, membership) = {
            let metrics = self.raft.server_metrics();
            let metrics = metrics.borrow_watched();
            (metrics.vote, Arc::clone(&metrics.membership_config))
        };
        // The membership must be this leader's, not one that a successor has sent in the meantime.
        if vote.leader_id != leader {
            return Err(LeaderReadError::LeaderChanged);
        }
        let quorum = self.acks.wait_for_quorum(leader, first_heartbeat, membership.membership().get_joint_config());
        timeout_at(deadline, quorum).await.map_err(|_| LeaderReadError::NoQuorum)?;
        let voters: Vec<u64> = membership.voter_ids().collect();
        let time = self.clock.current_time(&voters).ok_or(LeaderReadError::ClocksUnknown)?;
        Ok((linearizer.read_log_id().index(), time))
    }
}
