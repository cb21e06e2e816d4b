//! Builds the claims of an access token.

use raft_store_core::Revision;
use serde::Serialize;
use serde_json::{Map, Value};

use super::decide::{About, ExchangedSubject, IssueRefused, Permit, SignedIn};
use super::group_limit::PROXY_GROUPS;
use super::jti::Jti;
use super::person::{ROLES, WLCG_GROUPS};
use super::profile::{Profile, WLCG_ANY_AUDIENCE, WLCG_VERSION};
use super::{act, groups, roles};
use crate::binding::Confirmation;
use crate::keys::{MAX_TOKEN_BYTES, SignError, Signer, Typ};
use crate::scope::ScopeList;
use crate::session::Amr;

/// The claims of an access token, in the order in which they are written.
#[derive(Serialize)]
struct Claims<'a> {
    #[serde(rename = "wlcg.ver", skip_serializing_if = "Option::is_none")]
    wlcg_ver: Option<&'static str>,
    sub: String,
    #[serde(skip_serializing_if = "str::is_empty")]
    sector: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    aud: Option<Aud<'a>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    nbf: Option<u64>,
    scope: String,
    iss: &'a str,
    exp: u64,
    iat: u64,
    jti: String,
    client_id: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    auth_time: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    acr: Option<&'static str>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    amr: Vec<&'static str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    act: Option<Value>,
    #[serde(skip_serializing_if = "Option::is_none")]
    cnf: Option<&'a Confirmation>,
    /// The claims about the user.
    #[serde(flatten)]
    personal: Map<String, Value>,
}

/// The `aud` claim: a string for one value, an array for several.
#[derive(Serialize)]
#[serde(untagged)]
enum Aud<'a> {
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
    typ: Typ,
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
        signer.sign_jwt_of(self.typ, &self.claims)
    }
}

/// Prepares the token for a permit. `random` must be fresh random bytes. `committed` is the revision of the commit that
/// the token is issued with, once it is known; a request that writes nothing has none.
///
/// Every access token of every profile has a `scope` claim, even if it is empty.
///
/// # Errors
/// [`IssueRefused::TooLarge`] when the signed token would be longer than this issuer's own endpoints accept.
pub fn issue(
    permit: &Permit,
    signer: &Signer,
    random: [u8; 16],
    committed: Option<Revision>,
) -> Result<PreparedToken, IssueRefused> {
    let random = permit.incarnation_tag.as_ref().map_or(random, |tag| tag.apply(random));
    let jti = Jti { revision: committed.unwrap_or(permit.revision), grant: permit.grant, random };
    let (exp, claims) = claims(permit, &jti)?;
    let typ = if permit.rfc9068 { Typ::AccessToken } else { Typ::Absent };
    if signer.jwt_len(typ, claims.len()) > MAX_TOKEN_BYTES {
        return Err(IssueRefused::TooLarge);
    }
    let token_type = Confirmation::token_type(permit.confirmation.as_ref());
    Ok(PreparedToken { jti, exp, expires_in: permit.lifetime, scopes: permit.scopes.clone(), token_type, claims, typ })
}

/// Returns whether an access token has `auth_time`, `acr` and `amr`. MFA rules need them after a second factor, and
/// adding a first factor needs the time. Other tokens stay as short as INDIGO IAM's.
fn describes_login(permit: &Permit, login: &SignedIn) -> bool {
    permit.rfc9068
        || Amr::are_two_factors(&login.amr)
        || ["iam:self.write", "iam:admin.write"].iter().any(|scope| permit.scopes.has(scope))
}

/// Returns a token's expiry time and its claims as JSON.
pub(super) fn claims(permit: &Permit, jti: &Jti) -> Result<(u64, Vec<u8>), IssueRefused> {
    let iat = permit.now.seconds();
    let exp = iat.saturating_add(u64::from(permit.lifetime));
    let wlcg = permit.profile == Profile::Wlcg;
    let aud = match permit.audience.values() {
        [] if wlcg => Some(Aud::One(WLCG_ANY_AUDIENCE)),
        // RFC 9068 §3 requires an audience, so default to the issuer.
        [] if permit.rfc9068 => Some(Aud::One(&permit.issuer)),
        [] => None,
        [one] => Some(Aud::One(one)),
        many => Some(Aud::Many(many)),
    };
    let signed_in = permit.signed_in.as_ref().filter(|login| describes_login(permit, login));
    let claims = Claims {
        wlcg_ver: wlcg.then_some(WLCG_VERSION),
        sub: permit.sub(),
        sector: &permit.sector,
        aud,
        nbf: permit.nbf_offset.map(|offset| iat.saturating_sub(u64::from(offset))),
        scope: permit.scopes.to_string(),
        iss: &permit.issuer,
        exp,
        iat,
        jti: jti.to_string(),
        client_id: permit.client.as_str(),
        auth_time: signed_in.and_then(SignedIn::auth_time),
        acr: signed_in.and_then(SignedIn::acr),
        amr: signed_in.map(SignedIn::amr).unwrap_or_default(),
        act: permit.exchanged.as_ref().and_then(|exchanged| act::claim(&exchanged.actors)),
        cnf: permit.confirmation.as_ref(),
        personal: personal(permit),
    };
    // Claims contain only strings and numbers, so serialisation cannot fail. If it did, no token would be issued.
    serde_json::to_vec(&claims).map(|claims| (exp, claims)).map_err(|_| IssueRefused::TooLarge)
}

/// Builds an access token's user claims: names and email addresses only if the realm is configured to include them, and
/// the groups and attributes that belong to the token's profile.
fn personal(permit: &Permit) -> Map<String, Value> {
    let Some(signed_in) = &permit.signed_in else { return Map::new() };
    let (profile, told) = (permit.profile, permit.authn_info);
    let mut out = signed_in.person.brief(&permit.scopes, profile);
    out.retain(|name, _| match (profile, name.as_str()) {
        // INDIGO IAM's WLCG access tokens always carry attributes, and never the organisation's name.
        (Profile::Aarc, _) | (Profile::Wlcg, "attr") => true,
        (Profile::Kc, name) => name == ROLES,
        (Profile::Wlcg, "organisation_name") => false,
        _ => told,
    });
    permit.put_wlcg_groups(&mut out);
    out.extend(permit.roles.claims(profile, &roles::applications(permit.audience.values(), permit.client.as_str())));
    if let Some(limit) = &permit.groups {
        out.insert(PROXY_GROUPS.into(), limit.names().into());
    }
    out
}

impl Permit {
    /// Returns the `sub` claim.
    pub(super) fn sub(&self) -> String {
        match (&self.signed_in, &self.exchanged) {
            (Some(signed_in), _) => signed_in.person.subject().to_string(),
            (None, Some(ExchangedSubject { about: About::Service(service), .. })) => service.to_string(),
            (None, _) => self.client.to_string(),
        }
    }

    /// Adds the groups of a WLCG token. The claim is omitted if no groups were requested or there are none.
    pub(super) fn put_wlcg_groups(&self, out: &mut Map<String, Value>) {
        let Some(signed_in) = self.signed_in.as_ref().filter(|_| self.profile == Profile::Wlcg) else { return };
        let groups = groups::select(&self.scopes, signed_in.person.groups());
        if !groups.is_empty() {
            out.insert(WLCG_GROUPS.into(), groups.into());
        }
    }
}
