//! Changes a user's own password, authorized only by the current password.

use raft_store_core::{Stored, Tx, TxDecision};

use super::begin::Attempt;
use super::complete::{Proof, Proved, SignInRefused, prove};
use crate::access::{Allowed, Caller};
use crate::domain_error::{Class, Refusal};
use crate::obstacle::Way;
use crate::password::{self, PasswordHash};
use crate::realm::Realms;
use crate::{Decided, refuse};

/// An error from changing one's own password.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PasswordNotChanged {
    /// The current password could not be verified.
    #[error(transparent)]
    Refused(#[from] SignInRefused),
    /// The password belongs to a user other than the caller.
    #[error("the password belongs to another user")]
    SomebodyElse,
}

impl Refusal for PasswordNotChanged {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::Refused(SignInRefused::Changed) => (Class::Conflict, "changed"),
            Self::Refused(SignInRefused::Stopped(_)) => (Class::Conflict, "not-active"),
            Self::Refused(_) | Self::SomebodyElse => (Class::Unfit, "password-wrong"),
        }
    }
}

/// Changes the password of a caller whose current password has just been verified. Revokes the same access as
/// [`password::set`].
///
/// The caller must have checked the new password with [`Attempt::may_become`].
///
/// No other permission is needed: anyone who knows the current password can sign in and change it. `realm` must be read
/// in the same transaction.
///
/// # Errors
/// Inner error: see [`PasswordNotChanged`]. Nothing is written in that case.
pub fn change_password(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    attempt: &Attempt,
    proof: &Proof,
    new: &PasswordHash,
    caller: &Caller,
) -> Decided<(), PasswordNotChanged> {
    if attempt.user().is_some() && attempt.user() != caller.person() {
        return refuse(PasswordNotChanged::SomebodyElse);
    }
    let person = match prove(tx, realm, attempt, proof, Way::PasswordChange)? {
        Ok(Proved { person, missing: None }) => person.key.1,
        Ok(Proved { missing: Some(obstacle), .. }) => return refuse(SignInRefused::Stopped(obstacle).into()),
        Err(refused) => return refuse(refused.into()),
    };
    password::change(tx, &realm.key, person, new, &Allowed::proven(&realm.key, caller))?;
    Ok(TxDecision::Commit(Ok(())))
}
