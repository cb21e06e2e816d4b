//! The steps of one node's compaction: purge the log, rewrite the database, replace the snapshot.

use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use openraft::async_runtime::WatchReceiver;
use raft_store_core::cluster::CompactionState;
use raft_store_core::limits::{OUTCOME_PURGE_STEP, OUTCOME_RETENTION_MS};
use raft_store_core::{Revision, StoreError, StoreRequest, TxDecision};
use tokio::time::Instant;

use super::{conflict_keys, data_dir};
use crate::cluster::Cluster;
use crate::disk::DATABASE_DIR;
use crate::machine::{SNAPSHOTS_DIR, STAGED_DIR, build_snapshot};

/// How long each step waits for something that the compaction does not control. It is three times the default interval
/// at which backups save the log.
const STEP_TIMEOUT: Duration = Duration::from_secs(180);
/// Interval between checks of a condition.
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// Interval between requests for a snapshot. openraft ignores a request while it builds an earlier snapshot.
const SNAPSHOT_RETRY_INTERVAL: Duration = Duration::from_secs(1);
const MIB: u64 = 1024 * 1024;

/// The reason a compaction stopped.
#[derive(Debug, thiserror::Error)]
enum CompactionError {
    #[error("it has not caught up with the leader; see `woadctl cluster status`")]
    NotCaughtUp,
    #[error(
        "scheduled backups have not saved the log up to entry {0} within three minutes, and purging it would leave a \
         gap; check `woadctl cluster doctor`, or shorten `backup.ship_log`"
    )]
    LogNotBackedUp(u64),
    #[error("its log was not purged up to entry {0} in time; see `woadctl cluster status`")]
    LogNotPurged(u64),
    #[error("it needs {needed_mib} MiB of free disk space, and has {free_mib} MiB")]
    NotEnoughSpace { needed_mib: u64, free_mib: u64 },
    #[error("an old snapshot is still in use")]
    SnapshotInUse,
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Io(#[from] io::Error),
}

/// Returns whether the condition became true in time.
async fn wait_until(timeout: Duration, condition: impl Fn() -> bool) -> bool {
    let deadline = Instant::now() + timeout;
    while !condition() {
        if Instant::now() >= deadline {
            return false;
        }
        tokio::time::sleep(POLL_INTERVAL).await;
    }
    true
}

impl Cluster {
    /// Commits an entry that changes no record, and returns its index.
    pub(crate) async fn commit_empty_entry(&self, cx: &StoreRequest) -> Result<Revision, StoreError> {
        Ok(self.internal_store.transact(cx, |_| Ok(TxDecision::Commit(()))).await?.revision)
    }

    /// Runs the requested compactions, one at a time. Never returns.
    pub(crate) async fn run_compactions(self: &Arc<Self>) {
        loop {
            let index = self.manual_compaction.next_request().await;
            tracing::info!(index = index.0, "compaction started");
            let bytes_before = self.measure_data().await;
            self.manual_compaction.update(|status| status.bytes_before = bytes_before);
            let (state, message) = match self.remove_deleted_data(index).await {
                Ok(remains) if remains.is_empty() => (CompactionState::Done, String::new()),
                Ok(remains) => (CompactionState::Incomplete, remains.join("; ")),
                Err(error) => (CompactionState::Failed, error.to_string()),
            };
            let bytes_after = self.measure_data().await;
            if state == CompactionState::Done {
                tracing::info!(index = index.0, bytes_before, bytes_after, "compaction finished");
            } else {
                tracing::warn!(index = index.0, why = %message, "compaction did not remove all deleted data");
            }
            self.manual_compaction.update(|status| {
                status.state = state;
                status.message = message;
                status.bytes_after = bytes_after;
            });
        }
    }

    /// Returns the size of the database and its snapshots, in bytes.
    async fn measure_data(&self) -> Option<u64> {
        let dirs = [DATABASE_DIR, SNAPSHOTS_DIR, STAGED_DIR].map(|name| self.data_dir.join(name)).to_vec();
        self.env.spawn_blocking(move || data_dir::measure(dirs)).await.ok()
    }

    /// Removes what was deleted before the entry at `index`, and describes the deleted data that may remain.
    async fn remove_deleted_data(self: &Arc<Self>, index: Revision) -> Result<Vec<String>, CompactionError> {
        self.manual_compaction.set_step("catching up with the leader");
        if !wait_until(STEP_TIMEOUT, || self.shared.applied_index() >= index).await {
            return Err(CompactionError::NotCaughtUp);
        }
        // The entry at `index` is empty and can stay, so an idle cluster does not wait for its backup.
        let last_index = index.0.saturating_sub(1);
        self.wait_for_log_backup(last_index).await?;
        self.purge_log_up_to(last_index).await?;
        let mut remains = Vec::new();
        // This comes before the rewrite, because an outcome that is purged later stays in the files.
        if !self.purge_conflict_keys().await? {
            remains.push(format!(
                "the outcomes of recent conflicts hold keys of deleted records for another {} seconds",
                OUTCOME_RETENTION_MS / 1000
            ));
        }
        self.rewrite_database().await?;
        self.replace_snapshot().await?;
        let dir = self.data_dir.clone();
        for copy in self.env.spawn_blocking(move || data_dir::find_old_copies(&dir)).await?? {
            remains.push(format!("{} holds an old copy of the data; remove it", copy.display()));
        }
        Ok(remains)
    }

    /// Waits until backups no longer need the log up to `last_index`. Unlike a regular purge, this ignores the limit
    /// on retained bytes, so that a compaction never causes a gap.
    async fn wait_for_log_backup(&self, last_index: u64) -> Result<(), CompactionError> {
        self.manual_compaction.set_step("waiting until the log is backed up");
        let is_saved = || {
            self.is_backup_retention_known.load(Ordering::SeqCst)
                && self.backup_retention.lock().is_none_or(|retention| retention.last_saved_index >= last_index)
        };
        if wait_until(STEP_TIMEOUT, is_saved).await { Ok(()) } else { Err(CompactionError::LogNotBackedUp(last_index)) }
    }

    /// Returns the last index of Raft's snapshot, and the last purged index.
    fn snapshot_and_purged_index(&self) -> (u64, u64) {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        (metrics.snapshot.map_or(0, |id| id.index), metrics.purged.map_or(0, |id| id.index))
    }

    /// Purges the log regardless of what followers need. A follower that lacks purged entries is sent the snapshot.
    async fn purge_log_up_to(&self, last_index: u64) -> Result<(), CompactionError> {
        self.manual_compaction.set_step("purging the log");
        let has_snapshot = || self.snapshot_and_purged_index().0 >= last_index;
        let is_purged = || self.snapshot_and_purged_index().1 >= last_index;
        if is_purged() {
            return Ok(());
        }
        let deadline = Instant::now() + STEP_TIMEOUT;
        // openraft purges only the entries that are in a snapshot.
        while !has_snapshot() && Instant::now() < deadline {
            self.raft.trigger().snapshot().await.map_err(|_| StoreError::Stopped)?;
            wait_until(SNAPSHOT_RETRY_INTERVAL, has_snapshot).await;
        }
        self.raft.trigger().purge_log(last_index).await.map_err(|_| StoreError::Stopped)?;
        if wait_until(STEP_TIMEOUT, is_purged).await { Ok(()) } else { Err(CompactionError::LogNotPurged(last_index)) }
    }

    /// Returns whether the outcomes are free of the keys of deleted records, after purging those that have expired.
    async fn purge_conflict_keys(&self) -> Result<bool, CompactionError> {
        if !self.has_deleted_conflict_key().await? {
            return Ok(true);
        }
        // Outcomes are purged only in full steps, one step for each entry. These entries purge the expired outcomes,
        // and fill the last step, so that the next compaction can purge the others even on an idle cluster.
        self.manual_compaction.set_step("purging the outcomes of transactions");
        for _ in 0..OUTCOME_PURGE_STEP {
            self.commit_empty_entry(&StoreRequest::new("compaction")).await?;
        }
        Ok(!self.has_deleted_conflict_key().await?)
    }

    async fn has_deleted_conflict_key(&self) -> io::Result<bool> {
        let shared = Arc::clone(&self.shared);
        self.env.spawn_blocking(move || conflict_keys::has_deleted_key(&shared)).await?
    }

    async fn rewrite_database(self: &Arc<Self>) -> Result<(), CompactionError> {
        self.manual_compaction.set_step("rewriting the database");
        // The snapshot keeps the old files, and RocksDB can write a file twice on its way to the last level. A node
        // whose disk fills up exits.
        let dirs = vec![self.data_dir.join(DATABASE_DIR)];
        let needed = self.env.spawn_blocking(move || data_dir::measure(dirs)).await?.saturating_mul(2);
        let free = self.disk_monitor.usage().free_bytes;
        if self.disk_monitor.is_finite() && free < needed {
            return Err(CompactionError::NotEnoughSpace { needed_mib: needed.div_ceil(MIB), free_mib: free / MIB });
        }
        let cluster = Arc::clone(self);
        let rewrite = move || cluster.shared.database.engine.remove_deleted_data(&|| cluster.tasks.is_stopping());
        self.env.spawn_blocking(rewrite).await??;
        Ok(())
    }

    /// Replaces the snapshot, whose hard links keep the files from before the rewrite.
    async fn replace_snapshot(&self) -> Result<(), CompactionError> {
        self.manual_compaction.set_step("replacing the snapshot");
        // A snapshot is replaced only by one with a higher index.
        self.commit_empty_entry(&StoreRequest::new("compaction")).await?;
        let shared = Arc::clone(&self.shared);
        self.env.spawn_blocking(move || build_snapshot(&shared).map(drop)).await??;
        let deadline = Instant::now() + STEP_TIMEOUT;
        loop {
            let shared = Arc::clone(&self.shared);
            if self.env.spawn_blocking(move || shared.snapshots.has_only_current()).await?? {
                return Ok(());
            }
            if Instant::now() >= deadline {
                return Err(CompactionError::SnapshotInUse);
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }
}
