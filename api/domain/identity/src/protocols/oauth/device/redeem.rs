//! A device polls for its tokens (RFC 8628 §3.4).
//!
//! As long as nobody has answered, a poll writes nothing. The first one after the approval begins the grant's refresh
//! family. Its token is derived from the device code and a stored seed: the store holds hashes alone, and can still answer
//! a device that lost the answer with the same token, at any replica.

use aws_lc_rs::hmac;
use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};
use serde_json::json;
use zeroize::Zeroizing;

use super::REPEATED_MS;
use super::decide::put;
use super::record::{DeviceCode, DeviceCodes, State};
use crate::access::{Allowed, Caller};
use crate::audience::Audience;
use crate::authorize::{AuthorizationRequest, pkce};
use crate::client::{AuthenticatedClient, GrantType};
use crate::code::{Redeemed, USED_CODE_KEPT_MS};
use crate::grant::{self, First, FirstUse, GrantRefused};
use crate::opaque::TokenHash;
use crate::realm::Realms;
use crate::refresh;
use crate::{Decided, refuse, restore};

/// Separates this use of a device code from any other.
const PURPOSE: &[u8] = b"woad device refresh token v1";

/// What a device presents.
#[derive(Clone, Copy)]
pub struct PresentedDeviceCode<'a> {
    /// The device code, as sent.
    pub code: &'a str,
    /// The `code_verifier`, if sent. It counts where the device asked with a challenge.
    pub verifier: Option<&'a str>,
    /// The audiences asked for, a subset of those granted; empty: all of them.
    pub audience: &'a Audience,
    /// The access token's lifetime asked for, s; can only shorten it.
    pub expires_in: Option<u32>,
    /// Fresh random bytes, by which the first refresh token is made.
    pub seed: &'a [u8; 32],
}

impl std::fmt::Debug for PresentedDeviceCode<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("PresentedDeviceCode")
    }
}

impl PresentedDeviceCode<'_> {
    /// The random bytes of the first refresh token. From the seed alone nobody can tell them.
    fn secret(&self, seed: &[u8]) -> Zeroizing<[u8; 32]> {
        let mut context = hmac::Context::with_key(&hmac::Key::new(hmac::HMAC_SHA256, self.code.as_bytes()));
        context.update(PURPOSE);
        context.update(&[0]);
        context.update(seed);
        let mut secret = Zeroizing::new([0; 32]);
        secret.copy_from_slice(context.sign().as_ref());
        secret
    }
}

/// Why a poll gives no token. The device is told of [`PollError::Pending`], [`PollError::Denied`],
/// [`PollError::Expired`] and of what [`GrantRefused`] says, and otherwise only that its code is invalid.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PollError {
    /// Nobody has answered yet.
    #[error("The user has not answered yet")]
    Pending,
    /// The user said no.
    #[error("The user denied the request")]
    Denied,
    /// Nobody answered in time, or the device did not come for its tokens.
    #[error("The device code has expired")]
    Expired,
    /// There is no such code, or no longer.
    #[error("device code unknown")]
    Unknown,
    /// The code belongs to another client. It stays valid.
    #[error("device code of another client")]
    OtherClient,
    /// The device asked with a challenge, and the verifier is missing or wrong.
    #[error("code_verifier does not fit the request")]
    Verifier,
    /// The device has used its refresh token already: it does not need the first one again.
    #[error("device code redeemed")]
    Redeemed,
    /// The code was used long ago: its grant and all tokens from it have ended.
    #[error("device code used again")]
    Reused,
    /// The code's grant gives no token.
    #[error(transparent)]
    Grant(#[from] GrantRefused),
}

/// Answers a poll. Writes nothing before the user has approved, and once the code is redeemed. Within
/// [`REPEATED_MS`] a redeemed code gives the same refresh token again. The tokens are to be issued at the transaction's
/// revision.
///
/// # Errors
/// Inner: see [`PollError`]. The first [`PollError::Reused`] is committed, and ends the grant. Outer: when storage fails,
/// or this node is sealed.
pub fn redeem(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    client: &AuthenticatedClient,
    presented: &PresentedDeviceCode<'_>,
    caller: &Caller,
) -> Decided<Redeemed, PollError> {
    let Some(hash) = TokenHash::of_presented(presented.code) else { return refuse(PollError::Unknown) };
    let Some(code) = tx.get::<DeviceCodes>(&(realm.key.clone(), hash))? else { return refuse(PollError::Unknown) };
    let request = code.row.request()?;
    if let Err(error) = proven(&request, client, presented) {
        return refuse(error);
    }
    // What became of the code after the point of a restore is not known: it may have been redeemed.
    let ended = code.row.ends_ms <= tx.now().0 || restore::is_of_past_life(tx, code.revision)?;
    match code.row.state()? {
        State::Waiting | State::Approved if ended => refuse(PollError::Expired),
        State::Waiting => refuse(PollError::Pending),
        State::Denied => refuse(PollError::Denied),
        State::Reused => refuse(PollError::Reused),
        State::Redeemed if tx.now().0 >= code.row.redeemed_ms.saturating_add(REPEATED_MS) => {
            reused(tx, realm, code, caller)
        }
        State::Approved | State::Redeemed => give(tx, realm, client, presented, (code, &request)),
    }
}

/// Whether a client's device code may be approved by now, for a replica that can't ask the others: what it says is then
/// that the device should ask again, and never that the code is invalid.
///
/// # Errors
/// When storage fails.
pub fn may_be_approved(read: &impl Read, client: &AuthenticatedClient, code: &str) -> Result<bool, Abort> {
    let Some(hash) = TokenHash::of_presented(code) else { return Ok(false) };
    let Some(code) = read.get::<DeviceCodes>(&(client.realm().clone(), hash))? else { return Ok(false) };
    let own = code.row.request()?.client_id() == client.id().as_str();
    Ok(own && matches!(code.row.state()?, State::Waiting | State::Approved | State::Redeemed))
}

fn proven(
    request: &AuthorizationRequest,
    client: &AuthenticatedClient,
    presented: &PresentedDeviceCode<'_>,
) -> Result<(), PollError> {
    if request.client_id() != client.id().as_str() {
        return Err(PollError::OtherClient);
    }
    let fits = |challenge| presented.verifier.is_some_and(|verifier| pkce::fits(verifier, challenge));
    if request.code_challenge().is_none_or(fits) { Ok(()) } else { Err(PollError::Verifier) }
}

/// Gives the tokens of an approved code, or once more those of a redeemed one.
fn give(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    client: &AuthenticatedClient,
    presented: &PresentedDeviceCode<'_>,
    (code, request): (Stored<DeviceCodes>, &AuthorizationRequest),
) -> Decided<Redeemed, PollError> {
    let (id, held) = code.row.grant()?;
    let (id, held) = (id, held.clone());
    let wanted = FirstUse {
        grant: GrantType::DeviceCode,
        audience: presented.audience,
        expires_in: presented.expires_in,
        groups: None,
    };
    let First { permit, user, lasting } = match grant::first(tx, realm, client, (id, &held), &wanted)? {
        Ok(first) => first,
        Err(refused) => return refuse(refused.into()),
    };
    let again = code.row.state()? == State::Redeemed;
    let refresh = if !lasting {
        None
    } else if again {
        match refresh::first_again(tx, &realm.key, id, &presented.secret(&code.row.seed))? {
            Some(token) => Some(token),
            None => return refuse(PollError::Redeemed),
        }
    } else {
        Some(refresh::begin(tx, realm, client, id, held.clone(), &presented.secret(presented.seed))?)
    };
    if !again {
        let now = tx.now();
        let row = DeviceCode {
            state: State::Redeemed.stored(),
            redeemed_ms: now.0,
            expires_ms: now.plus_ms(USED_CODE_KEPT_MS).0,
            seed: presented.seed.to_vec(),
            ..code.row
        };
        put(tx, code.key, row)?;
    }
    let (nonce, auth_time_asked) = (request.nonce().map(str::to_owned), request.auth_time_asked());
    let redeemed = Redeemed { permit, refresh, grant: held, grant_id: id, user, nonce, auth_time_asked };
    Ok(if again { TxDecision::NoWrite(Ok(redeemed)) } else { TxDecision::Commit(Ok(redeemed)) })
}

/// A device that has its tokens does not poll any more. Whoever does it so late has found the code, or its device never got
/// the tokens, and somebody else did: ends the grant and all tokens from it.
fn reused(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    code: Stored<DeviceCodes>,
    caller: &Caller,
) -> Decided<Redeemed, PollError> {
    let (id, held) = code.row.grant()?;
    let changes = json!({"client": held.client_id, "user": held.user()?.to_string()});
    grant::end(tx, &realm.key, id)?;
    Allowed::proven(&realm.key, caller).record(tx, "device_code.reuse", &id.to_string(), changes)?;
    put(tx, code.key, DeviceCode { state: State::Reused.stored(), ..code.row })?;
    Ok(TxDecision::Commit(Err(PollError::Reused)))
}
