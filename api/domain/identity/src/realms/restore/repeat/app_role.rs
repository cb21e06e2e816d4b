//! Repeats the deletion of an application role, and the removal of roles that it included.

use raft_store_core::{Abort, Read, Tx};

use crate::app_role::{Catalogues, RoleCatalogues, RoleName};
use crate::ids::RealmId;

/// Returns whether a role that exists in `read` was deleted in `last`. A later role of the same name is a different
/// role.
pub(in crate::realms::restore) fn is_deleted(
    read: &impl Read,
    last: &impl Read,
    realm: &RealmId,
    role: &RoleName,
) -> Result<bool, Abort> {
    let Some(born) = Catalogues::new(read, realm).role(role)?.map(|role| role.born) else { return Ok(false) };
    Ok(Catalogues::new(last, realm).live(role, born)?.is_none())
}

/// Returns the roles that a role includes in `read` but no longer in `last`.
pub(in crate::realms::restore) fn lost_includes(
    read: &impl Read,
    last: &impl Read,
    realm: &RealmId,
    role: &RoleName,
) -> Result<Vec<String>, Abort> {
    let Some(old) = Catalogues::new(read, realm).role(role)?.cloned() else { return Ok(Vec::new()) };
    let Some(new) = Catalogues::new(last, realm).live(role, old.born)?.cloned() else { return Ok(Vec::new()) };
    let lost = old.includes.into_iter().filter(|(name, born)| new.includes.get(name) != Some(born));
    Ok(lost.map(|(name, _)| name).collect())
}

/// Deletes the role again. Its assignments no longer apply, and a job removes them.
pub(super) fn delete(tx: &mut Tx<'_>, realm: &RealmId, role: &RoleName) -> Result<bool, Abort> {
    let key = (realm.clone(), role.application().to_owned());
    let mut catalogue = Catalogues::new(tx, realm).of(role.application())?.clone();
    if catalogue.roles.remove(role.name()).is_none() {
        return Ok(false);
    }
    if catalogue.roles.is_empty() {
        return tx.delete::<RoleCatalogues>(&key);
    }
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<RoleCatalogues>(key, catalogue)?;
    Ok(true)
}

/// Removes the includes that the role has lost. Includes that it has gained are rolled back.
pub(super) fn remove_includes(
    tx: &mut Tx<'_>,
    last: &impl Read,
    realm: &RealmId,
    role: &RoleName,
) -> Result<bool, Abort> {
    let lost = lost_includes(tx, last, realm, role)?;
    let mut catalogue = Catalogues::new(tx, realm).of(role.application())?.clone();
    let Some(definition) = catalogue.roles.get_mut(role.name()).filter(|_| !lost.is_empty()) else { return Ok(false) };
    definition.includes.retain(|name, _| !lost.contains(name));
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<RoleCatalogues>((realm.clone(), role.application().to_owned()), catalogue)?;
    Ok(true)
}

/// Returns the names of the roles that a role includes, for the audit event.
pub(super) fn includes(read: &impl Read, realm: &RealmId, role: &RoleName) -> Result<Vec<String>, Abort> {
    Ok(Catalogues::new(read, realm).role(role)?.iter().flat_map(|role| role.includes.keys().cloned()).collect())
}
