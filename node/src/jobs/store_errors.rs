//! Distinguishes a failure of the store from the failure of one item of a job's work.

use raft_store_core::StoreError;

/// Returns whether the other items would fail in the same way, so that a job should end its round. After any other
/// error it continues with the next item. That includes [`StoreError::Stopped`], which a corrupt record causes.
pub(crate) const fn is_store_failure(error: &StoreError) -> bool {
    matches!(
        error,
        StoreError::Unavailable { .. } | StoreError::OutcomeUnknown { .. } | StoreError::Full | StoreError::Sealed
    )
}
