//! How many clients a network may register, or change by their tokens, while nobody is signed in.

use std::net::IpAddr;

use raft_store_core::{Abort, Read, Tx};

use super::record::{RegistrationRate, RegistrationRates};
use crate::ids::RealmId;
use crate::signin::network;

/// Clients that one network may register in an hour. Behind one address there may be a whole institute, or a course of
/// some hundred people who set up the same program.
pub const REGISTRATIONS_PER_HOUR: u64 = 500;
const HOUR_MS: u64 = 3_600_000;
/// The part of its hour that one registration takes.
const EACH_MS: u64 = HOUR_MS / REGISTRATIONS_PER_HOUR;

/// Counts one registration.
///
/// # Errors
/// Inner: after how many seconds there is room for it. Outer: when storage fails.
pub(super) fn count(tx: &mut Tx<'_>, realm: &RealmId, address: Option<IpAddr>) -> Result<Result<(), u64>, Abort> {
    let key = (realm.clone(), network(address));
    let now = tx.now().0;
    let used_up = tx.get::<RegistrationRates>(&key)?.map_or(now, |stored| stored.row.free_ms.max(now));
    let free_ms = used_up + EACH_MS;
    if free_ms > now + HOUR_MS {
        return Ok(Err((free_ms - now - HOUR_MS).div_ceil(1000)));
    }
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<RegistrationRates>(key, RegistrationRate { free_ms })?;
    Ok(Ok(()))
}
