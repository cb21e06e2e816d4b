//! The grace period, during which users keep their access after their end date.

use raft_store_core::{Abort, Read, Stored, Table, Tx};

use super::record::{Cause, Ending, Endings, Stage};
use super::whose::Whose;
use super::{is_exempt, is_of_stage};
use crate::ids::{RealmId, UserId};
use crate::last_use::{self, Moment};
use crate::realm::Realms;
use crate::user::{User, Users, has_ended};

/// Whether the realm lets users keep their access after their end date, until a job suspends them.
fn grants_grace(read: &impl Read, realm: &RealmId) -> Result<bool, Abort> {
    let grants = |realm: Stored<Realms>| realm.row.end_grace_days != 0;
    Ok(read.level() >= Endings::SINCE && read.get::<Realms>(realm)?.is_some_and(grants))
}

/// Whether a user whose end date has passed still has access. They do not if the date took effect before the realm
/// enabled the grace period, which must not readmit users who left long ago.
///
/// # Errors
/// When storage fails.
pub fn works_on(read: &impl Read, person: &Stored<Users>) -> Result<bool, Abort> {
    let (realm, id) = &person.key;
    if !grants_grace(read, realm)? {
        return Ok(false);
    }
    let since = last_use::at(read, realm, Moment::GraceGranted)?;
    if is_exempt(&person.row.labels) || since.is_none_or(|since| since.0 < person.row.end_time_ms) {
        return Ok(true);
    }
    let Some(ending) = super::get(read, realm, &Whose::Person(*id))? else { return Ok(false) };
    Ok((ending.stage()?, ending.cause()?) == (Stage::PendingSuspension, Cause::EndDate))
}

/// Discards the expiry state of a user who got a new end date or was reactivated. If the end date has still passed, the
/// realm's grace period starts now, with its email still to be written. Returns whether it started. The caller writes
/// `row`.
pub(crate) fn begin_anew(tx: &mut Tx<'_>, (realm, id): &(RealmId, UserId), row: &mut User) -> Result<bool, Abort> {
    row.labels.retain(|label| !is_of_stage(label));
    let now = tx.now();
    let graced = has_ended(row, now) && grants_grace(tx, realm)?;
    if graced {
        let ending = Ending::new(Stage::PendingSuspension, Cause::EndDate, now.0);
        // Cannot fail with `Taken`: the table has no unique index.
        let _ = tx.put::<Endings>((realm.clone(), Whose::Person(*id)), ending)?;
    } else {
        super::forget(tx, realm, Whose::Person(*id))?;
    }
    Ok(graced)
}
