//! Determines which groups a user would join, and therefore who must approve.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, Read};
use woad_identity::unchecked::group;
use woad_identity::{GroupId, RealmId, RecordKey as _, UserId};

/// A user's path into a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum JoinPath {
    /// The group does not exist.
    GroupNotFound,
    /// The user is a member, or will be once their membership starts.
    AlreadyMember,
    /// The user would join this group and all groups from there down to the requested one. Its managers may approve.
    Through(GroupId),
}

/// Returns a user's path into a group.
pub(super) fn find_join_path(
    read: &dyn Read,
    realm: &RealmId,
    user_id: UserId,
    group_id: GroupId,
) -> Result<JoinPath, AbortError> {
    let Some(chain) = group::load_ancestry(read, realm, group_id)? else { return Ok(JoinPath::GroupNotFound) };
    let joined: BTreeSet<GroupId> =
        group::list_memberships(read, realm, user_id)?.into_iter().map(|member| member.group_id()).collect();
    if joined.contains(&group_id) {
        return Ok(JoinPath::AlreadyMember);
    }
    let topmost = chain.iter().rev().find(|group| !joined.contains(&group.id()));
    Ok(topmost.map_or(JoinPath::AlreadyMember, |group| JoinPath::Through(group.id())))
}
