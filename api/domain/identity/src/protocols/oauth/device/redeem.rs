//! Handles a device's polling for tokens (RFC 8628 §3.4).
//!
//! Until the user decides, a poll writes nothing. The first poll after the approval creates the grant's refresh family.
//! Its token is derived from the device code and a stored seed, so the store holds only hashes, yet any replica can
//! return the same token to a device that lost the response.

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

/// Domain separation label for this use of a device code.
const PURPOSE: &[u8] = b"woad device refresh token v1";

/// The parameters that a device presents when it polls.
#[derive(Clone, Copy)]
pub struct PresentedDeviceCode<'a> {
    /// The device code, as sent.
    pub code: &'a str,
    /// The `code_verifier`, if sent. It is checked only if the device's request had a challenge.
    pub verifier: Option<&'a str>,
    /// The requested audiences, a subset of those granted; empty means all of them.
    pub audience: &'a Audience,
    /// The requested access token lifetime in seconds. It can only shorten the default.
    pub expires_in: Option<u32>,
    /// Fresh random bytes from which the first refresh token is derived.
    pub seed: &'a [u8; 32],
}

impl std::fmt::Debug for PresentedDeviceCode<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("PresentedDeviceCode")
    }
}

impl PresentedDeviceCode<'_> {
    /// Derives the first refresh token's secret. It cannot be computed from the seed without the device code.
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

/// The reason a poll yields no token. The device learns of [`PollError::Pending`], [`PollError::Denied`],
/// [`PollError::Expired`] and the details of a [`GrantRefused`]; otherwise it learns only that its code is invalid.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PollError {
    /// The user has not decided yet.
    #[error("The user has not answered yet")]
    Pending,
    /// The user denied the request.
    #[error("The user denied the request")]
    Denied,
    /// The user did not decide in time, or the device did not fetch its tokens in time.
    #[error("The device code has expired")]
    Expired,
    /// The code does not exist or its record has been deleted.
    #[error("unknown device code")]
    Unknown,
    /// The code belongs to another client. It stays valid.
    #[error("device code belongs to another client")]
    OtherClient,
    /// The device's request had a challenge, and the verifier is missing or wrong.
    #[error("code_verifier does not match the device authorization request")]
    Verifier,
    /// The device has already used its refresh token, so it does not need the first one again.
    #[error("device code already redeemed")]
    Redeemed,
    /// The code was redeemed long ago. Its grant and all tokens issued under it are revoked.
    #[error("device code reused")]
    Reused,
    /// No token can be issued under the code's grant.
    #[error(transparent)]
    Grant(#[from] GrantRefused),
}

/// Handles a poll. Writes nothing before the user has approved, or once the code is redeemed. Within [`REPEATED_MS`], a
/// redeemed code returns the same refresh token again. The caller must issue the tokens at the transaction's revision.
///
/// # Errors
/// Inner: see [`PollError`]. The first [`PollError::Reused`] is committed and revokes the grant. Outer: when storage
/// fails, or this node is sealed.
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
    // The code's fate after the restore point is unknown: it may have been redeemed.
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

/// Returns whether a client's device code may have been approved by now. A replica that cannot reach the others uses
/// this to make the device poll again; it never reports the code as invalid.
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

/// Issues the tokens for an approved code, or repeats those of a redeemed one.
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

/// Revokes the grant and all of its tokens. A device that has its tokens stops polling, so such a late poll means that
/// an attacker has found the code, or that an attacker got the tokens instead of the device.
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
