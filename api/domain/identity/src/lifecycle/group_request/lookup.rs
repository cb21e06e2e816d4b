//! Lookups of group membership requests. They find nothing until the cluster reaches the level that introduced such
//! requests.

use raft_store_core::{AbortError, Read, StoredRecord, Table as _, Tx, View};

use super::record::{GroupRequests, GroupRequestsOfUser, PendingByAge};
use crate::ids::{RealmId, RequestId, UserId};

fn is_available(read: &dyn Read) -> bool {
    read.level() >= GroupRequests::SINCE
}

/// Returns the request with this ID.
///
/// # Errors
/// When storage fails.
pub fn get(read: &dyn Read, realm: &RealmId, id: RequestId) -> Result<Option<StoredRecord<GroupRequests>>, AbortError> {
    if is_available(read) { read.get::<GroupRequests>(&(realm.clone(), id)) } else { Ok(None) }
}

/// Lists all requests of a user.
///
/// # Errors
/// When storage fails.
pub fn list_for_user(
    read: &dyn Read,
    realm: &RealmId,
    user: UserId,
) -> Result<Vec<StoredRecord<GroupRequests>>, AbortError> {
    if is_available(read) { read.all::<GroupRequestsOfUser>(&(realm.clone(), user)) } else { Ok(Vec::new()) }
}

/// Lists the pending requests of a realm, oldest first. Unguarded, so only for listings.
///
/// # Errors
/// When storage fails.
pub fn list_pending(view: &View<'_>, realm: &RealmId) -> Result<Vec<StoredRecord<GroupRequests>>, AbortError> {
    if is_available(view) { view.scan_index::<PendingByAge>(realm) } else { Ok(Vec::new()) }
}

/// Lists at most `limit` pending requests of a realm that follow `after`, oldest first. Unguarded, so only for
/// listings.
///
/// # Errors
/// When storage fails.
pub fn list_pending_page(
    view: &View<'_>,
    realm: &RealmId,
    after: Option<&StoredRecord<GroupRequests>>,
    limit: usize,
) -> Result<Vec<StoredRecord<GroupRequests>>, AbortError> {
    if !is_available(view) {
        return Ok(Vec::new());
    }
    let index_key = after.map(|last| (realm.clone(), last.row.created_ms));
    view.page_index::<PendingByAge>(realm, index_key.as_ref().zip(after.map(|last| &last.key)), limit)
}

/// Lists at most `limit` requests of a realm in any state, after `after`, ordered by ID. Unguarded, so only for
/// listings.
///
/// # Errors
/// When storage fails.
pub fn list_page(
    view: &View<'_>,
    realm: &RealmId,
    after: Option<RequestId>,
    limit: usize,
) -> Result<Vec<StoredRecord<GroupRequests>>, AbortError> {
    if !is_available(view) {
        return Ok(Vec::new());
    }
    view.scan::<GroupRequests>(realm, after.map(|id| (realm.clone(), id)).as_ref(), limit)
}

/// Removes at most `limit` requests of a user who is being deleted, and returns their number.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, limit: usize) -> Result<usize, AbortError> {
    let requests = list_for_user(tx, realm, user)?;
    for stored in requests.iter().take(limit) {
        tx.delete::<GroupRequests>(&stored.key)?;
    }
    Ok(requests.len().min(limit))
}
