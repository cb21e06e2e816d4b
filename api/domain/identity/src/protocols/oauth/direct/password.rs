//! The password grant (RFC 6749 §4.3). Attempts are counted like those on the login page.

use raft_store_core::{StoredRecord, Tx, TxDecision};

use super::{DirectAuthentication, DirectGrantRequest, create_grant};
use crate::access::Caller;
use crate::authentication::session::Amr;
use crate::authentication::signin::{
    self, AuthenticatedUser, PasswordProof, PasswordSignInError, SignInAttempt, ThrottledError,
};
use crate::clients::client::{AuthenticatedClient, GrantType};
use crate::protocols::oauth::code::RedeemedGrant;
use crate::realms::realm::Realms;
use crate::tokens::grant::{GrantError, InactiveGrantReason};
use crate::tokens::token::IssueTokenError;
use crate::users::access_blocker::{AccessMethod, UserBlockedError};
use crate::{RecordKey as _, TxResult, fail};

/// The reason a password is not checked.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PasswordAttemptError {
    /// The client may not use this grant type.
    #[error(transparent)]
    Denied(#[from] IssueTokenError),
    /// Too many attempts.
    #[error(transparent)]
    Throttled(#[from] ThrottledError),
}

/// The reason a password grant fails.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PasswordGrantError {
    /// The user name and password do not authenticate any user. The client does not learn the reason.
    #[error(transparent)]
    Login(#[from] PasswordSignInError),
    /// The user is authenticated, but cannot get a token through this client.
    #[error(transparent)]
    Grant(#[from] GrantError),
}

/// A password attempt with the result of its verification.
#[derive(Clone, Copy, Debug)]
pub struct PresentedPassword<'a> {
    /// The attempt returned by [`begin_password_attempt`].
    pub attempt: &'a SignInAttempt,
    /// The result of verifying the password against [`SignInAttempt::hash`].
    pub proof: &'a PasswordProof,
    /// The token request.
    pub request: DirectGrantRequest<'a>,
}

/// Counts an attempt before the password is verified; see [`signin::begin()`]. A client that may not use the grant type
/// cannot try any password.
///
/// # Errors
/// Inner error: see [`PasswordAttemptError`]; nothing is written then.
pub fn begin_password_attempt(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    client: &AuthenticatedClient,
    login: &str,
    caller: &Caller,
) -> TxResult<SignInAttempt, PasswordAttemptError> {
    if !client.record().allows_grant(GrantType::Password) {
        return fail(IssueTokenError::GrantTypeNotAllowed(GrantType::Password).into());
    }
    Ok(signin::begin(tx, &realm.key, login, None, caller)?.map(|attempt| attempt.map_err(PasswordAttemptError::from)))
}

/// Grants the client tokens for the user that the password belongs to. The caller must issue them at the transaction's
/// revision.
///
/// # Errors
/// Inner error: see [`PasswordGrantError`]. After [`PasswordGrantError::Grant`], the transaction still commits that the
/// password was correct.
pub fn redeem_password(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    client: &AuthenticatedClient,
    presented: &PresentedPassword<'_>,
) -> TxResult<RedeemedGrant, PasswordGrantError> {
    let user = match signin::authenticate(tx, realm, presented.attempt, presented.proof, AccessMethod::PasswordGrant)? {
        Ok(AuthenticatedUser { user, required_action: None }) => user,
        // A caller who knows the password may learn which action is required.
        Ok(AuthenticatedUser { user, required_action: Some(blocker) }) => {
            let reason = InactiveGrantReason::from(UserBlockedError::new(&user, blocker));
            return Ok(TxDecision::Commit(Err(GrantError::from(reason).into())));
        }
        Err(error) => return fail(error.into()),
    };
    let authentication = DirectAuthentication {
        user: user.id(),
        amr: Amr::Password,
        grant_type: GrantType::Password,
        allows_refresh_token: true,
        group_limit: None,
    };
    let result = create_grant(tx, realm, client, &authentication, &presented.request)?;
    Ok(TxDecision::Commit(result.map_err(PasswordGrantError::from)))
}
