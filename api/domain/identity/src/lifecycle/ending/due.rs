//! Decides when an expiry stage is over.

use raft_store_core::{Abort, Read, Tx};

use super::record::{Ending, Endings};
use super::whose::Whose;
use crate::ids::RealmId;
use crate::outbox::{Outbox, State};
use crate::restore;

/// An email that takes longer than an hour to send is considered late.
const PROMPT_MS: u64 = 3_600_000;

/// Whether the next stage may start: the date given in the email has passed, and the recipient has had as much notice
/// as the email promised. An email that was delayed therefore postpones the next stage. So does a restore, which may
/// have lost a membership extension.
///
/// # Errors
/// When storage fails.
pub fn is_due(read: &impl Read, realm: &RealmId, ending: &Ending) -> Result<bool, Abort> {
    let now = read.now().0;
    if ending.until_ms == 0 || now < ending.until_ms {
        return Ok(false);
    }
    Ok(late_ms(read, realm, ending)?.is_some_and(|late| now >= ending.until_ms + late))
}

/// Whether a stage lasts longer than its record says because its email was late. The delay must be [recorded](put_off)
/// soon: the outbox deletes its messages long before an account is removed.
///
/// # Errors
/// When storage fails.
pub fn is_late(read: &impl Read, realm: &RealmId, ending: &Ending) -> Result<bool, Abort> {
    Ok(ending.until_ms != 0 && late_ms(read, realm, ending)?.is_some_and(|late| late != 0))
}

/// Postpones a stage by the delay of its email, and returns the new state. Returns `None` if the email was not late.
///
/// # Errors
/// When storage fails.
pub fn put_off(tx: &mut Tx<'_>, realm: &RealmId, whose: &Whose) -> Result<Option<Ending>, Abort> {
    let Some(ending) = super::get(tx, realm, whose)? else { return Ok(None) };
    let Some(late) = late_ms(tx, realm, &ending)?.filter(|late| *late != 0) else { return Ok(None) };
    let ending = ending.later(late);
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<Endings>((realm.clone(), whose.clone()), ending.clone())?;
    Ok(Some(ending))
}

/// Returns by how many milliseconds a stage's email was late, or the cluster was restored after it. `None` if the email
/// is still being delivered.
fn late_ms(read: &impl Read, realm: &RealmId, ending: &Ending) -> Result<Option<u64>, Abort> {
    let mail = match ending.message() {
        Some(id) => read.get::<Outbox>(&(realm.to_string(), id))?.map(|stored| stored.row),
        None => None,
    };
    let sent = match &mail {
        Some(mail) => match mail.state()? {
            State::Waiting | State::UnderWay if read.now().0 < mail.ends_ms => return Ok(None),
            State::Sent => mail.since_ms,
            _ => 0,
        },
        None => 0,
    };
    let restored = restore::began(read)?.map_or(0, |at| at.0);
    Ok(Some(restored.max(sent).saturating_sub(ending.since_ms + PROMPT_MS)))
}
