//! Records which parts of a client its owners chose, and which an administrator set (ADR 0060).

use raft_store_core::{AbortError, ClusterLevel, Read, StoredRecord};

use super::{document, owner, scopes};
use crate::access;
use crate::clients::client::{Client, ClientPatch, Clients, InvalidClientError, locked_fields};
use crate::mutant::Mutant;
use crate::realms::realm::Realm;
use crate::tokens::realm_scope::KnownScope;
use crate::tokens::scope::{HeldScopes, ScopeList};

/// Nodes of 0.3 would drop these fields whenever they write the client.
pub(super) const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;

/// Checks an update by an owner or by the holder of the registration access token, and records the scopes that they
/// chose.
pub(super) fn record_owner_update(
    read: &dyn Read,
    realm: &Realm,
    known_scopes: &[KnownScope],
    old: &Client,
    new: &mut Client,
) -> Result<Result<(), InvalidClientError>, AbortError> {
    if Mutant::OwnerUpdateUnchecked.is_active() {
        return Ok(Ok(()));
    }
    let new_scopes = new.scopes()?;
    let gains_own_tokens = new.can_act_for_itself() && !old.can_act_for_itself();
    if let Err(invalid) = access::check_owner_update(old, new, scopes::are_offered(realm, known_scopes, &new_scopes)?) {
        return Ok(Err(invalid));
    }
    if read.level() >= SINCE {
        let (chosen, exempt) = old.scopes_by_origin()?;
        let exempt = if gains_own_tokens { ScopeList::default() } else { exempt };
        let exempt = HeldScopes::new(&exempt, &realm.path_scopes);
        let limited = new_scopes.iter().filter(|scope| chosen.has(scope.as_str()) || !exempt.allows(scope));
        new.owner_scope = limited.cloned().collect::<ScopeList>().to_string();
        // Without a chosen scope the owners are no longer checked, which would revive the tokens of a blocked one.
        if new.owner_scope.is_empty() && !old.owner_scope.is_empty() {
            // The client would pass for a site's own service, which restricted audiences admit (ADR 0067).
            if !new.dynamically_registered && new.can_act_for_itself() {
                return Ok(Err(InvalidClientError { field: "scope", reason: InvalidClientError::LAST_OWNER_SCOPE }));
            }
            new.status_changed_revision = read.revision().0;
        }
    }
    Ok(Ok(()))
}

/// Records an administrator's update in `new`, unless `patch` sets the locks or the owners' scopes itself.
pub(in crate::clients::client) fn record_administrator_update(
    read: &dyn Read,
    realm: &Realm,
    StoredRecord { key, row: old, .. }: &StoredRecord<Clients>,
    patch: &ClientPatch,
    new: &mut Client,
) -> Result<(), AbortError> {
    if read.level() < SINCE {
        return Ok(());
    }
    let has_owners = !owner::list_accountable_owners(read, &key.0, &key.1)?.is_empty();
    let has_token = !old.registration_access_token_hash.is_empty();
    if patch.locked_fields.is_none() && (has_owners || has_token || old.dynamically_registered) {
        locked_fields::lock_changes(old, new);
    }
    if let Some(status) = &mut new.document {
        status.is_customised = true;
        let requests_refresh_grant = status.requests_refresh_grant;
        // The next fetch of the document would otherwise remove an added scope.
        if patch.locked_fields.is_none()
            && new.scope != old.scope
            && !locked_fields::is_locked(new, locked_fields::SCOPE)
        {
            new.locked_fields.push(locked_fields::SCOPE.to_owned());
        }
        // This comes after the locking, because a derived grant is not the administrator's choice.
        if locked_fields::is_locked(new, locked_fields::SCOPE) {
            document::derive_refresh_grant(new, requests_refresh_grant);
        }
    }
    if patch.owner_scope.is_none() {
        // Without owners, adding the grant would otherwise have no effect.
        let is_adopted = !has_owners && new.can_act_for_itself() && !old.can_act_for_itself();
        new.owner_scope = if is_adopted { String::new() } else { remaining_owner_scopes(realm, old, new)?.to_string() };
    }
    Ok(())
}

/// Returns the owners' scopes after an administrator's update. Narrowing one of them does not exempt it.
fn remaining_owner_scopes(realm: &Realm, old: &Client, new: &Client) -> Result<ScopeList, AbortError> {
    let (chosen, exempt) = old.scopes_by_origin()?;
    let new_scopes = new.scopes()?;
    let removed: ScopeList = chosen.iter().filter(|scope| !new_scopes.has(scope.as_str())).cloned().collect();
    let removed = HeldScopes::new(&removed, &realm.path_scopes);
    let remaining = new_scopes
        .iter()
        .filter(|scope| chosen.has(scope.as_str()) || (removed.allows(scope) && !exempt.has(scope.as_str())));
    Ok(remaining.cloned().collect())
}
