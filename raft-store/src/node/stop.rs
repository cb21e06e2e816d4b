//! Shuts a node down in order (docs/internals/store.md, rule 18).

use super::Node;

/// The timeout for the final sentinel update, which takes two syncs.
const SENTINEL_UPDATE_TIMEOUT: std::time::Duration = std::time::Duration::from_millis(300);
/// How long the shutdown waits for background tasks before it logs a warning.
const SLOW_TASK_THRESHOLD: std::time::Duration = std::time::Duration::from_millis(500);
/// How long the shutdown waits for disk work such as a snapshot. That work can take minutes, and is as safe to
/// interrupt as it is in a crash.
const BLOCKING_WORK_TIMEOUT: std::time::Duration = std::time::Duration::from_millis(500);

impl Node {
    /// Stops Raft, then background tasks, views and checkpoints, the sync queue and thread, RocksDB's background work,
    /// and the database. The node must not be used afterwards. This waits for the disk, so the caller must set a
    /// timeout.
    pub async fn shutdown(&self) {
        let Some(resources) = self.resources.lock().take() else { return };
        self.stop.cancel();
        if let Err(error) = self.raft.shutdown().await {
            tracing::error!(%error, "raft did not stop cleanly");
        }
        // Records the last entry that is known to be synced. A hung disk is handled by timeouts elsewhere.
        let sentinel_result = tokio::time::timeout(SENTINEL_UPDATE_TIMEOUT, self.cluster.log.update_sentinel()).await;
        if let Ok(Err(error)) = sentinel_result {
            tracing::error!(%error, "failed to record the last log entry in the sentinel");
        }
        if tokio::time::timeout(SLOW_TASK_THRESHOLD, self.cluster.tasks.wait()).await.is_err() {
            tracing::warn!("the shutdown is waiting for a background task that is blocked on a file or a program");
            self.cluster.tasks.wait().await;
        }
        let sync = std::sync::Arc::clone(&self.sync_thread);
        let shared = std::sync::Arc::clone(&self.cluster.shared);
        let env = self.cluster.env.clone();
        let stopped = env.spawn_blocking(move || {
            shared.hasher.stop();
            drop(shared);
            sync.stop();
            tracing::debug!("sync thread joined");
            resources.database.close();
            tracing::debug!("database closed");
            if resources.runtime.stop(BLOCKING_WORK_TIMEOUT, (resources.database, resources.lock)) {
                tracing::debug!("runtime stopped");
            } else {
                tracing::warn!(
                    "disk work is still running; the data directory stays locked until the work or the process ends"
                );
            }
        });
        if let Err(error) = stopped.await {
            tracing::error!(%error, "the shutdown was interrupted");
        }
    }
}
