//! Userinfo (OpenID Connect Core §5.3): the current claims that a client may read about its token's user.

use raft_store_core::{Abort, Read, Stored};
use serde_json::{Map, Value};

use super::claims::{AccessClaims, SIGN_IN, VerifiedToken};
use super::groups::still_in;
use super::judge::{OPENID, still_given};
use super::live::{Inactive, live};
use super::person::{Person, WLCG_GROUPS};
use super::profile::Profile;
use super::roles::Roles;
use crate::access;
use crate::grant::LiveGrant;
use crate::keys::{IdTokenSigner, KeyCache, NoKey, SignError};
use crate::realm::Realms;
use crate::scope::ScopeList;
use crate::session::Amr;

/// The reason a userinfo request fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UserinfoRefused {
    /// The token is inactive.
    #[error(transparent)]
    Inactive(#[from] Inactive),
    /// The token's subject is a client.
    #[error("the token's subject is not a user")]
    NoUser,
    /// The token lacks the scope `openid`.
    #[error("the token does not have the scope openid")]
    NoOpenId,
    /// The client requires a signed response, and there is no key to sign it.
    #[error(transparent)]
    NoKey(#[from] NoKey),
}

/// The content of a userinfo response.
#[derive(Debug)]
pub struct Userinfo {
    /// The claims, with `iss` and `aud` if they are to be signed (OpenID Connect Core §5.3.2).
    pub claims: Map<String, Value>,
    signer: Option<IdTokenSigner>,
}

impl Userinfo {
    /// Returns the claims as a signed JWT if the client is registered for one, or `None` if it gets plain JSON.
    ///
    /// # Errors
    /// When the cryptographic operation fails.
    pub fn signed(&self) -> Result<Option<String>, SignError> {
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
/// Inner: see [`UserinfoRefused`]. Outer: when storage fails.
pub fn userinfo(
    read: &impl Read,
    realm: &Stored<Realms>,
    keys: &KeyCache,
    token: &VerifiedToken,
) -> Result<Result<Userinfo, UserinfoRefused>, Abort> {
    let behind = match live(read, &realm.key, token)? {
        Ok(behind) => behind,
        Err(inactive) => return Ok(Err(inactive.into())),
    };
    let Some(user) = behind.user else { return Ok(Err(UserinfoRefused::NoUser)) };
    let person = Person::behind(read, realm, user, &token.claims)?;
    let scopes = still_given(read, realm, &behind.client, &person, &token.claims.scopes())?;
    if !scopes.has(OPENID) {
        return Ok(Err(UserinfoRefused::NoOpenId));
    }
    let signer = match keys.userinfo_signer(read, &behind.client)? {
        Ok(signer) => signer,
        Err(none) => return Ok(Err(none.into())),
    };
    let mut out = Map::new();
    if signer.is_some() {
        out.insert("iss".into(), realm.row.issuer.as_str().into());
        out.insert("aud".into(), behind.client.key.1.as_str().into());
    }
    out.extend(told(&person, &scopes, &token.claims));
    let (profile, own) = (Profile::of_token(&token.claims), [behind.client.key.1.as_str()]);
    let roles = Roles::of(read, &behind.client, (&person, profile), own)?;
    if !roles.is_empty()
        && (Amr::are_two_factors(&token.sign_in().1) || !access::roles_require_second_factor(read, realm, person.id())?)
    {
        out.extend(roles.claims(profile, &own));
    }
    Ok(Ok(Userinfo { claims: out, signer }))
}

/// Builds the claims that these scopes release about a user to a client that gets no tokens. Groups are in `groups` for
/// every profile.
pub(crate) fn claims_without_token(
    read: &impl Read,
    realm: &Stored<Realms>,
    LiveGrant { client, user }: LiveGrant,
    scopes: &ScopeList,
) -> Result<Map<String, Value>, Abort> {
    let person = Person::of(read, realm, user)?.in_sector(read, realm, &client.row.pairwise_sector)?;
    let scopes = still_given(read, realm, &client, &person, scopes)?;
    let profile = Profile::choose(&client.row.scopes()?, realm.row.default_profile()?);
    let mut out = person.whole(&scopes, profile);
    out.insert("sub".into(), person.subject().to_string().into());
    let groups = person.named_groups(&scopes, profile);
    out.entry("groups").or_insert_with(|| groups.iter().map(|name| name.trim_start_matches('/')).collect());
    Ok(out)
}

/// Builds the user claims that these scopes release for a token with these claims.
pub(super) fn told(person: &Person, scopes: &ScopeList, claims: &AccessClaims) -> Map<String, Value> {
    let mut out = Map::new();
    out.insert("sub".into(), claims.sub.clone().into());
    out.extend(person.whole(scopes, Profile::of_token(claims)));
    for name in SIGN_IN {
        if let Some(value) = claims.rest.get(name) {
            out.insert(name.into(), value.clone());
        }
    }
    let groups = still_in(&claims.names(WLCG_GROUPS), person.groups());
    if !groups.is_empty() {
        out.insert(WLCG_GROUPS.into(), groups.into());
    }
    out
}
