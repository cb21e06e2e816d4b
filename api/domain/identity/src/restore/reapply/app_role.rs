//! Reapplies the deletion of an application role, and the removal of roles that it included.

use raft_store_core::{AbortError, Read, Tx};

use crate::clients::client::access_lists;
use crate::ids::RealmId;
use crate::references::ReferenceTarget;
use crate::references::find::list_blockers;
use crate::users::app_role::{CatalogueCache, RoleCatalogues, RoleName};

/// Returns whether a role that exists in `read` was deleted in `last`. A later role of the same name is a different
/// role.
pub(in crate::restore) fn is_deleted(
    read: &dyn Read,
    last: &dyn Read,
    realm: &RealmId,
    role: &RoleName,
) -> Result<bool, AbortError> {
    let Some(created_revision) = CatalogueCache::new(read, realm).find_role(role)?.map(|role| role.created_revision)
    else {
        return Ok(false);
    };
    Ok(CatalogueCache::new(last, realm).find_live_role(role, created_revision)?.is_none())
}

/// Returns the roles that a role includes in `read` but no longer in `last`.
pub(in crate::restore) fn lost_includes(
    read: &dyn Read,
    last: &dyn Read,
    realm: &RealmId,
    role: &RoleName,
) -> Result<Vec<String>, AbortError> {
    let Some(old) = CatalogueCache::new(read, realm).find_role(role)?.cloned() else { return Ok(Vec::new()) };
    let Some(new) = CatalogueCache::new(last, realm).find_live_role(role, old.created_revision)?.cloned() else {
        return Ok(Vec::new());
    };
    let lost =
        old.includes.into_iter().filter(|(name, created_revision)| new.includes.get(name) != Some(created_revision));
    Ok(lost.map(|(name, _)| name).collect())
}

/// Deletes the role again. Its assignments no longer apply, and a job removes them.
/// Returns whether the role existed.
pub(super) fn delete(tx: &mut Tx<'_>, realm: &RealmId, role: &RoleName) -> Result<bool, AbortError> {
    let key = (realm.clone(), role.application().to_owned());
    let mut catalogue = CatalogueCache::new(tx, realm).get(role.application())?.clone();
    let Some(mut definition) = catalogue.roles.remove(role.name()) else { return Ok(false) };
    let target = ReferenceTarget::Role(role.clone());
    access_lists::remove_entry(tx, realm, role.application(), &target)?;
    if list_blockers(tx.unguarded(), realm, &target)?.is_some() {
        // The restore has brought back a policy that names the role. A successor without holders keeps that policy
        // valid, and stops an unrelated role from taking the name.
        definition.created_revision = tx.revision().0;
        definition.includes.clear();
        catalogue.roles.insert(role.name().to_owned(), definition);
    }
    if catalogue.roles.is_empty() {
        return tx.delete::<RoleCatalogues>(&key);
    }
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<RoleCatalogues>(key, catalogue)?;
    Ok(true)
}

/// Removes the included roles that the role lost after the restore point. Roles included since then are rolled back.
/// Returns whether any role was removed.
pub(super) fn remove_includes(
    tx: &mut Tx<'_>,
    last: &dyn Read,
    realm: &RealmId,
    role: &RoleName,
) -> Result<bool, AbortError> {
    let lost = lost_includes(tx, last, realm, role)?;
    let mut catalogue = CatalogueCache::new(tx, realm).get(role.application())?.clone();
    let Some(definition) = catalogue.roles.get_mut(role.name()).filter(|_| !lost.is_empty()) else { return Ok(false) };
    definition.includes.retain(|name, _| !lost.contains(name));
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<RoleCatalogues>((realm.clone(), role.application().to_owned()), catalogue)?;
    Ok(true)
}

/// Returns the names of the roles that a role includes, for the audit event.
pub(super) fn list_includes(read: &dyn Read, realm: &RealmId, role: &RoleName) -> Result<Vec<String>, AbortError> {
    Ok(CatalogueCache::new(read, realm)
        .find_role(role)?
        .iter()
        .flat_map(|role| role.includes.keys().cloned())
        .collect())
}
