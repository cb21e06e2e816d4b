//! Detects that a call has gone to a leader that was replaced.

use openraft::async_runtime::WatchReceiver;

use crate::machine::Raft;
use crate::types::Vote;

/// Completes when another node becomes the leader. It watches the vote, because a follower's metrics change with
/// every append and heartbeat.
pub(super) async fn wait_for_new_leader(raft: &Raft, leader: u64) {
    let mut votes = raft.watch_vote_progress();
    // Until the vote for `leader` is synced, this is still the vote for its predecessor.
    let synced_vote = votes.get();
    if raft.server_metrics().borrow_watched().current_leader.is_some_and(|current| current != leader) {
        return;
    }
    let is_successor = |vote: Vote| Some(vote) != synced_vote && vote.committed && vote.leader_id.node_id != leader;
    if votes.wait_until(|vote| vote.is_some_and(is_successor)).await.is_err() {
        std::future::pending::<()>().await;
    }
}
