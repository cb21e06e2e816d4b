//! Determines which groups a user would join, and therefore who must approve.

use std::collections::BTreeSet;

use raft_store_core::{Abort, Read};
use woad_identity::domain::group;
use woad_identity::{GroupId, RealmId, UserId};

/// A user's path into a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Way {
    /// The group does not exist.
    NoGroup,
    /// The user is a member, or will be once their membership starts.
    Inside,
    /// The user would join this group and all groups from there down to the requested one. Its managers may approve.
    Through(GroupId),
}

/// Returns a user's path into a group.
pub(super) fn way(read: &impl Read, realm: &RealmId, person: UserId, into: GroupId) -> Result<Way, Abort> {
    let Some(chain) = group::chain(read, realm, into)? else { return Ok(Way::NoGroup) };
    let theirs: BTreeSet<GroupId> =
        group::memberships_of(read, realm, person)?.into_iter().map(|member| member.key.2).collect();
    if theirs.contains(&into) {
        return Ok(Way::Inside);
    }
    let topmost = chain.iter().rev().find(|group| !theirs.contains(&group.key.1));
    Ok(topmost.map_or(Way::Inside, |group| Way::Through(group.key.1)))
}
