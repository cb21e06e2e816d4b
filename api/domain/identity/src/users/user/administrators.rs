//! Ensures that a realm always keeps an administrator.

use raft_store_core::{Abort, Read, Stored};

use super::lookup::is_active;
use super::record::{RealmAdministrators, Users};
use crate::ids::RealmId;

/// Returns whether the realm would be left without an administrator if this user lost that role or reached an end time.
/// An administrator with an end time does not replace one without.
pub(crate) fn is_last(read: &impl Read, realm: &RealmId, user: &Stored<Users>) -> Result<bool, Abort> {
    if !user.row.administrator || !is_active(&user.row, read.now()) {
        return Ok(false);
    }
    let stays = |user: &Stored<Users>| user.row.end_time_ms == 0;
    let all = active(read, realm)?;
    Ok(!all.iter().any(|other| other.key != user.key && (stays(other) || !stays(user))))
}

/// Lists the realm's administrators who may sign in.
///
/// # Errors
/// When storage fails.
pub fn active(read: &impl Read, realm: &RealmId) -> Result<Vec<Stored<Users>>, Abort> {
    let mut all = read.all::<RealmAdministrators>(realm)?;
    all.retain(|one| is_active(&one.row, read.now()));
    Ok(all)
}
