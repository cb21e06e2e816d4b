//! Reads a role together with the groups that hold it, in the form that configuration files use.

use raft_store_core::Read;
use woad_identity::access::Permission;
use woad_identity::users::admin_role::RoleHolder;
use woad_identity::users::app_role::{CatalogueCache, RoleName};
use woad_identity::{Caller, RealmId, unchecked};

use super::define::RoleSettings;
use crate::error::AuthorizationResult;
use crate::find;

/// The groups that hold a role, with their full names.
type GroupHolders = Vec<(String, RoleHolder)>;

/// Returns a role and the groups that hold it without a start or an end, ordered by full name. Returns `None` if the
/// role does not exist.
pub fn find_with_groups(
    read: &dyn Read,
    realm: &RealmId,
    role: &RoleName,
    caller: &Caller,
) -> AuthorizationResult<Option<(RoleSettings, GroupHolders)>> {
    find::authorize(read, realm, caller, Permission::ReadRealm)?;
    let mut catalogues = CatalogueCache::new(read, realm);
    let Some(definition) = catalogues.find_role(role)?.cloned() else { return Ok(None) };
    let mut groups = Vec::new();
    for assignment in unchecked::app_role::list_group_assignments(read, realm, role)? {
        if (assignment.row.created_revision, assignment.row.starts_ms, assignment.row.expires_ms)
            == (definition.created_revision, 0, 0)
        {
            groups.extend(find::holder_name(read, realm, assignment.key.1)?.map(|name| (name, assignment.key.1)));
        }
    }
    groups.sort();
    let mut includes = Vec::new();
    for (other, created_revision) in definition.includes {
        if catalogues.find_live_role(&super::parse_name(&other)?, created_revision)?.is_some() {
            includes.push(other);
        }
    }
    Ok(Some((
        RoleSettings { description: definition.description, includes, needs_approval: definition.needs_approval },
        groups,
    )))
}
