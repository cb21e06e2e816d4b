//! Creates a session after the password has been verified.

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};

use super::failure::SignInFailure;
use super::outcome::{NewSession, SignInContext, SignInProgress, start_session_or_pending};
use super::password_begin::{PasswordLocation, SignInAttempt, SignInCandidate};
use super::{counters, last_login};
use crate::access::Caller;
use crate::authentication::password::{self, PasswordHash};
use crate::authentication::required_action::or_admission_step;
use crate::authentication::session::Amr;
use crate::realms::realm::Realms;
use crate::tokens::token::UserAuthentication;
use crate::users::access_blocker::{self, AccessBlocker, AccessMethod};
use crate::users::admin_role::{self, Role};
use crate::users::identity_source;
use crate::users::user::{self, Users};
use crate::{TxResult, fail};

/// The reason why a password sign-in failed. The user gets the same response in every case except
/// [`Self::ExpiredAtSource`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PasswordSignInError {
    /// The user does not exist.
    #[error("unknown user")]
    UserNotFound,
    /// The user has an access blocker that they cannot resolve themselves.
    #[error("user blocked: {0}")]
    UserBlocked(AccessBlocker),
    /// The user has no password.
    #[error("user has no password")]
    PasswordNotSet,
    /// Only administrators may sign in with a local password.
    #[error("passwords are for administrators only")]
    AdministratorsOnly,
    /// The password is wrong.
    #[error("wrong password")]
    WrongPassword,
    /// The user's password was changed while it was being verified.
    #[error("password changed during verification")]
    PasswordChanged,
    /// The password is correct, but the user must first change it in their directory.
    #[error("password expired in the directory")]
    ExpiredAtSource,
}

impl From<PasswordSignInError> for SignInFailure {
    fn from(error: PasswordSignInError) -> Self {
        match error {
            PasswordSignInError::UserBlocked(blocker) => blocker.into(),
            PasswordSignInError::PasswordNotSet => Self::NoPassword,
            PasswordSignInError::AdministratorsOnly => Self::PasswordNotAllowed,
            PasswordSignInError::ExpiredAtSource => Self::PasswordExpired,
            PasswordSignInError::UserNotFound
            | PasswordSignInError::WrongPassword
            | PasswordSignInError::PasswordChanged => Self::WrongPassword,
        }
    }
}

/// The result of verifying the password against [`SignInAttempt::hash`].
#[derive(Clone, Debug)]
pub struct PasswordProof {
    /// Whether the password is correct.
    pub verified: bool,
    /// A stronger hash of the same password, if the stored hash is weak.
    pub rehash: Option<PasswordHash>,
}

/// A user whose password has just been verified.
pub(crate) struct AuthenticatedUser {
    pub(crate) user: StoredRecord<Users>,
    /// The action that the user must complete before they get the requested access.
    pub(crate) required_action: Option<AccessBlocker>,
}

/// Returns whether the realm lets this user sign in with a local password.
pub(super) fn can_use_local_password(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    user: &StoredRecord<Users>,
) -> Result<bool, AbortError> {
    Ok(!realm.row.passwords_for_administrators_only
        || admin_role::list_for_user(read, &realm.key, user)?.iter().any(|held| held.role == Role::Administrator))
}

/// Returns the user of an attempt, if the password was correct and the account has not changed in the meantime.
/// `access_method` is the requested access method. Clears the attempts that were counted against this browser. Nothing
/// is written on error.
pub(crate) fn authenticate(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    attempt: &SignInAttempt,
    proof: &PasswordProof,
    access_method: AccessMethod,
) -> Result<Result<AuthenticatedUser, PasswordSignInError>, AbortError> {
    if attempt.is_expired_at_source {
        return Ok(Err(PasswordSignInError::ExpiredAtSource));
    }
    let SignInCandidate { user: id, password: location } = match &attempt.candidate {
        Ok(candidate) => candidate,
        Err(error) => return Ok(Err(*error)),
    };
    let id = *id;
    if !proof.verified || attempt.realm != realm.key {
        return Ok(Err(PasswordSignInError::WrongPassword));
    }
    let Some(user) = user::get(tx, &realm.key, id)? else { return Ok(Err(PasswordSignInError::UserNotFound)) };
    if let Some(blocker) = access_blocker::find(tx, &user, AccessMethod::PendingSignIn)? {
        return Ok(Err(PasswordSignInError::UserBlocked(blocker)));
    }
    if identity_source::password_source(tx, &user)?.as_ref() != attempt.source() {
        return Ok(Err(PasswordSignInError::PasswordChanged));
    }
    if let PasswordLocation::Local { revision, .. } = location {
        match password::load_hash(tx, &realm.key, id)? {
            Some((_, now)) if now == *revision => {}
            Some(_) => return Ok(Err(PasswordSignInError::PasswordChanged)),
            None => return Ok(Err(PasswordSignInError::PasswordNotSet)),
        }
        if !can_use_local_password(tx, realm, &user)? {
            return Ok(Err(PasswordSignInError::AdministratorsOnly));
        }
    }
    let mut required_action = access_blocker::find_in_realm(tx, &realm.row, &user, access_method)?;
    // For the password grant, the decision about the token applies the rules and hooks.
    if access_method == AccessMethod::Password {
        let subject = UserAuthentication { user: id, amr: &[Amr::Password], upstream_acr: "" };
        required_action = or_admission_step(required_action, tx, realm, subject, &[])?;
    }
    if let Some(hash) = &proof.rehash {
        password::rehash(tx, &realm.key, id, hash)?;
    }
    counters::record_success(tx, attempt)?;
    if required_action.is_none() {
        last_login::record_login(tx, &realm.key, id)?;
    }
    Ok(Ok(AuthenticatedUser { user, required_action }))
}

/// Creates a session for a user whose password has been verified, or a pending sign-in if an action is required.
/// `realm` must be read in the same transaction; `caller` is not authenticated yet.
///
/// # Errors
/// Inner error: see [`PasswordSignInError`]. Nothing is written in that case.
pub fn complete(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    attempt: &SignInAttempt,
    proof: &PasswordProof,
    new: &NewSession,
    caller: &Caller,
) -> TxResult<SignInProgress, PasswordSignInError> {
    let previous_login = attempt.user().map(|user| last_login::last_login(tx, &realm.key, user)).transpose()?.flatten();
    let AuthenticatedUser { user: user_id, required_action } =
        match authenticate(tx, realm, attempt, proof, AccessMethod::Password)? {
            Ok(authenticated) => authenticated,
            Err(error) => return fail(error),
        };
    let device = attempt.device;
    let source = attempt.source();
    let context = SignInContext { user: user_id, previous_login, required_action, device, certificate: None, source };
    Ok(TxDecision::Commit(Ok(start_session_or_pending(tx, realm, context, new, caller)?)))
}
