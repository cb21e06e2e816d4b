//! Stopping in order (store.md 18).

use super::Node;

/// How long the last note in the sentinel may take: two flushes.
const LAST_NOTE: std::time::Duration = std::time::Duration::from_millis(300);
/// How long the shutdown waits for background tasks before it logs that it does.
const SLOW_TASKS: std::time::Duration = std::time::Duration::from_millis(500);
/// How long the shutdown waits for disk work such as a snapshot. It can take minutes, and is safe to interrupt, as by a crash.
const BLOCKING_WORK: std::time::Duration = std::time::Duration::from_millis(500);

impl Node {
    /// Stops Raft, then background tasks, views and checkpoints, sync queue and thread, `RocksDB`'s background work, and
    /// the database. Nothing may be asked of the node afterwards. This waits for the disk, so the caller sets the time limit.
    pub async fn shutdown(&self) {
        let Some(held) = self.held.lock().take() else { return };
        self.stop.cancel();
        if let Err(error) = self.raft.shutdown().await {
            tracing::error!(%error, "raft did not stop cleanly");
        }
        // The last thing that is known to be flushed; a hung disk has its bounds elsewhere.
        let noted = tokio::time::timeout(LAST_NOTE, self.cluster.log.note_synced()).await;
        if let Ok(Err(error)) = noted {
            tracing::error!(%error, "the sentinel was not told of the last log entry");
        }
        if tokio::time::timeout(SLOW_TASKS, self.cluster.tasks.wait()).await.is_err() {
            tracing::warn!("the shutdown is waiting for a background task that is blocked on a file or a program");
            self.cluster.tasks.wait().await;
        }
        let sync = std::sync::Arc::clone(&self.sync);
        let shared = std::sync::Arc::clone(&self.cluster.shared);
        let env = self.cluster.env.clone();
        let stopped = env.blocking(move || {
            shared.hasher.stop();
            drop(shared);
            sync.stop();
            tracing::debug!("sync thread joined");
            held.database.close();
            tracing::debug!("database closed");
            if held.runtime.stop(BLOCKING_WORK, (held.database, held.lock)) {
                tracing::debug!("runtime stopped");
            } else {
                tracing::warn!(
                    "disk work is still running; the data directory stays locked until it or the process ends"
                );
            }
        });
        if let Err(error) = stopped.await {
            tracing::error!(%error, "the stop was interrupted");
        }
    }
}
