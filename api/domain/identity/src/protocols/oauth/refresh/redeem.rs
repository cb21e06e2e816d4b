//! The refresh token grant.

use raft_store_core::{AbortError, Read, StoredRecord, Tx, TxDecision};
use serde_json::json;

use super::record::{RefreshFamilies, RefreshFamily};
use super::token::{RefreshToken, SECRET_LEN, TokenSecret};
use super::validate::{RefreshTokenLookup, TokenPosition, find, is_in_grace_period};
use crate::access::{Caller, WriteAccess};
use crate::clients::client::{AuthMethod, AuthenticatedClient, GrantType};
use crate::realms::realm::Realms;
use crate::tokens::audience::Audience;
use crate::tokens::grant::{self, Grant, GrantError, GrantSubject, GrantTokenRequest};
use crate::tokens::scope::system::self_service_scope;
use crate::tokens::scope::{HeldScopes, Scope, ScopeList, canonicalise, capability_set_group};
use crate::tokens::token::{self, DelegatedSubject, GrantId, PreviewRequest, TokenPermit};
use crate::users::access_blocker::AccessMethod;
use crate::{TxResult, fail};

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
pub enum RefreshGrantError {
    /// The token was not issued by this realm, or its family has expired or was revoked.
    #[error("unknown refresh token")]
    NotFound,
    /// The token belongs to another client. It stays valid.
    #[error("refresh token belongs to another client")]
    ClientMismatch,
    /// The token is bound to a key or certificate that the request does not prove. It stays valid.
    #[error("refresh token presented without proof of its key or certificate")]
    BindingNotProven,
    /// The token had already been replaced, so its whole family was revoked.
    #[error("refresh token reused")]
    Reused,
    /// A requested scope was not granted.
    #[error("Scope '{0}' was not granted")]
    ScopeNotGranted(Scope),
    /// None of the granted scopes remains.
    #[error("none of the scopes granted is allowed any more")]
    NoScope,
    /// No token can be issued under the grant.
    #[error(transparent)]
    Grant(#[from] GrantError),
}

/// The result of a refresh.
#[derive(Clone, Debug)]
pub struct RefreshOutcome {
    /// Permission to issue the access token.
    pub permit: TokenPermit,
    /// The refresh token to use from now on.
    pub token: RefreshToken,
    /// The grant that the token belongs to.
    pub grant: Grant,
    /// The grant's ID.
    pub grant_id: GrantId,
    /// The user or client that is the subject of the tokens.
    pub subject: GrantSubject,
}

/// Redeems a refresh token, which is replaced when the transaction commits. A confidential client can be configured to
/// keep its token; nothing is written then, unless each refresh revokes the client's earlier access tokens. The caller
/// must issue the access token at the transaction's revision.
///
/// # Errors
/// Inner error: see [`RefreshGrantError`]; with [`RefreshGrantError::Reused`], the family's revocation is committed.
/// Outer error: when storage fails, or this node is sealed.
pub fn redeem(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    client: &AuthenticatedClient,
    presented: &PresentedRefresh<'_>,
    caller: &Caller,
) -> TxResult<RefreshOutcome, RefreshGrantError> {
    let Some(lookup) = find(tx, &realm.key, presented.token)? else { return fail(RefreshGrantError::NotFound) };
    let grant = lookup.family.row.grant()?.clone();
    if grant.client_id != client.id().as_str() {
        return fail(RefreshGrantError::ClientMismatch);
    }
    let bound_to = &lookup.family.row.bound_thumbprint;
    if !bound_to.is_empty() && !client.possession().has_thumbprint(bound_to) {
        return fail(RefreshGrantError::BindingNotProven);
    }
    let subject = match grant::validate(tx, &realm.key, &grant, AccessMethod::RefreshToken)? {
        Ok((_, subject)) => subject,
        Err(reason) => return fail(GrantError::Inactive(reason).into()),
    };
    let in_grace_period =
        lookup.position == TokenPosition::Previous && is_in_grace_period(tx, &lookup.family.row, client.method());
    if lookup.position != TokenPosition::Current && !in_grace_period {
        return handle_reuse(tx, realm, &lookup, &grant, caller);
    }
    let permit = match authorize_refresh(tx, realm, client, &grant, lookup.id, presented)? {
        Ok(permit) => permit,
        Err(error) => return fail(error),
    };
    let build_outcome = |token| RefreshOutcome { permit, token, grant, grant_id: lookup.id, subject };
    if in_grace_period {
        return Ok(TxDecision::NoWrite(Ok(build_outcome(
            lookup.to_token(&lookup.secret.derive_successor(&lookup.family.row.seed)),
        ))));
    }
    // Public clients never keep their token, because theft is only detected when a replaced token is reused (RFC 9700
    // §2.2.2).
    let keeps_token = client.record().reuse_refresh_token && client.method() != AuthMethod::None;
    let revokes_access_tokens = client.record().clear_access_tokens_on_refresh;
    if revokes_access_tokens {
        token::revoke_grant_tokens(tx, &realm.key, lookup.id)?;
    }
    if keeps_token {
        let outcome = Ok(build_outcome(lookup.key.rebuild_token(presented.token, lookup.id, &lookup.secret)));
        return Ok(if revokes_access_tokens { TxDecision::Commit(outcome) } else { TxDecision::NoWrite(outcome) });
    }
    let next = rotate(tx, &lookup, client, presented.seed)?;
    Ok(TxDecision::Commit(Ok(build_outcome(lookup.to_token(&next)))))
}

fn rotate(
    tx: &mut Tx<'_>,
    lookup: &RefreshTokenLookup,
    client: &AuthenticatedClient,
    seed: &[u8; SECRET_LEN],
) -> Result<TokenSecret, AbortError> {
    let next = lookup.secret.derive_successor(seed);
    let old_binding = &lookup.family.row.bound_thumbprint;
    let row = RefreshFamily {
        bound_thumbprint: if old_binding.is_empty() { client.refresh_binding() } else { old_binding.clone() },
        current_hash: next.hash(),
        previous_hash: lookup.secret.hash(),
        seed: seed.to_vec(),
        rotated_ms: tx.now().0,
        ..lookup.family.row.clone()
    };
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<RefreshFamilies>(lookup.family.key.clone(), row)?;
    Ok(next)
}

/// Revokes the family when a replaced token is reused: either this client or the holder of the successor is an
/// attacker, and there is no way to tell which.
fn handle_reuse(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    lookup: &RefreshTokenLookup,
    grant: &Grant,
    caller: &Caller,
) -> TxResult<RefreshOutcome, RefreshGrantError> {
    grant::revoke(tx, &realm.key, lookup.id)?;
    let changes = json!({"client": grant.client_id, "user": grant.subject()?.to_string()});
    WriteAccess::from_verified_secret(&realm.key, caller).record_event(
        tx,
        "refresh.reuse",
        &lookup.id.to_string(),
        changes,
    )?;
    Ok(TxDecision::Commit(Err(RefreshGrantError::Reused)))
}

fn authorize_refresh(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    client: &AuthenticatedClient,
    grant: &Grant,
    id: GrantId,
    presented: &PresentedRefresh<'_>,
) -> Result<Result<TokenPermit, RefreshGrantError>, AbortError> {
    let granted = grant.scopes()?;
    let scopes = match presented.scopes.filter(|requested| !requested.is_empty()) {
        Some(requested) => match narrow_scopes(&granted, requested, &realm.row.path_scopes) {
            Ok(scopes) => expand_capability_sets(read, realm, client, grant, scopes)?,
            Err(error) => return Ok(Err(error)),
        },
        None => retain_client_scopes(&granted, &client.record().scopes()?, &realm.row.path_scopes),
    };
    // Reject the request rather than issue a token without scopes.
    if scopes.is_empty() {
        return Ok(Err(RefreshGrantError::NoScope));
    }
    let Some(audience) = grant.narrow_audience(presented.audience) else {
        return Ok(Err(GrantError::AudienceNotGranted.into()));
    };
    let grant_type = GrantType::RefreshToken;
    let expires_in = presented.expires_in;
    let request = GrantTokenRequest { grant_type, scopes: &scopes, audience: &audience, expires_in, group_limit: None };
    Ok(grant::authorize_token(read, realm, client, id, grant, &request)?
        .map_err(|error| GrantError::from(error).into()))
}

/// Returns the requested scopes, if all of them were granted. With `wlcg.groups`, any group may be requested by name,
/// including optional ones, because the consent page says that the client learns all of the user's groups.
fn narrow_scopes(
    granted: &ScopeList,
    requested: &ScopeList,
    path_scopes: &[String],
) -> Result<ScopeList, RefreshGrantError> {
    let granted = HeldScopes::new(granted, path_scopes);
    let narrow = |scope: &Scope| {
        let part = self_service_scope(scope.as_str()).and_then(|part| Scope::parse(part).ok());
        match canonicalise(scope, path_scopes) {
            Ok(scope) if granted.allows(&scope) => Ok(scope),
            // Clients keep requesting the full scope even if their user could only grant its self-service part.
            _ => part
                .filter(|part| granted.allows(part))
                .ok_or_else(|| RefreshGrantError::ScopeNotGranted(scope.clone())),
        }
    };
    requested.iter().map(narrow).collect()
}

/// Returns the requested scopes, plus those granted scopes that a requested capability set currently includes.
fn expand_capability_sets(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    client: &AuthenticatedClient,
    grant: &Grant,
    requested: ScopeList,
) -> Result<ScopeList, AbortError> {
    let sets: ScopeList = requested.iter().filter(|scope| capability_set_group(scope).is_some()).cloned().collect();
    let (false, DelegatedSubject::User(user)) = (sets.is_empty(), grant.subject()?) else { return Ok(requested) };
    let grant_type = GrantType::RefreshToken;
    let preview =
        PreviewRequest { client: client.stored(), user: Some(user), grant_type, scopes: Some(&sets), expires_in: None };
    let expanded = token::preview_scopes(read, realm, &preview)?.unwrap_or_default();
    let granted = grant.scopes()?;
    let granted = HeldScopes::new(&granted, &realm.row.path_scopes);
    Ok(requested.iter().chain(expanded.iter().filter(|scope| granted.allows(scope))).cloned().collect())
}

/// Returns the granted scopes, except those that have since been removed from the client.
fn retain_client_scopes(granted: &ScopeList, client: &ScopeList, path_scopes: &[String]) -> ScopeList {
    let client_scopes = HeldScopes::new(client, path_scopes);
    granted.iter().filter(|scope| client_scopes.allows(scope)).cloned().collect()
}
