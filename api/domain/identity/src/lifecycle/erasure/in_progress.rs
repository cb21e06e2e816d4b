//! Lists the erasures that are in progress.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, Read, Table as _, View};

use super::identifiers::UserIdentifiers;
use super::record::{ErasedOfRealm, ErasedUsers, ErasuresInProgress};
use crate::ids::{RealmId, UserId};
use crate::users::user::Email;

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

/// Lists the incomplete erasures of one realm.
///
/// # Errors
/// When storage fails.
pub fn list_in_progress_in_realm(view: &View<'_>, realm: &RealmId) -> Result<Vec<(RealmId, UserId)>, AbortError> {
    if view.level() < ErasedUsers::SINCE {
        return Ok(Vec::new());
    }
    // The index key is empty, so an entry begins with the record's key.
    view.list_index_keys::<ErasuresInProgress>(realm, usize::MAX)
}

/// Returns the original IDs of the users of a realm who are being erased.
pub(crate) fn users_being_erased(view: &View<'_>, realm: &RealmId) -> Result<BTreeSet<UserId>, AbortError> {
    let mut erasing = BTreeSet::new();
    if view.level() >= ErasedUsers::SINCE {
        for erased in view.scan_index::<ErasuresInProgress>(realm)? {
            erasing.extend(UserIdentifiers::from_erasure(&erased)?.map(|identifiers| identifiers.id));
        }
    }
    Ok(erasing)
}

/// Returns whether an erasure in progress will mask one of the email addresses that an account gains.
pub(crate) fn gains_address_being_erased(
    read: &dyn Read,
    realm: &RealmId,
    old: &[Email],
    new: &[Email],
) -> Result<bool, AbortError> {
    let gained: Vec<Email> = new
        .iter()
        .filter(|email| old.iter().all(|kept| !kept.value.eq_ignore_ascii_case(&email.value)))
        .cloned()
        .collect();
    Ok(!gained.is_empty() && has_erasures(read, realm)? && will_mask_any(read, realm, &gained)?)
}

/// Returns whether a user was ever erased in the realm.
///
/// A transaction that calls this function conflicts with the start of an erasure.
pub(super) fn has_erasures(read: &dyn Read, realm: &RealmId) -> Result<bool, AbortError> {
    Ok(read.level() >= ErasedUsers::SINCE && read.epoch::<ErasedOfRealm>(realm)?.is_some())
}

/// Returns whether an erasure in progress will mask one of `emails`. The read is guarded only by [`has_erasures`].
pub(super) fn will_mask_any(read: &dyn Read, realm: &RealmId, emails: &[Email]) -> Result<bool, AbortError> {
    let erasures = read.unguarded().scan_index::<ErasuresInProgress>(realm)?;
    let mut traces = erasures.iter().filter_map(|erasure| erasure.row.traces.as_ref());
    Ok(traces.any(|traces| {
        let mut masked = traces.emails.iter().filter(|address| !traces.shared_emails.contains(address));
        masked.any(|address| emails.iter().any(|email| email.value.eq_ignore_ascii_case(address)))
    }))
}
