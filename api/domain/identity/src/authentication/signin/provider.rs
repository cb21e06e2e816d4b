//! Sign-in at an upstream identity provider.

use raft_store_core::{Stored, Tx, TxDecision};

use super::device::DeviceToken;
use super::enter::{Arrived, NewSession, Progress, enter};
use super::last_login;
use crate::access::Caller;
use crate::ids::ManagerId;
use crate::obstacle::{self, Obstacle, Way};
use crate::realm::Realms;
use crate::user::Users;
use crate::{Decided, refuse};

/// Creates a session for a user whom a provider has just authenticated, or a pending sign-in if an action is required.
/// The caller has verified the provider's response, and has read the user in this transaction. `device` is the cookie
/// of a browser that may have signed in before.
///
/// # Errors
/// Inner error: an access blocker that the user cannot resolve themselves. Nothing is written in that case.
pub fn with_provider(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    (person, manager): (Stored<Users>, &ManagerId),
    new: &NewSession,
    device: Option<&str>,
    caller: &Caller,
) -> Decided<Progress, Obstacle> {
    if let Some(obstacle) = obstacle::between(tx, &person, Way::PendingSignIn)? {
        return refuse(obstacle);
    }
    let id = person.key.1;
    let before = last_login::last_login(tx, &realm.key, id)?;
    let missing = obstacle::after(tx, &person, &new.seed.amr)?;
    if missing.is_none() {
        last_login::remember(tx, &realm.key, id)?;
    }
    let device = device.map(|text| DeviceToken::open(tx, &realm.key, id, text)).transpose()?.flatten();
    let arrived = Arrived { person, before, missing, device, certificate: None, manager: Some(manager) };
    Ok(TxDecision::Commit(Ok(enter(tx, realm, arrived, new, caller)?)))
}
