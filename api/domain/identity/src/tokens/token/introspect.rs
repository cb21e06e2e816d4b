//! Token introspection (RFC 7662), with the same responses as INDIGO IAM.

use raft_store_core::{AbortError, Read, StoredRecord, Timestamp};
use serde_json::{Map, Value, json};

use super::active::{ActiveToken, InactiveTokenReason, check_active, has_client_access};
use super::custom_claims::CustomClaimValues;
use super::profile::JwtProfile;
use super::roles;
use super::scope_evaluation::{current_client_scopes, current_user_scopes};
use super::user_claims::{GROUPS, ROLES, TokenUser};
use super::verify::{AccessClaims, VerifiedToken, verify};
use super::wlcg_claims::{WLCG_GROUPS, retain_current};
use crate::RecordKey as _;
use crate::access::{self, AccessSubject};
use crate::clients::client::AuthenticatedClient;
use crate::protocols::oauth::refresh::{self, ActiveRefreshToken, RefreshTokenError};
use crate::realms::realm::Realms;
use crate::tokens::custom_claim::{ClaimDestination, ClaimEvaluationError};
use crate::tokens::grant::GrantSubject;
use crate::tokens::keys::{KeyCache, TokenVerificationError};
use crate::tokens::scope::{HeldScopes, ScopeList};
use crate::tokens::sender_constraint::Confirmation;

/// The number of response fields that RFC 7662 §2.2 defines.
const STANDARD_FIELD_COUNT: usize = 12;

/// The further claims that a response takes from the token, because they cannot change after it is issued.
const COPIED_CLAIMS: [&str; 8] = ["wlcg.ver", "sector", "azp", "auth_time", "acr", "amr", "act", "cnf"];

/// The reason an introspection request is rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum IntrospectionDenial {
    /// The client is not allowed to introspect.
    #[error("Client is not allowed to perform introspection")]
    NotAllowed,
}

/// The reason a token is reported as inactive, for logging.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum IntrospectionInactiveReason {
    /// The token was not issued by this realm.
    #[error(transparent)]
    Invalid(#[from] TokenVerificationError),
    /// The access token is no longer active.
    #[error(transparent)]
    AccessToken(#[from] InactiveTokenReason),
    /// The refresh token is no longer valid, or never was.
    #[error(transparent)]
    RefreshToken(#[from] RefreshTokenError),
    /// The token is for another audience, and the caller may only introspect its own.
    #[error("token of another audience")]
    AudienceMismatch,
    /// An expression failed.
    #[error(transparent)]
    CustomClaim(#[from] Box<ClaimEvaluationError>),
}

/// The result of introspecting a token.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Introspection {
    /// The token is inactive. The response reveals nothing else.
    Inactive(IntrospectionInactiveReason),
    /// The token is active, and these are the response's fields.
    Active(Map<String, Value>),
}

impl Introspection {
    /// Converts the result to the response body.
    #[must_use]
    pub fn into_json(self) -> Value {
        match self {
            Self::Inactive(_) => json!({"active": false}),
            Self::Active(fields) => Value::Object(fields),
        }
    }
}

/// Introspects a token. `read` must be linearizable, or within the caller's maximum staleness; see
/// [`needs_current_state`](super::needs_current_state).
///
/// # Errors
/// Inner error: see [`IntrospectionDenial`]. Outer error: when storage fails.
pub fn introspect(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    keys: &KeyCache,
    caller: &AuthenticatedClient,
    token: &str,
) -> Result<Result<Introspection, IntrospectionDenial>, AbortError> {
    if !caller.record().allow_introspection {
        return Ok(Err(IntrospectionDenial::NotAllowed));
    }
    let mut introspection = if refresh::is_refresh_token(token) {
        introspect_refresh_token(read, realm, caller, token)?
    } else {
        introspect_access_token(read, realm, keys, caller, token)?
    };
    // A user name would reveal the identity behind a pairwise subject.
    if let (Introspection::Active(fields), false) = (&mut introspection, caller.record().pairwise_sector.is_empty()) {
        fields.remove("username");
    }
    Ok(Ok(introspection))
}

fn introspect_access_token(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    keys: &KeyCache,
    caller: &AuthenticatedClient,
    token: &str,
) -> Result<Introspection, AbortError> {
    let token = match verify(read, realm, keys, token)? {
        Ok(token) => token,
        Err(error) => return Ok(Introspection::Inactive(error.into())),
    };
    let aud = token.claims.aud.as_ref().map_or(&[][..], |aud| aud.values());
    if caller.record().introspect_own_audience_only && !aud.iter().any(|aud| aud == caller.id().as_str()) {
        return Ok(Introspection::Inactive(IntrospectionInactiveReason::AudienceMismatch));
    }
    let ActiveToken { client, user } = match check_active(read, &realm.key, &token)? {
        Ok(active) => active,
        Err(reason) => return Ok(Introspection::Inactive(reason.into())),
    };
    // The caller is about to accept the token, even if its audience does not name the caller.
    if caller.record().restrict_access && !has_client_access(read, caller.stored(), &client, &token)? {
        return Ok(Introspection::Inactive(InactiveTokenReason::ClientAccessDenied.into()));
    }
    let (scopes, token_user) = match user {
        None => {
            (current_client_scopes(read, realm, &client, token.subject_client.as_ref(), &token.claims.scopes())?, None)
        }
        Some(user) => {
            let token_user = TokenUser::load_for_token(read, realm, user, &token.claims)?;
            (current_user_scopes(read, realm, &client, &token_user, &token.claims.scopes())?, Some(token_user))
        }
    };
    let caller_scopes = caller.record().scopes()?;
    let roles = token_user
        .as_ref()
        .map(|token_user| roles::current_role_claims(read, &client, token_user, &token.claims))
        .transpose()?;
    let mut custom_claims =
        match CustomClaimValues::for_token(read, realm, &client, &scopes, token_user.as_ref(), &token)? {
            Ok(values) => values,
            Err(error) => return Ok(Introspection::Inactive(error.into())),
        };
    custom_claims.limit_to_issued(&token.claims.other_claims);
    if JwtProfile::from_claims(&token.claims) != JwtProfile::KcStandard {
        custom_claims.withhold_roles_from_access_token();
    }
    let mut out = build_fields(
        token,
        &filter_visible_scopes(&scopes, &caller_scopes, &realm.row.path_scopes),
        &scopes,
        token_user.as_ref(),
    );
    out.extend(roles.into_iter().flatten());
    custom_claims.add_to(&mut out, ClaimDestination::AccessToken);
    custom_claims.add_to(&mut out, ClaimDestination::Introspection);
    Ok(Introspection::Active(out))
}

/// Introspects a refresh token. It concerns only its own client, so a caller that is limited to its own audience sees
/// no other client's.
fn introspect_refresh_token(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    caller: &AuthenticatedClient,
    token: &str,
) -> Result<Introspection, AbortError> {
    let ActiveRefreshToken { family, client, subject } = match refresh::validate(read, &realm.key, token)? {
        Ok(active) => active,
        Err(error) => return Ok(Introspection::Inactive(error.into())),
    };
    if !client.row.is_usable(read, &realm.key)? {
        return Ok(Introspection::Inactive(InactiveTokenReason::ClientSuspended.into()));
    }
    if caller.record().introspect_own_audience_only && client.key.1 != *caller.id() {
        return Ok(Introspection::Inactive(IntrospectionInactiveReason::AudienceMismatch));
    }
    if let GrantSubject::User(user) = &subject
        && access::check_client_access(read, &client, &[], AccessSubject::User(user.id()))?.is_err()
    {
        return Ok(Introspection::Inactive(InactiveTokenReason::ClientAccessDenied.into()));
    }
    let granted = family.row.grant()?.scopes()?;
    let (scopes, sub, name) = match subject {
        GrantSubject::User(user) => {
            let token_user =
                TokenUser::load(read, realm, *user)?.in_sector(read, realm, &client.row.pairwise_sector)?;
            let name = token_user.row().user_name.clone();
            (
                current_user_scopes(read, realm, &client, &token_user, &granted)?,
                token_user.subject().to_string(),
                Some(name),
            )
        }
        GrantSubject::Client(subject_client) => (
            current_client_scopes(read, realm, &client, Some(&subject_client), &granted)?,
            subject_client.to_string(),
            None,
        ),
    };
    let scopes = filter_visible_scopes(&scopes, &caller.record().scopes()?, &realm.row.path_scopes);
    let mut out = Map::new();
    out.insert("active".into(), true.into());
    if !scopes.is_empty() {
        out.insert("scope".into(), scopes.to_string().into());
    }
    out.insert("client_id".into(), client.client_id().as_str().into());
    out.insert("exp".into(), Timestamp(family.row.expires_ms).seconds().into());
    out.insert("iat".into(), Timestamp(family.row.created_ms).seconds().into());
    out.insert("sub".into(), sub.into());
    if let Some(name) = name {
        out.insert("username".into(), name.into());
    }
    out.insert("iss".into(), realm.row.issuer.as_str().into());
    Ok(Introspection::Active(out))
}

/// Filters the scopes to those that the calling client could hold itself.
fn filter_visible_scopes(scopes: &ScopeList, caller_scopes: &ScopeList, path_scopes: &[String]) -> ScopeList {
    let caller_scopes = HeldScopes::new(caller_scopes, path_scopes);
    scopes.iter().filter(|scope| caller_scopes.allows(scope)).cloned().collect()
}

/// Builds the response's fields for an access token.
fn build_fields(
    token: VerifiedToken,
    visible: &ScopeList,
    scopes: &ScopeList,
    token_user: Option<&TokenUser>,
) -> Map<String, Value> {
    let mut user_claims =
        token_user.map_or_else(Map::new, |token_user| build_user_claims(&token.claims, scopes, token_user));
    let claims = token.claims;
    let mut out = Map::with_capacity(STANDARD_FIELD_COUNT + user_claims.len());
    out.insert("active".into(), true.into());
    if !visible.is_empty() {
        out.insert("scope".into(), visible.to_string().into());
    }
    out.insert("client_id".into(), claims.client_id.into());
    out.insert("token_type".into(), Confirmation::token_type(token.confirmation.as_ref()).into());
    out.insert("exp".into(), claims.exp.into());
    out.insert("iat".into(), claims.iat.into());
    if let Some(nbf) = claims.nbf {
        out.insert("nbf".into(), nbf.into());
    }
    out.insert("sub".into(), claims.sub.into());
    if let Some(token_user) = token_user {
        out.insert("username".into(), token_user.row().user_name.as_str().into());
    }
    if let Some(aud) = claims.aud {
        out.insert("aud".into(), aud.values().into());
    }
    out.insert("iss".into(), claims.iss.into());
    out.insert("jti".into(), claims.jti.into());
    out.append(&mut user_claims);
    for (name, value) in claims.other_claims {
        // The token's custom claims may be outdated, so they are computed again.
        if COPIED_CLAIMS.contains(&name.as_str()) {
            out.entry(name).or_insert(value);
        }
    }
    out
}

/// Builds the user claims, with their current values: for an `iam` token those that its scopes release, and for other
/// profiles those that the token itself contains and, with the scope `groups`, the groups.
fn build_user_claims(claims: &AccessClaims, scopes: &ScopeList, token_user: &TokenUser) -> Map<String, Value> {
    let profile = JwtProfile::from_claims(claims);
    let mut out = token_user.token_claims(scopes, profile);
    let is_requested = |name: &str| name == GROUPS && scopes.has(GROUPS) && profile != JwtProfile::KcStandard;
    out.retain(|name, _| {
        claims.other_claims.contains_key(name) || is_requested(name) || (profile == JwtProfile::Iam && name != "attr")
    });
    for claim in [GROUPS, ROLES, WLCG_GROUPS] {
        if claims.other_claims.contains_key(claim) && (claim != ROLES || profile == JwtProfile::Kc) {
            out.remove(claim);
            let groups = retain_current(&claims.string_array(claim), token_user.groups());
            if !groups.is_empty() || is_requested(claim) {
                out.insert(claim.into(), groups.into());
            }
        }
    }
    out
}
