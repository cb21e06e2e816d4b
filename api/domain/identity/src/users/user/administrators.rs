//! Ensures that a realm always keeps an administrator.

use raft_store_core::{AbortError, Read, StoredRecord};

use super::lookup::is_active;
use super::record::{RealmAdministrators, Users};
use crate::ids::RealmId;

/// Returns whether the realm would be left without an administrator if this user lost that role or reached an end time.
/// An administrator with an end time does not replace one without.
pub(crate) fn is_last_administrator(
    read: &dyn Read,
    realm: &RealmId,
    user: &StoredRecord<Users>,
) -> Result<bool, AbortError> {
    if !user.row.administrator || !is_active(&user.row, read.now()) {
        return Ok(false);
    }
    let has_no_end_time = |user: &StoredRecord<Users>| user.row.end_time_ms == 0;
    let administrators = active_administrators(read, realm)?;
    Ok(!administrators.iter().any(|other| other.key != user.key && (has_no_end_time(other) || !has_no_end_time(user))))
}

/// Lists the realm's administrators who may sign in.
///
/// # Errors
/// When storage fails.
pub fn active_administrators(read: &dyn Read, realm: &RealmId) -> Result<Vec<StoredRecord<Users>>, AbortError> {
    let mut administrators = read.all::<RealmAdministrators>(realm)?;
    administrators.retain(|administrator| is_active(&administrator.row, read.now()));
    Ok(administrators)
}
