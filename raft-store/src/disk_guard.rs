//! Protects a node from its own disk: updates the sentinel, monitors free space, and stops serving after a fatal error.

use std::time::Duration;

use openraft::async_runtime::WatchReceiver;

use crate::background_tasks::BackgroundTasks;
use crate::fatal_error::FatalError;

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "raft_store::defence";

/// A sync that takes longer than this terminates the process. By then the node has transferred leadership and is not
/// ready; only a restart can show whether the disk recovers. A storage failover takes about ten seconds.
pub const DISK_HANG_TIMEOUT: Duration = Duration::from_secs(30);

impl BackgroundTasks {
    /// Records in the sentinel how far the log is synced.
    pub(crate) async fn update_sentinel(&self) {
        if let Err(error) = self.log.update_sentinel().await
            && !self.stop.is_cancelled()
        {
            self.fatal_errors().report_storage_error(&error);
        }
    }

    /// Checks the free disk space on a blocking thread, because the disk may hang.
    pub(crate) async fn check_disk(&self) {
        if !self.cluster.disk_monitor.is_finite() {
            return;
        }
        if self.cluster.sync_thread.stalled_for() > DISK_HANG_TIMEOUT {
            let stalled = self.cluster.sync_thread.stalled_for().as_secs();
            self.fatal_errors().report(FatalError::Disk(format!("a sync has not completed for {stalled} s")));
            return;
        }
        let monitor = std::sync::Arc::clone(&self.cluster.disk_monitor);
        match tokio::task::spawn_blocking(move || monitor.refresh()).await {
            Ok(Ok(_)) => {}
            Ok(Err(error)) => tracing::warn!(target: LOG_TARGET, %error, "failed to check free disk space"),
            Err(error) => tracing::error!(target: LOG_TARGET, %error, "the disk space check was interrupted"),
        }
    }

    /// Stops serving at the first fatal error: reads are no longer valid, and Raft neither votes nor appends.
    pub(crate) async fn stop_on_fatal_error(&self) {
        tokio::select! {
            () = self.stop.cancelled() => return,
            _ = self.fatal_errors().wait() => {}
            () = self.watch_raft_exit() => {}
        }
        self.freshness.mark_removed();
        if let Err(error) = self.cluster.raft.shutdown().await {
            tracing::debug!(target: LOG_TARGET, %error, "raft had already stopped");
        }
    }

    /// Waits until Raft stops by itself, and reports the cause.
    async fn watch_raft_exit(&self) {
        // This channel closes when Raft stops. So do the metrics channels, but they would wake this task for every
        // entry.
        let mut votes = self.cluster.raft.watch_vote_progress();
        while votes.changed().await.is_ok() {}
        let running = self.cluster.raft.metrics().borrow_watched().running_state.clone();
        match running {
            Err(fatal) if !self.stop.is_cancelled() => self.fatal_errors().report(classify_raft_error(&fatal)),
            _ => std::future::pending::<()>().await,
        }
    }

    fn fatal_errors(&self) -> &crate::fatal_error::FatalErrorSink {
        &self.cluster.shared.database.fatal_errors
    }
}

fn classify_raft_error(fatal: &openraft::errors::Fatal<crate::types::TypeConfig>) -> FatalError {
    match fatal {
        openraft::errors::Fatal::StorageError(error) => FatalError::from_storage_error(error),
        other => FatalError::Raft(other.to_string()),
    }
}
