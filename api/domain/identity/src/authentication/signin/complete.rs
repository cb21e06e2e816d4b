//! Beginning a session after the password was verified.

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

/// Why nobody is signed in. For logs only: the user gets the same answer for each.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SignInRefused {
    /// There is no such person.
    #[error("user unknown")]
    UnknownUser,
    /// Something stops them that they can't do anything about.
    #[error("user stopped: {0}")]
    Stopped(Obstacle),
    /// They have no password.
    #[error("user has no password")]
    NoPassword,
    /// Only administrators sign in with a password that is kept here.
    #[error("passwords are for administrators only")]
    OnlyAdministrators,
    /// The password is wrong.
    #[error("password wrong")]
    WrongPassword,
    /// Their password was changed while it was verified.
    #[error("password changed meanwhile")]
    Changed,
}

/// The result of verifying the password against [`Attempt::hash`].
#[derive(Clone, Debug)]
pub struct Proof {
    /// Whether the password is right.
    pub verified: bool,
    /// The same password under a stronger hash, where the stored one is weak.
    pub rehash: Option<PasswordHash>,
}

/// Somebody who has just proved their password.
pub(crate) struct Proved {
    pub(crate) person: Stored<Users>,
    /// What they have to do before they get what they came for.
    pub(crate) missing: Option<Obstacle>,
}

/// The person for whom an attempt was made, if the password was right and the account did not change meanwhile. `way` is what
/// they want to do with it. Clears the attempts counted against this browser. After a refusal nothing was written.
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

/// Begins a session for whoever has proved their password or, where something is missing, a pending sign-in. `realm` must be
/// read in the same transaction; `caller` is not authenticated yet.
///
/// # Errors
/// Inner: see [`SignInRefused`]; nothing is written then.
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
