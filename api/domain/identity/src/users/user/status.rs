//! Changes a user's status, end time and authorities.

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};
use serde_json::{Value, json};

use super::managed_fields::{self, ManagedBySourceError};
use super::record::{User, UserStatus, Users};
use super::revoke_access::revoke_access;
use super::{administrators, lookup, update};
use crate::access::{self, Caller, Permission, WriteAccess};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{RealmId, UserId};
use crate::lifecycle::expiry;
use crate::users::admin_role::{self, Role, RoleHolder};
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

/// An INDIGO IAM authority: a role that gives a user permissions over the whole realm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Authority {
    /// INDIGO's `ROLE_ADMIN`.
    Administrator,
    /// INDIGO's `ROLE_READER`.
    Reader,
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

/// Sets the account's end time, as cluster time in ms; `None` means never. An end time in the past acts as a
/// suspension, unless the realm grants a grace period. Postponing it does not revive anything that was issued before.
///
/// # Errors
/// Returns [`UserStatusError`] as the inner error, in which case nothing is written.
pub fn set_end_time(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    end_ms: Option<u64>,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, UserStatusError> {
    let write_access = access::authorize(tx, realm, caller, Permission::SetExpiry(id))?;
    let Some(stored) = lookup::get(tx, realm, id)? else { return fail(UserStatusError::NotFound) };
    // In the record, zero means "never". So an end time of zero is stored as 1, which has passed as well.
    let end_time_ms = end_ms.map_or(0, |end| end.max(1));
    // Provisioning services send the same value every night, which must not restart a grace period.
    if end_time_ms == stored.row.end_time_ms {
        return Ok(TxDecision::NoWrite(Ok(stored)));
    }
    let mut row = User { end_time_ms, ..stored.row.clone() };
    let earlier = end_time_ms != 0 && (stored.row.end_time_ms == 0 || end_time_ms < stored.row.end_time_ms);
    if earlier && administrators::is_last_administrator(tx, realm, &stored)? {
        return fail(UserStatusError::LastAdministrator);
    }
    let was_blocked = lookup::has_expired(&stored.row, tx.now()) && !expiry::is_in_grace_period(tx, &stored)?;
    let in_grace_period = expiry::restart(tx, &stored.key, &mut row)?;
    if was_blocked || (lookup::has_expired(&row, tx.now()) && !in_grace_period) {
        revoke_access(tx, &stored.key)?;
    }
    write_access.record_event(tx, "user.set_end_time", &id.to_string(), json!({ "end_time_ms": end_ms }))?;
    commit(tx, stored.key, row)
}

/// Grants or revokes an authority. Revoking it also revokes all of the user's sessions, refresh token families and
/// tokens, so that nothing issued under an authority outlives it.
///
/// # Errors
/// Returns [`UserStatusError`] as the inner error, in which case nothing is written.
pub fn set_authority(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    authority: Authority,
    granted: bool,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, UserStatusError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let Some(stored) = lookup::get(tx, realm, id)? else { return fail(UserStatusError::NotFound) };
    let mut row = stored.row.clone();
    let (flag, name, role) = match authority {
        Authority::Administrator => (&mut row.administrator, "ROLE_ADMIN", Role::Administrator),
        Authority::Reader => (&mut row.reader, "ROLE_READER", Role::Reader),
    };
    // Also revoke a temporary grant of the role.
    let revoked = !granted && admin_role::delete_grant(tx, realm, role, RoleHolder::User(id), &write_access)?;
    if *flag == granted {
        return Ok(if revoked { TxDecision::Commit(Ok(stored)) } else { TxDecision::NoWrite(Ok(stored)) });
    }
    *flag = granted;
    if granted {
        access::authorize_permanent_grant(tx, realm, caller, role, id)?;
    } else {
        if authority == Authority::Administrator && administrators::is_last_administrator(tx, realm, &stored)? {
            return fail(UserStatusError::LastAdministrator);
        }
        revoke_access(tx, &stored.key)?;
    }
    let event_name = if granted { "user.grant_authority" } else { "user.withdraw_authority" };
    write_access.record_event(tx, event_name, &id.to_string(), json!({ "authority": name }))?;
    commit(tx, stored.key, row)
}

fn commit(tx: &mut Tx<'_>, key: (RealmId, UserId), row: User) -> TxResult<StoredRecord<Users>, UserStatusError> {
    match update::write(tx, key, row)? {
        Some(stored) => Ok(TxDecision::Commit(Ok(stored))),
        // Cannot happen: neither the name nor an identity changed, so no unique index can conflict.
        None => Err(AbortError::corrupt("user index")),
    }
}
