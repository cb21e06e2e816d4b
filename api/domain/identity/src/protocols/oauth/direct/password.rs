//! The password grant (RFC 6749 §4.3). Attempts are counted like those on the login page.

use raft_store_core::{Stored, Tx, TxDecision};

use super::{DirectAsk, Proven, give};
use crate::access::Caller;
use crate::client::{AuthenticatedClient, GrantType};
use crate::code::Redeemed;
use crate::grant::{GrantDead, GrantRefused};
use crate::obstacle::{Stopped, Way};
use crate::realm::Realms;
use crate::session::Amr;
use crate::signin::{self, Attempt, Proof, Proved, SignInRefused, Throttled};
use crate::token::IssueRefused;
use crate::{Decided, refuse};

/// The reason a password is not checked.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AttemptError {
    /// The client may not use this grant type.
    #[error(transparent)]
    Refused(#[from] IssueRefused),
    /// Too many attempts.
    #[error(transparent)]
    Throttled(#[from] Throttled),
}

/// The reason a password grant fails.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PasswordGrantError {
    /// The user name and password do not authenticate any user. The client does not learn the reason.
    #[error(transparent)]
    SignIn(#[from] SignInRefused),
    /// The user is authenticated, but cannot get a token through this client.
    #[error(transparent)]
    Grant(#[from] GrantRefused),
}

/// A password attempt with the result of its verification.
#[derive(Clone, Copy, Debug)]
pub struct PresentedPassword<'a> {
    /// The attempt returned by [`begin_password`].
    pub attempt: &'a Attempt,
    /// The result of verifying the password against [`Attempt::hash`].
    pub proof: &'a Proof,
    /// The token request.
    pub ask: DirectAsk<'a>,
}

/// Counts an attempt before the password is verified; see [`signin::begin`]. A client that may not use the grant type
/// cannot try any password.
///
/// # Errors
/// Inner: see [`AttemptError`]; nothing is written then.
pub fn begin_password(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    client: &AuthenticatedClient,
    login: &str,
    caller: &Caller,
) -> Decided<Attempt, AttemptError> {
    if !client.record().may_use(GrantType::Password) {
        return refuse(IssueRefused::Grant(GrantType::Password).into());
    }
    Ok(signin::begin(tx, &realm.key, login, None, caller)?.map(|attempt| attempt.map_err(AttemptError::from)))
}

/// Grants the client tokens for the user that the password belongs to. The caller must issue them at the transaction's
/// revision.
///
/// # Errors
/// Inner: see [`PasswordGrantError`]. After [`PasswordGrantError::Grant`], the transaction still commits that the
/// password was correct.
pub fn redeem_password(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    client: &AuthenticatedClient,
    presented: &PresentedPassword<'_>,
) -> Decided<Redeemed, PasswordGrantError> {
    let person = match signin::prove(tx, realm, presented.attempt, presented.proof, Way::PasswordGrant)? {
        Ok(Proved { person, missing: None }) => person,
        // A caller who knows the password may learn which action is required.
        Ok(Proved { person, missing: Some(obstacle) }) => {
            let dead = GrantDead::from(Stopped::new(&person, obstacle));
            return Ok(TxDecision::Commit(Err(GrantRefused::from(dead).into())));
        }
        Err(refused) => return refuse(refused.into()),
    };
    let proven =
        Proven { user: person.key.1, amr: Amr::Password, grant: GrantType::Password, lasting: true, groups: None };
    let given = give(tx, realm, client, &proven, &presented.ask)?;
    Ok(TxDecision::Commit(given.map_err(PasswordGrantError::from)))
}
