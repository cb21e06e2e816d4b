//! Lookups of group membership requests. They find nothing until the cluster reaches the level that introduced such
//! requests.

use raft_store_core::{Abort, Read, Stored, Table as _, Tx, View};

use super::record::{GroupRequests, GroupRequestsOfPerson, PendingByAge};
use crate::ids::{RealmId, RequestId, UserId};

fn are_there(read: &impl Read) -> bool {
    read.level() >= GroupRequests::SINCE
}

/// Returns the request with this id.
///
/// # Errors
/// When storage fails.
pub fn get(read: &impl Read, realm: &RealmId, id: RequestId) -> Result<Option<Stored<GroupRequests>>, Abort> {
    if are_there(read) { read.get::<GroupRequests>(&(realm.clone(), id)) } else { Ok(None) }
}

/// Lists all requests of a user.
///
/// # Errors
/// When storage fails.
pub fn of_person(read: &impl Read, realm: &RealmId, person: UserId) -> Result<Vec<Stored<GroupRequests>>, Abort> {
    if are_there(read) { read.all::<GroupRequestsOfPerson>(&(realm.clone(), person)) } else { Ok(Vec::new()) }
}

/// Lists the pending requests of a realm, oldest first. Unguarded, so only for listings.
///
/// # Errors
/// When storage fails.
pub fn pending(view: &View<'_>, realm: &RealmId) -> Result<Vec<Stored<GroupRequests>>, Abort> {
    if are_there(view) { view.scan_index::<PendingByAge>(realm) } else { Ok(Vec::new()) }
}

/// Lists at most `limit` requests of a realm in any state, after `after`, ordered by id. Unguarded, so only for
/// listings.
///
/// # Errors
/// When storage fails.
pub fn page(
    view: &View<'_>,
    realm: &RealmId,
    after: Option<RequestId>,
    limit: usize,
) -> Result<Vec<Stored<GroupRequests>>, Abort> {
    if !are_there(view) {
        return Ok(Vec::new());
    }
    view.scan::<GroupRequests>(realm, after.map(|id| (realm.clone(), id)).as_ref(), limit)
}

/// Removes at most `limit` requests of a user who is being deleted, and returns their number.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, person: UserId, limit: usize) -> Result<usize, Abort> {
    let found = of_person(tx, realm, person)?;
    for stored in found.iter().take(limit) {
        tx.delete::<GroupRequests>(&stored.key)?;
    }
    Ok(found.len().min(limit))
}
