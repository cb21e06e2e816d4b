//! The password grant (RFC 6749 §4.3). Attempts are counted as those of people who sign in.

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

/// Why the password is not looked at.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AttemptError {
    /// The client may not use this grant.
    #[error(transparent)]
    Refused(#[from] IssueRefused),
    /// Too many attempts.
    #[error(transparent)]
    Throttled(#[from] Throttled),
}

/// Why there is no token.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PasswordGrantError {
    /// Nobody signs in with this name and password. The client is not told why.
    #[error(transparent)]
    SignIn(#[from] SignInRefused),
    /// The person was proved, and gets no token by this client.
    #[error(transparent)]
    Grant(#[from] GrantRefused),
}

/// A password that was verified.
#[derive(Clone, Copy, Debug)]
pub struct PresentedPassword<'a> {
    /// From [`begin_password`].
    pub attempt: &'a Attempt,
    /// The result of verifying the password against [`Attempt::hash`].
    pub proof: &'a Proof,
    /// What is asked for.
    pub ask: DirectAsk<'a>,
}

/// Counts an attempt, before the password is verified: see [`signin::begin`]. A client that may not use the grant can try no
/// password at all.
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

/// Gives the client tokens about whoever the password belongs to. They are to be issued at the transaction's revision.
///
/// # Errors
/// Inner: see [`PasswordGrantError`]. After [`PasswordGrantError::Grant`] it is committed that the attempt was no guess.
pub fn redeem_password(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    client: &AuthenticatedClient,
    presented: &PresentedPassword<'_>,
) -> Decided<Redeemed, PasswordGrantError> {
    let person = match signin::prove(tx, realm, presented.attempt, presented.proof, Way::PasswordGrant)? {
        Ok(Proved { person, missing: None }) => person,
        // Whoever knows the password may know what they have to do.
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
