//! Limits how often anonymous callers on one network may register clients, or update them with their tokens.

use std::net::IpAddr;

use raft_store_core::{AbortError, Read, Tx};

use super::record::{RegistrationRate, RegistrationRates};
use crate::authentication::signin::network_prefix;
use crate::ids::RealmId;

/// Number of clients that one network may register per hour. One IP address may stand for a whole institution, or for a
/// course of a few hundred users who set up the same program.
pub const REGISTRATIONS_PER_HOUR: u64 = 500;
const HOUR_MS: u64 = 3_600_000;
/// The share of the hourly budget that one registration consumes.
const COST_MS: u64 = HOUR_MS / REGISTRATIONS_PER_HOUR;

/// Charges one registration to the budget of the caller's network.
///
/// # Errors
/// Inner error: the number of seconds after which to retry. Outer error: when storage fails.
pub(super) fn consume(tx: &mut Tx<'_>, realm: &RealmId, ip: Option<IpAddr>) -> Result<Result<(), u64>, AbortError> {
    let key = (realm.clone(), network_prefix(ip));
    let now = tx.now().0;
    let used_up = tx.get::<RegistrationRates>(&key)?.map_or(now, |stored| stored.row.refilled_at_ms.max(now));
    let free_ms = used_up + COST_MS;
    if free_ms > now + HOUR_MS {
        return Ok(Err((free_ms - now - HOUR_MS).div_ceil(1000)));
    }
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<RegistrationRates>(key, RegistrationRate { refilled_at_ms: free_ms })?;
    Ok(Ok(()))
}
