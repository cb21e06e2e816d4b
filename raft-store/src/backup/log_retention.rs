//! The part of the Raft log that is retained until it is backed up.

/// The part of the log that is retained for backups.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct BackupLogRetention {
    /// The index of the last entry that is stored safely elsewhere.
    pub last_saved_index: u64,
    /// Maximum number of log bytes to retain.
    pub max_bytes: u64,
}

impl BackupLogRetention {
    /// Returns whether the entry at `index` may be purged, given that `followed_by` bytes were appended after it.
    pub(crate) const fn allows_purge(self, index: u64, followed_by: u64) -> bool {
        index <= self.last_saved_index || followed_by > self.max_bytes
    }
}
