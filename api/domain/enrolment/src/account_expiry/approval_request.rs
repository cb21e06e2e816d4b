//! Asks the administrators for approval before many users or clients are suspended or removed.

use std::time::Duration;

use raft_store_core::{AbortError, DAY_SECS, Read as _, StoredRecord, Tx, TxDecision};
use serde_json::json;
use woad_identity::Caller;
use woad_identity::access::{self, Permission};
use woad_identity::lifecycle::last_use::{self, TimestampKey};
use woad_identity::realms::realm::Realms;

use super::{ExpiryTally, stage_email};
use crate::email::{EmailKind, MAX_RECIPIENTS};
use crate::message_id::derive_randomness;
use crate::recipients::administrator_recipients;

/// The interval between emails while no decision has been made. A metric reports the state in between.
const REMINDER_INTERVAL: Duration = Duration::from_secs(7 * DAY_SECS);

/// Emails the administrators that a run awaits their approval, unless they received such an email within the last week.
/// `users` and `clients` are the run's counts. If no email can be queued, `woadctl lifecycle show` still reports the
/// run.
///
/// # Errors
/// When storage fails, or the caller may not change the realm.
pub fn request_approval(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    users: ExpiryTally,
    clients: ExpiryTally,
    random: [u8; 10],
    caller: &Caller,
) -> Result<TxDecision<()>, AbortError> {
    access::authorize(tx, &realm.key, caller, Permission::Administer)?;
    let interval_ms = u64::try_from(REMINDER_INTERVAL.as_millis()).unwrap_or(u64::MAX);
    if last_use::get(tx, &realm.key, TimestampKey::ApprovalRequested)?
        .is_some_and(|last| tx.now() < last.plus_ms(interval_ms))
    {
        return Ok(TxDecision::NoWrite(()));
    }
    last_use::record(tx, &realm.key, TimestampKey::ApprovalRequested)?;
    let recipients = administrator_recipients(tx, realm)?;
    let values = json!({ "people": users.awaiting_approval(), "all": users.total, "clients": clients.awaiting_approval(), "realm": realm.key.as_str() });
    for (position, recipient) in recipients.iter().take(MAX_RECIPIENTS).enumerate() {
        let kind = EmailKind::ExpiriesPendingApproval;
        let topic = format!("ends waiting {}", recipient.email.to_lowercase());
        let _ignored_email_error = stage_email::send(
            tx,
            realm,
            kind,
            values.clone(),
            Some(recipient),
            &topic,
            derive_randomness(random, position),
        )?;
    }
    Ok(TxDecision::Commit(()))
}

/// Records that no run awaits the administrators' approval any more.
///
/// # Errors
/// When storage fails, or the caller may not change the realm.
pub fn clear_approval_request(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    caller: &Caller,
) -> Result<TxDecision<()>, AbortError> {
    access::authorize(tx, &realm.key, caller, Permission::Administer)?;
    let was_pending = last_use::delete(tx, &realm.key, TimestampKey::ApprovalRequested)?;
    Ok(if was_pending { TxDecision::Commit(()) } else { TxDecision::NoWrite(()) })
}
