//! Decides when a node builds a snapshot and how much of its log it purges.

use std::collections::VecDeque;
use std::time::Duration;

use openraft::async_runtime::WatchReceiver;
use raft_store_core::cluster::DiskSpace;
use tokio::time::Instant;

use super::BackgroundTasks;
use crate::cluster::MAX_RETAINED_BYTES;

/// Interval between checks of the log size.
pub(super) const COMPACTION_INTERVAL: Duration = Duration::from_millis(500);
/// Bytes of log after which a snapshot is built while the disk is nearly full.
const LOW_DISK_SNAPSHOT_BYTES: u64 = 8 * 1024 * 1024;

impl BackgroundTasks {
    /// Builds a snapshot when the log size or time threshold is reached, and purges log entries that followers no
    /// longer need (docs/internals/store.md, rule 17).
    pub(super) async fn compact(&self, mut ticks: tokio::time::Interval) {
        let mut progress_samples: VecDeque<(Instant, u64, u64)> = VecDeque::new();
        let mut snapshot_bytes = 0;
        let mut snapshot_at = Instant::now();
        let mut snapshot_index = 0;
        let mut was_disk_low = false;
        loop {
            tokio::select! {
                () = self.stop.cancelled() => return,
                _ = ticks.tick() => {}
            }
            let bytes = self.log.appended_bytes();
            let applied = self.cluster.shared.applied_index().0;
            if progress_samples.back().is_none_or(|(_, index, _)| *index < applied) {
                progress_samples.push_back((Instant::now(), applied, bytes));
            }
            let grown = bytes.saturating_sub(snapshot_bytes);
            // On a nearly full disk the log is kept short. A follower that lacks purged entries is sent the snapshot.
            let is_disk_low = self.cluster.disk_monitor.usage().space != DiskSpace::Ample;
            let disk_became_low = !std::mem::replace(&mut was_disk_low, is_disk_low) && is_disk_low;
            let snapshot_threshold = if is_disk_low {
                LOW_DISK_SNAPSHOT_BYTES.min(self.compaction.snapshot_bytes)
            } else {
                self.compaction.snapshot_bytes
            };
            let is_snapshot_due = grown >= snapshot_threshold
                || (grown > 0 && disk_became_low)
                || (grown > 0 && snapshot_at.elapsed() >= self.compaction.snapshot_interval);
            if is_snapshot_due && applied > snapshot_index {
                snapshot_bytes = bytes;
                snapshot_at = Instant::now();
                snapshot_index = applied;
                drop(self.cluster.raft.trigger().snapshot().await);
            }
            let (snapshot, purgeable) = {
                let metrics = self.cluster.raft.metrics();
                let metrics = metrics.borrow_watched();
                let last = metrics.last_log_index.unwrap_or_default();
                let purgeable = self.cluster.catch_up.purgeable_index(metrics.replication.as_ref(), last);
                (metrics.snapshot.map_or(0, |id| id.index), purgeable)
            };
            let mut purge = 0;
            while let Some((sampled_at, index, at_bytes)) = progress_samples.front().copied() {
                let grown = bytes.saturating_sub(at_bytes);
                let is_past_retention = is_disk_low
                    || grown >= self.compaction.retention_bytes
                    || sampled_at.elapsed() >= self.compaction.retention_period;
                // On a nearly full disk, entries are not retained for backups: a full disk would break more than the
                // backups.
                let archived = is_disk_low
                    || self.cluster.backup_retention.lock().is_none_or(|keep| keep.allows_purge(index, grown));
                let is_needed_by_follower = !is_disk_low && index > purgeable && grown < MAX_RETAINED_BYTES;
                if !is_past_retention || !archived || is_needed_by_follower || index > snapshot {
                    break;
                }
                purge = index;
                progress_samples.pop_front();
            }
            if purge > 0 {
                drop(self.cluster.raft.trigger().purge_log(purge).await);
            }
        }
    }
}
