//! Marks email addresses as verified.

use raft_store_core::{AbortError, Tx};
use serde_json::json;

use super::lookup;
use super::update::write;
use crate::access::WriteAccess;
use crate::ids::{RealmId, UserId};

/// Marks the user's email address that matches `is_target` as verified, after the user has followed a link sent to it.
/// Returns `false` and changes nothing if the user does not exist, no longer has the address, or has already verified
/// it.
///
/// # Errors
/// When storage fails.
pub fn mark_email_verified(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    is_target: impl Fn(&str) -> bool,
    write_access: &WriteAccess<'_>,
) -> Result<bool, AbortError> {
    let Some(stored) = lookup::get(tx, realm, id)? else { return Ok(false) };
    let mut row = stored.row;
    let Some(email) = row.emails.iter_mut().find(|email| !email.verified && is_target(&email.value)) else {
        return Ok(false);
    };
    email.verified = true;
    // The names are unchanged, so they cannot conflict with another user's.
    write(tx, stored.key, row)?.ok_or_else(|| AbortError::corrupt("user index"))?;
    write_access.record_event(tx, "user.update", &id.to_string(), json!({ "fields": ["emails"] }))?;
    Ok(true)
}
