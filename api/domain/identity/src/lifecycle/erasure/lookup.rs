//! Queries for the status of erasures.

use raft_store_core::{Abort, Read as _, Stored, Table as _, View};

use super::record::ErasedPeople;
use crate::access::{self, Caller, Right};
use crate::ids::{RealmId, UserId};

/// Returns an erasure by the user's pseudonym in the audit log.
///
/// # Errors
/// When the caller is not an administrator, or storage fails.
pub fn get(
    view: &View<'_>,
    realm: &RealmId,
    called: UserId,
    caller: &Caller,
) -> Result<Option<Stored<ErasedPeople>>, Abort> {
    access::may(view, realm, caller, Right::Administer)?;
    if view.level() < ErasedPeople::SINCE { Ok(None) } else { view.get::<ErasedPeople>(&(realm.clone(), called)) }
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
) -> Result<Vec<Stored<ErasedPeople>>, Abort> {
    access::may(view, realm, caller, Right::Administer)?;
    let after = after.map(|after| (realm.clone(), after));
    view.scan::<ErasedPeople>(realm, after.as_ref(), limit)
}
