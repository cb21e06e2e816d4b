//! Tracks how far the log is saved, and where saving resumes after a gap.

use woad_backup::{Backup, IncarnationBackups};

/// The end of the saved log that continues from a backup.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct LogEnd {
    /// The index of the last saved entry, or of the backup itself if no log follows it.
    pub(super) index: u64,
    /// The cluster time of that entry.
    pub(super) time_ms: u64,
    /// Whether the following entries were purged before they were saved. Only a new backup ends the gap.
    pub(super) has_gap: bool,
}

impl LogEnd {
    /// Returns the end of the saved log that follows `backup`.
    pub(super) fn after_backup(incarnation: &IncarnationBackups, backup: &Backup) -> Self {
        let metadata = &backup.manifest.metadata;
        let last =
            incarnation.segments_after(metadata.index).segments.last().map(|last| (last.last_index, last.last_ms));
        let (index, ms) = last.unwrap_or((metadata.index, metadata.time_ms));
        Self { index, time_ms: ms, has_gap: false }
    }

    /// Returns the position from which the log still has to be saved. `self` must be the end after the latest backup.
    /// The previous leader may not have saved the log up to that backup.
    pub(super) fn unsaved_since(self, incarnation: &IncarnationBackups) -> Self {
        let mut newest_first = incarnation.backups.iter().rev();
        let newest = newest_first.next().map_or(0, |newest| newest.manifest.metadata.index);
        let before = newest_first.next().map(|backup| Self::after_backup(incarnation, backup));
        before.filter(|before| before.index < newest).unwrap_or(self)
    }

    /// Handles the log after entry `after` having been purged before it was saved, and returns where saving resumes.
    /// `self` must be the end after the latest backup. Returns `None` if the missing log follows the latest backup, so
    /// that a new backup is needed.
    pub(super) fn resume_after_gap(&mut self, after: u64) -> Option<Self> {
        self.has_gap |= after >= self.index;
        (after < self.index).then_some(*self)
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::create_target_with;
    use super::*;

    #[tokio::test]
    async fn old_gap_is_not_reported_as_a_new_loss() {
        // Nothing is saved between entries 20 and 50.
        let incarnation = create_target_with(&[(10, 1_000), (50, 5_000)], &[(11, 20, 2_000), (51, 90, 9_000)]).await;
        let mut end = LogEnd::after_backup(&incarnation, &incarnation.backups[1]);
        let edge = end.unsaved_since(&incarnation);
        assert_eq!((edge.index, end.index), (20, 90));
        // The entries before the end were purged long ago, because they are saved.
        assert_eq!(end.resume_after_gap(edge.index), Some(LogEnd { index: 90, time_ms: 9_000, has_gap: false }));
        assert!(!end.has_gap);
        assert_eq!(end.resume_after_gap(90), None);
        assert!(end.has_gap);
    }

    #[tokio::test]
    async fn log_before_the_newest_backup_is_saved_too() {
        let incarnation = create_target_with(&[(10, 1_000), (50, 5_000)], &[(11, 20, 2_000)]).await;
        let end = LogEnd::after_backup(&incarnation, &incarnation.backups[1]);
        assert_eq!((end.index, end.unsaved_since(&incarnation).index), (50, 20));
        let incarnation = create_target_with(&[(10, 1_000), (50, 5_000)], &[(11, 60, 6_000)]).await;
        let end = LogEnd::after_backup(&incarnation, &incarnation.backups[1]);
        assert_eq!((end.index, end.unsaved_since(&incarnation).index), (60, 60));
    }
}
