//! ID tokens (OpenID Connect Core §2), which tell the client who signed in. They grant no access.

use base64::Engine;
use base64::prelude::BASE64_URL_SAFE_NO_PAD;
use raft_store_core::{AbortError, ClusterLevel, Read, StoredRecord};
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value};

use super::issuance_decision::TokenPermit;
use super::pairwise;
use super::profile::JwtProfile;
use super::user_claims::TokenUser;
use super::verify::deserialize_unique_members;
use super::wlcg_claims::WLCG_VERSION;
use crate::clients::client;
use crate::ids::{ClientId, UserId};
use crate::realms::realm::Realms;
use crate::tokens::custom_claim::ClaimDestination;
use crate::tokens::keys::{
    IdTokenSigner, KeyCache, SignError, TokenVerificationError, load_id_token_secret, parse_kid,
    verify_with_client_secret,
};

/// Maximum size of an ID token in bytes. It is sent in a response body and includes the user's groups whether or not
/// they are requested, so the limit is higher than for access tokens: users in hundreds of groups must be able to sign
/// in.
pub(crate) const MAX_ID_TOKEN_BYTES: usize = 64 * 1024;
/// Claims that only access tokens and logout tokens have. A token with one of them is not an ID token.
const FOREIGN_CLAIMS: [&str; 3] = ["client_id", "scope", "events"];

/// The inputs of an ID token that do not come from the permit.
#[derive(Clone, Copy)]
pub struct IdTokenRequest<'a> {
    /// The request's `nonce`, byte for byte.
    pub nonce: Option<&'a str>,
    /// Whether the request asked for `auth_time`. A client can also be configured to always get it.
    pub auth_time_requested: bool,
    /// The signed access token that is issued with the ID token.
    pub access_token: &'a str,
}

/// The reason an ID token is not issued.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum IdTokenError {
    /// The permit has no user or lacks `openid`; see [`TokenPermit::has_id_token`].
    #[error("no ID token was permitted")]
    NotPermitted,
    /// With so many claims, the token would be too large to be used.
    #[error("the ID token would be too large: request fewer scopes")]
    TooLarge,
    /// The cryptographic operation failed.
    #[error(transparent)]
    Sign(#[from] SignError),
}

/// The claims of an ID token, in the order in which they are written.
#[derive(Serialize)]
struct IdTokenPayload<'a> {
    #[serde(rename = "wlcg.ver", skip_serializing_if = "Option::is_none")]
    wlcg_ver: Option<&'static str>,
    sub: String,
    #[serde(skip_serializing_if = "str::is_empty")]
    sector: &'a str,
    aud: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    kid: Option<String>,
    iss: &'a str,
    exp: u64,
    iat: u64,
    #[serde(skip_serializing_if = "String::is_empty")]
    jti: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    auth_time: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    nonce: Option<&'a str>,
    #[serde(skip_serializing_if = "String::is_empty")]
    at_hash: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    acr: Option<&'a str>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    amr: Vec<&'static str>,
    #[serde(skip_serializing_if = "str::is_empty")]
    sid: &'a str,
    #[serde(flatten)]
    user_claims: Map<String, Value>,
}

/// Builds and signs the ID token for a permit. `random` must be fresh random bytes.
///
/// # Errors
/// See [`IdTokenError`].
pub fn issue_id_token(
    permit: &TokenPermit,
    request: &IdTokenRequest<'_>,
    signer: &IdTokenSigner,
    random: [u8; 16],
) -> Result<String, IdTokenError> {
    let binding = ResponseBinding {
        // Nodes of release 0.3 accept an ID token as a hint only if it repeats its header's key ID.
        kid: signer.kid().filter(|_| permit.level < ClusterLevel::RELEASE_0_4),
        // Deliberately not in the format of an access token's ID.
        jti: BASE64_URL_SAFE_NO_PAD.encode(random),
        at_hash: signer.compute_at_hash(request.access_token),
        nonce: request.nonce,
    };
    let claims = build_claims(permit, request.auth_time_requested, binding)?;
    signer.sign(&claims, MAX_ID_TOKEN_BYTES)?.ok_or(IdTokenError::TooLarge)
}

/// The claims that bind an ID token to the response in which it is issued.
#[derive(Default)]
pub(super) struct ResponseBinding<'a> {
    kid: Option<String>,
    jti: String,
    at_hash: String,
    nonce: Option<&'a str>,
}

fn build_user_claims(permit: &TokenPermit, token_user: &TokenUser) -> Map<String, Value> {
    let Some(requested) = &permit.claim_destinations else {
        return token_user.token_claims(&permit.scopes, permit.profile);
    };
    let scopes =
        permit.scopes.iter().filter(|scope| !requested.userinfo_scopes.iter().any(|other| other == scope.as_str()));
    let mut claims = token_user.token_claims(&scopes.cloned().collect(), permit.profile);
    let is_requested = |name: &str| {
        requested.id_token.iter().any(|claim| claim == name || (claim == "email" && name == "email_verified"))
    };
    claims.extend(
        token_user.userinfo_claims(&permit.scopes, permit.profile).into_iter().filter(|(name, _)| is_requested(name)),
    );
    claims
}

/// Builds the claims of an ID token as JSON. For `auth_time`, see [`IdTokenRequest`].
pub(super) fn build_claims(
    permit: &TokenPermit,
    auth_time: bool,
    binding: ResponseBinding<'_>,
) -> Result<Vec<u8>, IdTokenError> {
    let login = permit.login.as_ref().filter(|_| permit.has_id_token()).ok_or(IdTokenError::NotPermitted)?;
    let iat = permit.issue_point.now.seconds();
    let wlcg = permit.profile == JwtProfile::Wlcg;
    let mut user_claims = build_user_claims(permit, &login.user);
    permit.add_wlcg_groups(&mut user_claims);
    permit.add_keycloak_token_claims(&mut user_claims, "ID");
    user_claims.extend(permit.roles.to_claims(permit.profile, &[permit.client.as_str()]));
    permit.custom_claims.add_to(&mut user_claims, ClaimDestination::IdToken);
    let claims = IdTokenPayload {
        wlcg_ver: wlcg.then_some(WLCG_VERSION),
        sub: permit.sub(),
        sector: &permit.sector,
        aud: permit.client.as_str(),
        kid: binding.kid,
        iss: &permit.issuer,
        exp: iat.saturating_add(u64::from(permit.id_token_lifetime)),
        iat,
        jti: binding.jti,
        auth_time: login.auth_time().filter(|_| auth_time || permit.require_auth_time),
        nonce: binding.nonce,
        at_hash: binding.at_hash,
        acr: login.acr(),
        amr: login.amr(),
        sid: &permit.sid,
        user_claims,
    };
    // Claims contain only strings, numbers and objects of these, so serialisation cannot fail.
    serde_json::to_vec(&claims).map_err(|_| IdTokenError::TooLarge)
}

/// The claims of an ID token of this realm that is presented as a hint. It may have expired, since it only identifies
/// the user (OpenID Connect RP-Initiated Logout §2).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct IdTokenClaims {
    /// The user who is the subject.
    pub user: UserId,
    /// The client that the token was issued to.
    pub client: ClientId,
    /// The issue time, in seconds since the epoch.
    pub iat: u64,
    /// The expiry time, in seconds since the epoch.
    pub exp: u64,
}

#[derive(Deserialize)]
struct HintPayload {
    sub: String,
    aud: String,
    kid: Option<String>,
    iat: u64,
    exp: u64,
    #[serde(flatten, deserialize_with = "deserialize_unique_members")]
    other_claims: Map<String, Value>,
}

/// Verifies the signature, issuer and format of an ID token of this realm. Access tokens are rejected.
///
/// # Errors
/// Inner error: see [`TokenVerificationError`]. Outer error: when storage fails.
pub fn verify_id_token(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    keys: &KeyCache,
    token: &str,
) -> Result<Result<IdTokenClaims, TokenVerificationError>, AbortError> {
    let issuer = realm.row.expected_issuer(token, read.now());
    let (kid, verified) = match parse_kid(token, MAX_ID_TOKEN_BYTES) {
        Ok(kid) => match keys.id_token_verifier(read, &realm.key, &kid)? {
            Ok(verifier) => (Some(kid.to_string()), verifier.verify::<HintPayload>(token, issuer)),
            Err(_) => return Ok(Err(TokenVerificationError::UnknownKey)),
        },
        // A token that is signed with a client secret has no key ID.
        Err(TokenVerificationError::UnknownKey) => {
            let load_secret = |claims: &HintPayload| match ClientId::parse(&claims.aud) {
                Ok(id) => client::get(read, &realm.key, &id)?
                    .map_or(Ok(None), |client| load_id_token_secret(read, &realm.row, &client)),
                Err(_) => Ok::<_, AbortError>(None),
            };
            (None, verify_with_client_secret(token, issuer, load_secret)?)
        }
        Err(error) => return Ok(Err(error)),
    };
    let claims = match verified {
        Ok(claims) => claims,
        Err(error) => return Ok(Err(error)),
    };
    let is_own = (claims.kid.is_none() || claims.kid == kid)
        && !FOREIGN_CLAIMS.iter().any(|name| claims.other_claims.contains_key(*name));
    let (true, Ok(subject), Ok(client)) = (is_own, UserId::parse(&claims.sub), ClientId::parse(&claims.aud)) else {
        return Ok(Err(TokenVerificationError::Malformed));
    };
    let user = pairwise::to_user_id(read, &realm.key, pairwise::sector_from_claims(&claims.other_claims), subject)?;
    Ok(Ok(IdTokenClaims { user, client, iat: claims.iat, exp: claims.exp }))
}
