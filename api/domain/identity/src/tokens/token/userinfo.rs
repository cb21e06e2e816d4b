//! Userinfo (OpenID Connect Core §5.3): what a client may know of the person its token is about, as of now.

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

/// Why nothing is told.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum UserinfoRefused {
    /// The token does not count.
    #[error(transparent)]
    Inactive(#[from] Inactive),
    /// The token is about a client.
    #[error("the token is not about a user")]
    NoUser,
    /// The token has not the scope `openid`.
    #[error("the token has not the scope openid")]
    NoOpenId,
    /// The client wants a signed answer, and there is no key for it.
    #[error(transparent)]
    NoKey(#[from] NoKey),
}

/// What a client is told.
#[derive(Debug)]
pub struct Userinfo {
    /// The claims; with `iss` and `aud` if they are to be signed (OpenID Connect Core §5.3.2).
    pub claims: Map<String, Value>,
    signer: Option<IdTokenSigner>,
}

impl Userinfo {
    /// The claims as the signed JWT for which the client is registered; `None`: it gets them as plain JSON.
    ///
    /// # Errors
    /// When the machine's cryptography fails.
    pub fn signed(&self) -> Result<Option<String>, SignError> {
        let Some(signer) = &self.signer else { return Ok(None) };
        // Claims hold strings, numbers and objects of these, so writing them cannot fail.
        let claims = serde_json::to_vec(&self.claims).map_err(|_| SignError)?;
        // It travels in a body, and is as long as the plain answer.
        signer.sign(&claims, usize::MAX)
    }
}

/// The claims that the token's scopes tell, as far as today's policies leave them. Groups of a WLCG token are the
/// token's own, in its order, less those that the person is not in any more. `read` must be linearizable.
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

/// What a client that gets no tokens may know of somebody by these scopes. Groups stand under `groups` in every profile.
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

/// What a token with these claims tells of its person by these scopes.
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
