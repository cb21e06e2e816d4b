//! The parts of a realm's audit chain whose effects a restore of the realm has undone. The chain itself is never rolled
//! back, so code that derives state from it must skip them.

use std::ops::RangeInclusive;

use raft_store_core::{AbortError, ClusterLevel, Table, TableId, View};

use crate::ids::RealmId;
use crate::tables;

/// The audit events around one restore of a realm.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct RestoredHistory {
    /// The number of the last event at the restore point.
    #[prost(uint64, tag = "1")]
    pub event_at_point: u64,
    /// The number of the last event before the restore.
    #[prost(uint64, tag = "2")]
    pub last_undone_event: u64,
    /// When the restore finished, as cluster time in ms.
    #[prost(uint64, tag = "3")]
    pub restored_ms: u64,
}

/// Restores by realm and by the number of the last event that the restore itself has appended.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RestoredHistories;

impl Table for RestoredHistories {
    type Key = (RealmId, u64);
    type Row = RestoredHistory;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::RESTORED_HISTORIES;
    const NAME: &'static str = "audit events of realm restores";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
}

/// Returns the numbers of the events that had no effect on the realm's state at a time.
///
/// # Errors
/// When storage fails.
pub fn list_undone_events(
    view: &View<'_>,
    realm: &RealmId,
    time_ms: u64,
) -> Result<Vec<RangeInclusive<u64>>, AbortError> {
    let mut undone = Vec::new();
    let mut last_effective = u64::MAX;
    for restore in view.scan::<RestoredHistories>(realm, None, usize::MAX)?.iter().rev() {
        if restore.row.restored_ms > time_ms {
            // Its own events are slightly older than its end.
            undone.push(restore.row.last_undone_event + 1..=restore.key.1);
        } else if restore.key.1 <= last_effective {
            // A restore after `last_effective` was itself undone by a later one.
            undone.push(restore.row.event_at_point + 1..=restore.row.last_undone_event);
            last_effective = restore.row.event_at_point;
        }
    }
    Ok(undone)
}

/// Returns the numbers of the events with which restores have reapplied revocations. A later restore ignores them: the
/// original events are still in the chain, and only those name the author.
pub(in crate::restore) fn list_reapplied_events(
    view: &View<'_>,
    realm: &RealmId,
) -> Result<Vec<RangeInclusive<u64>>, AbortError> {
    let restores = view.scan::<RestoredHistories>(realm, None, usize::MAX)?;
    Ok(restores.iter().map(|restore| restore.row.last_undone_event + 1..=restore.key.1).collect())
}

/// Returns whether a restore of the realm has undone the event with this number. Its last state then lacks records that
/// existed at that event, although no event has deleted them.
pub(in crate::restore) fn is_event_undone(view: &View<'_>, realm: &RealmId, number: u64) -> Result<bool, AbortError> {
    Ok(list_undone_events(view, realm, u64::MAX)?.iter().any(|numbers| numbers.contains(&number)))
}
