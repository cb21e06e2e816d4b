//! Limits a client's own tokens by its owners' status and scope policies (ADR 0060).

use raft_store_core::{Abort, Read, Stored};

use super::claims::AccessClaims;
use super::judge::{DroppedBecause, Verdict, allowed, roles};
use super::person::Person;
use crate::client::{Clients, GrantType, registration};
use crate::ids::{RealmId, UserId};
use crate::obstacle::{self, Way};
use crate::realm::{self, Realms};
use crate::scope::{Held, Scope, ScopeList};
use crate::user::{self, Users};

fn active_user(read: &impl Read, realm: &RealmId, id: UserId, way: Way) -> Result<Option<Stored<Users>>, Abort> {
    let Some(user) = user::get(read, realm, id)? else { return Ok(None) };
    Ok(obstacle::between(read, &user, way)?.is_none().then_some(user))
}

/// Loads the client's owners. Returns `None` if it has none or if any of them is blocked, since each of them can use
/// its credentials.
fn active_owners(read: &impl Read, client: &Stored<Clients>, way: Way) -> Result<Option<Vec<Stored<Users>>>, Abort> {
    let ((realm, id), mut owners) = (&client.key, Vec::new());
    for id in registration::accountable_owners(read, realm, id)? {
        let Some(owner) = active_user(read, realm, id, way)? else { return Ok(None) };
        owners.push(owner);
    }
    Ok(Some(owners).filter(|owners| !owners.is_empty()))
}

/// Lists the owners whose status prevents a client from getting the scopes that its owners chose.
pub(crate) fn blocked_owners(read: &impl Read, client: &Stored<Clients>) -> Result<Vec<UserId>, Abort> {
    let ((realm, id), mut blocked) = (&client.key, Vec::new());
    if client.row.acts_for_itself() && !client.row.owner_scope.is_empty() {
        for id in registration::accountable_owners(read, realm, id)? {
            let owner = active_user(read, realm, id, Way::of_grant(GrantType::ClientCredentials, false))?;
            blocked.extend(owner.is_none().then_some(id));
        }
    }
    Ok(blocked)
}

/// Drops the granted scopes that the owners of `subject` chose but may not have. Returns `false` if an owner is blocked
/// and no exempt scope is left, because even a token without scopes would authenticate the client.
pub(super) fn apply(
    read: &impl Read,
    realm: &Stored<Realms>,
    (subject, way): (&Stored<Clients>, Way),
    verdicts: &mut [(Scope, Verdict)],
) -> Result<bool, Abort> {
    if subject.row.owner_scope.is_empty() {
        return Ok(true);
    }
    let (chosen, exempt) = subject.row.scopes_by_origin()?;
    let exempt = Held::new(&exempt, &realm.row.path_scopes);
    let is_limited = |(scope, verdict): &&mut (Scope, Verdict)| verdict.is_given() && !exempt.allow(scope);
    let Some(owners) = active_owners(read, subject, way)? else {
        for (_, verdict) in verdicts.iter_mut().filter(is_limited) {
            *verdict = Verdict::Dropped(DroppedBecause::OwnerInactive);
        }
        return Ok(verdicts.iter().any(|(_, verdict)| verdict.is_given()));
    };
    for owner in owners {
        let owner = Person::of(read, realm, owner)?;
        let (policies, roles) = (owner.policies(read, realm)?, roles(read, realm, &owner, &chosen)?);
        for (scope, verdict) in verdicts.iter_mut().filter(is_limited) {
            *verdict = allowed(&policies, &owner, &roles, scope);
        }
    }
    Ok(true)
}

/// Returns the scopes of an issued token for `subject` that its owners' status and policies still allow.
pub(super) fn remaining(
    read: &impl Read,
    realm: &Stored<Realms>,
    subject: &Stored<Clients>,
    scopes: ScopeList,
) -> Result<ScopeList, Abort> {
    if subject.row.owner_scope.is_empty() {
        return Ok(scopes);
    }
    let mut verdicts: Vec<_> = scopes.iter().map(|scope| (scope.clone(), Verdict::HELD)).collect();
    apply(read, realm, (subject, Way::AccessToken), &mut verdicts)?;
    Ok(verdicts.into_iter().filter(|(_, verdict)| verdict.is_given()).map(|(scope, _)| scope).collect())
}

/// Returns whether an issued token for `subject` is inactive because an owner is blocked and the token has a scope that
/// the owners chose, or no scope at all. Services that only check whether a token is active read its scopes from the
/// token itself.
pub(super) fn blocks(read: &impl Read, subject: &Stored<Clients>, claims: &AccessClaims) -> Result<bool, Abort> {
    if subject.row.owner_scope.is_empty() || active_owners(read, subject, Way::AccessToken)?.is_some() {
        return Ok(false);
    }
    let realm = realm::get(read, &subject.key.0)?.ok_or_else(|| Abort::corrupt("realm of a client"))?;
    let scopes = claims.scopes();
    Ok(scopes.is_empty() || remaining(read, &realm, subject, scopes.clone())? != scopes)
}
