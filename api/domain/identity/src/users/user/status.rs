//! Suspends and resumes users.

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};
use serde_json::Value;

use super::managed_fields::{self, ManagedBySourceError};
use super::record::{User, UserStatus, Users};
use super::revoke_access::revoke_access;
use super::{administrators, lookup, update};
use crate::access::{self, Caller, Permission, WriteAccess};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{RealmId, UserId};
use crate::lifecycle::expiry;
use crate::{TxResult, fail};

/// An error from changing a user's status, end time or authority.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UserStatusError {
    /// The user does not exist.
    #[error("no such user")]
    NotFound,
    /// The realm would be left without an administrator.
    #[error("the realm would be left without an active administrator: add another one first")]
    LastAdministrator,
    /// The user's identity source has suspended them.
    #[error(transparent)]
    ManagedBySource(#[from] ManagedBySourceError),
}

impl ClassifiedError for UserStatusError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound => (ErrorClass::NotFound, "no-such-user"),
            Self::LastAdministrator => (ErrorClass::Conflict, "last-administrator"),
            Self::ManagedBySource(_) => (ErrorClass::Conflict, "owned"),
        }
    }
}

/// Suspends a user.
///
/// # Errors
/// Same as [`set_status`].
pub fn suspend(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, UserStatusError> {
    let active = false;
    set_status(tx, realm, id, active, caller)
}

/// Resumes a suspended user.
///
/// # Errors
/// Same as [`set_status`].
pub fn resume(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, UserStatusError> {
    let active = true;
    set_status(tx, realm, id, active, caller)
}

/// Suspends or resumes a user. Suspension revokes all their sessions, refresh token families and tokens, on every
/// replica once this commits. Resuming does not revive any of them.
///
/// # Errors
/// Returns [`UserStatusError`] as the inner error, in which case nothing is written.
pub fn set_status(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    active: bool,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, UserStatusError> {
    let write_access = access::authorize(tx, realm, caller, Permission::UpdateUser(id))?;
    let Some(stored) = lookup::get(tx, realm, id)? else { return fail(UserStatusError::NotFound) };
    let mut row = stored.row.clone();
    let new_status = match managed_fields::resolve_status(&mut row, active, caller) {
        Ok(new_status) => new_status,
        Err(error) => return fail(error.into()),
    };
    if row == stored.row && row.status()? == new_status {
        return Ok(TxDecision::NoWrite(Ok(stored)));
    }
    if row.status()? == new_status {
        // The user stays suspended; only the record of who suspended them changes.
        if !active {
            write_access.record_event(tx, "user.suspend", &id.to_string(), Value::Null)?;
        }
        return commit(tx, stored.key, row);
    }
    if !active && administrators::is_last_administrator(tx, realm, &stored)? {
        return fail(UserStatusError::LastAdministrator);
    }
    transition(tx, realm, id, &mut row, new_status, &write_access)?;
    commit(tx, stored.key, row)
}

/// Changes the status in `row`, which the caller writes afterwards.
pub(super) fn transition(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    row: &mut User,
    new_status: UserStatus,
    write_access: &WriteAccess<'_>,
) -> Result<(), AbortError> {
    row.status = new_status.to_stored();
    row.status_changed_ms = tx.now().0;
    if new_status == UserStatus::Active {
        expiry::restart(tx, &(realm.clone(), id), row)?;
    } else {
        revoke_access(tx, &(realm.clone(), id))?;
    }
    let event_name = match new_status {
        UserStatus::Active => "user.restore",
        UserStatus::Suspended => "user.suspend",
        UserStatus::Deleting => "user.delete",
    };
    write_access.record_event(tx, event_name, &id.to_string(), Value::Null)
}

pub(super) fn commit(
    tx: &mut Tx<'_>,
    key: (RealmId, UserId),
    row: User,
) -> TxResult<StoredRecord<Users>, UserStatusError> {
    match update::write(tx, key, row)? {
        Some(stored) => Ok(TxDecision::Commit(Ok(stored))),
        // Cannot happen: neither the name nor an identity changed, so no unique index can conflict.
        None => Err(AbortError::corrupt("user index")),
    }
}
