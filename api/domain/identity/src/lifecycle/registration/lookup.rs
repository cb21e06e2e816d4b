//! Lookups of registration requests. They find nothing until the cluster reaches the level that introduced such
//! requests.

use raft_store_core::{AbortError, Read, StoredRecord, Table as _, Tx, View};

use super::record::{
    RegistrationRequests, RequestByLink, RequestStatus, RequestsByStatus, RequestsOfAccount, RequestsWithEmail,
    hash_prefix,
};
use crate::ids::{RealmId, RequestId, UserId};
use crate::opaque_token::TokenHash;
use crate::users::user::email_key;

fn is_available(read: &dyn Read) -> bool {
    read.level() >= RegistrationRequests::SINCE
}

/// Returns the request with this ID.
///
/// # Errors
/// When storage fails.
pub fn get(
    read: &dyn Read,
    realm: &RealmId,
    id: RequestId,
) -> Result<Option<StoredRecord<RegistrationRequests>>, AbortError> {
    if is_available(read) { read.get::<RegistrationRequests>(&(realm.clone(), id)) } else { Ok(None) }
}

/// Returns the request whose most recently emailed link has this secret.
///
/// # Errors
/// When storage fails.
pub fn find_by_link(
    read: &dyn Read,
    realm: &RealmId,
    token: &TokenHash,
) -> Result<Option<StoredRecord<RegistrationRequests>>, AbortError> {
    if !is_available(read) {
        return Ok(None);
    }
    read.find::<RequestByLink>(&(realm.clone(), token.as_bytes().to_vec()))
}

/// Lists the requests with this email address, in any spelling.
///
/// # Errors
/// When storage fails.
pub fn list_by_email(
    read: &dyn Read,
    realm: &RealmId,
    email: &str,
) -> Result<Vec<StoredRecord<RegistrationRequests>>, AbortError> {
    if !is_available(read) {
        return Ok(Vec::new());
    }
    let email_hash = email_key(email);
    let mut requests = read.all::<RequestsWithEmail>(&(realm.clone(), hash_prefix(email_hash)))?;
    requests.retain(|request| email_key(&request.row.email) == email_hash);
    Ok(requests)
}

/// Lists the requests from which an account was, or will be, created.
///
/// # Errors
/// When storage fails.
pub fn list_by_account(
    read: &dyn Read,
    realm: &RealmId,
    account: UserId,
) -> Result<Vec<StoredRecord<RegistrationRequests>>, AbortError> {
    if !is_available(read) {
        return Ok(Vec::new());
    }
    read.all::<RequestsOfAccount>(&(realm.clone(), account))
}

/// Lists the requests of a realm with this status, oldest first. Unguarded, so only for listings.
///
/// # Errors
/// When storage fails.
pub fn list(
    view: &View<'_>,
    realm: &RealmId,
    status: RequestStatus,
) -> Result<Vec<StoredRecord<RegistrationRequests>>, AbortError> {
    if !is_available(view) {
        return Ok(Vec::new());
    }
    view.scan_index::<RequestsByStatus>(&(realm.clone(), status.stored()))
}

/// Like [`list`], but returns at most `limit` requests that follow `after`.
///
/// # Errors
/// When storage fails.
pub fn list_page(
    view: &View<'_>,
    realm: &RealmId,
    status: RequestStatus,
    after: Option<&StoredRecord<RegistrationRequests>>,
    limit: usize,
) -> Result<Vec<StoredRecord<RegistrationRequests>>, AbortError> {
    if !is_available(view) {
        return Ok(Vec::new());
    }
    let index_key = after.map(|last| (realm.clone(), status.stored(), last.row.created_ms));
    let cursor = index_key.as_ref().zip(after.map(|last| &last.key));
    view.page_index::<RequestsByStatus>(&(realm.clone(), status.stored()), cursor, limit)
}

/// Removes at most `limit` requests of a user who is being deleted, and returns their number.
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId, limit: usize) -> Result<usize, AbortError> {
    let requests = list_by_account(tx, realm, user)?;
    for stored in requests.iter().take(limit) {
        tx.delete::<RegistrationRequests>(&stored.key)?;
    }
    Ok(requests.len().min(limit))
}
