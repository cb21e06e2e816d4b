//! Passwordless sign-in with a passkey.

use raft_store_core::{StoredRecord, Tx, TxDecision};

use super::device_cookie::DeviceToken;
use super::last_login;
use super::outcome::{NewSession, SignInContext, SignInProgress, start_session_or_pending};
use crate::access::{Caller, WriteAccess};
use crate::authentication::factor::{self, Assertion, PasskeyError};
use crate::authentication::required_action::or_admission_step;
use crate::authentication::session::SessionParams;
use crate::opaque_token::TokenHash;
use crate::realms::realm::Realms;
use crate::tokens::token::UserAuthentication;
use crate::users::access_blocker::{self, AccessBlocker, AccessMethod};
use crate::users::user;
use crate::{RecordKey as _, TxResult, fail};

/// The reason why a passkey cannot sign a user in.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PasskeySignInError {
    /// The browser's WebAuthn response is invalid.
    #[error(transparent)]
    InvalidResponse(#[from] PasskeyError),
    /// The user has an access blocker that they cannot resolve themselves.
    #[error("user blocked: {0}")]
    UserBlocked(AccessBlocker),
}

/// Creates a session for the owner of this passkey, or a pending sign-in if an action is required. The passkey must
/// have verified the user. `browser` is the token that the [challenge](factor::issue_challenge) was issued for, and
/// `device` is the cookie of a browser that may have signed in before. The authentication methods in `new` are ignored.
///
/// # Errors
/// Inner error: see [`PasskeySignInError`].
pub fn with_passkey(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    assertion: &Assertion,
    browser: &TokenHash,
    new: &NewSession,
    device: Option<&str>,
    caller: &Caller,
) -> TxResult<SignInProgress, PasskeySignInError> {
    let id = assertion.user_id();
    let Some(user) = id.map(|id| user::get(tx, &realm.key, id)).transpose()?.flatten() else {
        return fail(PasskeyError::UnknownCredential.into());
    };
    let id = user.id();
    let user_caller = caller.as_user(user.id());
    let write_access = WriteAccess::from_verified_secret(&realm.key, &user_caller);
    let amr = match factor::verify_passkey(
        tx,
        realm,
        id,
        browser,
        assertion,
        factor::PasskeyUse::Passwordless,
        &write_access,
    )? {
        Ok(amr) => amr,
        Err(error) => return fail(error.into()),
    };
    if let Some(blocker) = access_blocker::find(tx, &user, AccessMethod::PendingSignIn)? {
        // The challenge is consumed nevertheless.
        return Ok(TxDecision::Commit(Err(PasskeySignInError::UserBlocked(blocker))));
    }
    let previous_login = last_login::last_login(tx, &realm.key, id)?;
    let required_action = access_blocker::find_in_realm(tx, &realm.row, &user, AccessMethod::Passkey)?;
    let subject = UserAuthentication { user: id, amr: &amr, upstream_acr: "" };
    let required_action = or_admission_step(required_action, tx, realm, subject, &[])?;
    if required_action.is_none() {
        last_login::record_login(tx, &realm.key, id)?;
    }
    let device = device.map(|text| DeviceToken::verify(tx, &realm.key, id, text)).transpose()?.flatten();
    let new = NewSession { params: SessionParams { amr, ..new.params.clone() }, ..new.clone() };
    let context = SignInContext { user, previous_login, required_action, device, certificate: None, source: None };
    Ok(TxDecision::Commit(Ok(start_session_or_pending(tx, realm, context, &new, caller)?)))
}
