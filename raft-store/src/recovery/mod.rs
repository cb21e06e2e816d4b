//! Recovery from a lost quorum (docs/internals/store.md, rule 12): one surviving node becomes a single-node cluster
//! with a new cluster ID.
//!
//! The node must be stopped, because the command works on its data directory. Nothing is repaired in place. The
//! survivor's state, with every entry in its log applied, starts a new log above incarnation × 2⁴⁴, so that revisions
//! of the old and the new cluster never overlap. Raft's metadata, the state and the owner change together in one synced
//! write. Before that write the directory belongs to the old member, and after it to the new one; the files next to the
//! database are then updated to match.

mod force_new_cluster;
mod new_cluster;
mod rebuild;
mod rehearsal;
pub mod restore;
mod staged_files;
mod survey;
mod write_overlay;

use raft_store_core::{AbortError, Tx, View};

pub use rebuild::{RebuiltState, ReplayLimit, StateLoader};
pub use survey::{SurvivorReport, VoterStatus, survey};

pub use force_new_cluster::recover;

use crate::node::{NodeOptions, StartError};

/// Completes a recovery or restore that a crash interrupted. The caller must hold the data directory's lock.
///
/// # Errors
/// When the files cannot be read or written.
pub(crate) fn finish_interrupted(options: &NodeOptions) -> Result<(), StartError> {
    restore::finish_interrupted(options)?;
    staged_files::finish_interrupted(options)
}

/// The revisions of incarnation n are between n × 2⁴⁴ and (n + 1) × 2⁴⁴.
pub(crate) const INCARNATION_BITS: u32 = raft_store_core::Revision::INCARNATION_SHIFT;

/// Returns the first log index of a cluster that is restored or recovered at the given time. Two independent attempts
/// choose the same incarnation, so the index also grows with the clock, faster than a log does (ADR 0058).
fn first_log_index(incarnation: u64, wall_ms: i64) -> u64 {
    /// 2026-01-01.
    const EPOCH_MS: u64 = 1_767_225_600_000;
    const INDEXES_PER_MS: u64 = 4;
    /// Half of an incarnation's range remains for its log, regardless of the clock.
    const MAX_OFFSET: u64 = 1 << (INCARNATION_BITS - 1);
    let elapsed_ms = u64::try_from(wall_ms).unwrap_or_default().saturating_sub(EPOCH_MS);
    (incarnation << INCARNATION_BITS) + elapsed_ms.saturating_mul(INDEXES_PER_MS).min(MAX_OFFSET)
}

/// A change that the domain makes to the new cluster before any request is served. Each step is a separate transaction.
pub type RecoveryStep<'a> = Box<dyn Fn(&mut Tx<'_>) -> Result<(), AbortError> + 'a>;

/// Determines the domain's steps from the survivor's state.
pub type RecoveryStepsFn<'a> = &'a dyn Fn(&View<'_>) -> Result<Vec<RecoveryStep<'a>>, AbortError>;

/// The reason a survivor could not be turned into a new cluster. See [`recover`] for the resulting state of the data
/// directory.
#[derive(Debug, thiserror::Error)]
pub enum RecoveryError {
    /// The data directory cannot be opened as a member's.
    #[error(transparent)]
    Start(#[from] StartError),
    /// A quorum of voters is reachable, so nothing has been lost.
    #[error(
        "{reachable} of {voters} voters are reachable, including this one: that is a quorum. Start this node \
         instead, and nothing is lost"
    )]
    QuorumAvailable {
        /// The number of reachable voters, including this one.
        reachable: usize,
        /// The total number of voters.
        voters: usize,
    },
    /// The confirmation that was entered is not this cluster's ID.
    #[error("{0:?} is not this cluster's ID")]
    NotConfirmed(String),
    /// Without the cluster key, the new CA's key cannot be sealed and no request can be served.
    #[error("this node has no cluster key, or the wrong one: replace it with the key from the recovery bundle")]
    Sealed,
    /// The state or the log cannot be read.
    #[error("cannot use the surviving node's state: {0}")]
    State(String),
}

impl From<std::io::Error> for RecoveryError {
    fn from(error: std::io::Error) -> Self {
        Self::State(error.to_string())
    }
}

impl From<AbortError> for RecoveryError {
    fn from(error: AbortError) -> Self {
        Self::State(error.to_string())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn first_index_grows_with_the_clock_and_stays_within_its_incarnation() {
        assert_eq!(first_log_index(1, 1_800_000_001_000) - first_log_index(1, 1_800_000_000_000), 4_000);
        assert_eq!([i64::MIN, 0, i64::MAX].map(|wall_ms| first_log_index(1, wall_ms)), [1 << 44, 1 << 44, 3 << 43]);
    }
}
