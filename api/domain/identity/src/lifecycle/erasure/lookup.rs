//! Queries for the status of erasures.

use raft_store_core::{AbortError, Read as _, StoredRecord, Table as _, View};

use super::record::ErasedUsers;
use crate::access::{self, Caller, Permission};
use crate::ids::{RealmId, UserId};

/// Returns an erasure by the user's pseudonym in the audit log.
///
/// # Errors
/// When the caller is not an administrator, or storage fails.
pub fn get(
    view: &View<'_>,
    realm: &RealmId,
    pseudonym: UserId,
    caller: &Caller,
) -> Result<Option<StoredRecord<ErasedUsers>>, AbortError> {
    access::authorize(view, realm, caller, Permission::Administer)?;
    if view.level() < ErasedUsers::SINCE { Ok(None) } else { view.get::<ErasedUsers>(&(realm.clone(), pseudonym)) }
}

/// Lists at most `limit` erasures of a realm after `after`.
///
/// # Errors
/// When the caller is not an administrator, or storage fails.
pub fn list(
    view: &View<'_>,
    realm: &RealmId,
    after: Option<UserId>,
    limit: usize,
    caller: &Caller,
) -> Result<Vec<StoredRecord<ErasedUsers>>, AbortError> {
    access::authorize(view, realm, caller, Permission::Administer)?;
    let after = after.map(|after| (realm.clone(), after));
    view.scan::<ErasedUsers>(realm, after.as_ref(), limit)
}
