//! Builds the claims of an access token.

use std::fmt::Display;

use raft_store_core::{Revision, Timestamp};
use serde::{Serialize, Serializer};
use serde_json::{Map, Value};

use super::group_limit::PROXY_GROUPS;
use super::issuance_decision::{IssuePoint, TokenPermit, UserLogin};
use super::issuance_error::IssueTokenError;
use super::jti::Jti;
use super::profile::{JwtProfile, WLCG_ANY_AUDIENCE};
use super::subject::{DelegatedSubject, ExchangedSubject};
use super::user_claims::{AUTHORIZED_PARTY, GROUPS, ROLES};
use super::wlcg_claims::{self, WLCG_VERSION};
use super::{act, roles};
use crate::authentication::session::Amr;
use crate::tokens::custom_claim::ClaimDestination;
use crate::tokens::keys::{JwtType, MAX_TOKEN_BYTES, SignError, Signer};
use crate::tokens::scope::ScopeList;
use crate::tokens::sender_constraint::Confirmation;

/// Enough for the claims of most tokens, which then need only one allocation.
const TYPICAL_CLAIMS_BYTES: usize = 768;

/// The claims of an access token, in the order in which they are written.
#[derive(Serialize)]
struct AccessTokenPayload<'a> {
    #[serde(rename = "wlcg.ver", skip_serializing_if = "Option::is_none")]
    wlcg_ver: Option<&'static str>,
    sub: String,
    #[serde(skip_serializing_if = "str::is_empty")]
    sector: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    aud: Option<AudienceClaim<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    nbf: Option<u64>,
    #[serde(serialize_with = "serialize_as_text")]
    scope: &'a ScopeList,
    iss: &'a str,
    exp: u64,
    iat: u64,
    #[serde(serialize_with = "serialize_as_text")]
    jti: &'a Jti,
    client_id: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    auth_time: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    acr: Option<&'a str>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    amr: Vec<&'static str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    act: Option<Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    cnf: Option<&'a Confirmation>,
    /// The claims about the user.
    #[serde(flatten)]
    user_claims: Map<String, Value>,
}

fn serialize_as_text<S: Serializer>(value: &impl Display, serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_str(value)
}

/// The `aud` claim: a string for one value, an array for several.
#[derive(Serialize)]
#[serde(untagged)]
enum AudienceClaim<'a> {
    One(&'a str),
    Many(&'a [String]),
}

/// A token that is ready to be signed.
#[derive(Clone, PartialEq, Eq)]
pub struct PreparedToken {
    /// The token ID.
    pub jti: Jti,
    /// The expiry time, in seconds since the epoch.
    pub exp: u64,
    /// The lifetime in seconds, for the token response.
    pub expires_in: u32,
    /// The scopes, for the token response.
    pub scopes: ScopeList,
    /// `Bearer` or `DPoP`, for the token response.
    pub token_type: &'static str,
    claims: Vec<u8>,
    typ: JwtType,
}

impl std::fmt::Debug for PreparedToken {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("PreparedToken").field("jti", &self.jti).field("exp", &self.exp).finish_non_exhaustive()
    }
}

impl PreparedToken {
    /// Returns the claims as the JSON that is signed.
    #[must_use]
    pub fn claims(&self) -> &[u8] {
        &self.claims
    }

    /// Signs the token.
    ///
    /// # Errors
    /// When the cryptographic operation fails.
    pub fn sign(&self, signer: &Signer) -> Result<String, SignError> {
        signer.sign_typed_jwt(self.typ, &self.claims)
    }
}

/// Prepares the token for a permit. `random` must be fresh random bytes. `committed` is the revision of the commit that
/// the token is issued with, once it is known; a request that writes nothing has no commit.
///
/// Every access token of every profile has a `scope` claim, even if it is empty.
///
/// # Errors
/// [`IssueTokenError::TooLarge`] when the signed token would be longer than this issuer's own endpoints accept.
pub fn issue(
    permit: &TokenPermit,
    signer: &Signer,
    random: [u8; 16],
    committed: Option<Revision>,
) -> Result<PreparedToken, IssueTokenError> {
    let revision = committed.unwrap_or(permit.issue_point.revision);
    issue_at(permit, signer, random, IssuePoint { revision, ..permit.issue_point })
}

/// Works like [`issue`], at a point at which the permit is known to be valid.
pub(super) fn issue_at(
    permit: &TokenPermit,
    signer: &Signer,
    random: [u8; 16],
    IssuePoint { now, revision }: IssuePoint,
) -> Result<PreparedToken, IssueTokenError> {
    let jti = permit.build_jti(revision, permit.grant_id, random);
    let (exp, claims) = build_claims(permit, &jti, now)?;
    let typ = if permit.rfc9068 { JwtType::AccessToken } else { JwtType::Absent };
    if signer.jwt_len(typ, claims.len()) > MAX_TOKEN_BYTES {
        return Err(IssueTokenError::TooLarge);
    }
    let token_type = Confirmation::token_type(permit.confirmation.as_ref());
    Ok(PreparedToken { jti, exp, expires_in: permit.lifetime, scopes: permit.scopes.clone(), token_type, claims, typ })
}

/// Returns whether an access token has `auth_time`, `acr` and `amr`. MFA rules need them after a second factor, and
/// adding a first factor needs the time. Other tokens stay as short as INDIGO IAM's.
fn includes_login_claims(permit: &TokenPermit, login: &UserLogin) -> bool {
    permit.rfc9068
        || permit.custom_claims.depends_on_login
        || Amr::is_multi_factor(&login.amr)
        || ["iam:self.write", "iam:admin.write", crate::access::CLI_SCOPE].iter().any(|scope| permit.scopes.has(scope))
}

/// Returns a token's expiry time and its claims as JSON.
pub(super) fn build_claims(permit: &TokenPermit, jti: &Jti, now: Timestamp) -> Result<(u64, Vec<u8>), IssueTokenError> {
    let iat = now.seconds();
    let exp = iat.saturating_add(u64::from(permit.lifetime));
    let wlcg = permit.profile == JwtProfile::Wlcg;
    let aud = match permit.audience.values() {
        [] if wlcg => Some(AudienceClaim::One(WLCG_ANY_AUDIENCE)),
        // RFC 9068 §3 requires an audience, so default to the issuer.
        [] if permit.rfc9068 => Some(AudienceClaim::One(&permit.issuer)),
        [] => None,
        [one] => Some(AudienceClaim::One(one)),
        many => Some(AudienceClaim::Many(many)),
    };
    let user_login = permit.login.as_ref().filter(|login| includes_login_claims(permit, login));
    let mut user_claims = build_user_claims(permit);
    permit.add_keycloak_token_claims(&mut user_claims, Confirmation::token_type(permit.confirmation.as_ref()));
    permit.custom_claims.add_to(&mut user_claims, ClaimDestination::AccessToken);
    let claims = AccessTokenPayload {
        wlcg_ver: wlcg.then_some(WLCG_VERSION),
        sub: permit.sub(),
        sector: &permit.sector,
        aud,
        nbf: permit.nbf_offset.map(|offset| iat.saturating_sub(u64::from(offset))),
        scope: &permit.scopes,
        iss: &permit.issuer,
        exp,
        iat,
        jti,
        client_id: permit.client.as_str(),
        auth_time: user_login.and_then(UserLogin::auth_time),
        acr: user_login.and_then(UserLogin::acr),
        amr: user_login.map_or_default(UserLogin::amr),
        act: permit.exchanged_subject.as_ref().and_then(|exchanged| act::build_claim(&exchanged.actors)),
        cnf: permit.confirmation.as_ref(),
        user_claims,
    };
    // Claims contain only strings and numbers, so serialisation cannot fail. If it did, no token would be issued.
    let mut json = Vec::with_capacity(TYPICAL_CLAIMS_BYTES);
    serde_json::to_writer(&mut json, &claims).map_err(|_| IssueTokenError::TooLarge)?;
    Ok((exp, json))
}

/// Builds an access token's user claims: names and email addresses only if the realm is configured to include them, and
/// the groups and attributes that belong to the token's profile.
fn build_user_claims(permit: &TokenPermit) -> Map<String, Value> {
    let Some(user_login) = &permit.login else { return Map::new() };
    let profile = permit.profile;
    let include_authn_info = permit.include_authn_info;
    let mut out = user_login.user.token_claims(&permit.scopes, profile);
    out.retain(|name, _| match (profile, name.as_str()) {
        (JwtProfile::KcStandard, GROUPS | "attr") => false,
        // The list can be too long for a header, so the scope alone does not add it.
        (_, GROUPS) => include_authn_info,
        // INDIGO IAM's WLCG access tokens always carry attributes, and never the organisation's name.
        (JwtProfile::Aarc | JwtProfile::KcStandard, _) | (JwtProfile::Wlcg, "attr") => true,
        (JwtProfile::Kc, name) => name == ROLES,
        (JwtProfile::Wlcg, "organisation_name") => false,
        _ => include_authn_info,
    });
    permit.add_wlcg_groups(&mut out);
    out.extend(
        permit
            .roles
            .to_claims(profile, &roles::target_applications(permit.audience.values(), permit.client.as_str(), profile)),
    );
    if let Some(limit) = &permit.group_limit {
        out.insert(PROXY_GROUPS.into(), limit.names().into());
    }
    out
}

impl TokenPermit {
    /// Returns the `sub` claim.
    pub(super) fn sub(&self) -> String {
        match (&self.login, &self.exchanged_subject) {
            (Some(user_login), _) => user_login.user.subject().to_string(),
            (None, Some(ExchangedSubject { subject: DelegatedSubject::Client(subject_client), .. })) => {
                subject_client.to_string()
            }
            (None, _) => self.client.to_string(),
        }
    }

    /// Adds the claims by which Keycloak's adapters check a token's type and client, if the profile has them.
    pub(super) fn add_keycloak_token_claims(&self, out: &mut Map<String, Value>, token_type: &str) {
        if self.profile == JwtProfile::KcStandard {
            out.insert("typ".into(), token_type.into());
            out.insert(AUTHORIZED_PARTY.into(), self.client.as_str().into());
        }
    }

    /// Adds the user's groups if this is a WLCG token.
    pub(super) fn add_wlcg_groups(&self, out: &mut Map<String, Value>) {
        let Some(user_login) = self.login.as_ref().filter(|_| self.profile == JwtProfile::Wlcg) else { return };
        wlcg_claims::add_groups(out, &self.scopes, user_login.user.groups());
    }
}
