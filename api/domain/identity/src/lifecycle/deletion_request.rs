//! The stored requests of users to delete their own account. The workflow is in `woad-enrolment`.

use raft_store_core::{AbortError, ClusterLevel, DAY_MS, Index, IndexId, Table, TableId, Timestamp, Tx};

use crate::ids::{RealmId, UserId};
use crate::tables;

/// How long a rejected request is kept, so that its user can read the reason, in ms.
const REJECTION_RETENTION_MS: u64 = 30 * DAY_MS;

/// A pending or rejected request. A cancelled or approved request is removed.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct DeletionRequest {
    /// The time of the request, in ms of cluster time.
    #[prost(uint64, tag = "1")]
    pub created_ms: u64,
    /// The time of the rejection, in ms of cluster time; zero while the request is pending.
    #[prost(uint64, tag = "2")]
    pub rejected_ms: u64,
    /// The reason for the rejection.
    #[prost(string, tag = "3")]
    pub reason: String,
}

impl DeletionRequest {
    /// Returns whether the request awaits a decision.
    #[must_use]
    pub const fn is_pending(&self) -> bool {
        self.rejected_ms == 0
    }
}

/// Deletion requests by realm and user.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DeletionRequests;

impl Table for DeletionRequests {
    type Key = (RealmId, UserId);
    type Row = DeletionRequest;
    type Indexes = (PendingDeletionRequests,);
    type Sets = ();
    const ID: TableId = tables::DELETION_REQUESTS;
    const NAME: &'static str = "deletion requests";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
    fn expires(row: &DeletionRequest) -> Option<Timestamp> {
        (!row.is_pending()).then(|| Timestamp(row.rejected_ms).plus_ms(REJECTION_RETENTION_MS))
    }
}

/// The index of pending requests by age.
#[derive(Clone, Copy, Debug)]
pub struct PendingDeletionRequests;

impl Index for PendingDeletionRequests {
    type Table = DeletionRequests;
    type Key = (RealmId, u64);
    const ID: IndexId = tables::PENDING_DELETION_REQUESTS;
    const NAME: &'static str = "pending deletion requests";
    const UNIQUE: bool = false;
    fn keys((realm, _): &(RealmId, UserId), row: &DeletionRequest) -> Vec<(RealmId, u64)> {
        row.is_pending().then(|| (realm.clone(), row.created_ms)).into_iter().collect()
    }
}

/// Removes the request of a user who is being deleted, and returns the number of records removed.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, _: usize) -> Result<usize, AbortError> {
    tx.delete::<DeletionRequests>(&(realm.clone(), user)).map(usize::from)
}
