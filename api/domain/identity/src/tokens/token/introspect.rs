//! Token introspection (RFC 7662), with the same responses as INDIGO IAM.

use raft_store_core::{Abort, Read, Stored, Timestamp};
use serde_json::{Map, Value, json};

use super::claims::{AccessClaims, VerifiedToken, verify};
use super::groups::still_in;
use super::judge::{still_given, still_held};
use super::live::{Inactive, Live, live};
use super::person::{Person, ROLES, WLCG_GROUPS, is_personal};
use super::profile::Profile;
use super::roles;
use crate::binding::Confirmation;
use crate::client::AuthenticatedClient;
use crate::grant::Behind;
use crate::keys::{KeyCache, TokenFault};
use crate::realm::Realms;
use crate::refresh::{self, LiveRefresh, RefreshFault};
use crate::scope::{Held, ScopeList};

/// The reason an introspection request is rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum IntrospectRefused {
    /// The client is not allowed to introspect.
    #[error("Client is not allowed to perform introspection")]
    NotAllowed,
}

/// The reason a token is reported as inactive, for logging.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InactiveBecause {
    /// The token was not issued by this realm.
    #[error(transparent)]
    Fault(#[from] TokenFault),
    /// The access token is no longer active.
    #[error(transparent)]
    Dead(#[from] Inactive),
    /// The refresh token is no longer valid, or never was.
    #[error(transparent)]
    Refresh(#[from] RefreshFault),
    /// The token is for another audience, and the caller may only introspect its own.
    #[error("token of another audience")]
    Audience,
}

/// The result of introspecting a token.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Introspection {
    /// The token is inactive. The response reveals nothing else.
    Inactive(InactiveBecause),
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

/// Introspects a token. `read` must be linearizable.
///
/// # Errors
/// Inner: see [`IntrospectRefused`]. Outer: when storage fails.
pub fn introspect(
    read: &impl Read,
    realm: &Stored<Realms>,
    keys: &KeyCache,
    caller: &AuthenticatedClient,
    token: &str,
) -> Result<Result<Introspection, IntrospectRefused>, Abort> {
    if !caller.record().allow_introspection {
        return Ok(Err(IntrospectRefused::NotAllowed));
    }
    let mut said = if refresh::is_refresh_token(token) {
        of_refresh_token(read, realm, caller, token)?
    } else {
        of_access_token(read, realm, keys, caller, token)?
    };
    // A user name would reveal the identity behind a pairwise subject.
    if let (Introspection::Active(fields), false) = (&mut said, caller.record().pairwise_sector.is_empty()) {
        fields.remove("username");
    }
    Ok(Ok(said))
}

fn of_access_token(
    read: &impl Read,
    realm: &Stored<Realms>,
    keys: &KeyCache,
    caller: &AuthenticatedClient,
    token: &str,
) -> Result<Introspection, Abort> {
    let token = match verify(read, realm, keys, token)? {
        Ok(token) => token,
        Err(fault) => return Ok(Introspection::Inactive(fault.into())),
    };
    let aud = token.claims.aud.as_ref().map_or(&[][..], |aud| aud.values());
    if caller.record().introspect_own_audience_only && !aud.iter().any(|aud| aud == caller.id().as_str()) {
        return Ok(Introspection::Inactive(InactiveBecause::Audience));
    }
    let Live { client, user } = match live(read, &realm.key, &token)? {
        Ok(live) => live,
        Err(dead) => return Ok(Introspection::Inactive(dead.into())),
    };
    let (scopes, person) = match user {
        None => (still_held(read, realm, (&client, token.service.as_ref()), &token.claims.scopes())?, None),
        Some(user) => {
            let person = Person::behind(read, realm, user, &token.claims)?;
            (still_given(read, realm, &client, &person, &token.claims.scopes())?, Some(person))
        }
    };
    let callers = caller.record().scopes()?;
    let roles = person.as_ref().map(|person| roles::still_held(read, &client, person, &token.claims)).transpose()?;
    let mut out = fields(token, &shown(&scopes, &callers, &realm.row.path_scopes), &scopes, person.as_ref());
    out.extend(roles.into_iter().flatten());
    Ok(Introspection::Active(out))
}

/// Introspects a refresh token. It concerns only its own client, so a caller that is limited to its own audience sees
/// no other client's.
fn of_refresh_token(
    read: &impl Read,
    realm: &Stored<Realms>,
    caller: &AuthenticatedClient,
    token: &str,
) -> Result<Introspection, Abort> {
    let LiveRefresh { family, client, behind } = match refresh::look(read, &realm.key, token)? {
        Ok(live) => live,
        Err(fault) => return Ok(Introspection::Inactive(fault.into())),
    };
    if !client.row.active {
        return Ok(Introspection::Inactive(Inactive::ClientSuspended.into()));
    }
    if caller.record().introspect_own_audience_only && client.key.1 != *caller.id() {
        return Ok(Introspection::Inactive(InactiveBecause::Audience));
    }
    let granted = family.row.grant()?.scopes()?;
    let (scopes, sub, name) = match behind {
        Behind::Person(user) => {
            let person = Person::of(read, realm, *user)?.in_sector(read, realm, &client.row.pairwise_sector)?;
            let name = person.row().user_name.clone();
            (still_given(read, realm, &client, &person, &granted)?, person.subject().to_string(), Some(name))
        }
        Behind::Service(service) => {
            (still_held(read, realm, (&client, Some(&service)), &granted)?, service.to_string(), None)
        }
    };
    let scopes = shown(&scopes, &caller.record().scopes()?, &realm.row.path_scopes);
    let mut out = Map::new();
    out.insert("active".into(), true.into());
    if !scopes.is_empty() {
        out.insert("scope".into(), scopes.to_string().into());
    }
    out.insert("client_id".into(), client.key.1.as_str().into());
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
fn shown(scopes: &ScopeList, callers: &ScopeList, own: &[String]) -> ScopeList {
    let callers = Held::new(callers, own);
    scopes.iter().filter(|scope| callers.allow(scope)).cloned().collect()
}

/// Builds the response's fields for an access token.
fn fields(token: VerifiedToken, shown: &ScopeList, scopes: &ScopeList, person: Option<&Person>) -> Map<String, Value> {
    let mut personal = person.map_or_else(Map::new, |person| told(&token.claims, scopes, person));
    let claims = token.claims;
    let mut out = Map::new();
    out.insert("active".into(), true.into());
    if !shown.is_empty() {
        out.insert("scope".into(), shown.to_string().into());
    }
    out.insert("client_id".into(), claims.client_id.into());
    out.insert("token_type".into(), Confirmation::token_type(token.confirmation.as_ref()).into());
    out.insert("exp".into(), claims.exp.into());
    out.insert("iat".into(), claims.iat.into());
    if let Some(nbf) = claims.nbf {
        out.insert("nbf".into(), nbf.into());
    }
    out.insert("sub".into(), claims.sub.into());
    if let Some(person) = person {
        out.insert("username".into(), person.row().user_name.as_str().into());
    }
    if let Some(aud) = claims.aud {
        out.insert("aud".into(), aud.values().into());
    }
    out.insert("iss".into(), claims.iss.into());
    out.insert("jti".into(), claims.jti.into());
    out.append(&mut personal);
    for (name, value) in claims.rest {
        if !is_personal(&name) {
            out.entry(name).or_insert(value);
        }
    }
    out
}

/// Builds the user claims, with their current values: for an `iam` token those that its scopes release, and for other
/// profiles those that the token itself contains.
fn told(claims: &AccessClaims, scopes: &ScopeList, person: &Person) -> Map<String, Value> {
    let profile = Profile::of_token(claims);
    let mut out = person.brief(scopes, profile);
    out.retain(|name, _| claims.rest.contains_key(name) || (profile == Profile::Iam && name != "attr"));
    for claim in ["groups", ROLES, WLCG_GROUPS] {
        if claims.rest.contains_key(claim) && (claim != ROLES || profile == Profile::Kc) {
            out.remove(claim);
            let groups = still_in(&claims.names(claim), person.groups());
            if !groups.is_empty() {
                out.insert(claim.into(), groups.into());
            }
        }
    }
    out
}
