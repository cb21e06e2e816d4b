//! Creates a session after the password has been verified.

use raft_store_core::{Abort, Stored, Tx, TxDecision};

use super::begin::{Attempt, Candidate, Password};
use super::enter::{Arrived, NewSession, Progress, enter};
use super::{counters, last_login};
use crate::access::Caller;
use crate::obstacle::{self, Obstacle, Way};
use crate::password::{self, PasswordHash};
use crate::realm::Realms;
use crate::role::{self, Role};
use crate::user::{self, Users};
use crate::{Decided, idm, refuse};

/// The reason why a password sign-in failed. It is only for logs: the user gets the same response in every case.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SignInRefused {
    /// The user does not exist.
    #[error("unknown user")]
    UnknownUser,
    /// The user has an access blocker that they cannot resolve themselves.
    #[error("user blocked: {0}")]
    Stopped(Obstacle),
    /// The user has no password.
    #[error("user has no password")]
    NoPassword,
    /// Only administrators may sign in with a local password.
    #[error("passwords are for administrators only")]
    OnlyAdministrators,
    /// The password is wrong.
    #[error("wrong password")]
    WrongPassword,
    /// The user's password was changed while it was being verified.
    #[error("password changed during verification")]
    Changed,
}

/// The result of verifying the password against [`Attempt::hash`].
#[derive(Clone, Debug)]
pub struct Proof {
    /// Whether the password is correct.
    pub verified: bool,
    /// A stronger hash of the same password, if the stored hash is weak.
    pub rehash: Option<PasswordHash>,
}

/// A user whose password has just been verified.
pub(crate) struct Proved {
    pub(crate) person: Stored<Users>,
    /// The action that the user must complete before they get the requested access.
    pub(crate) missing: Option<Obstacle>,
}

/// Returns the user of an attempt, if the password was correct and the account has not changed in the meantime. `way`
/// is the requested access method. Clears the attempts that were counted against this browser. Nothing is written on
/// error.
pub(crate) fn prove(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    attempt: &Attempt,
    proof: &Proof,
    way: Way,
) -> Result<Result<Proved, SignInRefused>, Abort> {
    let Candidate { user: id, password: kept } = match &attempt.candidate {
        Ok(candidate) => candidate,
        Err(refused) => return Ok(Err(*refused)),
    };
    let id = *id;
    if !proof.verified || attempt.realm != realm.key {
        return Ok(Err(SignInRefused::WrongPassword));
    }
    let Some(person) = user::get(tx, &realm.key, id)? else { return Ok(Err(SignInRefused::UnknownUser)) };
    if let Some(obstacle) = obstacle::between(tx, &person, Way::PendingSignIn)? {
        return Ok(Err(SignInRefused::Stopped(obstacle)));
    }
    if idm::checker_of(tx, &person)?.as_ref() != attempt.manager() {
        return Ok(Err(SignInRefused::Changed));
    }
    if let Password::Here { revision, .. } = kept {
        match password::stored(tx, &realm.key, id)? {
            Some((_, now)) if now == *revision => {}
            Some(_) => return Ok(Err(SignInRefused::Changed)),
            None => return Ok(Err(SignInRefused::NoPassword)),
        }
        if realm.row.passwords_for_administrators_only
            && !role::of_person(tx, &realm.key, &person)?.iter().any(|held| held.role == Role::Administrator)
        {
            return Ok(Err(SignInRefused::OnlyAdministrators));
        }
    }
    let missing = obstacle::between_in(tx, &realm.row, &person, way)?;
    if let Some(hash) = &proof.rehash {
        password::rehash(tx, &realm.key, id, hash)?;
    }
    counters::settle(tx, attempt)?;
    if missing.is_none() {
        last_login::remember(tx, &realm.key, id)?;
    }
    Ok(Ok(Proved { person, missing }))
}

/// Creates a session for a user whose password has been verified, or a pending sign-in if an action is required.
/// `realm` must be read in the same transaction; `caller` is not authenticated yet.
///
/// # Errors
/// Inner error: see [`SignInRefused`]. Nothing is written in that case.
pub fn complete(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    attempt: &Attempt,
    proof: &Proof,
    new: &NewSession,
    caller: &Caller,
) -> Decided<Progress, SignInRefused> {
    let before = attempt.user().map(|user| last_login::last_login(tx, &realm.key, user)).transpose()?.flatten();
    let Proved { person, missing } = match prove(tx, realm, attempt, proof, Way::Password)? {
        Ok(proved) => proved,
        Err(refused) => return refuse(refused),
    };
    let (device, manager) = (attempt.device, attempt.manager());
    let arrived = Arrived { person, before, missing, device, certificate: None, manager };
    Ok(TxDecision::Commit(Ok(enter(tx, realm, arrived, new, caller)?)))
}
