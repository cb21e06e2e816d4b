//! Removes the application roles of deleted users and groups.

use raft_store_core::{AbortError, Tx};

use super::effective::list_assignments;
use super::record::RoleAssignments;
use crate::ids::{GroupId, RealmId, UserId};
use crate::users::admin_role::RoleHolder;

fn remove(tx: &mut Tx<'_>, realm: &RealmId, holder: RoleHolder, limit: usize) -> Result<usize, AbortError> {
    let assignments = list_assignments(tx, realm, holder)?;
    for assignment in assignments.iter().take(limit) {
        tx.delete::<RoleAssignments>(&assignment.key)?;
    }
    Ok(assignments.len().min(limit))
}

/// Removes at most `limit` roles of a user who is being deleted, and returns how many were removed.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, limit: usize) -> Result<usize, AbortError> {
    remove(tx, realm, RoleHolder::User(user), limit)
}

/// Removes all roles of a group that is being deleted.
pub(crate) fn purge_group(tx: &mut Tx<'_>, realm: &RealmId, group: GroupId) -> Result<(), AbortError> {
    remove(tx, realm, RoleHolder::Group(group), usize::MAX).map(drop)
}
