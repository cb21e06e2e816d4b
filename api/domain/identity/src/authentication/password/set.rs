//! Sets and removes passwords.

use raft_store_core::{AbortError, ClusterLevel, Read, Tx, TxDecision};
use serde_json::{Value, json};

use super::hash::PasswordHash;
use super::record::{Passwords, put, put_temporary};
use super::source_restriction::{LocalPasswordError, find_forbidding_source};
use crate::access::{self, Caller, Permission, WriteAccess};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{RealmId, UserId};
use crate::users::user;
use crate::{TxResult, fail};

/// An error from setting a password.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SetPasswordError {
    /// The user does not exist.
    #[error("no such user")]
    UserNotFound,
    /// The user's identity source allows no local password.
    #[error(transparent)]
    LocalPasswordForbidden(#[from] LocalPasswordError),
    /// The upgrade is not finalised, and nodes of release 0.2 would accept a temporary password like any other.
    #[error("passwords can be temporary once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    UpgradeNotFinalised,
}

impl ClassifiedError for SetPasswordError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::UserNotFound => (ErrorClass::NotFound, "no-such-user"),
            Self::LocalPasswordForbidden(error) => error.kind(),
            Self::UpgradeNotFinalised => (ErrorClass::Conflict, "upgrade-not-finalised"),
        }
    }
}

/// An error from removing a password.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RemovePasswordError {
    /// The user does not exist.
    #[error("no such user")]
    UserNotFound,
    /// The user has no password.
    #[error("the user has no password")]
    PasswordNotSet,
}

impl ClassifiedError for RemovePasswordError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::UserNotFound => (ErrorClass::NotFound, "no-such-user"),
            Self::PasswordNotSet => (ErrorClass::NotFound, "no-password"),
        }
    }
}

/// Checks that the user exists and may have a password.
fn check_user(read: &dyn Read, realm: &RealmId, user: UserId) -> Result<Result<(), SetPasswordError>, AbortError> {
    let Some(user) = user::get(read, realm, user)? else { return Ok(Err(SetPasswordError::UserNotFound)) };
    Ok(if find_forbidding_source(read, &user)?.is_some() { Err(LocalPasswordError.into()) } else { Ok(()) })
}

/// Sets a user's password. Revokes all of the user's sessions, refresh families and tokens, on every replica once this
/// is committed. Users change their own password with [`signin::change_password`](crate::authentication::signin::change_password()).
///
/// # Errors
/// Inner error: see [`SetPasswordError`].
pub fn set(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    hash: &PasswordHash,
    caller: &Caller,
) -> TxResult<(), SetPasswordError> {
    let write_access = access::authorize(tx, realm, caller, Permission::UpdateUser(user))?;
    if let Err(error) = check_user(tx, realm, user)? {
        return fail(error);
    }
    change(tx, realm, user, hash, &write_access)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Like [`set`], but the password only allows its user to choose another one at sign-in.
///
/// # Errors
/// Inner error: see [`SetPasswordError`].
pub fn set_temporary(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    hash: &PasswordHash,
    caller: &Caller,
) -> TxResult<(), SetPasswordError> {
    let write_access = access::authorize(tx, realm, caller, Permission::UpdateUser(user))?;
    if tx.level() < ClusterLevel::RELEASE_0_3 {
        return fail(SetPasswordError::UpgradeNotFinalised);
    }
    if let Err(error) = check_user(tx, realm, user)? {
        return fail(error);
    }
    let now = tx.now().0;
    put_temporary(tx, realm, user, hash, now)?;
    user::revoke_access(tx, &(realm.clone(), user))?;
    write_access.record_event(tx, "user.set_password", &user.to_string(), json!({"temporary": true}))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Like [`set`], for callers that have already checked that the user exists and that the change is authorized.
pub(crate) fn change(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    hash: &PasswordHash,
    write_access: &WriteAccess<'_>,
) -> Result<(), AbortError> {
    put(tx, realm, user, hash, tx.now().0)?;
    user::revoke_access(tx, &(realm.clone(), user))?;
    write_access.record_event(tx, "user.set_password", &user.to_string(), Value::Null)
}

/// Removes a user's password, and revokes the same access as [`set`].
///
/// # Errors
/// Inner error: the user does not exist, or has no password.
pub fn remove(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, caller: &Caller) -> TxResult<(), RemovePasswordError> {
    let write_access = access::authorize(tx, realm, caller, Permission::UpdateUser(user))?;
    if user::get(tx, realm, user)?.is_none() {
        return fail(RemovePasswordError::UserNotFound);
    }
    let key = (realm.clone(), user);
    if !tx.delete::<Passwords>(&key)? {
        return fail(RemovePasswordError::PasswordNotSet);
    }
    user::revoke_access(tx, &key)?;
    write_access.record_event(tx, "user.remove_password", &user.to_string(), Value::Null)?;
    Ok(TxDecision::Commit(Ok(())))
}
