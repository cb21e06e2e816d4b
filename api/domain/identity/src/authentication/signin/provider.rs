//! Signing in at another provider.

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

/// Begins a session of a person for whom a provider has just vouched or, where something is missing, a pending sign-in. The caller
/// has verified the provider's answer, and read the person in this transaction. `device` is the cookie of a browser that may have
/// signed in before.
///
/// # Errors
/// Inner: what stops them that they can't do anything about; nothing is written then.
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
