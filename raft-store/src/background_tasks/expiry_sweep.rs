//! The leader's task that removes expired records. [`raft_store_core::sweep`] selects them.

use std::time::Duration;

use raft_store_core::{AttemptId, sweep};
use tokio::time::Instant;

use super::{BackgroundTasks, LOG_TARGET};

/// Interval between sweeps for expired records. Within a sweep, a full step is followed by the next after a pause.
pub(super) const SWEEP_INTERVAL: Duration = Duration::from_secs(1);
/// The shortest and longest pause between sweep steps. Within these bounds the pause is as long as the step took, which
/// leaves about half of the time to other transactions, however many records expire at once.
const SWEEP_PAUSE: (Duration, Duration) = (Duration::from_millis(5), Duration::from_millis(100));

impl BackgroundTasks {
    /// Removes expired records, as the leader, in bounded steps.
    pub(super) async fn sweep(&self) {
        while self.is_leader() && !self.stop.is_cancelled() {
            let shared = &self.cluster.shared;
            let now = shared.clock.now();
            let attempt = AttemptId(self.cluster.env.random_id());
            let started = Instant::now();
            let step = {
                let Ok(kv) = shared.view() else { return };
                let level = shared.progress.lock().position.level.0;
                sweep::build_next_entry(&kv, &self.tables, level, now, attempt, now.plus_ms(5_000))
            };
            match step {
                Ok(Some(entry)) => {
                    let full = entry.mutations.len() >= raft_store_core::limits::SWEEP_STEP;
                    if !self.backend.sweep(&entry, attempt).await || !full {
                        return;
                    }
                    tokio::time::sleep(started.elapsed().clamp(SWEEP_PAUSE.0, SWEEP_PAUSE.1)).await;
                }
                Ok(None) => return,
                Err(error) => {
                    tracing::error!(target: LOG_TARGET, %error, "the sweep failed");
                    return;
                }
            }
        }
    }
}
