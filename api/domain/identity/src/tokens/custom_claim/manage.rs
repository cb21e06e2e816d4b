//! Saves, lists and deletes custom claims.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, Read, Table, Tx, TxDecision};
use serde_json::json;

use super::binding::{bind, list_tested_groups, list_tested_roles};
use super::definition::ClaimDefinition;
use super::error::CustomClaimError;
use super::limits::{MAX_CLAIMS_PER_OWNER, MAX_CLIENTS_WITH_CLAIMS};
use super::names::{self, RolesClaimPolicy};
use super::record::{self, CLIENT_KIND, ClaimOwner, ClaimSet, ClaimSets, ClaimSetsOfKind, SCOPE_KIND};
use crate::access::{self, Caller, Permission};
use crate::clients::client::{self, Clients};
use crate::ids::{ClientId, RealmId};
use crate::realms::realm::{self, Realms};
use crate::references::ReferenceTarget;
use crate::tokens::realm_scope;
use crate::{TxResult, fail};

fn load(read: &dyn Read, realm: &RealmId, owner: &ClaimOwner) -> Result<ClaimSet, AbortError> {
    if read.level() < ClaimSets::SINCE {
        return Ok(ClaimSet::default());
    }
    Ok(read.get::<ClaimSets>(&owner.to_key(realm))?.map_or_default(|stored| stored.row))
}

/// Writes an owner's claims, and the flag by which token requests know that there are claims to read.
fn store(tx: &mut Tx<'_>, realm: &RealmId, owner: &ClaimOwner, set: ClaimSet) -> Result<(), AbortError> {
    // No write here adds a key to a unique index, so none fails with `DuplicateKeyError`.
    let has_claims = !set.claims.is_empty();
    if has_claims {
        let _ = tx.put::<ClaimSets>(owner.to_key(realm), set)?;
    } else {
        tx.delete::<ClaimSets>(&owner.to_key(realm))?;
    }
    if let ClaimOwner::Client(id) = owner {
        if let Some(mut client) =
            client::get(tx, realm, id)?.filter(|client| client.row.has_custom_claims != has_claims)
        {
            client.row.has_custom_claims = has_claims;
            let _ = tx.put::<Clients>(client.key, client.row)?;
        }
        return Ok(());
    }
    let has_claims = !tx.all::<ClaimSetsOfKind>(&(realm.clone(), SCOPE_KIND))?.is_empty();
    if let Some(mut realm) = realm::get(tx, realm)?.filter(|realm| realm.row.has_scope_claims != has_claims) {
        realm.row.has_scope_claims = has_claims;
        let _ = tx.put::<Realms>(realm.key, realm.row)?;
    }
    Ok(())
}

/// Returns the reason why an owner cannot get a claim of this name.
///
/// Any client may get any scope later, so a name that a scope defines is unique in the realm.
fn check_new_claim(
    read: &dyn Read,
    realm: &RealmId,
    owner: &ClaimOwner,
    name: &str,
) -> Result<Option<CustomClaimError>, AbortError> {
    let competing = match owner {
        ClaimOwner::Client(id) => {
            let Some(client) = client::get(read, realm, id)? else { return Ok(Some(CustomClaimError::ClientNotFound)) };
            if !client.row.has_custom_claims
                && read.count_bound::<ClaimSetsOfKind>(&(realm.clone(), CLIENT_KIND))? >= MAX_CLIENTS_WITH_CLAIMS
            {
                return Ok(Some(CustomClaimError::TooManyClients));
            }
            read.all::<ClaimSetsOfKind>(&(realm.clone(), SCOPE_KIND))?
        }
        ClaimOwner::Scope(scope) => {
            if scope.ends_with(":/") || !realm_scope::list_known(read, realm)?.iter().any(|known| known.value == *scope)
            {
                return Ok(Some(CustomClaimError::ScopeNotFound(scope.clone())));
            }
            record::load_all(read, realm)?
        }
    };
    let Some(other) = competing.iter().find(|set| set.row.claims.contains_key(name)) else { return Ok(None) };
    Ok(Some(CustomClaimError::NameConflict { name: name.to_owned(), owner: ClaimOwner::from_key(&other.key)? }))
}

/// Creates or replaces a claim. Only administrators may: a claim can reveal any user's attributes, and services may
/// grant access by it.
///
/// # Errors
/// Inner error: see [`CustomClaimError`]; nothing is written then.
pub fn set(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    owner: &ClaimOwner,
    name: &str,
    definition: &ClaimDefinition,
    caller: &Caller,
) -> TxResult<ClaimDefinition, CustomClaimError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    if tx.level() < ClaimSets::SINCE {
        return fail(CustomClaimError::UpgradeNotFinalised);
    }
    let mut set = load(tx, realm, owner)?;
    let old = set.claims.get(name).map(|old| ClaimDefinition::from_stored(tx, realm, old)).transpose()?;
    // An exported definition stays valid even if an identity source has deleted one of its groups.
    if old.as_ref() == Some(definition) {
        return Ok(TxDecision::NoWrite(Ok(definition.clone())));
    }
    let policy = match owner {
        ClaimOwner::Client(id) if client::get(tx, realm, id)?.is_some_and(|client| client.row.keycloak_claims) => {
            RolesClaimPolicy::Keycloak
        }
        _ => RolesClaimPolicy::Protected,
    };
    let mut claim = match definition.parse(name, policy) {
        Ok(claim) => claim,
        Err(error) => return fail(error),
    };
    if old.is_none() {
        if set.claims.len() >= MAX_CLAIMS_PER_OWNER {
            return fail(CustomClaimError::TooManyClaims);
        }
        if let Some(error) = check_new_claim(tx, realm, owner, name)? {
            return fail(error);
        }
    }
    claim.expression = match bind(tx, realm, owner.client(), &claim.expression)? {
        Ok(bound) => bound,
        Err(error) => return fail(error),
    };
    let saved = ClaimDefinition::from_stored(tx, realm, &claim)?;
    if set.claims.insert(name.to_owned(), claim.clone()) == Some(claim) {
        return Ok(TxDecision::NoWrite(Ok(saved)));
    }
    store(tx, realm, owner, set)?;
    let changes = json!({
        "name": name,
        "expression": saved.expression,
        "type": saved.value_type,
        "destinations": saved.destinations,
    });
    write_access.record_event(tx, "claim.save", &owner.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(saved)))
}

/// Deletes a claim. Tokens that were already issued keep it.
///
/// # Errors
/// Inner error: the owner has no such claim.
pub fn delete(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    owner: &ClaimOwner,
    name: &str,
    caller: &Caller,
) -> TxResult<(), CustomClaimError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    let mut set = load(tx, realm, owner)?;
    if set.claims.remove(name).is_none() {
        return fail(CustomClaimError::ClaimNotFound { name: name.to_owned(), owner: owner.clone() });
    }
    store(tx, realm, owner, set)?;
    write_access.record_event(tx, "claim.delete", &owner.to_string(), json!({ "name": name }))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Deletes the claims of a client or scope that is being deleted.
pub(crate) fn delete_all(tx: &mut Tx<'_>, realm: &RealmId, owner: &ClaimOwner) -> Result<(), AbortError> {
    if load(tx, realm, owner)?.claims.is_empty() { Ok(()) } else { store(tx, realm, owner, ClaimSet::default()) }
}

/// Lists an owner's claims by name.
///
/// # Errors
/// When the caller may not read clients, or storage fails.
pub fn list(
    read: &dyn Read,
    realm: &RealmId,
    owner: &ClaimOwner,
    caller: &Caller,
) -> Result<BTreeMap<String, ClaimDefinition>, AbortError> {
    access::authorize_read(read, realm, caller, Permission::ReadClients)?;
    let claims = load(read, realm, owner)?.claims.into_iter();
    claims.map(|(name, claim)| Ok((name, ClaimDefinition::from_stored(read, realm, &claim)?))).collect()
}

/// Lists the clients and then the scopes that have claims.
///
/// # Errors
/// When the caller may not read clients, or storage fails.
pub fn list_owners(read: &dyn Read, realm: &RealmId, caller: &Caller) -> Result<Vec<ClaimOwner>, AbortError> {
    access::authorize_read(read, realm, caller, Permission::ReadClients)?;
    record::load_all(read, realm)?.iter().map(|set| ClaimOwner::from_key(&set.key)).collect()
}

/// Lists the names of the claims that are deleted with a client or scope.
pub(crate) fn list_names(read: &dyn Read, realm: &RealmId, owner: &ClaimOwner) -> Result<Vec<String>, AbortError> {
    Ok(load(read, realm, owner)?.claims.into_keys().collect())
}

/// Returns whether a client has a claim that only a client with Keycloak's claims may have.
pub(crate) fn needs_keycloak_claims(read: &dyn Read, realm: &RealmId, client: &ClientId) -> Result<bool, AbortError> {
    let claims = load(read, realm, &ClaimOwner::Client(client.clone()))?.claims;
    Ok(claims
        .iter()
        .any(|(name, claim)| names::validate(name, claim.destinations, RolesClaimPolicy::Protected).is_err()))
}

/// Lists the groups and roles that expressions test for, each with the claim's owner and name.
pub(crate) fn list_targets(
    read: &dyn Read,
    realm: &RealmId,
) -> Result<Vec<(ClaimOwner, String, ReferenceTarget)>, AbortError> {
    let mut targets = Vec::new();
    for set in record::load_all(read, realm)? {
        let owner = ClaimOwner::from_key(&set.key)?;
        for (name, claim) in &set.row.claims {
            let groups = list_tested_groups(&claim.expression).into_iter().map(ReferenceTarget::Group);
            let roles = list_tested_roles(owner.client(), &claim.expression).into_iter().map(ReferenceTarget::Role);
            targets.extend(groups.chain(roles).map(|target| (owner.clone(), name.clone(), target)));
        }
    }
    Ok(targets)
}
