//! Repeats the removal of users from groups.

use raft_store_core::{Abort, Read, Tx};

use crate::group::Memberships;
use crate::ids::{GroupId, RealmId, UserId};
use crate::{app_role, role};

/// Returns those of the given groups that the user belongs to in `read` but not in `last`, provided that one of them
/// has a role. All other memberships are ordinary data and are rolled back.
pub(in crate::realms::restore) fn left(
    read: &impl Read,
    last: &impl Read,
    realm: &RealmId,
    of: &(UserId, Vec<GroupId>),
) -> Result<Vec<GroupId>, Abort> {
    let gone = lost_memberships(read, last, realm, of)?;
    let has_role =
        role::are_given_to(read, realm, &gone)? || !app_role::held::of_groups(read, realm, &gone)?.is_empty();
    Ok(if has_role { gone } else { Vec::new() })
}

fn lost_memberships(
    read: &impl Read,
    last: &impl Read,
    realm: &RealmId,
    (user, groups): &(UserId, Vec<GroupId>),
) -> Result<Vec<GroupId>, Abort> {
    let mut gone = Vec::new();
    for group in groups {
        let at = (realm.clone(), *user, *group);
        if read.get::<Memberships>(&at)?.is_some() && last.get::<Memberships>(&at)?.is_none() {
            gone.push(*group);
        }
    }
    Ok(gone)
}

/// Removes the user from these groups again, even if an earlier step has revoked the groups' roles, because the removal
/// was announced to the operator.
pub(super) fn leave(
    tx: &mut Tx<'_>,
    last: &impl Read,
    realm: &RealmId,
    of: &(UserId, Vec<GroupId>),
) -> Result<bool, Abort> {
    let gone = lost_memberships(tx, last, realm, of)?;
    for group in &gone {
        tx.delete::<Memberships>(&(realm.clone(), of.0, *group))?;
    }
    Ok(!gone.is_empty())
}
