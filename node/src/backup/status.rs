//! The status of scheduled backups.

use std::sync::atomic::AtomicBool;
use std::time::{SystemTime, UNIX_EPOCH};

use parking_lot::Mutex;
use raft_store::backup::BackupLogRetention;
use raft_store_core::health::HealthFinding;
use woad_admin::BackupStatus;
use woad_identity::cluster_settings::DrillStatus;

/// Returns this machine's wall-clock time, in ms.
pub(super) fn wall_ms() -> u64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    u64::try_from(since.as_millis()).unwrap_or_default()
}

/// Returns which part of the log to retain until it is saved. While the saved index is unknown, that is everything, up
/// to the limit.
pub(super) fn log_retention(status: Option<&BackupStatus>, at_most: u64) -> BackupLogRetention {
    BackupLogRetention { last_saved_index: status.map_or(0, |status| status.saved_index), max_bytes: at_most }
}

/// Returns the initial status of a node that takes over the schedule or starts a new one. Existing knowledge about the
/// same target is kept, even while the target is unreachable. A failure stays reported until this node has saved
/// something itself, so that an alert does not restart.
pub(super) fn initial_status(previous: Option<BackupStatus>, node: u64, target: &str) -> BackupStatus {
    let previous = previous.filter(|previous| previous.target == target).unwrap_or_default();
    BackupStatus { node, target: target.to_owned(), ..previous }
}

/// Returns the problems that need an operator's attention.
pub(super) fn findings(status: &BackupStatus) -> Vec<HealthFinding> {
    let seconds = status.failing_since_ms.map(|since| wall_ms().saturating_sub(since) / 1000);
    let finding =
        |code, message, remedy: &str| HealthFinding { code, node: None, message, remedy: remedy.to_owned(), seconds };
    let target = &status.target;
    let backup = (!status.backup_error.is_empty()).then(|| {
        finding(
            "backup-failing",
            format!("full backups are failing: {}", status.backup_error),
            "the backup is retried automatically; see \"A backup fails\" in docs/operate/runbook.md",
        )
    });
    let log = (!status.log_error.is_empty()).then(|| {
        finding(
            "log-not-saved",
            format!("the log cannot be saved to {target}: {}", status.log_error),
            "new writes would be lost if all nodes were lost; see \"A backup fails\" in docs/operate/runbook.md",
        )
    });
    let drill = (!status.drill_error.is_empty()).then(|| HealthFinding {
        // The start of the failure is unknown, because drills are infrequent.
        seconds: None,
        ..finding(
            "backup-not-proven",
            format!("the newest backup may not be restorable: {}", status.drill_error),
            "the restore drill is retried automatically; see \"A restore drill fails\" in docs/operate/runbook.md",
        )
    });
    backup.into_iter().chain(log).chain(drill).collect()
}

/// The backup status, shared between the backup tasks.
#[derive(Debug, Default)]
pub(super) struct StatusBoard {
    status: Mutex<Option<BackupStatus>>,
    /// Whether this node runs the schedule. Otherwise the status was reported by another node.
    pub(super) is_local: AtomicBool,
}

impl StatusBoard {
    pub(super) fn get(&self) -> Option<BackupStatus> {
        self.status.lock().clone()
    }

    pub(super) fn set(&self, status: Option<BackupStatus>) {
        *self.status.lock() = status;
    }

    /// Records the cluster-wide results of restore drills.
    pub(super) fn record_drills(&self, drills: &DrillStatus) {
        if let Some(status) = &mut *self.status.lock() {
            status.drilled_ms = drills.succeeded_ms;
            status.drill_error.clone_from(&drills.failure);
        }
    }

    /// Applies `change` to the status, and tracks when a failure began.
    pub(super) fn update(&self, change: impl FnOnce(&mut BackupStatus)) {
        let mut guard = self.status.lock();
        let status = guard.get_or_insert_default();
        change(status);
        let is_failing = !status.backup_error.is_empty() || !status.log_error.is_empty();
        if !is_failing {
            status.failing_since_ms = None;
        } else if status.failing_since_ms.is_none() {
            status.failing_since_ms = Some(wall_ms());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unsaved_log_is_retained_after_a_leader_change() {
        let previous =
            BackupStatus { saved_index: 70, newest: Some("b".into()), target: "/backups".into(), ..Default::default() };
        let next = initial_status(Some(previous.clone()), 2, "/backups");
        assert_eq!((next.node, next.newest.as_deref()), (2, Some("b")));
        assert_eq!(log_retention(Some(&next), 9), BackupLogRetention { last_saved_index: 70, max_bytes: 9 });
        // Nothing is known yet about the contents of a different target.
        let moved = initial_status(Some(previous), 2, "/elsewhere");
        assert_eq!(log_retention(Some(&moved), 9), BackupLogRetention { last_saved_index: 0, max_bytes: 9 });
        assert_eq!(log_retention(None, 9), BackupLogRetention { last_saved_index: 0, max_bytes: 9 });
    }

    #[test]
    fn failure_is_reported_until_it_is_resolved() {
        let status_board = StatusBoard::default();
        assert!(status_board.get().is_none());
        status_board.update(|status| status.target = "/backups".to_owned());
        assert!(findings(&status_board.get().unwrap()).is_empty());
        status_board.update(|status| status.log_error = "the disk is full".to_owned());
        status_board.update(|status| status.backup_error = "the disk is full".to_owned());
        let reported = findings(&status_board.get().unwrap());
        assert_eq!(
            reported.iter().map(|finding| finding.code).collect::<Vec<_>>(),
            ["backup-failing", "log-not-saved"]
        );
        assert!(
            reported.iter().all(|finding| finding.seconds.is_some() && finding.message.contains("the disk is full"))
        );
        status_board.record_drills(&DrillStatus { succeeded_ms: None, failure: "damaged".to_owned() });
        assert!(findings(&status_board.get().unwrap()).last().unwrap().message.contains("damaged"));
        status_board.update(|status| (status.log_error, status.backup_error) = Default::default());
        assert_eq!(status_board.get().unwrap().failing_since_ms, None);
    }
}
