//! Setting and removing passwords.

use raft_store_core::{Abort, Level, Read, Tx, TxDecision};
use serde_json::{Value, json};

use super::hash::PasswordHash;
use super::record::{Passwords, put, write};
use crate::access::{self, Allowed, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::ids::{RealmId, UserId};
use crate::user;
use crate::{Decided, refuse};

/// There is no such user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("no such user")]
pub struct NoSuchUser;

impl Refusal for NoSuchUser {
    fn kind(&self) -> (Class, &'static str) {
        (Class::NotFound, "no-such-user")
    }
}

/// Why there is no temporary password.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotTemporary {
    /// There is no such user.
    #[error("no such user")]
    NoSuchUser,
    /// Nodes of the release before would let people in with it.
    #[error("passwords can be temporary once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    TooEarly,
}

impl Refusal for NotTemporary {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NoSuchUser => NoSuchUser.kind(),
            Self::TooEarly => (Class::Conflict, "upgrade-not-finalised"),
        }
    }
}

/// Why there is no password to remove.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NoPassword {
    /// There is no such user.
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

/// Sets a user's password. Ends all the user's sessions, refresh families and tokens, on every replica once this is
/// committed. People change their own with [`signin::change_password`](crate::signin::change_password).
///
/// # Errors
/// Inner: no such user.
pub fn set(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    hash: &PasswordHash,
    caller: &Caller,
) -> Decided<(), NoSuchUser> {
    let allowed = access::may(tx, realm, caller, Right::ChangePerson(user))?;
    if user::get(tx, realm, user)?.is_none() {
        return refuse(NoSuchUser);
    }
    change(tx, realm, user, hash, &allowed)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// As [`set`], with a password that only lets its user choose another one, at the sign-in.
///
/// # Errors
/// Inner: see [`NotTemporary`].
pub fn set_temporary(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    hash: &PasswordHash,
    caller: &Caller,
) -> Decided<(), NotTemporary> {
    let allowed = access::may(tx, realm, caller, Right::ChangePerson(user))?;
    if tx.level() < Level::PEOPLE {
        return refuse(NotTemporary::TooEarly);
    }
    if user::get(tx, realm, user)?.is_none() {
        return refuse(NotTemporary::NoSuchUser);
    }
    let now = tx.now().0;
    write(tx, realm, user, hash, (now, true))?;
    user::end_access(tx, &(realm.clone(), user))?;
    allowed.record(tx, "user.set_password", &user.to_string(), json!({"temporary": true}))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// As [`set`], when it is already checked that the user exists and that the change is allowed.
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

/// Removes a user's password; ends what [`set`] ends.
///
/// # Errors
/// Inner: no such user, or no password.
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
