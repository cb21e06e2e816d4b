//! Sets and removes passwords.

use raft_store_core::{Abort, Level, Read, Tx, TxDecision};
use serde_json::{Value, json};

use super::first::{LocalPasswordError, forbidden_by};
use super::hash::PasswordHash;
use super::record::{Passwords, put, write};
use crate::access::{self, Allowed, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::{RealmId, UserId};
use crate::user;
use crate::{Decided, refuse};

/// An error from setting a password.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SetPasswordError {
    /// The user does not exist.
    #[error("no such user")]
    NoSuchUser,
    /// The user's identity source allows no local password.
    #[error(transparent)]
    Forbidden(#[from] LocalPasswordError),
    /// The upgrade is not finalised, and nodes of release 0.2 would accept a temporary password like any other.
    #[error("passwords can be temporary once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    TooEarly,
}

impl Refusal for SetPasswordError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NoSuchUser => (Class::NotFound, "no-such-user"),
            Self::Forbidden(error) => error.kind(),
            Self::TooEarly => (Class::Conflict, "upgrade-not-finalised"),
        }
    }
}

/// An error from removing a password.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoPassword {
    /// The user does not exist.
    #[error("no such user")]
    NoSuchUser,
    /// The user has no password.
    #[error("the user has no password")]
    None,
}

impl Refusal for NoPassword {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NoSuchUser => (Class::NotFound, "no-such-user"),
            Self::None => (Class::NotFound, "no-password"),
        }
    }
}

/// Checks that the user exists and may have a password.
fn check_user(read: &impl Read, realm: &RealmId, user: UserId) -> Result<Result<(), SetPasswordError>, Abort> {
    let Some(user) = user::get(read, realm, user)? else { return Ok(Err(SetPasswordError::NoSuchUser)) };
    Ok(if forbidden_by(read, &user)?.is_some() { Err(LocalPasswordError.into()) } else { Ok(()) })
}

/// Sets a user's password. Revokes all of the user's sessions, refresh families and tokens, on every replica once this
/// is committed. Users change their own password with [`signin::change_password`](crate::signin::change_password).
///
/// # Errors
/// Inner error: see [`SetPasswordError`].
pub fn set(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    hash: &PasswordHash,
    caller: &Caller,
) -> Decided<(), SetPasswordError> {
    let allowed = access::may(tx, realm, caller, Right::ChangePerson(user))?;
    if let Err(error) = check_user(tx, realm, user)? {
        return refuse(error);
    }
    change(tx, realm, user, hash, &allowed)?;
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
) -> Decided<(), SetPasswordError> {
    let allowed = access::may(tx, realm, caller, Right::ChangePerson(user))?;
    if tx.level() < Level::PEOPLE {
        return refuse(SetPasswordError::TooEarly);
    }
    if let Err(error) = check_user(tx, realm, user)? {
        return refuse(error);
    }
    let now = tx.now().0;
    write(tx, realm, user, hash, (now, true))?;
    user::end_access(tx, &(realm.clone(), user))?;
    allowed.record(tx, "user.set_password", &user.to_string(), json!({"temporary": true}))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Like [`set`], for callers that have already checked that the user exists and that the change is authorized.
pub(crate) fn change(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    hash: &PasswordHash,
    allowed: &Allowed<'_>,
) -> Result<(), Abort> {
    put(tx, realm, user, hash, tx.now().0)?;
    user::end_access(tx, &(realm.clone(), user))?;
    allowed.record(tx, "user.set_password", &user.to_string(), Value::Null)
}

/// Removes a user's password, and revokes the same access as [`set`].
///
/// # Errors
/// Inner error: the user does not exist, or has no password.
pub fn remove(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, caller: &Caller) -> Decided<(), NoPassword> {
    let allowed = access::may(tx, realm, caller, Right::ChangePerson(user))?;
    if user::get(tx, realm, user)?.is_none() {
        return refuse(NoPassword::NoSuchUser);
    }
    let at = (realm.clone(), user);
    if !tx.delete::<Passwords>(&at)? {
        return refuse(NoPassword::None);
    }
    user::end_access(tx, &at)?;
    allowed.record(tx, "user.remove_password", &user.to_string(), Value::Null)?;
    Ok(TxDecision::Commit(Ok(())))
}
