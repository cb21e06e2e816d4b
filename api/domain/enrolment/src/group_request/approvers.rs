//! Determines who is asked to decide a group membership request.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, ClusterLevel, Read, StoredRecord};
use woad_identity::lifecycle::group_request::GroupRequest;
use woad_identity::unchecked::{group, user};
use woad_identity::users::admin_role::{ManagerGrantsOfGroup, RoleHolder};
use woad_identity::users::group::MembersOfGroup;
use woad_identity::users::user::Users;
use woad_identity::{GroupId, RealmId, RecordKey as _, UserId};

use super::join_path::{JoinPath, find_join_path};

/// The maximum number of members who are asked because their group holds the role. With more, each would leave the
/// decision to the others.
const MAX_APPROVERS_PER_GROUP: usize = 20;

/// Returns the users who are emailed about a request: the managers of the topmost group that the user would join, or
/// else those of the nearest ancestor that has managers, or else the realm's administrators. The list is empty if there
/// is nothing left to decide.
///
/// # Errors
/// When storage fails.
pub fn list_approvers(
    read: &impl Read,
    realm: &RealmId,
    request: &GroupRequest,
) -> Result<Vec<StoredRecord<Users>>, AbortError> {
    match find_join_path(read, realm, request.user()?, request.group()?)? {
        JoinPath::Through(topmost) => list_responsible_users(read, realm, topmost),
        JoinPath::GroupNotFound | JoinPath::AlreadyMember => Ok(Vec::new()),
    }
}

/// Returns the users responsible for a group: its managers, or else those of its nearest ancestor that has any, or else
/// the administrators.
pub(crate) fn list_responsible_users(
    read: &impl Read,
    realm: &RealmId,
    id: GroupId,
) -> Result<Vec<StoredRecord<Users>>, AbortError> {
    for group in group::load_ancestry(read, realm, id)?.unwrap_or_default() {
        let managers = list_active_managers(read, realm, group.id())?;
        if !managers.is_empty() {
            return Ok(managers);
        }
    }
    user::active_administrators(read, realm)
}

/// Returns a group's managers who may sign in, whether their role is permanent, temporary or held through a group.
fn list_active_managers(
    read: &impl Read,
    realm: &RealmId,
    id: GroupId,
) -> Result<Vec<StoredRecord<Users>>, AbortError> {
    let mut user_ids: BTreeSet<UserId> =
        group::list_managers(read, realm, id)?.into_iter().map(|manager| manager.user_id()).collect();
    if read.level() >= ClusterLevel::RELEASE_0_3 {
        for assignment in read.all::<ManagerGrantsOfGroup>(&(realm.clone(), id))? {
            match assignment.key.1 {
                RoleHolder::User(user) => drop(user_ids.insert(user)),
                RoleHolder::Group(holder) => {
                    let members = read.all::<MembersOfGroup>(&(realm.clone(), holder))?.into_iter();
                    user_ids.extend(members.take(MAX_APPROVERS_PER_GROUP).map(|member| member.user_id()));
                }
            }
        }
    }
    let mut active_users = Vec::new();
    for user in user_ids {
        active_users.extend(user::get(read, realm, user)?.filter(|user| user::is_active(&user.row, read.now())));
    }
    Ok(active_users)
}
