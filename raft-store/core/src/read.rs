//! The read interface for domain functions.

use crate::ids::{ClusterLevel, Revision, Timestamp};
use crate::raw_read::RawRead;
use crate::view::View;

/// Read access for domain functions, which take it as `&dyn Read`. [`Tx`](crate::Tx) guards what it reads, [`View`] does
/// not. Expired records read as absent.
pub trait Read: RawRead {
    /// Returns the cluster time of this evaluation.
    fn now(&self) -> Timestamp;

    /// Returns whether the cluster time is at or after `deadline`. Unlike a comparison with [`now`](Self::now), this
    /// lets the result of a query be [reused](View::record_dependencies) until the deadline. Like that comparison, it
    /// adds no guard to a transaction.
    fn has_passed(&self, deadline: Timestamp) -> bool;

    /// Returns the last log index applied in the view.
    fn revision(&self) -> Revision;

    /// Returns whether the view includes this revision. If it does, the result of a query can be
    /// [reused](View::record_dependencies), which a comparison with [`revision`](Self::revision) would prevent.
    fn has_applied(&self, revision: Revision) -> bool;

    /// Returns the incarnation of the view's revision. Unlike [`revision`](Self::revision), this lets the result of a
    /// query be [reused](View::record_dependencies).
    fn incarnation(&self) -> u64;

    /// Returns the cluster level in the view.
    fn level(&self) -> ClusterLevel;

    /// Returns the underlying snapshot, for scans and for more reads than a transaction can guard. It does not show the
    /// transaction's own writes, and a decision based on it needs another guard.
    fn unguarded(&self) -> &View<'_>;

    /// Returns this reader as a trait object, for generic code whose reader may already be one.
    fn as_dyn(&self) -> &dyn Read;
}

impl std::fmt::Debug for dyn Read + '_ {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Read")
    }
}
