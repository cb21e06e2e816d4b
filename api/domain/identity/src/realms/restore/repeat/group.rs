//! Repeats what was withdrawn from people in groups.

use raft_store_core::{Abort, Read, Tx};

use crate::group::Memberships;
use crate::ids::{GroupId, RealmId, UserId};
use crate::{app_role, role};

/// Of the groups that a person was taken out of, those that they are in at `read` and no more at `last`, if one of them has a role.
/// All other memberships are data.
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

/// Takes the person out of them again, even if an earlier step has revoked the groups' roles: the operator was told so.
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
