//! The status of scheduled backups.

use std::sync::atomic::AtomicBool;
use std::time::{SystemTime, UNIX_EPOCH};

use parking_lot::Mutex;
use raft_store::backup::KeepLog;
use raft_store_core::health::Finding;
use woad_admin::BackupStatus;
use woad_identity::settings::Drills;

/// Returns this machine's wall-clock time, in ms.
pub(super) fn wall_ms() -> u64 {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    u64::try_from(since.as_millis()).unwrap_or_default()
}

/// Returns which part of the log to retain until it is saved. While the saved index is unknown, that is everything, up
/// to the limit.
pub(super) fn keep(status: Option<&BackupStatus>, at_most: u64) -> KeepLog {
    KeepLog { after: status.map_or(0, |status| status.saved_index), at_most }
}

/// Returns the initial status of a node that takes over the schedule or starts a new one. Existing knowledge about the
/// same target is kept, even while the target is unreachable. A failure stays reported until this node has saved
/// something itself, so that an alert does not restart.
pub(super) fn taken_over(told: Option<BackupStatus>, node: u64, place: &str) -> BackupStatus {
    let told = told.filter(|told| told.place == place).unwrap_or_default();
    BackupStatus { node, place: place.to_owned(), ..told }
}

/// Returns the problems that need an operator's attention.
pub(super) fn findings(status: &BackupStatus) -> Vec<Finding> {
    let seconds = status.failing_since_ms.map(|since| wall_ms().saturating_sub(since) / 1000);
    let finding = |code, what, remedy: &str| Finding { code, node: None, what, remedy: remedy.to_owned(), seconds };
    let place = &status.place;
    let backup = (!status.backup_fault.is_empty()).then(|| {
        finding(
            "backup-failing",
            format!("full backups are failing: {}", status.backup_fault),
            "the backup is retried automatically; see \"A backup fails\" in docs/runbook.md",
        )
    });
    let log = (!status.log_fault.is_empty()).then(|| {
        finding(
            "log-not-saved",
            format!("the log cannot be saved to {place}: {}", status.log_fault),
            "new writes would be lost if all nodes were lost; see \"A backup fails\" in docs/runbook.md",
        )
    });
    let drill = (!status.drill_fault.is_empty()).then(|| Finding {
        // The start of the failure is unknown, because drills are infrequent.
        seconds: None,
        ..finding(
            "backup-not-proven",
            format!("the newest backup may not be restorable: {}", status.drill_fault),
            "the restore drill is retried automatically; see \"A restore drill fails\" in docs/runbook.md",
        )
    });
    backup.into_iter().chain(log).chain(drill).collect()
}

/// The backup status, shared between the backup tasks.
#[derive(Debug, Default)]
pub(super) struct Board {
    status: Mutex<Option<BackupStatus>>,
    /// Whether this node runs the schedule. Otherwise the status was reported by another node.
    pub(super) is_own: AtomicBool,
}

impl Board {
    pub(super) fn get(&self) -> Option<BackupStatus> {
        self.status.lock().clone()
    }

    pub(super) fn set(&self, status: Option<BackupStatus>) {
        *self.status.lock() = status;
    }

    /// Records the cluster-wide results of restore drills.
    pub(super) fn note_drills(&self, drills: &Drills) {
        if let Some(status) = &mut *self.status.lock() {
            status.drilled_ms = drills.succeeded_ms;
            status.drill_fault.clone_from(&drills.fault);
        }
    }

    /// Applies `change` to the status, and tracks when a failure began.
    pub(super) fn change(&self, change: impl FnOnce(&mut BackupStatus)) {
        let mut held = self.status.lock();
        let status = held.get_or_insert_default();
        change(status);
        let fails = !status.backup_fault.is_empty() || !status.log_fault.is_empty();
        if !fails {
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
    fn log_that_is_not_saved_is_kept_whoever_takes_over() {
        let told =
            BackupStatus { saved_index: 70, newest: Some("b".into()), place: "/backups".into(), ..Default::default() };
        let next = taken_over(Some(told.clone()), 2, "/backups");
        assert_eq!((next.node, next.newest.as_deref()), (2, Some("b")));
        assert_eq!(keep(Some(&next), 9), KeepLog { after: 70, at_most: 9 });
        // Nothing is known yet about the contents of a different target.
        let moved = taken_over(Some(told), 2, "/elsewhere");
        assert_eq!(keep(Some(&moved), 9), KeepLog { after: 0, at_most: 9 });
        assert_eq!(keep(None, 9), KeepLog { after: 0, at_most: 9 });
    }

    #[test]
    fn a_failure_is_a_finding_until_it_is_over() {
        let board = Board::default();
        assert!(board.get().is_none());
        board.change(|status| status.place = "/backups".to_owned());
        assert!(findings(&board.get().unwrap()).is_empty());
        board.change(|status| status.log_fault = "the disk is full".to_owned());
        board.change(|status| status.backup_fault = "the disk is full".to_owned());
        let found = findings(&board.get().unwrap());
        assert_eq!(found.iter().map(|finding| finding.code).collect::<Vec<_>>(), ["backup-failing", "log-not-saved"]);
        assert!(found.iter().all(|finding| finding.seconds.is_some() && finding.what.contains("the disk is full")));
        board.note_drills(&Drills { succeeded_ms: None, fault: "damaged".to_owned() });
        assert!(findings(&board.get().unwrap()).last().unwrap().what.contains("damaged"));
        board.change(|status| (status.log_fault, status.backup_fault) = Default::default());
        assert_eq!(board.get().unwrap().failing_since_ms, None);
    }
}
