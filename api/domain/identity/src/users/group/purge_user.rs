//! Removes the memberships and manager roles of a user who is being deleted.

use raft_store_core::{AbortError, Tx};

use super::record::{GroupManagers, GroupsManagedBy, GroupsOfUser, Memberships};
use crate::ids::{RealmId, UserId};

/// Removes at most `limit` of the user's memberships, and returns how many were removed.
pub(crate) fn purge_memberships(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    limit: usize,
) -> Result<usize, AbortError> {
    let mut removed = 0;
    for stored in tx.all::<GroupsOfUser>(&(realm.clone(), user))?.into_iter().take(limit) {
        removed += usize::from(tx.delete::<Memberships>(&stored.key)?);
    }
    Ok(removed)
}

/// Removes at most `limit` of the user's group manager records, and returns how many were removed.
pub(crate) fn purge_manager_roles(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    user: UserId,
    limit: usize,
) -> Result<usize, AbortError> {
    let mut removed = 0;
    for stored in tx.all::<GroupsManagedBy>(&(realm.clone(), user))?.into_iter().take(limit) {
        removed += usize::from(tx.delete::<GroupManagers>(&stored.key)?);
    }
    Ok(removed)
}
