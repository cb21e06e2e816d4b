//! Recovery from a lost quorum (store.md 12): one survivor becomes a cluster of one, under a new cluster id.
//!
//! The node must be stopped: the command works on its data folder. Nothing is repaired in place. The survivor's state,
//! with every entry that its log holds, begins a new log above incarnation × 2⁴⁴, so that revisions of the old and the new
//! cluster never overlap. Raft's records, the state and the owner change together, by one synced write. Before it the
//! folder is the old member's, after it the new one's; the files beside the database are then changed to match
//! (`settle`).

mod force_new_cluster;
mod new_cluster;
mod rebuild;
pub mod restore;
mod settle;
mod survey;
mod tail;

use raft_store_core::{Abort, Tx, View};

pub use rebuild::{Loading, Rebuild, Until};
pub use survey::{Survivor, Voter, survey};

pub use force_new_cluster::recover;

use crate::node::{Options, StartError};

/// Ends what a crash interrupted: a recovery, or a restore. The folder is held by the caller.
///
/// # Errors
/// When the files cannot be read or written.
pub(crate) fn finish_interrupted(options: &Options) -> Result<(), StartError> {
    restore::finish_interrupted(options)?;
    settle::finish_interrupted(options)
}

/// Revisions of incarnation n lie between n × 2⁴⁴ and (n + 1) × 2⁴⁴.
pub(crate) const INCARNATION_BITS: u32 = 44;

/// The first log index of a cluster that is restored or recovered at this time. Two attempts that don't know of each other choose the
/// same incarnation, so the index also grows with the clock, faster than a log does (ADR 0058).
fn first_index(incarnation: u64, wall_ms: i64) -> u64 {
    /// 2026-01-01.
    const EPOCH_MS: u64 = 1_767_225_600_000;
    const INDEXES_PER_MS: u64 = 4;
    /// Half of an incarnation remains for its log, whatever the clock says.
    const MAX_OFFSET: u64 = 1 << (INCARNATION_BITS - 1);
    let elapsed_ms = u64::try_from(wall_ms).unwrap_or_default().saturating_sub(EPOCH_MS);
    (incarnation << INCARNATION_BITS) + elapsed_ms.saturating_mul(INDEXES_PER_MS).min(MAX_OFFSET)
}

/// A change that the domain makes to the new cluster before any request is served. Each step is a transaction of its
/// own.
pub type Step<'a> = Box<dyn Fn(&mut Tx<'_>) -> Result<(), Abort> + 'a>;

/// Determines the domain's steps from the survivor's state.
pub type Steps<'a> = &'a dyn Fn(&View<'_>) -> Result<Vec<Step<'a>>, Abort>;

/// Why a survivor was not made a new cluster. For the state of the folder then, see [`recover`].
#[derive(Debug, thiserror::Error)]
pub enum RecoverError {
    /// The folder cannot be opened as a member's.
    #[error(transparent)]
    Start(#[from] StartError),
    /// A quorum of voters answers, so nothing is lost.
    #[error(
        "{answering} of {voters} voters are there, this one included: that is a quorum. Start this node instead; \
         nothing is lost then"
    )]
    Quorum {
        /// Voters that answer, this one included.
        answering: usize,
        /// All of them.
        voters: usize,
    },
    /// What was typed is not this cluster's id.
    #[error("{0:?} is not this cluster's id")]
    NotConfirmed(String),
    /// Without the cluster key the new authority can't be sealed, nor anything served.
    #[error("this node has no cluster key, or a wrong one: put the one from the recovery bundle into its place")]
    Sealed,
    /// The state or the log cannot be read.
    #[error("the survivor's state: {0}")]
    State(String),
}

impl From<std::io::Error> for RecoverError {
    fn from(error: std::io::Error) -> Self {
        Self::State(error.to_string())
    }
}

impl From<Abort> for RecoverError {
    fn from(error: Abort) -> Self {
        Self::State(error.to_string())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_index_grows_with_the_clock_and_stays_in_its_incarnation() {
        assert_eq!(first_index(1, 1_800_000_001_000) - first_index(1, 1_800_000_000_000), 4_000);
        assert_eq!([i64::MIN, 0, i64::MAX].map(|wall_ms| first_index(1, wall_ms)), [1 << 44, 1 << 44, 3 << 43]);
    }
}
