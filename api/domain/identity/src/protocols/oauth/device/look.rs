//! Looks up a user code that somebody entered, for the page on which they decide.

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

/// For the page that asks whether a device may have access.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct DeviceAsk {
    /// The client.
    pub client: Stored<Clients>,
    /// The scopes that it will get.
    pub scopes: ScopeList,
    /// The audiences that it requested.
    pub audiences: Vec<String>,
    /// When it asked, cluster time in ms.
    pub asked_ms: u64,
    /// Where it asked from.
    pub address: Option<IpAddr>,
}

/// Why a user is not asked about a code.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum NotAsked {
    /// The user entered too many wrong codes: this one was not looked at.
    #[error(transparent)]
    Throttled(#[from] Throttled),
    /// No device shows this code.
    #[error("user code unknown")]
    Unknown,
    /// The time to answer it is over.
    #[error("user code expired")]
    Expired,
    /// It has been approved or denied.
    #[error("user code already answered")]
    Answered,
    /// The request or the client wants a more recent sign-in.
    #[error("sign-in is required")]
    SignIn,
    /// The client is gone or suspended.
    #[error("the client is unknown or suspended")]
    Client,
    /// The client would get nothing.
    #[error(transparent)]
    Refused(AuthorizeError),
    /// Other scopes would be granted than the page showed.
    #[error("the scopes have changed")]
    Changed,
}

/// Ends a transaction that may have counted a wrong code, which is written in any case.
#[expect(clippy::unnecessary_wraps, reason = "the shape that every writing function returns")]
pub(super) fn settled<T>(tx: &Tx<'_>, answer: Result<T, NotAsked>) -> Decided<T, NotAsked> {
    Ok(if tx.has_written() { TxDecision::Commit(answer) } else { TxDecision::NoWrite(answer) })
}

/// Finds the device code behind what a user entered, in whatever state it is. One that no device shows is counted.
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

/// Whether a code still waits for an answer.
pub(super) fn waits(read: &impl Read, code: &Stored<DeviceCodes>) -> Result<Result<(), NotAsked>, Abort> {
    let ended = code.row.ends_ms <= read.now().0 || restore::is_of_past_life(read, code.revision)?;
    Ok(match code.row.state()? {
        State::Waiting if ended => Err(NotAsked::Expired),
        State::Waiting => Ok(()),
        _ => Err(NotAsked::Answered),
    })
}

/// The scopes that the user would grant now, for a code that waits for a decision.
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
    // A sign-in since the device asked is one for this request.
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

/// The request behind a user code. Changes nothing about it.
///
/// # Errors
/// Inner: see [`NotAsked`]; a code that no device shows is counted. Outer: when storage fails.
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
