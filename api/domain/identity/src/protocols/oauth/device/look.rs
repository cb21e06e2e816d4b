//! Looks up an entered user code for the device consent page.

use std::net::IpAddr;

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};

use super::guess::Guesses;
use super::record::{DeviceCode, DeviceCodeByUserCode, DeviceCodes, State};
use super::user_code::UserCode;
use crate::access::Caller;
use crate::authorize::{self, Arrival, AuthorizeError};
use crate::client::{self, Clients, GrantType};
use crate::ids::{ClientId, RealmId, UserId};
use crate::realm::Realms;
use crate::scope::ScopeList;
use crate::session::LiveSession;
use crate::signin::Throttled;
use crate::{Decided, restore};

/// The content of the page that asks the user whether a device may have access.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DeviceAsk {
    /// The client.
    pub client: Stored<Clients>,
    /// The scopes that the client will get.
    pub scopes: ScopeList,
    /// The audiences that the client requested.
    pub audiences: Vec<String>,
    /// Time of the device's request, in ms of cluster time.
    pub asked_ms: u64,
    /// The IP address that the request came from.
    pub address: Option<IpAddr>,
}

/// The reason a user code cannot be shown, approved or denied.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotAsked {
    /// The user entered too many wrong codes, so this one was not checked.
    #[error(transparent)]
    Throttled(#[from] Throttled),
    /// No device has this user code.
    #[error("unknown user code")]
    Unknown,
    /// The code has expired.
    #[error("user code expired")]
    Expired,
    /// The code was already approved or denied.
    #[error("user code already approved or denied")]
    Answered,
    /// The request or the client requires a more recent login.
    #[error("sign-in is required")]
    SignIn,
    /// The client was deleted or is suspended.
    #[error("the client is unknown or suspended")]
    Client,
    /// The request cannot be granted.
    #[error(transparent)]
    Refused(AuthorizeError),
    /// The scopes that would be granted differ from those that the page showed.
    #[error("the scopes have changed")]
    Changed,
}

/// Finishes a transaction that may have counted a wrong code. The count is committed whatever the result.
#[expect(clippy::unnecessary_wraps, reason = "all functions that write share this return type")]
pub(super) fn settled<T>(tx: &Tx<'_>, answer: Result<T, NotAsked>) -> Decided<T, NotAsked> {
    Ok(if tx.has_written() { TxDecision::Commit(answer) } else { TxDecision::NoWrite(answer) })
}

/// Finds the device code for an entered user code, in any state. An unknown code is counted as a failed attempt.
pub(super) fn find(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    entered: UserCode,
    caller: &Caller,
) -> Result<Result<Stored<DeviceCodes>, NotAsked>, Abort> {
    let guesses = Guesses::load(tx, realm, user, caller)?;
    if let Err(throttled) = guesses.check(tx) {
        return Ok(Err(throttled.into()));
    }
    let found = tx.find::<DeviceCodeByUserCode>(&(realm.clone(), entered))?;
    if found.is_none() {
        guesses.count(tx)?;
    }
    Ok(found.ok_or(NotAsked::Unknown))
}

/// Checks that a code is still awaiting a decision.
pub(super) fn waits(read: &impl Read, code: &Stored<DeviceCodes>) -> Result<Result<(), NotAsked>, Abort> {
    let ended = code.row.ends_ms <= read.now().0 || restore::is_of_past_life(read, code.revision)?;
    Ok(match code.row.state()? {
        State::Waiting if ended => Err(NotAsked::Expired),
        State::Waiting => Ok(()),
        _ => Err(NotAsked::Answered),
    })
}

/// Builds the prompt for a pending code, with the scopes that the user would grant now.
pub(super) fn ask(
    read: &impl Read,
    realm: &Stored<Realms>,
    session: &LiveSession,
    code: &DeviceCode,
) -> Result<Result<DeviceAsk, NotAsked>, Abort> {
    let request = code.request()?;
    let id = ClientId::parse(request.client_id()).map_err(|_| Abort::corrupt("device code client"))?;
    let Some(client) = client::get(read, &realm.key, &id)?.filter(|client| client.row.active) else {
        return Ok(Err(NotAsked::Client));
    };
    // A login after the device's request is a login for this request.
    let arrival = Arrival { request: &request, session: Some(session), login_after_ms: Some(code.created_ms) };
    if !authorize::counts(read, &client.row, session, &arrival) {
        return Ok(Err(NotAsked::SignIn));
    }
    if let Err(error) = authorize::check_level(read, &realm.row, &client, session, &request)? {
        return Ok(Err(NotAsked::Refused(error)));
    }
    let user = session.user().key.1;
    let scopes = authorize::grantable(read, realm, &client, user, GrantType::DeviceCode, &request)?;
    Ok(scopes.map_err(NotAsked::Refused).map(|scopes| DeviceAsk {
        client,
        scopes,
        audiences: request.audience().values().to_vec(),
        asked_ms: code.created_ms,
        address: code.address(),
    }))
}

/// Returns the request with this user code, without changing it.
///
/// # Errors
/// Inner: see [`NotAsked`]; an unknown code is counted as a failed attempt. Outer: when storage fails.
pub fn look(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    session: &LiveSession,
    entered: UserCode,
    caller: &Caller,
) -> Decided<DeviceAsk, NotAsked> {
    let found = find(tx, &realm.key, session.user().key.1, entered, caller)?;
    let answer = match found {
        Ok(code) => match waits(tx, &code)? {
            Ok(()) => ask(tx, realm, session, &code.row)?,
            Err(closed) => Err(closed),
        },
        Err(why) => Err(why),
    };
    settled(tx, answer)
}
