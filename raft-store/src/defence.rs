//! Protects a node from its own disk: updates the sentinel, monitors free space, and stops serving after a fatal error.

use std::time::Duration;

use openraft::async_runtime::WatchReceiver;

use crate::duties::Duties;
use crate::fault::Fault;

/// A sync that takes longer than this terminates the process. By then the node has transferred leadership and is not
/// ready; only a restart can show whether the disk recovers. A storage failover takes about ten seconds.
pub const DISK_HUNG: Duration = Duration::from_secs(30);

impl Duties {
    /// Records in the sentinel how far the log is synced.
    pub(crate) async fn note_synced(&self) {
        if let Err(error) = self.log.note_synced().await
            && !self.stop.is_cancelled()
        {
            self.faults().storage(&error);
        }
    }

    /// Checks the free disk space on a blocking thread, because the disk may hang.
    pub(crate) async fn look_at_disk(&self) {
        if !self.cluster.space.ends() {
            return;
        }
        if self.cluster.sync.stalled_for() > DISK_HUNG {
            let stalled = self.cluster.sync.stalled_for().as_secs();
            self.faults().report(Fault::Disk(format!("a sync has not completed for {stalled} s")));
            return;
        }
        let space = std::sync::Arc::clone(&self.cluster.space);
        match tokio::task::spawn_blocking(move || space.look()).await {
            Ok(Ok(_)) => {}
            Ok(Err(error)) => tracing::warn!(%error, "failed to check free disk space"),
            Err(error) => tracing::error!(%error, "the disk space check was interrupted"),
        }
    }

    /// Stops serving at the first fatal error: reads are no longer valid, and Raft neither votes nor appends.
    pub(crate) async fn end_on_fault(&self) {
        tokio::select! {
            () = self.stop.cancelled() => return,
            _ = self.faults().wait() => {}
            () = self.raft_ends() => {}
        }
        self.freshness.end();
        if let Err(error) = self.cluster.raft.shutdown().await {
            tracing::debug!(%error, "raft had already stopped");
        }
    }

    /// Waits until Raft stops by itself, and reports the cause.
    async fn raft_ends(&self) {
        // This channel closes when Raft stops. So do the metrics channels, but they would wake this task for every
        // entry.
        let mut votes = self.cluster.raft.watch_vote_progress();
        while votes.changed().await.is_ok() {}
        let running = self.cluster.raft.metrics().borrow_watched().running_state.clone();
        match running {
            Err(fatal) if !self.stop.is_cancelled() => self.faults().report(why(&fatal)),
            _ => std::future::pending::<()>().await,
        }
    }

    fn faults(&self) -> &crate::fault::Faults {
        &self.cluster.shared.database.faults
    }
}

fn why(fatal: &openraft::errors::Fatal<crate::types::TypeConfig>) -> Fault {
    match fatal {
        openraft::errors::Fatal::StorageError(error) => Fault::of_storage(error),
        other => Fault::Raft(other.to_string()),
    }
}
