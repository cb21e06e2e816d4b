//! End times that are held after a restore until an operator decides on them.
//!
//! An account's or membership's end time after the restore point may have been extended by the changes that were lost.
//! If it applied, users would lose their access at an outdated end time. It is therefore moved to a list, from which an
//! operator applies or drops it. Roles have their own list ([`HeldRoleEnds`]).
//!
//! The end times of a user who has a role also limit that role, so they follow the rule for roles: they are held only
//! if they were extended after the restore point, and the extension applies meanwhile.

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision, View};

use super::end_time_record::{HeldEndTimes, delete_held_date, record};
use super::role_end_times::HeldRoleEnds;
use crate::access::{self, Caller, Permission};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{GroupId, RealmId, UserId};
use crate::users::group::{self, Membership, MembershipError, MembershipPeriod, Memberships, ROOT};
use crate::users::user::{self, Provenance, UserStatusError};
use crate::{TxResult, fail};

/// An error from applying or dropping a held end time. The end time stays on the list.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum HeldEndTimeError {
    /// The end time is not on the list.
    #[error("no such end time is held")]
    NotHeld,
    /// The account's end time cannot be set.
    #[error(transparent)]
    Account(#[from] UserStatusError),
    /// The membership's end time cannot be set.
    #[error(transparent)]
    Membership(#[from] MembershipError),
}

impl ClassifiedError for HeldEndTimeError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotHeld => (ErrorClass::NotFound, "not-held"),
            Self::Account(error) => error.kind(),
            Self::Membership(error) => error.kind(),
        }
    }
}

/// Applies a held end time. Returns `false` if the account or membership no longer exists, or was given another end
/// time in the meantime. An end time in the past ends the account or membership immediately.
///
/// # Errors
/// Inner error: see [`HeldEndTimeError`]. Nothing is written in that case.
pub fn apply_held_end_time(
    tx: &mut Tx<'_>,
    key: &(RealmId, UserId, GroupId),
    caller: &Caller,
) -> TxResult<bool, HeldEndTimeError> {
    let realm = &key.0;
    let user = key.1;
    let group = key.2;
    access::authorize(tx, realm, caller, Permission::Administer)?;
    let Some(held_date) = tx.get::<HeldEndTimes>(key)? else { return fail(HeldEndTimeError::NotHeld) };
    let applied = !held_end_time_status(tx, &held_date)?.is_superseded;
    if !applied {
        record(tx, "held_end_date.drop", key, held_date.row.end_ms, caller)?;
    } else if group == ROOT {
        if let Err(error) = user::set_end_time(tx, realm, user, Some(held_date.row.end_ms), caller)?.into_inner() {
            return fail(error.into());
        }
    } else if let Some(membership) = tx.get::<Memberships>(key)?
        && let Err(error) = end_membership(tx, key, &membership.row, held_date.row.end_ms, caller)?
    {
        return fail(error.into());
    }
    tx.delete::<HeldEndTimes>(key)?;
    Ok(TxDecision::Commit(Ok(applied)))
}

/// The current status of the account, membership or role of a held end time.
#[derive(Clone, Copy, Debug)]
pub struct HeldEndTimeStatus {
    /// The end time that is in effect; zero if there is none, and `None` if the account, membership or role was
    /// removed.
    pub current_end_ms: Option<u64>,
    /// Whether the account, membership or role was removed or given another end time since the restore, so that the
    /// held end time no longer applies.
    pub is_superseded: bool,
}

/// Returns the current status of the account or membership of a held end time.
pub(crate) fn held_end_time_status(
    read: &dyn Read,
    held_date: &StoredRecord<HeldEndTimes>,
) -> Result<HeldEndTimeStatus, AbortError> {
    let (realm, user, group) = &held_date.key;
    Ok(if *group == ROOT {
        let current_end_ms = user::get(read, realm, *user)?.map(|user| user.row.end_time_ms);
        HeldEndTimeStatus { current_end_ms, is_superseded: current_end_ms != Some(held_date.row.extended_ms) }
    } else {
        let current_end_ms = read.get::<Memberships>(&held_date.key)?.map(|membership| membership.row.expires_ms);
        HeldEndTimeStatus {
            current_end_ms,
            is_superseded: current_end_ms.is_none_or(|end| !held_date.row.applies_to(end)),
        }
    })
}

fn end_membership(
    tx: &mut Tx<'_>,
    (realm, user, group): &(RealmId, UserId, GroupId),
    row: &Membership,
    expires_ms: u64,
    caller: &Caller,
) -> Result<Result<(), MembershipError>, AbortError> {
    if expires_ms <= tx.now().0 {
        return Ok(group::remove_member(tx, realm, *user, *group, caller)?.into_inner());
    }
    // A held end time never extends a membership that a parent group's end time has limited.
    if row.expires_ms != 0 && row.expires_ms <= expires_ms {
        return Ok(Ok(()));
    }
    let period = Some(MembershipPeriod { starts_ms: row.starts_ms, expires_ms });
    Ok(group::add_member(tx, realm, *user, *group, period, Provenance::Administrator, caller)?.into_inner().map(drop))
}

/// Removes an end time from the list permanently. The account or membership keeps its current end time, if any.
///
/// # Errors
/// Inner error: [`HeldEndTimeError::NotHeld`].
pub fn drop_held_end_time(
    tx: &mut Tx<'_>,
    key: &(RealmId, UserId, GroupId),
    caller: &Caller,
) -> TxResult<(), HeldEndTimeError> {
    access::authorize(tx, &key.0, caller, Permission::Administer)?;
    let Some(held_date) = tx.get::<HeldEndTimes>(key)? else { return fail(HeldEndTimeError::NotHeld) };
    delete_held_date(tx, &held_date, caller)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Lists at most `limit` held end times of a realm, or of one user in it, starting after the key `after`.
///
/// # Errors
/// When storage fails.
pub(crate) fn list_held_end_times(
    view: &View<'_>,
    realm: &RealmId,
    user_filter: Option<UserId>,
    after: Option<&(RealmId, UserId, GroupId)>,
    limit: usize,
) -> Result<Vec<StoredRecord<HeldEndTimes>>, AbortError> {
    match user_filter {
        Some(user) => view.scan::<HeldEndTimes>(&(realm.clone(), user), after, limit),
        None => view.scan::<HeldEndTimes>(realm, after, limit),
    }
}

/// Counts the held end times of all realms, up to `limit`.
///
/// # Errors
/// When storage fails.
pub fn count_held_end_times(view: &View<'_>, limit: usize) -> Result<usize, AbortError> {
    let date_count = view.scan::<HeldEndTimes>(&(), None, limit)?.len();
    Ok(date_count + view.scan::<HeldRoleEnds>(&(), None, limit - date_count)?.len())
}
