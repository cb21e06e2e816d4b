//! Sets the time at which a user's account expires.

use raft_store_core::{Read, StoredRecord, Tx, TxDecision};
use serde_json::json;

use super::record::{User, Users};
use super::revoke_access::revoke_access;
use super::status::{UserStatusError, commit};
use super::{administrators, lookup};
use crate::access::{self, Caller, Permission};
use crate::ids::{RealmId, UserId};
use crate::lifecycle::expiry;
use crate::{TxResult, fail};

/// Sets the account's end time, as cluster time in ms; `None` means never. An end time in the past acts as a
/// suspension, unless the realm grants a grace period. Postponing it does not revive anything that was issued before.
///
/// # Errors
/// Returns [`UserStatusError`] as the inner error, in which case nothing is written.
pub fn set_end_time(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    id: UserId,
    end_ms: Option<u64>,
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, UserStatusError> {
    let write_access = access::authorize(tx, realm, caller, Permission::SetExpiry(id))?;
    let Some(stored) = lookup::get(tx, realm, id)? else { return fail(UserStatusError::NotFound) };
    // In the record, zero means "never". So an end time of zero is stored as 1, which has passed as well.
    let end_time_ms = end_ms.map_or(0, |end| end.max(1));
    // Provisioning services send the same value every night, which must not restart a grace period.
    if end_time_ms == stored.row.end_time_ms {
        return Ok(TxDecision::NoWrite(Ok(stored)));
    }
    let mut row = User { end_time_ms, ..stored.row.clone() };
    let earlier = end_time_ms != 0 && (stored.row.end_time_ms == 0 || end_time_ms < stored.row.end_time_ms);
    if earlier && administrators::is_last_administrator(tx, realm, &stored)? {
        return fail(UserStatusError::LastAdministrator);
    }
    let was_blocked = lookup::has_expired(&stored.row, tx.now()) && !expiry::is_in_grace_period(tx, &stored)?;
    let in_grace_period = expiry::restart(tx, &stored.key, &mut row)?;
    if was_blocked || (lookup::has_expired(&row, tx.now()) && !in_grace_period) {
        revoke_access(tx, &stored.key)?;
    }
    write_access.record_event(tx, "user.set_end_time", &id.to_string(), json!({ "end_time_ms": end_ms }))?;
    commit(tx, stored.key, row)
}
