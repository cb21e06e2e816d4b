//! Tasks that must end before a node closes its database and stops its runtime (docs/internals/store.md, rule 18).
//!
//! A runtime that shuts down does not stop a task that is inside `block_in_place`. The task keeps the database open,
//! may write files after the data directory is unlocked, and panics at its next timer. All code that can reach
//! `block_in_place` on the node's runtime therefore runs through [`TrackedTasks`].

use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

/// Tracks the work that a node's shutdown waits for.
pub(crate) struct TrackedTasks {
    tracker: TaskTracker,
    stop: CancellationToken,
}

impl TrackedTasks {
    pub(crate) fn new(stop: CancellationToken) -> Self {
        Self { tracker: TaskTracker::new(), stop }
    }

    /// Runs `work` until it completes or the node stops. Returns `None` if the node stopped first.
    pub(crate) async fn run<T>(&self, work: impl Future<Output = T>) -> Option<T> {
        self.tracker.track_future(self.stop.run_until_cancelled(work)).await
    }

    /// Returns whether the node was told to stop. Blocking work checks this, because it cannot be cancelled.
    pub(crate) fn is_stopping(&self) -> bool {
        self.stop.is_cancelled()
    }

    /// Waits until all work has ended. After the node was told to stop, only a blocking call can delay that.
    pub(crate) async fn wait(&self) {
        self.tracker.close();
        self.tracker.wait().await;
    }
}
