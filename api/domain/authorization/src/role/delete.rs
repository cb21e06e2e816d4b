//! Deletes roles.

use raft_store_core::Tx;
use serde_json::Value;
use woad_identity::access::Permission;
use woad_identity::references::ReferenceTarget;
use woad_identity::users::app_role::{CatalogueCache, RoleName};
use woad_identity::{Caller, RealmId, unchecked};

use super::define::{require_operator, store_catalogue};
use crate::error::{AuthorizationError, AuthorizationResult};
use crate::find;

/// Deletes a role. From the commit on, its holders have neither this role nor a later one with the same name;
/// [`sweep`](crate::sweep) removes the records that refer to it.
pub fn delete(tx: &mut Tx<'_>, realm: &RealmId, role: &RoleName, caller: &Caller) -> AuthorizationResult<()> {
    let write_access = find::authorize(tx, realm, caller, Permission::Administer)?;
    let mut catalogue = CatalogueCache::new(tx, realm).get(role.application())?.clone();
    let old = catalogue.roles.remove(role.name()).ok_or_else(|| AuthorizationError::RoleNotFound(role.to_string()))?;
    if old.needs_approval {
        require_operator(tx, realm, caller)?;
    }
    let target = ReferenceTarget::Role(role.clone());
    if let Some(referrers) = unchecked::references::list_blockers(tx, realm, &target)? {
        return AuthorizationError::RoleInUse(referrers).into_result();
    }
    unchecked::references::remove_references(tx, realm, &target, caller)?;
    store_catalogue(tx, realm, role.application(), catalogue)?;
    Ok(unchecked::record_event(tx, &write_access, "app_role.delete", &role.to_string(), Value::Null)?)
}
