//! Checks whether a user is a group manager.

use raft_store_core::{Abort, Read};

use super::lookup::{chain, managed_by};
use super::record::GroupManagers;
use crate::ids::{GroupId, RealmId, UserId};
use crate::role::{self, Role};

/// Returns whether a user manages the group or one of its ancestors: permanently, temporarily, or through a group of
/// which they are a member.
///
/// # Errors
/// When storage fails.
pub fn manages(read: &impl Read, realm: &RealmId, user: UserId, group: GroupId) -> Result<bool, Abort> {
    let chain = chain(read, realm, group)?.unwrap_or_default();
    for group in &chain {
        if read.get::<GroupManagers>(&(realm.clone(), group.key.1, user))?.is_some() {
            return Ok(true);
        }
    }
    let is_above = |role: Role| role.group().is_some_and(|managed| chain.iter().any(|group| group.key.1 == managed));
    Ok(!chain.is_empty() && role::given(read, realm, user)?.iter().any(|held| is_above(held.role)))
}

/// Returns whether a user manages any group.
///
/// # Errors
/// When storage fails.
pub fn manages_any(read: &impl Read, realm: &RealmId, user: UserId) -> Result<bool, Abort> {
    Ok(!managed_by(read, realm, user)?.is_empty() || !role::groups_managed_by(read, realm, user)?.is_empty())
}
