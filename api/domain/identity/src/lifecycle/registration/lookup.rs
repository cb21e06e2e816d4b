//! Finding applications. Until the cluster has the level from which there are any, none is found.

use raft_store_core::{Abort, Read, Stored, Table as _, Tx, View};

use super::record::{
    RegistrationRequests, RequestByLink, RequestStatus, RequestsByStatus, RequestsOfAccount, RequestsWithAddress,
    beginning,
};
use crate::ids::{RealmId, RequestId, UserId};
use crate::opaque::TokenHash;
use crate::user::email_key;

fn are_there(read: &impl Read) -> bool {
    read.level() >= RegistrationRequests::SINCE
}

/// One application.
///
/// # Errors
/// When storage fails.
pub fn get(read: &impl Read, realm: &RealmId, id: RequestId) -> Result<Option<Stored<RegistrationRequests>>, Abort> {
    if are_there(read) { read.get::<RegistrationRequests>(&(realm.clone(), id)) } else { Ok(None) }
}

/// The application whose newest mailed link has this secret.
///
/// # Errors
/// When storage fails.
pub fn by_link(
    read: &impl Read,
    realm: &RealmId,
    token: &TokenHash,
) -> Result<Option<Stored<RegistrationRequests>>, Abort> {
    if !are_there(read) {
        return Ok(None);
    }
    read.find::<RequestByLink>(&(realm.clone(), token.as_bytes().to_vec()))
}

/// The applications with this address, however it is written.
///
/// # Errors
/// When storage fails.
pub fn with_address(
    read: &impl Read,
    realm: &RealmId,
    address: &str,
) -> Result<Vec<Stored<RegistrationRequests>>, Abort> {
    if !are_there(read) {
        return Ok(Vec::new());
    }
    let wanted = email_key(address);
    let mut found = read.all::<RequestsWithAddress>(&(realm.clone(), beginning(wanted)))?;
    found.retain(|request| email_key(&request.row.email) == wanted);
    Ok(found)
}

/// The applications from which an account came, or will come.
///
/// # Errors
/// When storage fails.
pub fn of_account(
    read: &impl Read,
    realm: &RealmId,
    account: UserId,
) -> Result<Vec<Stored<RegistrationRequests>>, Abort> {
    if !are_there(read) {
        return Ok(Vec::new());
    }
    read.all::<RequestsOfAccount>(&(realm.clone(), account))
}

/// The applications of a realm with this status, the oldest first. Unguarded: for listings.
///
/// # Errors
/// When storage fails.
pub fn list(
    view: &View<'_>,
    realm: &RealmId,
    status: RequestStatus,
) -> Result<Vec<Stored<RegistrationRequests>>, Abort> {
    if !are_there(view) {
        return Ok(Vec::new());
    }
    view.scan_index::<RequestsByStatus>(&(realm.clone(), status.stored()))
}

/// Removes at most `limit` applications of somebody who is being deleted; says how many there were.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, limit: usize) -> Result<usize, Abort> {
    let found = of_account(tx, realm, user)?;
    for stored in found.iter().take(limit) {
        tx.delete::<RegistrationRequests>(&stored.key)?;
    }
    Ok(found.len().min(limit))
}
