//! Userinfo (OpenID Connect Core §5.3): the current claims that a client may read about its token's user.

use raft_store_core::{AbortError, Read, StoredRecord};
use serde_json::{Map, Value};

use super::active::{InactiveTokenReason, check_active};
use super::custom_claims::CustomClaimValues;
use super::profile::JwtProfile;
use super::roles::TokenRoles;
use super::scope_evaluation::{OPENID, current_user_scopes};
use super::user_claims::TokenUser;
use super::verify::{AUTHENTICATION_CLAIMS, AccessClaims, VerifiedToken};
use super::wlcg_claims::{WLCG_GROUPS, retain_current};
use crate::authentication::session::Amr;
use crate::query_cache::{CachedResult, size};
use crate::realms::realm::Realms;
use crate::tokens::custom_claim::{ClaimDestination, ClaimEvaluationError};
use crate::tokens::grant::ActiveUserGrant;
use crate::tokens::keys::{IdTokenSigner, KeyCache, KeyUnavailableError, SignError};
use crate::tokens::scope::ScopeList;
use crate::{RecordKey as _, access};

/// The reason a userinfo request fails.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UserinfoDenial {
    /// The token is inactive.
    #[error(transparent)]
    Inactive(#[from] InactiveTokenReason),
    /// The token's subject is a client.
    #[error("the token's subject is not a user")]
    NotAUserToken,
    /// The token lacks the scope `openid`.
    #[error("the token does not have the scope openid")]
    MissingOpenIdScope,
    /// An expression failed.
    #[error(transparent)]
    CustomClaim(#[from] Box<ClaimEvaluationError>),
    /// The client requires a signed response, and there is no key to sign it.
    #[error(transparent)]
    KeyUnavailable(#[from] KeyUnavailableError),
}

/// The content of a userinfo response.
#[derive(Debug)]
pub struct UserinfoResponse {
    /// The claims, with `iss` and `aud` if they are to be signed (OpenID Connect Core §5.3.2).
    pub claims: Map<String, Value>,
    signer: Option<IdTokenSigner>,
}

impl CachedResult for UserinfoResponse {
    fn estimated_bytes(&self) -> usize {
        size::of_object(&self.claims)
    }
}

impl UserinfoResponse {
    /// Returns the claims as a signed JWT if the client is registered for one, or `None` if it gets plain JSON.
    ///
    /// # Errors
    /// When the cryptographic operation fails.
    pub fn to_signed_jwt(&self) -> Result<Option<String>, SignError> {
        let Some(signer) = &self.signer else { return Ok(None) };
        // Claims contain only strings, numbers and objects of these, so serialisation cannot fail.
        let claims = serde_json::to_vec(&self.claims).map_err(|_| SignError)?;
        // No size limit applies: the JWT is sent in a body, and is about as long as the plain response.
        signer.sign(&claims, usize::MAX)
    }
}

/// Builds the claims that the token's scopes release, as far as current policies allow. The groups of a WLCG token are
/// the token's own, in its order, without those that the user has left. `read` must be linearizable.
///
/// # Errors
/// Inner error: see [`UserinfoDenial`]. Outer error: when storage fails.
pub fn build_userinfo(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    keys: &KeyCache,
    token: &VerifiedToken,
) -> Result<Result<UserinfoResponse, UserinfoDenial>, AbortError> {
    let active = match check_active(read, &realm.key, token)? {
        Ok(active) => active,
        Err(reason) => return Ok(Err(reason.into())),
    };
    let Some(user) = active.user else { return Ok(Err(UserinfoDenial::NotAUserToken)) };
    let token_user = TokenUser::load_for_token(read, realm, user, &token.claims)?;
    let scopes = current_user_scopes(read, realm, &active.client, &token_user, &token.claims.scopes())?;
    if !scopes.has(OPENID) {
        return Ok(Err(UserinfoDenial::MissingOpenIdScope));
    }
    let signer = match keys.userinfo_signer(read, &active.client)? {
        Ok(signer) => signer,
        Err(error) => return Ok(Err(error.into())),
    };
    let mut out = Map::new();
    if signer.is_some() {
        out.insert("iss".into(), token.claims.iss.as_str().into());
        out.insert("aud".into(), active.client.client_id().as_str().into());
    }
    out.extend(build_claims(&token_user, &scopes, &token.claims));
    let profile = JwtProfile::from_claims(&token.claims);
    let client_ids = [active.client.client_id().as_str()];
    let roles = TokenRoles::load(read, &active.client, &token_user, profile, client_ids)?;
    if !roles.is_empty()
        && (Amr::is_multi_factor(&token.authentication().1)
            || !access::roles_require_second_factor(read, realm, token_user.id())?)
    {
        out.extend(roles.to_claims(profile, &client_ids));
    }
    match CustomClaimValues::for_token(read, realm, &active.client, &scopes, Some(&token_user), token)? {
        Ok(values) => values.add_to(&mut out, ClaimDestination::Userinfo),
        Err(error) => return Ok(Err(error.into())),
    }
    Ok(Ok(UserinfoResponse { claims: out, signer }))
}

/// Builds the claims that these scopes release about a user to a client that gets no tokens. Groups are in `groups` for
/// every profile.
pub(crate) fn build_claims_without_token(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    ActiveUserGrant { client, user }: ActiveUserGrant,
    scopes: &ScopeList,
) -> Result<Map<String, Value>, AbortError> {
    let token_user = TokenUser::load(read, realm, user)?.in_sector(read, realm, &client.row.pairwise_sector)?;
    let scopes = current_user_scopes(read, realm, &client, &token_user, scopes)?;
    let profile = JwtProfile::for_client(&client.row, &client.row.scopes()?, &realm.row)?;
    let mut out = token_user.userinfo_claims(&scopes, profile);
    out.insert("sub".into(), token_user.subject().to_string().into());
    let groups = token_user.token_group_names(&scopes, profile);
    out.entry("groups").or_insert_with(|| groups.iter().map(|name| name.trim_start_matches('/')).collect());
    Ok(out)
}

/// Builds the user claims that these scopes release for a token with these claims.
pub(super) fn build_claims(token_user: &TokenUser, scopes: &ScopeList, claims: &AccessClaims) -> Map<String, Value> {
    let mut out = Map::new();
    out.insert("sub".into(), claims.sub.clone().into());
    out.extend(token_user.userinfo_claims(scopes, JwtProfile::from_claims(claims)));
    for name in AUTHENTICATION_CLAIMS {
        if let Some(value) = claims.other_claims.get(name) {
            out.insert(name.into(), value.clone());
        }
    }
    let groups = retain_current(&claims.string_array(WLCG_GROUPS), token_user.groups());
    if !groups.is_empty() {
        out.insert(WLCG_GROUPS.into(), groups.into());
    }
    out
}
