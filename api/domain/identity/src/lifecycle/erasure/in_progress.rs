//! Lists the erasures that are in progress.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, Read as _, Table as _, View};

use super::identifiers::UserIdentifiers;
use super::record::{ErasedUsers, ErasuresInProgress};
use crate::ids::{RealmId, UserId};

/// Lists the incomplete erasures of all realms.
///
/// # Errors
/// When storage fails.
pub fn list_in_progress(view: &View<'_>) -> Result<Vec<(RealmId, UserId)>, AbortError> {
    if view.level() < ErasedUsers::SINCE {
        return Ok(Vec::new());
    }
    Ok(view.scan_index::<ErasuresInProgress>(&())?.into_iter().map(|erased| erased.key).collect())
}

/// Returns the original IDs of the users who are being erased.
pub(crate) fn users_being_erased(view: &View<'_>) -> Result<BTreeSet<(RealmId, UserId)>, AbortError> {
    let mut erasing = BTreeSet::new();
    for key in list_in_progress(view)? {
        let identifiers =
            view.get::<ErasedUsers>(&key)?.as_ref().map(UserIdentifiers::from_erasure).transpose()?.flatten();
        erasing.extend(identifiers.map(|identifiers| (key.0, identifiers.id)));
    }
    Ok(erasing)
}
