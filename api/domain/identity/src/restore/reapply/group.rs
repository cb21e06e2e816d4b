//! Reapplies the removal of users from groups.

use raft_store_core::{AbortError, Read, Tx};

use crate::ids::{GroupId, RealmId, UserId};
use crate::users::group::Memberships;
use crate::users::{admin_role, app_role};

/// Returns those of the given groups that the user belongs to in `read` but not in `last`, provided that one of them
/// has a role. All other memberships are ordinary data and are rolled back.
pub(in crate::restore) fn removals_to_reapply(
    read: &dyn Read,
    last: &dyn Read,
    realm: &RealmId,
    removal: &(UserId, Vec<GroupId>),
) -> Result<Vec<GroupId>, AbortError> {
    let removed = lost_memberships(read, last, realm, removal)?;
    let has_role = admin_role::is_any_granted_to(read, realm, &removed)?
        || !app_role::effective::assigned_to_groups(read, realm, &removed)?.is_empty();
    Ok(if has_role { removed } else { Vec::new() })
}

fn lost_memberships(
    read: &dyn Read,
    last: &dyn Read,
    realm: &RealmId,
    (user, groups): &(UserId, Vec<GroupId>),
) -> Result<Vec<GroupId>, AbortError> {
    let mut removed = Vec::new();
    for group in groups {
        let key = (realm.clone(), *user, *group);
        if read.get::<Memberships>(&key)?.is_some() && last.get::<Memberships>(&key)?.is_none() {
            removed.push(*group);
        }
    }
    Ok(removed)
}

/// Removes the user from these groups again, even if an earlier step has revoked the groups' roles, because the removal
/// was announced to the operator.
/// Returns whether any membership was removed.
pub(super) fn remove_memberships(
    tx: &mut Tx<'_>,
    last: &dyn Read,
    realm: &RealmId,
    removal: &(UserId, Vec<GroupId>),
) -> Result<bool, AbortError> {
    let removed = lost_memberships(tx, last, realm, removal)?;
    for group in &removed {
        tx.delete::<Memberships>(&(realm.clone(), removal.0, *group))?;
    }
    Ok(!removed.is_empty())
}
