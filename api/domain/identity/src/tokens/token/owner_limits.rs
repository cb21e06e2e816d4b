//! Limits a client's own tokens by its owners' status and scope policies (ADR 0060).

use raft_store_core::{AbortError, Read, StoredRecord};

use super::scope_evaluation::{ScopeDropReason, ScopeVerdict, evaluate_for_user, load_roles};
use super::user_claims::TokenUser;
use super::verify::AccessClaims;
use crate::RecordKey as _;
use crate::clients::client::{Clients, GrantType, registration};
use crate::ids::{RealmId, UserId};
use crate::mutant::Mutant;
use crate::realms::realm::{self, Realms};
use crate::tokens::scope::{HeldScopes, Scope, ScopeList};
use crate::users::access_blocker::{self, AccessMethod};
use crate::users::user::{self, Users};

fn load_active_user(
    read: &dyn Read,
    realm: &RealmId,
    id: UserId,
    method: AccessMethod,
) -> Result<Option<StoredRecord<Users>>, AbortError> {
    let Some(user) = user::get(read, realm, id)? else { return Ok(None) };
    Ok(access_blocker::find(read, &user, method)?.is_none().then_some(user))
}

/// Loads the client's owners. Returns `None` if it has none or if any of them is blocked, since each of them can use
/// its credentials.
fn load_active_owners(
    read: &dyn Read,
    client: &StoredRecord<Clients>,
    method: AccessMethod,
) -> Result<Option<Vec<StoredRecord<Users>>>, AbortError> {
    let (realm, id) = &client.key;
    let mut owners = Vec::new();
    for id in registration::list_accountable_owners(read, realm, id)? {
        let Some(owner) = load_active_user(read, realm, id, method)? else { return Ok(None) };
        owners.push(owner);
    }
    Ok(Some(owners).filter(|owners| !owners.is_empty()))
}

/// Lists the owners whose status prevents a client from getting the scopes that its owners chose.
pub(crate) fn list_blocked_owners(read: &dyn Read, client: &StoredRecord<Clients>) -> Result<Vec<UserId>, AbortError> {
    let (realm, id) = &client.key;
    let mut blocked = Vec::new();
    if client.row.can_act_for_itself() && !client.row.owner_scope.is_empty() {
        for id in registration::list_accountable_owners(read, realm, id)? {
            let owner = load_active_user(read, realm, id, AccessMethod::from_grant(GrantType::ClientCredentials))?;
            blocked.extend(owner.is_none().then_some(id));
        }
    }
    Ok(blocked)
}

/// Drops the granted scopes that the owners of `subject` chose but may not have. Returns `false` if an owner is blocked
/// and no exempt scope is left, because even a token without scopes would authenticate the client.
pub(super) fn apply(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    subject: &StoredRecord<Clients>,
    method: AccessMethod,
    verdicts: &mut [(Scope, ScopeVerdict)],
) -> Result<bool, AbortError> {
    if Mutant::OwnerLimitsIgnored.is_active() {
        return Ok(true);
    }
    if subject.row.owner_scope.is_empty() {
        return Ok(true);
    }
    let (chosen, exempt) = subject.row.scopes_by_origin()?;
    let exempt = HeldScopes::new(&exempt, &realm.row.path_scopes);
    let is_limited = |(scope, verdict): &&mut (Scope, ScopeVerdict)| verdict.is_granted() && !exempt.allows(scope);
    let Some(owners) = load_active_owners(read, subject, method)? else {
        for (_, verdict) in verdicts.iter_mut().filter(is_limited) {
            *verdict = ScopeVerdict::Dropped(ScopeDropReason::OwnerInactive);
        }
        return Ok(verdicts.iter().any(|(_, verdict)| verdict.is_granted()));
    };
    for owner in owners {
        let owner = TokenUser::load(read, realm, owner)?;
        let policies = owner.load_policies(read, realm)?;
        let roles = load_roles(read, realm, &owner, &chosen)?;
        for (scope, verdict) in verdicts.iter_mut().filter(is_limited) {
            *verdict = evaluate_for_user(&policies, &owner, &roles, scope);
        }
    }
    Ok(true)
}

/// Returns the scopes of an issued token for `subject` that its owners' status and policies still allow.
pub(super) fn remaining_scopes(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    subject: &StoredRecord<Clients>,
    scopes: ScopeList,
) -> Result<ScopeList, AbortError> {
    if subject.row.owner_scope.is_empty() {
        return Ok(scopes);
    }
    let mut verdicts: Vec<_> = scopes.iter().map(|scope| (scope.clone(), ScopeVerdict::HELD)).collect();
    apply(read, realm, subject, AccessMethod::AccessToken, &mut verdicts)?;
    Ok(verdicts.into_iter().filter(|(_, verdict)| verdict.is_granted()).map(|(scope, _)| scope).collect())
}

/// Returns whether an issued token for `subject` is inactive because an owner is blocked and the token has a scope that
/// the owners chose, or no scope at all. Services that only check whether a token is active read its scopes from the
/// token itself.
pub(super) fn is_token_blocked(
    read: &dyn Read,
    subject: &StoredRecord<Clients>,
    claims: &AccessClaims,
) -> Result<bool, AbortError> {
    if subject.row.owner_scope.is_empty() || load_active_owners(read, subject, AccessMethod::AccessToken)?.is_some() {
        return Ok(false);
    }
    let realm = realm::get(read, subject.realm_id())?.ok_or_else(|| AbortError::corrupt("realm of a client"))?;
    let scopes = claims.scopes();
    Ok(scopes.is_empty() || remaining_scopes(read, &realm, subject, scopes.clone())? != scopes)
}
