//! Determines who is asked to decide a group membership request.

use raft_store_core::{AbortError, ClusterLevel, Read, StoredRecord};
use woad_identity::lifecycle::group_request::GroupRequest;
use woad_identity::unchecked::group;
use woad_identity::users::admin_role::{ManagerGrantsOfGroup, Role, RoleHolder};
use woad_identity::users::user::Users;
use woad_identity::{GroupId, RealmId, RecordKey as _};

use super::join_path::{JoinPath, find_join_path};
use crate::recipients::{list_administrators, resolve_holders};

/// Returns the users who are emailed about a request: the managers of the topmost group that the user would join, or
/// else those of the nearest ancestor that has managers, or else the realm's administrators. The list is empty if there
/// is nothing left to decide.
///
/// # Errors
/// When storage fails.
pub fn list_approvers(
    read: &dyn Read,
    realm: &RealmId,
    request: &GroupRequest,
) -> Result<Vec<StoredRecord<Users>>, AbortError> {
    match find_approving_group(read, realm, request)? {
        Some(topmost) => list_responsible_users(read, realm, topmost),
        None => Ok(Vec::new()),
    }
}

/// Returns the topmost group that the user would join, or `None` if there is nothing left to decide.
pub(crate) fn find_approving_group(
    read: &dyn Read,
    realm: &RealmId,
    request: &GroupRequest,
) -> Result<Option<GroupId>, AbortError> {
    Ok(match find_join_path(read, realm, request.user()?, request.group()?)? {
        JoinPath::Through(topmost) => Some(topmost),
        JoinPath::GroupNotFound | JoinPath::AlreadyMember => None,
    })
}

/// Returns the users responsible for a group: its managers, or else those of its nearest ancestor that has any, or else
/// the administrators.
pub(crate) fn list_responsible_users(
    read: &dyn Read,
    realm: &RealmId,
    id: GroupId,
) -> Result<Vec<StoredRecord<Users>>, AbortError> {
    for group in group::load_ancestry(read, realm, id)?.unwrap_or_default() {
        let managers = list_active_managers(read, realm, group.id())?;
        if !managers.is_empty() {
            return Ok(managers);
        }
    }
    list_administrators(read.unguarded(), realm)
}

/// Returns a group's managers who may sign in, whether their role is permanent, temporary or held through a group.
fn list_active_managers(read: &dyn Read, realm: &RealmId, id: GroupId) -> Result<Vec<StoredRecord<Users>>, AbortError> {
    let mut holders: Vec<RoleHolder> =
        group::list_managers(read, realm, id)?.into_iter().map(|manager| RoleHolder::User(manager.user_id())).collect();
    if read.level() >= ClusterLevel::RELEASE_0_3 {
        holders.extend(read.all::<ManagerGrantsOfGroup>(&(realm.clone(), id))?.iter().map(|grant| grant.key.1));
    }
    resolve_holders(read.unguarded(), realm, Role::Manager(id), holders)
}
