//! Removes the application roles of deleted users and groups.

use raft_store_core::{Abort, Tx};

use super::held::given_to;
use super::record::Assignments;
use crate::ids::{GroupId, RealmId, UserId};
use crate::role::Holder;

fn remove(tx: &mut Tx<'_>, realm: &RealmId, holder: Holder, limit: usize) -> Result<usize, Abort> {
    let all = given_to(tx, realm, holder)?;
    for given in all.iter().take(limit) {
        tx.delete::<Assignments>(&given.key)?;
    }
    Ok(all.len().min(limit))
}

/// Removes at most `limit` roles of a user who is being deleted, and returns how many were removed.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, person: UserId, limit: usize) -> Result<usize, Abort> {
    remove(tx, realm, Holder::Person(person), limit)
}

/// Removes all roles of a group that is being deleted.
pub(crate) fn forget_group(tx: &mut Tx<'_>, realm: &RealmId, group: GroupId) -> Result<(), Abort> {
    remove(tx, realm, Holder::Group(group), usize::MAX).map(drop)
}
