//! The grace period, during which users keep their access after their end time.

use raft_store_core::{AbortError, Read, StoredRecord, Table, Tx};

use super::record::{ExpiryCause, ExpiryStage, ExpiryState, ExpiryStates};
use super::subject::LifecycleSubject;
use super::{is_exempt, is_stage_label};
use crate::ids::{RealmId, UserId};
use crate::lifecycle::last_use::{self, TimestampKey};
use crate::realms::realm::Realms;
use crate::users::user::{User, Users, has_expired};

/// Whether the realm lets users keep their access after their end time, until a job suspends them.
fn has_grace_period(read: &dyn Read, realm: &RealmId) -> Result<bool, AbortError> {
    let has_grace = |realm: StoredRecord<Realms>| realm.row.end_grace_days != 0;
    Ok(read.level() >= ExpiryStates::SINCE && read.get::<Realms>(realm)?.is_some_and(has_grace))
}

/// Whether a user whose end time has passed still has access. They do not if the end time took effect before the realm
/// enabled the grace period, which must not readmit users who left long ago.
///
/// # Errors
/// When storage fails.
pub fn is_in_grace_period(read: &dyn Read, user: &StoredRecord<Users>) -> Result<bool, AbortError> {
    let (realm, id) = &user.key;
    if !has_grace_period(read, realm)? {
        return Ok(false);
    }
    let since = last_use::get(read, realm, TimestampKey::GraceEnabled)?;
    if is_exempt(&user.row.labels) || since.is_none_or(|since| since.0 < user.row.end_time_ms) {
        return Ok(true);
    }
    let Some(state) = super::get(read, realm, &LifecycleSubject::User(*id))? else { return Ok(false) };
    Ok((state.stage()?, state.cause()?) == (ExpiryStage::PendingSuspension, ExpiryCause::EndTime))
}

/// Discards the expiry state of a user who got a new end time or was reactivated. If the end time has still passed, the
/// realm's grace period starts now, with its email still to be written. Returns whether it started. The caller writes
/// `row`.
pub(crate) fn restart(tx: &mut Tx<'_>, (realm, id): &(RealmId, UserId), row: &mut User) -> Result<bool, AbortError> {
    row.labels.retain(|label| !is_stage_label(label));
    let now = tx.now();
    let starts_grace = has_expired(row, now) && has_grace_period(tx, realm)?;
    if starts_grace {
        let state = ExpiryState::new(ExpiryStage::PendingSuspension, ExpiryCause::EndTime, now.0);
        // Cannot fail with `DuplicateKeyError`: the table has no unique index.
        let _ = tx.put::<ExpiryStates>((realm.clone(), LifecycleSubject::User(*id)), state)?;
    } else {
        super::delete(tx, realm, LifecycleSubject::User(*id))?;
    }
    Ok(starts_grace)
}
