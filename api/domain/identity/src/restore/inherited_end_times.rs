//! Keeps held end times consistent with memberships, which inherit end times from each other along the group tree.

use raft_store_core::{AbortError, Read as _, RecordSet as _, StoredRecord, Tx};

use super::end_time_record::{HeldDatesOfUser, HeldEndTime, HeldEndTimes, record};
use crate::access::Caller;
use crate::ids::{GroupId, RealmId, UserId};
use crate::users::group::Memberships;

/// Returns the held end time of a membership that now ends at `expires_ms`, unless the membership was given its own end
/// time since the restore.
pub(crate) fn pending_held_date(
    tx: &Tx<'_>,
    key: &(RealmId, UserId, GroupId),
    expires_ms: u64,
) -> Result<Option<StoredRecord<HeldEndTimes>>, AbortError> {
    Ok(tx.get::<HeldEndTimes>(key)?.filter(|held| held.row.applies_to(expires_ms)))
}

/// A change of a membership's end time to that of the membership in the parent group. Zero means no end time.
pub(crate) struct InheritedEnd {
    pub(crate) group: GroupId,
    pub(crate) old_ms: u64,
    pub(crate) new_ms: u64,
}

/// Keeps the held end times of these memberships pending. Otherwise `apply_held_end_time` would treat an inherited end
/// time as a renewal, and the membership would last as long as the parent's.
pub(crate) fn keep_held_dates(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    ends: &[InheritedEnd],
) -> Result<(), AbortError> {
    // A user without held end times costs one guard, not one for each membership.
    let has_set = tx.level() >= HeldDatesOfUser::SINCE;
    if ends.is_empty() || (has_set && tx.all::<HeldDatesOfUser>(&(realm.clone(), user))?.is_empty()) {
        return Ok(());
    }
    for end in ends {
        if let Some(held_date) = pending_held_date(tx, &(realm.clone(), user, end.group), end.old_ms)? {
            // Cannot fail with `DuplicateKeyError`: the table has no unique index.
            let _ = tx.put::<HeldEndTimes>(held_date.key, HeldEndTime { inherited_ms: end.new_ms, ..held_date.row })?;
        }
    }
    Ok(())
}

/// Copies the held end time of the membership in a moved group to the memberships that the move has created in
/// `new_parents`. Without the restore they would end at that time.
pub(crate) fn copy_held_date(
    tx: &mut Tx<'_>,
    moved: &(RealmId, UserId, GroupId),
    new_parents: &[GroupId],
    caller: &Caller,
) -> Result<(), AbortError> {
    let Some(expires_ms) = tx.get::<Memberships>(moved)?.map(|membership| membership.row.expires_ms) else {
        return Ok(());
    };
    let Some(held_date) = pending_held_date(tx, moved, expires_ms)? else { return Ok(()) };
    for parent in new_parents {
        let key = (moved.0.clone(), moved.1, *parent);
        record(tx, "held_end_date.hold", &key, held_date.row.end_ms, caller)?;
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<HeldEndTimes>(key, held_date.row.clone())?;
    }
    Ok(())
}
