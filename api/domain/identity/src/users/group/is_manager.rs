//! Checks whether a user is a group manager.

use raft_store_core::{AbortError, Read};

use super::lookup::{list_managed_by, load_ancestry};
use super::record::GroupManagers;
use crate::RecordKey as _;
use crate::ids::{GroupId, RealmId, UserId};
use crate::users::admin_role::{self, Role};

/// Returns whether a user manages the group or one of its ancestors: permanently, temporarily, or through a group of
/// which they are a member.
///
/// # Errors
/// When storage fails.
pub fn is_manager(read: &dyn Read, realm: &RealmId, user: UserId, group: GroupId) -> Result<bool, AbortError> {
    let ancestry = load_ancestry(read, realm, group)?.unwrap_or_default();
    for group in &ancestry {
        if read.get::<GroupManagers>(&(realm.clone(), group.id(), user))?.is_some() {
            return Ok(true);
        }
    }
    let covers_group =
        |role: Role| role.group().is_some_and(|managed| ancestry.iter().any(|group| group.id() == managed));
    Ok(!ancestry.is_empty()
        && admin_role::effective_grants(read, realm, user)?.iter().any(|grant| covers_group(grant.role)))
}

/// Returns whether a user manages any group.
///
/// # Errors
/// When storage fails.
pub fn is_manager_of_any(read: &dyn Read, realm: &RealmId, user: UserId) -> Result<bool, AbortError> {
    Ok(!list_managed_by(read, realm, user)?.is_empty() || !admin_role::groups_managed_by(read, realm, user)?.is_empty())
}
