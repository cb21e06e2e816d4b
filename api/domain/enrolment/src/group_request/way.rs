//! What it takes to be let into a group.

use std::collections::BTreeSet;

use raft_store_core::{Abort, Read};
use woad_identity::domain::group;
use woad_identity::{GroupId, RealmId, UserId};

/// The way of a person into a group.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Way {
    /// There is no such group.
    NoGroup,
    /// They are in it, or will be once their membership begins.
    Inside,
    /// They would join this group, and all from there down. Whoever manages it may let them in.
    Through(GroupId),
}

/// The way of a person into a group.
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
