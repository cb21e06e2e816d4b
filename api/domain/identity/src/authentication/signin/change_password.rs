//! Changes a user's own password, authorized only by the current password.

use raft_store_core::{StoredRecord, Tx, TxDecision};

use super::password_begin::SignInAttempt;
use super::password_complete::{AuthenticatedUser, PasswordProof, PasswordSignInError, authenticate};
use crate::access::{Caller, WriteAccess};
use crate::authentication::password::{self, PasswordHash};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::realms::realm::Realms;
use crate::users::access_blocker::AccessMethod;
use crate::{RecordKey as _, TxResult, fail};

/// An error from changing one's own password.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ChangePasswordError {
    /// The current password could not be verified.
    #[error(transparent)]
    AuthenticationFailed(#[from] PasswordSignInError),
    /// The password belongs to a user other than the caller.
    #[error("the password belongs to another user")]
    DifferentUser,
}

impl ClassifiedError for ChangePasswordError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::AuthenticationFailed(PasswordSignInError::PasswordChanged) => (ErrorClass::Conflict, "changed"),
            Self::AuthenticationFailed(PasswordSignInError::UserBlocked(_)) => (ErrorClass::Conflict, "not-active"),
            Self::AuthenticationFailed(_) | Self::DifferentUser => (ErrorClass::Unprocessable, "password-wrong"),
        }
    }
}

/// Changes the password of a caller whose current password has just been verified. Revokes the same access as
/// [`password::set()`].
///
/// The caller must have checked the new password with [`SignInAttempt::can_replace_password`].
///
/// No other permission is needed: anyone who knows the current password can sign in and change it. `realm` must be read
/// in the same transaction.
///
/// # Errors
/// Inner error: see [`ChangePasswordError`]. Nothing is written in that case.
pub fn change_password(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    attempt: &SignInAttempt,
    proof: &PasswordProof,
    new_hash: &PasswordHash,
    caller: &Caller,
) -> TxResult<(), ChangePasswordError> {
    if attempt.user().is_some() && attempt.user() != caller.user_id() {
        return fail(ChangePasswordError::DifferentUser);
    }
    let user = match authenticate(tx, realm, attempt, proof, AccessMethod::PasswordChange)? {
        Ok(AuthenticatedUser { user, required_action: None }) => user.id(),
        Ok(AuthenticatedUser { required_action: Some(blocker), .. }) => {
            return fail(PasswordSignInError::UserBlocked(blocker).into());
        }
        Err(error) => return fail(error.into()),
    };
    password::change(tx, &realm.key, user, new_hash, &WriteAccess::from_verified_secret(&realm.key, caller))?;
    Ok(TxDecision::Commit(Ok(())))
}
