//! The part of the Raft log that is retained until it is backed up.

/// What part of the log is kept for backups.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct KeepLog {
    /// The last entry that is safe elsewhere.
    pub after: u64,
    /// Bytes of log that are kept at most.
    pub at_most: u64,
}

impl KeepLog {
    /// Whether an entry may be purged after which so many bytes were appended.
    pub(crate) const fn lets_go(self, index: u64, followed_by: u64) -> bool {
        index <= self.after || followed_by > self.at_most
    }
}
