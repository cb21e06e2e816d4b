//! Passwordless sign-in with a passkey.

use raft_store_core::{Stored, Tx, TxDecision};

use super::device::DeviceToken;
use super::enter::{Arrived, NewSession, Progress, enter};
use super::last_login;
use crate::access::{Allowed, Caller};
use crate::factor::{self, Assertion, PasskeyFault};
use crate::obstacle::{self, Obstacle, Way};
use crate::opaque::TokenHash;
use crate::realm::Realms;
use crate::session::SessionSeed;
use crate::{Decided, refuse, user};

/// The reason why a passkey cannot sign a user in.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PasskeyRefused {
    /// The browser's WebAuthn response is invalid.
    #[error(transparent)]
    Passkey(#[from] PasskeyFault),
    /// The user has an access blocker that they cannot resolve themselves.
    #[error("user blocked: {0}")]
    Stopped(Obstacle),
}

/// Creates a session for the owner of this passkey, or a pending sign-in if an action is required. The passkey must
/// have verified the user. `browser` is the token that the [challenge](factor::challenge) was issued for, and `device`
/// is the cookie of a browser that may have signed in before. The authentication methods in `new` are ignored.
///
/// # Errors
/// Inner error: see [`PasskeyRefused`].
pub fn with_passkey(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    (assertion, browser): (&Assertion, &TokenHash),
    new: &NewSession,
    device: Option<&str>,
    caller: &Caller,
) -> Decided<Progress, PasskeyRefused> {
    let id = assertion.person();
    let Some(person) = id.map(|id| user::get(tx, &realm.key, id)).transpose()?.flatten() else {
        return refuse(PasskeyFault::Unknown.into());
    };
    let (id, as_user) = (person.key.1, caller.as_user(person.key.1));
    let allowed = Allowed::proven(&realm.key, &as_user);
    let amr = match factor::check_passkey(tx, realm, (id, browser), (assertion, true), &allowed)? {
        Ok(amr) => amr,
        Err(fault) => return refuse(fault.into()),
    };
    if let Some(obstacle) = obstacle::between(tx, &person, Way::PendingSignIn)? {
        // The challenge is consumed nevertheless.
        return Ok(TxDecision::Commit(Err(PasskeyRefused::Stopped(obstacle))));
    }
    let before = last_login::last_login(tx, &realm.key, id)?;
    let missing = obstacle::between_in(tx, &realm.row, &person, Way::Passkey)?;
    if missing.is_none() {
        last_login::remember(tx, &realm.key, id)?;
    }
    let device = device.map(|text| DeviceToken::open(tx, &realm.key, id, text)).transpose()?.flatten();
    let new = NewSession { seed: SessionSeed { amr, ..new.seed.clone() }, ..new.clone() };
    let arrived = Arrived { person, before, missing, device, certificate: None, manager: None };
    Ok(TxDecision::Commit(Ok(enter(tx, realm, arrived, &new, caller)?)))
}
