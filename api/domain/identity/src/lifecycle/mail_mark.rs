//! Cursors that record how far email notifications have progressed, so that no user is notified twice.

use std::time::Duration;

use raft_store_core::{Abort, Read, Table, Tx};

use super::mail_count::{MailCount, MailCounts, key};
use crate::ids::RealmId;

const NAME: &[u8] = b"mark";

/// The position of a notification cursor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Mark {
    /// The last item that was notified: the number of an event, or a time.
    pub through: u64,
    /// The time at which the cursor was set, in milliseconds of cluster time.
    pub at_ms: u64,
}

/// Returns the cursor with this name.
///
/// # Errors
/// When storage fails.
pub fn get(read: &impl Read, realm: &RealmId, of: &str) -> Result<Option<Mark>, Abort> {
    if read.level() < MailCounts::SINCE {
        return Ok(None);
    }
    let stored = read.get::<MailCounts>(&key(read, realm, [NAME, of.as_bytes()])?)?;
    Ok(stored.map(|stored| Mark { through: stored.row.through, at_ms: stored.row.counted_ms }))
}

/// Sets a cursor. It expires after `life`, or never for `None`.
///
/// # Errors
/// When storage fails.
pub fn set(tx: &mut Tx<'_>, realm: &RealmId, of: &str, through: u64, life: Option<Duration>) -> Result<(), Abort> {
    let now = tx.now();
    let end = |life: Duration| now.plus_ms(u64::try_from(life.as_millis()).unwrap_or(u64::MAX)).0;
    let row = MailCount { count: 0, counted_ms: now.0, expires_ms: life.map_or(0, end), through };
    let at = key(tx, realm, [NAME, of.as_bytes()])?;
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<MailCounts>(at, row)?;
    Ok(())
}

/// Removes a cursor.
///
/// # Errors
/// When storage fails.
pub fn clear(tx: &mut Tx<'_>, realm: &RealmId, of: &str) -> Result<(), Abort> {
    let at = key(tx, realm, [NAME, of.as_bytes()])?;
    tx.delete::<MailCounts>(&at)?;
    Ok(())
}
