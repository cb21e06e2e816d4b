//! Finds the users to whom a role is assigned directly.

use raft_store_core::{View, backfill};
use woad_identity::access::Permission;
use woad_identity::users::admin_role::RoleHolder;
use woad_identity::users::app_role::{AssignmentKey, AssignmentsByRole, CatalogueCache, RoleAssignments, RoleName};
use woad_identity::{Caller, RealmId};

use crate::error::AuthorizationResult;
use crate::find;

const PAGE_SIZE: usize = 1000;

/// Returns the number of users to whom a role is assigned directly, and the user names of at most `limit` of them.
pub fn list_direct_holders(
    view: &View<'_>,
    realm: &RealmId,
    role: &RoleName,
    limit: usize,
    caller: &Caller,
) -> AuthorizationResult<(usize, Vec<String>)> {
    find::authorize(view, realm, caller, Permission::Administer)?;
    let created_revision = CatalogueCache::new(view, realm).find_role(role)?.map(|role| role.created_revision);
    let mut count = 0;
    let mut names = Vec::new();
    let is_indexed = backfill::is_readable::<AssignmentsByRole>(view)?;
    let index_key = (realm.clone(), role.clone());
    let mut after: Option<AssignmentKey> = None;
    loop {
        let mut page = if is_indexed {
            view.page_index::<AssignmentsByRole>(&index_key, after.as_ref().map(|key| (&index_key, key)), PAGE_SIZE)?
        } else {
            view.scan::<RoleAssignments>(realm, after.as_ref(), PAGE_SIZE)?
        };
        let role_assignments = page.iter().filter(|assignment| {
            assignment.key.2 == *role && Some(assignment.row.created_revision) == created_revision
        });
        for holder in
            role_assignments.map(|assignment| assignment.key.1).filter(|holder| matches!(holder, RoleHolder::User(_)))
        {
            count += 1;
            if names.len() < limit {
                names.extend(find::holder_name(view, realm, holder)?);
            }
        }
        after = page.pop().map(|last| last.key);
        if after.is_none() {
            return Ok((count, names));
        }
    }
}
