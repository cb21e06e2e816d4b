//! Changing one's password with nothing but the present one.

use raft_store_core::{Stored, Tx, TxDecision};

use super::begin::Attempt;
use super::complete::{Proof, Proved, SignInRefused, prove};
use crate::access::{Allowed, Caller};
use crate::domain_error::{Class, Refusal};
use crate::obstacle::Way;
use crate::password::{self, PasswordHash};
use crate::realm::Realms;
use crate::{Decided, refuse};

/// Why a password was not changed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PasswordNotChanged {
    /// The present one was not proved.
    #[error(transparent)]
    Refused(#[from] SignInRefused),
    /// It was the password of another person than the caller.
    #[error("this is the password of somebody else")]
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

/// Changes the password of a caller who has just proved the present one. Ends what [`password::set`] ends.
///
/// The caller has asked [`Attempt::may_become`] whether the new one will do.
///
/// No other right is needed: whoever knows the present password can sign in and change it. `realm` must be read in the same
/// transaction.
///
/// # Errors
/// Inner: see [`PasswordNotChanged`]; nothing is written then.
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
