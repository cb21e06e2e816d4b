//! Starts an election early when the leader's process is known to be gone (docs/internals/adr/0009).

use std::time::Duration;

use openraft::async_runtime::WatchReceiver;

use super::BackgroundTasks;

/// Interval between checks whether to stand for election.
pub(super) const CAMPAIGN_INTERVAL: Duration = Duration::from_millis(100);
/// The leader lease, equal to the longest election timeout. No voter votes for another node before it expires.
const LEADER_LEASE: Duration = Duration::from_millis(800);
/// The delay between successive voters standing for election. By then the previous one has won, so they do not split
/// the vote.
const CAMPAIGN_STAGGER: Duration = Duration::from_millis(300);

impl BackgroundTasks {
    /// Stands for election as soon as the leader lease expires, if the leader's process is known to be gone. Otherwise
    /// the election would wait for another random timeout, and two candidates would occasionally split the vote. A
    /// voter that still hears from the leader rejects the request, as it does any pre-vote.
    pub(super) async fn campaign(&self) {
        let Some(leader) = self.cluster.raft.server_metrics().borrow_watched().current_leader else { return };
        let is_quarantined = self.cluster.quarantine.is_active();
        if is_quarantined || leader == self.cluster.node || !self.freshness.is_leader_gone() {
            return;
        }
        let mut others = self.cluster.voters();
        others.retain(|voter| {
            *voter != leader && self.cluster.is_alive(*voter) && !self.cluster.quarantine.is_diverged(*voter)
        });
        let Some(voter_position) = others.iter().position(|voter| *voter == self.cluster.node) else { return };
        let campaign_delay = CAMPAIGN_STAGGER * u32::try_from(voter_position).unwrap_or(u32::MAX);
        if self.freshness.age().is_some_and(|age| age >= LEADER_LEASE + campaign_delay) {
            drop(self.cluster.raft.trigger().elect(true).await);
        }
    }
}
