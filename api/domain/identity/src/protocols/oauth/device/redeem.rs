//! Handles a device's polling for tokens (RFC 8628 §3.4).
//!
//! Until the user decides, a poll writes nothing. The first poll after the approval creates the grant's refresh family.
//! Its token is derived from the device code and a stored seed, so the store holds only hashes, yet any replica can
//! return the same token to a device that lost the response.

use aws_lc_rs::hmac;
use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};
use serde_json::json;
use zeroize::Zeroizing;

use super::RETRY_WINDOW_MS;
use super::approve_deny::replace_record;
use super::record::{DeviceCode, DeviceCodeState, DeviceCodes};
use crate::access::{Caller, WriteAccess};
use crate::clients::client::{AuthenticatedClient, GrantType};
use crate::lifecycle::client_use;
use crate::opaque_token::TokenHash;
use crate::protocols::oauth::authorize::{AuthorizationRequest, pkce};
use crate::protocols::oauth::code::{RedeemedGrant, USED_CODE_RETENTION_MS};
use crate::protocols::oauth::refresh;
use crate::realms::realm::Realms;
use crate::tokens::audience::Audience;
use crate::tokens::grant::{self, FirstToken, FirstTokenRequest, GrantError};
use crate::{TxResult, fail, restore};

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
    fn derive_secret(&self, seed: &[u8]) -> Zeroizing<[u8; 32]> {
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
/// [`PollError::Expired`] and the details of a [`GrantError`]; otherwise it learns only that its code is invalid.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PollError {
    /// The user has not decided yet.
    #[error("The user has not yet approved or denied the request")]
    Pending,
    /// The user denied the request.
    #[error("The user denied the request")]
    Denied,
    /// The user did not decide in time, or the device did not fetch its tokens in time.
    #[error("The device code has expired")]
    Expired,
    /// The code does not exist or its record has been deleted.
    #[error("unknown device code")]
    NotFound,
    /// The code belongs to another client. It stays valid.
    #[error("device code belongs to another client")]
    ClientMismatch,
    /// The device's request had a challenge, and the verifier is missing or wrong.
    #[error("code_verifier does not match the device authorization request")]
    InvalidVerifier,
    /// The device has already used its refresh token, so it does not need the first one again.
    #[error("device code already redeemed")]
    AlreadyRedeemed,
    /// The code was redeemed long ago. Its grant and all tokens issued under it are revoked.
    #[error("device code reused")]
    Reused,
    /// No token can be issued under the code's grant.
    #[error(transparent)]
    Grant(#[from] GrantError),
}

/// Handles a poll. Writes nothing before the user has approved, or once the code is redeemed. Within
/// [`RETRY_WINDOW_MS`], a redeemed code returns the same refresh token again. The caller must issue the tokens at the
/// transaction's revision.
///
/// # Errors
/// Inner error: see [`PollError`]. The first [`PollError::Reused`] is committed and revokes the grant. Outer error:
/// when storage fails, or this node is sealed.
pub fn redeem(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    client: &AuthenticatedClient,
    presented: &PresentedDeviceCode<'_>,
    caller: &Caller,
) -> TxResult<RedeemedGrant, PollError> {
    let Some(hash) = TokenHash::from_presented(presented.code) else { return fail(PollError::NotFound) };
    let Some(code) = tx.get::<DeviceCodes>(&(realm.key.clone(), hash))? else { return fail(PollError::NotFound) };
    let request = code.row.request()?;
    if let Err(error) = verify_proofs(&request, client, presented) {
        return fail(error);
    }
    // The code's fate after the restore point is unknown: it may have been redeemed.
    let expired = code.row.valid_until_ms <= tx.now().0 || restore::is_pre_restore(tx, code.revision)?;
    match code.row.state()? {
        DeviceCodeState::Pending | DeviceCodeState::Approved if expired => fail(PollError::Expired),
        DeviceCodeState::Pending => fail(PollError::Pending),
        DeviceCodeState::Denied => fail(PollError::Denied),
        DeviceCodeState::Reused => fail(PollError::Reused),
        DeviceCodeState::Redeemed if tx.now().0 >= code.row.redeemed_ms.saturating_add(RETRY_WINDOW_MS) => {
            handle_reuse(tx, realm, code, caller)
        }
        DeviceCodeState::Approved | DeviceCodeState::Redeemed => {
            issue_tokens(tx, realm, client, presented, code, &request)
        }
    }
}

/// Returns whether a client's device code may have been approved by now. A replica that cannot reach the others uses
/// this to make the device poll again; it never reports the code as invalid.
///
/// # Errors
/// When storage fails.
pub fn may_be_approved(read: &dyn Read, client: &AuthenticatedClient, code: &str) -> Result<bool, AbortError> {
    let Some(hash) = TokenHash::from_presented(code) else { return Ok(false) };
    let Some(code) = read.get::<DeviceCodes>(&(client.realm().clone(), hash))? else { return Ok(false) };
    let is_same_client = code.row.request()?.client_id() == client.id().as_str();
    Ok(is_same_client
        && matches!(
            code.row.state()?,
            DeviceCodeState::Pending | DeviceCodeState::Approved | DeviceCodeState::Redeemed
        ))
}

fn verify_proofs(
    request: &AuthorizationRequest,
    client: &AuthenticatedClient,
    presented: &PresentedDeviceCode<'_>,
) -> Result<(), PollError> {
    if request.client_id() != client.id().as_str() {
        return Err(PollError::ClientMismatch);
    }
    let verifier_matches = |challenge| presented.verifier.is_some_and(|verifier| pkce::verify(verifier, challenge));
    if request.code_challenge().is_none_or(verifier_matches) { Ok(()) } else { Err(PollError::InvalidVerifier) }
}

/// Issues the tokens for an approved code, or repeats those of a redeemed one.
fn issue_tokens(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    client: &AuthenticatedClient,
    presented: &PresentedDeviceCode<'_>,
    code: StoredRecord<DeviceCodes>,
    request: &AuthorizationRequest,
) -> TxResult<RedeemedGrant, PollError> {
    let (id, grant) = code.row.grant()?;
    let grant = grant.clone();
    let token_request = FirstTokenRequest {
        grant_type: GrantType::DeviceCode,
        audience: presented.audience,
        expires_in: presented.expires_in,
        group_limit: None,
    };
    let FirstToken { permit, user, with_refresh_token } =
        match grant::authorize_first_token(tx, realm, client, id, &grant, &token_request)? {
            Ok(first) => first,
            Err(error) => return fail(error.into()),
        };
    let is_retry = code.row.state()? == DeviceCodeState::Redeemed;
    let refresh_token = if !with_refresh_token {
        None
    } else if is_retry {
        match refresh::reissue_first_token(tx, &realm.key, id, &presented.derive_secret(&code.row.seed))? {
            Some(token) => Some(token),
            None => return fail(PollError::AlreadyRedeemed),
        }
    } else {
        Some(refresh::create_family(tx, realm, client, id, grant.clone(), &presented.derive_secret(presented.seed))?)
    };
    if !is_retry {
        client_use::record(tx, &(realm.key.clone(), user.key.1, grant.client()?))?;
        let now = tx.now();
        let row = DeviceCode {
            state: DeviceCodeState::Redeemed.stored(),
            redeemed_ms: now.0,
            expires_ms: now.plus_ms(USED_CODE_RETENTION_MS).0,
            seed: presented.seed.to_vec(),
            ..code.row
        };
        replace_record(tx, code.key, row)?;
    }
    let nonce = request.nonce().map(str::to_owned);
    let auth_time_requested = request.is_auth_time_requested();
    let redeemed = RedeemedGrant { permit, refresh_token, grant, grant_id: id, user, nonce, auth_time_requested };
    Ok(if is_retry { TxDecision::NoWrite(Ok(redeemed)) } else { TxDecision::Commit(Ok(redeemed)) })
}

/// Revokes the grant and all of its tokens. A device that has its tokens stops polling, so such a late poll means that
/// an attacker has found the code, or that an attacker got the tokens instead of the device.
fn handle_reuse(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    code: StoredRecord<DeviceCodes>,
    caller: &Caller,
) -> TxResult<RedeemedGrant, PollError> {
    let (id, grant) = code.row.grant()?;
    let changes = json!({"client": grant.client_id, "user": grant.user()?.to_string()});
    grant::revoke(tx, &realm.key, id)?;
    WriteAccess::from_verified_secret(&realm.key, caller).record_event(
        tx,
        "device_code.reuse",
        &id.to_string(),
        changes,
    )?;
    replace_record(tx, code.key, DeviceCode { state: DeviceCodeState::Reused.stored(), ..code.row })?;
    Ok(TxDecision::Commit(Err(PollError::Reused)))
}
