//! Removes deleted data from a node's data directory when an operator requests it (docs/internals/store.md, rule 25).
//!
//! A compaction is identified by the index of an empty log entry, and covers everything that was deleted before that
//! entry. The caller repeats its request to a member until that member has a result, so no call takes long and no node
//! has to coordinate the others.

mod conflict_keys;
mod data_dir;
mod remote;
mod steps;

use parking_lot::Mutex;
use raft_store_core::Revision;
use raft_store_core::cluster::{CompactionState, CompactionStatus};
use tokio::sync::Notify;

pub(crate) use remote::status_to_proto;

/// This node's latest compaction. It is lost at a restart, after which the caller's next request starts it again.
#[derive(Default)]
pub(crate) struct CompactionTracker {
    latest: Mutex<Option<(Revision, CompactionStatus)>>,
    requested: Notify,
}

impl CompactionTracker {
    /// Returns the status of the compaction for `index`, and starts it if necessary. Never waits.
    pub(crate) fn request(&self, index: Revision) -> CompactionStatus {
        let mut latest = self.latest.lock();
        if let Some((latest_index, status)) = latest.as_ref() {
            // A later compaction removes everything that an earlier one would.
            if *latest_index == index || (*latest_index > index && status.state == CompactionState::Done) {
                return status.clone();
            }
            if status.state == CompactionState::Running {
                return CompactionStatus::new(CompactionState::Running, "waiting for another compaction to finish");
            }
        }
        let status = CompactionStatus::new(CompactionState::Running, "starting");
        *latest = Some((index, status.clone()));
        self.requested.notify_one();
        status
    }

    /// Waits until a compaction is requested, and returns its index.
    async fn next_request(&self) -> Revision {
        loop {
            self.requested.notified().await;
            let index = self.latest.lock().as_ref().map(|(index, _)| *index);
            if let Some(index) = index {
                return index;
            }
        }
    }

    fn update(&self, change: impl FnOnce(&mut CompactionStatus)) {
        if let Some((_, status)) = self.latest.lock().as_mut() {
            change(status);
        }
    }

    fn set_step(&self, step: &str) {
        self.update(|status| step.clone_into(&mut status.message));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_compaction_runs_at_a_time_and_only_a_success_covers_earlier_requests() {
        let tracker = CompactionTracker::default();
        let request = |index| tracker.request(Revision(index));
        assert_eq!(request(5).message, "starting");
        assert_eq!(request(9).message, "waiting for another compaction to finish");
        tracker.update(|status| status.state = CompactionState::Done);
        assert_eq!([request(5).state, request(4).state], [CompactionState::Done; 2]);

        assert_eq!(request(9).message, "starting");
        tracker.update(|status| status.state = CompactionState::Failed);
        assert_eq!(request(9).state, CompactionState::Failed);
        assert_eq!(request(5).state, CompactionState::Running);
    }
}
