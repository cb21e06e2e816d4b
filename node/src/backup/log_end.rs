//! Tracks how far the log is saved, and where saving resumes after a gap.

use woad_backup::{Backup, Life};

/// The end of the saved log that continues from a backup.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct LogEnd {
    /// The index of the last saved entry, or of the backup itself if no log follows it.
    pub(super) index: u64,
    /// The cluster time of that entry.
    pub(super) ms: u64,
    /// Whether the following entries were purged before they were saved. Only a new backup ends the gap.
    pub(super) is_cut: bool,
}

impl LogEnd {
    /// Returns the end of the saved log that follows `backup`.
    pub(super) fn of(life: &Life, backup: &Backup) -> Self {
        let about = &backup.manifest.about;
        let last = life.chain(about.index).segments.last().map(|last| (last.last_index, last.last_ms));
        let (index, ms) = last.unwrap_or((about.index, about.time_ms));
        Self { index, ms, is_cut: false }
    }

    /// Returns the position from which the log still has to be saved. `self` must be the end after the latest backup.
    /// The previous leader may not have saved the log up to that backup.
    pub(super) fn unsaved_since(self, life: &Life) -> Self {
        let mut newest_first = life.backups.iter().rev();
        let newest = newest_first.next().map_or(0, |newest| newest.manifest.about.index);
        let before = newest_first.next().map(|backup| Self::of(life, backup));
        before.filter(|before| before.index < newest).unwrap_or(self)
    }

    /// Handles the log after entry `after` having been purged before it was saved, and returns where saving resumes.
    /// `self` must be the end after the latest backup. Returns `None` if the missing log follows the latest backup, so
    /// that a new backup is needed.
    pub(super) fn behind_hole(&mut self, after: u64) -> Option<Self> {
        self.is_cut |= after >= self.index;
        (after < self.index).then_some(*self)
    }
}

#[cfg(test)]
mod tests {
    use super::super::testing::saved;
    use super::*;

    #[tokio::test]
    async fn an_old_hole_is_no_new_loss() {
        // Nothing is saved between entries 20 and 50.
        let life = saved(&[(10, 1_000), (50, 5_000)], &[(11, 20, 2_000), (51, 90, 9_000)]).await;
        let mut end = LogEnd::of(&life, &life.backups[1]);
        let edge = end.unsaved_since(&life);
        assert_eq!((edge.index, end.index), (20, 90));
        // The entries before the end were purged long ago, because they are saved.
        assert_eq!(end.behind_hole(edge.index), Some(LogEnd { index: 90, ms: 9_000, is_cut: false }));
        assert!(!end.is_cut);
        assert_eq!(end.behind_hole(90), None);
        assert!(end.is_cut);
    }

    #[tokio::test]
    async fn log_before_the_newest_backup_is_saved_too() {
        let life = saved(&[(10, 1_000), (50, 5_000)], &[(11, 20, 2_000)]).await;
        let end = LogEnd::of(&life, &life.backups[1]);
        assert_eq!((end.index, end.unsaved_since(&life).index), (50, 20));
        let life = saved(&[(10, 1_000), (50, 5_000)], &[(11, 60, 6_000)]).await;
        let end = LogEnd::of(&life, &life.backups[1]);
        assert_eq!((end.index, end.unsaved_since(&life).index), (60, 60));
    }
}
