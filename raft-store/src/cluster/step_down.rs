//! Decides when a leader should transfer leadership to another member.

use std::time::Duration;

use raft_store_core::cluster::DiskSpace;

use super::Cluster;

/// A leader steps down when its oldest append has waited longer than this for its sync.
pub(crate) const SYNC_STALL_THRESHOLD: Duration = Duration::from_secs(1);

impl Cluster {
    /// Returns why this leader should step down, and the node to transfer leadership to; 0 means the most up-to-date
    /// voter.
    pub(crate) fn find_step_down_reason(&self) -> Option<(&'static str, u64)> {
        if self.sync_thread.stalled_for() > SYNC_STALL_THRESHOLD {
            return Some(("the disk does not respond", 0));
        }
        let has_candidate = || !self.transfer_candidates().is_empty();
        if self.disk_monitor.usage().space == DiskSpace::Exhausted && has_candidate() {
            return Some(("the disk is full", 0));
        }
        if self.is_unreachable_leader() && has_candidate() {
            return Some(("the other members cannot reach this leader", 0));
        }
        // Backups and other jobs of the leader need the cluster key.
        if self.sealer.is_sealed()
            && let Some(to) = self.transfer_candidates().into_iter().find(|node| self.has_reported_no_failure(*node))
        {
            return Some(("this node lacks the cluster key", to));
        }
        let newer = self.proposer.take_newer_origin()?;
        let to = self.find_newer_candidate(newer)?;
        Some(("another member writes records of a table that this version does not know", to))
    }

    /// Returns the voter to transfer leadership to when `origin` writes to a table that this node does not know:
    /// `origin` itself, or another voter that runs a different version than this node. Members of the same version know
    /// the same tables, so an unknown table from one of them is a bug.
    fn find_newer_candidate(&self, origin: u64) -> Option<u64> {
        let now = self.env.boot_time();
        let mut candidates = self.transfer_candidates();
        candidates.retain(|node| self.peers.get_recent(*node, now).is_some_and(|heard| heard.version != self.version));
        candidates.iter().find(|node| **node == origin).or_else(|| candidates.first()).copied()
    }
}
