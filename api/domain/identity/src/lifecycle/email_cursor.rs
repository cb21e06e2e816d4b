//! Cursors that record how far email notifications have progressed, so that no user is notified twice.

use std::time::Duration;

use raft_store_core::{AbortError, Read, Table, Tx};

use super::email_rate_limit::{EmailCount, EmailCounts, hashed_key};
use crate::ids::RealmId;

const KEY_LABEL: &[u8] = b"mark";

/// The position of a notification cursor.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EmailCursor {
    /// The last item that was notified: the number of an event, or a time.
    pub position: u64,
    /// The time at which the cursor was set, in milliseconds of cluster time.
    pub updated_at_ms: u64,
}

/// Returns the cursor with this name.
///
/// # Errors
/// When storage fails.
pub fn get(read: &dyn Read, realm: &RealmId, name: &str) -> Result<Option<EmailCursor>, AbortError> {
    if read.level() < EmailCounts::SINCE {
        return Ok(None);
    }
    let stored = read.get::<EmailCounts>(&hashed_key(read, realm, [KEY_LABEL, name.as_bytes()])?)?;
    Ok(stored.map(|stored| EmailCursor { position: stored.row.cursor_position, updated_at_ms: stored.row.counted_ms }))
}

/// Sets a cursor. It expires after `lifetime`, or never for `None`.
///
/// # Errors
/// When storage fails.
pub fn set(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    name: &str,
    position: u64,
    lifetime: Option<Duration>,
) -> Result<(), AbortError> {
    let now = tx.now();
    let expiry_ms = |lifetime: Duration| now.plus_ms(u64::try_from(lifetime.as_millis()).unwrap_or(u64::MAX)).0;
    let row = EmailCount {
        count: 0,
        counted_ms: now.0,
        expires_ms: lifetime.map_or(0, expiry_ms),
        cursor_position: position,
    };
    let record_key = hashed_key(tx, realm, [KEY_LABEL, name.as_bytes()])?;
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<EmailCounts>(record_key, row)?;
    Ok(())
}

/// Removes a cursor.
///
/// # Errors
/// When storage fails.
pub fn clear(tx: &mut Tx<'_>, realm: &RealmId, name: &str) -> Result<(), AbortError> {
    let record_key = hashed_key(tx, realm, [KEY_LABEL, name.as_bytes()])?;
    tx.delete::<EmailCounts>(&record_key)?;
    Ok(())
}
