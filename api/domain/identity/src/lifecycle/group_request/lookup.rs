//! Finding requests to join groups. Until the cluster has the level from which there are any, none is found.

use raft_store_core::{Abort, Read, Stored, Table as _, Tx, View};

use super::record::{GroupRequests, GroupRequestsOfPerson, PendingByAge};
use crate::ids::{RealmId, RequestId, UserId};

fn are_there(read: &impl Read) -> bool {
    read.level() >= GroupRequests::SINCE
}

/// One request.
///
/// # Errors
/// When storage fails.
pub fn get(read: &impl Read, realm: &RealmId, id: RequestId) -> Result<Option<Stored<GroupRequests>>, Abort> {
    if are_there(read) { read.get::<GroupRequests>(&(realm.clone(), id)) } else { Ok(None) }
}

/// All requests of a person.
///
/// # Errors
/// When storage fails.
pub fn of_person(read: &impl Read, realm: &RealmId, person: UserId) -> Result<Vec<Stored<GroupRequests>>, Abort> {
    if are_there(read) { read.all::<GroupRequestsOfPerson>(&(realm.clone(), person)) } else { Ok(Vec::new()) }
}

/// Every request of a realm that nobody has decided on, the oldest first. Unguarded: for listings.
///
/// # Errors
/// When storage fails.
pub fn pending(view: &View<'_>, realm: &RealmId) -> Result<Vec<Stored<GroupRequests>>, Abort> {
    if are_there(view) { view.scan_index::<PendingByAge>(realm) } else { Ok(Vec::new()) }
}

/// At most `limit` requests of a realm, decided or not, by id after `after`. Unguarded: for listings.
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

/// Removes at most `limit` requests of somebody who is being deleted; says how many.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, person: UserId, limit: usize) -> Result<usize, Abort> {
    let found = of_person(tx, realm, person)?;
    for stored in found.iter().take(limit) {
        tx.delete::<GroupRequests>(&stored.key)?;
    }
    Ok(found.len().min(limit))
}
