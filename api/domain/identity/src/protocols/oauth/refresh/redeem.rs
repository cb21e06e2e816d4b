//! The refresh token grant.

use raft_store_core::{Abort, Read, Stored, Tx, TxDecision};
use serde_json::json;

use super::look::{Found, Place, find, in_grace};
use super::record::{RefreshFamilies, RefreshFamily};
use super::token::{RefreshToken, SECRET_LEN, Secret};
use crate::access::{Allowed, Caller};
use crate::audience::Audience;
use crate::client::{AuthMethod, AuthenticatedClient, GrantType};
use crate::grant::{self, Behind, Grant, GrantRefused, GrantUse};
use crate::obstacle::Way;
use crate::realm::Realms;
use crate::scope::system::own_part;
use crate::scope::{Held, Scope, ScopeList, canonical, capability_set};
use crate::token::{self, About, GrantId, Permit, Preview};
use crate::{Decided, refuse};

/// The parameters of a refresh request.
#[derive(Clone, Copy)]
pub struct PresentedRefresh<'a> {
    /// The token, as sent.
    pub token: &'a str,
    /// The requested scopes, all of which must have been granted; `None` or empty means all granted scopes.
    pub scopes: Option<&'a ScopeList>,
    /// The requested audiences, all of which must have been granted; empty means all granted audiences.
    pub audience: &'a Audience,
    /// The requested access token lifetime in seconds. It can only shorten the default.
    pub expires_in: Option<u32>,
    /// Fresh random bytes for the seed of the token's successor.
    pub seed: &'a [u8; SECRET_LEN],
}

impl std::fmt::Debug for PresentedRefresh<'_> {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("PresentedRefresh").field("scopes", &self.scopes).finish_non_exhaustive()
    }
}

/// The reason a refresh fails. The client learns of a rejected scope, audience or token decision and of an inactive
/// user; otherwise it learns only that its refresh token is invalid.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RefreshError {
    /// The token was not issued by this realm, or its family has expired or was revoked.
    #[error("unknown refresh token")]
    Unknown,
    /// The token belongs to another client. It stays valid.
    #[error("refresh token belongs to another client")]
    OtherClient,
    /// The token is bound to a key or certificate that the request does not prove. It stays valid.
    #[error("refresh token presented without proof of its key or certificate")]
    Unproven,
    /// The token had already been replaced, so its whole family was revoked.
    #[error("refresh token reused")]
    Reused,
    /// A requested scope was not granted.
    #[error("Scope '{0}' was not granted")]
    Scope(Scope),
    /// None of the granted scopes remains.
    #[error("none of the scopes granted is allowed any more")]
    NoScope,
    /// No token can be issued under the grant.
    #[error(transparent)]
    Grant(#[from] GrantRefused),
}

/// The result of a refresh.
#[derive(Clone, Debug)]
pub struct Refreshed {
    /// Permission to issue the access token.
    pub permit: Permit,
    /// The refresh token to use from now on.
    pub token: RefreshToken,
    /// The grant that the token belongs to.
    pub grant: Grant,
    /// The grant's ID.
    pub grant_id: GrantId,
    /// The user or service that is the subject of the tokens.
    pub behind: Behind,
}

/// Redeems a refresh token, which is replaced when the transaction commits. A confidential client can be configured to
/// keep its token; nothing is written then, unless each refresh revokes the client's earlier access tokens. The caller
/// must issue the access token at the transaction's revision.
///
/// # Errors
/// Inner: see [`RefreshError`]; with [`RefreshError::Reused`], the family's revocation is committed. Outer: when
/// storage fails, or this node is sealed.
pub fn redeem(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    client: &AuthenticatedClient,
    presented: &PresentedRefresh<'_>,
    caller: &Caller,
) -> Decided<Refreshed, RefreshError> {
    let Some(found) = find(tx, &realm.key, presented.token)? else { return refuse(RefreshError::Unknown) };
    let held = found.family.row.grant()?.clone();
    if held.client_id != client.id().as_str() {
        return refuse(RefreshError::OtherClient);
    }
    let bound_to = &found.family.row.bound_to;
    if !bound_to.is_empty() && !client.possession().has(bound_to) {
        return refuse(RefreshError::Unproven);
    }
    let behind = match grant::behind(tx, &realm.key, &held, Way::RefreshToken)? {
        Ok((_, behind)) => behind,
        Err(dead) => return refuse(GrantRefused::Dead(dead).into()),
    };
    let grace = found.place == Place::Previous && in_grace(tx, &found.family.row, client.method());
    if found.place != Place::Current && !grace {
        return reused(tx, realm, &found, &held, caller);
    }
    let permit = match permit(tx, realm, client, &held, found.id, presented)? {
        Ok(permit) => permit,
        Err(refused) => return refuse(refused),
    };
    let answer = |token| Refreshed { permit, token, grant: held, grant_id: found.id, behind };
    if grace {
        return Ok(TxDecision::NoWrite(Ok(answer(found.token(&found.secret.successor(&found.family.row.seed))))));
    }
    // Public clients never keep their token, because theft is only detected when a replaced token is reused (RFC 9700
    // §2.2.2).
    let keeps = client.record().reuse_refresh_token && client.method() != AuthMethod::None;
    let clears = client.record().clear_access_tokens_on_refresh;
    if clears {
        token::end_tokens(tx, &realm.key, found.id)?;
    }
    if keeps {
        let answer = Ok(answer(found.key.same_token(presented.token, found.id, &found.secret)));
        return Ok(if clears { TxDecision::Commit(answer) } else { TxDecision::NoWrite(answer) });
    }
    let next = rotate(tx, &found, client, presented.seed)?;
    Ok(TxDecision::Commit(Ok(answer(found.token(&next)))))
}

fn rotate(
    tx: &mut Tx<'_>,
    found: &Found,
    client: &AuthenticatedClient,
    seed: &[u8; SECRET_LEN],
) -> Result<Secret, Abort> {
    let next = found.secret.successor(seed);
    let was = &found.family.row.bound_to;
    let row = RefreshFamily {
        bound_to: if was.is_empty() { client.refresh_binding() } else { was.clone() },
        current: next.hash(),
        previous: found.secret.hash(),
        seed: seed.to_vec(),
        rotated_ms: tx.now().0,
        ..found.family.row.clone()
    };
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<RefreshFamilies>(found.family.key.clone(), row)?;
    Ok(next)
}

/// Revokes the family when a replaced token is reused: either this client or the holder of the successor is an
/// attacker, and there is no way to tell which.
fn reused(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    found: &Found,
    held: &Grant,
    caller: &Caller,
) -> Decided<Refreshed, RefreshError> {
    grant::end(tx, &realm.key, found.id)?;
    let changes = json!({"client": held.client_id, "user": held.about()?.to_string()});
    Allowed::proven(&realm.key, caller).record(tx, "refresh.reuse", &found.id.to_string(), changes)?;
    Ok(TxDecision::Commit(Err(RefreshError::Reused)))
}

fn permit(
    read: &impl Read,
    realm: &Stored<Realms>,
    client: &AuthenticatedClient,
    held: &Grant,
    id: GrantId,
    presented: &PresentedRefresh<'_>,
) -> Result<Result<Permit, RefreshError>, Abort> {
    let granted = held.scopes()?;
    let scopes = match presented.scopes.filter(|asked| !asked.is_empty()) {
        Some(asked) => match narrowed(&granted, asked, &realm.row.path_scopes) {
            Ok(scopes) => with_capability_sets(read, realm, client, held, scopes)?,
            Err(refused) => return Ok(Err(refused)),
        },
        None => still_held(&granted, &client.record().scopes()?, &realm.row.path_scopes),
    };
    // Reject the request rather than issue a token without scopes.
    if scopes.is_empty() {
        return Ok(Err(RefreshError::NoScope));
    }
    let Some(audience) = held.narrow(presented.audience) else { return Ok(Err(GrantRefused::Audience.into())) };
    let grant = GrantType::RefreshToken;
    let expires_in = presented.expires_in;
    let wanted = GrantUse { grant, scopes: &scopes, audience: &audience, expires_in, groups: None };
    Ok(grant::permit(read, realm, client, (id, held), &wanted)?.map_err(|refused| GrantRefused::from(refused).into()))
}

/// Returns the requested scopes, if all of them were granted. With `wlcg.groups`, any group may be requested by name,
/// including optional ones, because the consent page says that the client learns all of the user's groups.
fn narrowed(granted: &ScopeList, asked: &ScopeList, own: &[String]) -> Result<ScopeList, RefreshError> {
    let granted = Held::new(granted, own);
    let one = |scope: &Scope| {
        let part = own_part(scope.as_str()).and_then(|part| Scope::parse(part).ok());
        match canonical(scope, own) {
            Ok(scope) if granted.allow(&scope) => Ok(scope),
            // Clients keep requesting the full scope even if their user could only grant its self-service part.
            _ => part.filter(|part| granted.allow(part)).ok_or_else(|| RefreshError::Scope(scope.clone())),
        }
    };
    asked.iter().map(one).collect()
}

/// Returns the requested scopes, plus those granted scopes that a requested capability set currently includes.
fn with_capability_sets(
    read: &impl Read,
    realm: &Stored<Realms>,
    client: &AuthenticatedClient,
    held: &Grant,
    asked: ScopeList,
) -> Result<ScopeList, Abort> {
    let sets: ScopeList = asked.iter().filter(|scope| capability_set(scope).is_some()).cloned().collect();
    let (false, About::Person(user)) = (sets.is_empty(), held.about()?) else { return Ok(asked) };
    let grant = GrantType::RefreshToken;
    let preview = Preview { client: client.stored(), user: Some(user), grant, scopes: Some(&sets), expires_in: None };
    let (brought, granted) = (token::preview(read, realm, &preview)?.unwrap_or_default(), held.scopes()?);
    let granted = Held::new(&granted, &realm.row.path_scopes);
    Ok(asked.iter().chain(brought.iter().filter(|scope| granted.allow(scope))).cloned().collect())
}

/// Returns the granted scopes, except those that have since been removed from the client.
fn still_held(granted: &ScopeList, client: &ScopeList, own: &[String]) -> ScopeList {
    let held = Held::new(client, own);
    granted.iter().filter(|scope| held.allow(scope)).cloned().collect()
}
