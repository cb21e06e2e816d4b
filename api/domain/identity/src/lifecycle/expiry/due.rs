//! Decides when an expiry stage is over.

use raft_store_core::{AbortError, Read, Tx};

use super::record::{ExpiryState, ExpiryStates};
use super::subject::LifecycleSubject;
use crate::events::outbox::{MessageState, Outbox};
use crate::ids::RealmId;
use crate::restore;

/// An email that takes longer than an hour to send is considered late.
const LATE_AFTER_MS: u64 = 3_600_000;

/// Whether the next stage may start: the date given in the email has passed, and the recipient has had as much notice
/// as the email promised. An email that was delayed therefore postpones the next stage. So does a restore, which may
/// have lost a membership extension.
///
/// # Errors
/// When storage fails.
pub fn is_due(read: &dyn Read, realm: &RealmId, state: &ExpiryState) -> Result<bool, AbortError> {
    let now = read.now().0;
    if state.until_ms == 0 || now < state.until_ms {
        return Ok(false);
    }
    Ok(delay_ms(read, realm, state)?.is_some_and(|delay| now >= state.until_ms + delay))
}

/// Whether a stage lasts longer than its record says because its email was late. The delay must be [recorded](postpone)
/// soon: the outbox deletes its messages long before an account is removed.
///
/// # Errors
/// When storage fails.
pub fn is_late(read: &dyn Read, realm: &RealmId, state: &ExpiryState) -> Result<bool, AbortError> {
    Ok(state.until_ms != 0 && delay_ms(read, realm, state)?.is_some_and(|delay| delay != 0))
}

/// Postpones a stage by the delay of its email, and returns the new state. Returns `None` if the email was not late.
///
/// # Errors
/// When storage fails.
pub fn postpone(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    subject: &LifecycleSubject,
) -> Result<Option<ExpiryState>, AbortError> {
    let Some(state) = super::get(tx, realm, subject)? else { return Ok(None) };
    let Some(delay) = delay_ms(tx, realm, &state)?.filter(|delay| *delay != 0) else { return Ok(None) };
    let state = state.postponed_by(delay);
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<ExpiryStates>((realm.clone(), subject.clone()), state.clone())?;
    Ok(Some(state))
}

/// Returns by how many milliseconds a stage's email was late, or the cluster was restored after it. `None` if the email
/// is still being delivered.
fn delay_ms(read: &dyn Read, realm: &RealmId, state: &ExpiryState) -> Result<Option<u64>, AbortError> {
    let email = match state.message() {
        Some(id) => read.get::<Outbox>(&(realm.to_string(), id))?.map(|stored| stored.row),
        None => None,
    };
    let sent = match &email {
        Some(email) => match email.state()? {
            MessageState::Waiting | MessageState::InFlight if read.now().0 < email.deadline_ms => return Ok(None),
            MessageState::Sent => email.since_ms,
            _ => 0,
        },
        None => 0,
    };
    let restored = restore::restored_at(read, realm)?.map_or(0, |timestamp| timestamp.0);
    Ok(Some(restored.max(sent).saturating_sub(state.since_ms + LATE_AFTER_MS)))
}
