//! Submits a registration request.

use raft_store_core::{Read as _, StoredRecord, Tx, TxDecision};
use serde_json::json;
use woad_identity::access;
use woad_identity::events::outbox::OutboxError;
use woad_identity::lifecycle::registration::{RegistrationRequest, RegistrationRequests, RequestStatus};
use woad_identity::realms::realm::{Realms, RegistrationMode};
use woad_identity::{Caller, RequestId, TxResult, UserId, unchecked};

use super::existing_member::find_conflicting_member;
use super::form::{NewRegistration, SubmitRegistrationError};
use super::notifications::{notify_existing_member, send_confirmation};
use super::permissions::can_decide_any;
use super::{fail, hooks, save_request};
use crate::email::{LinkRandomness, try_acquire_email_quota};

/// Accepts a registration request and emails the owner of the address to confirm it. `user_id` is the ID that the
/// account will have.
///
/// If the address belongs to a member, the email tells them so and nothing is stored. The response is the same.
///
/// # Errors
/// Inner error: see [`SubmitRegistrationError`]; nothing is written in that case, except the quota before hooks.
pub fn submit(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    new: &NewRegistration,
    id: RequestId,
    user_id: UserId,
    randomness: &LinkRandomness,
    caller: &Caller,
) -> TxResult<StoredRecord<RegistrationRequests>, SubmitRegistrationError> {
    if realm.row.registration()? == RegistrationMode::Off && new.invitation.is_none() {
        return fail(SubmitRegistrationError::Closed);
    }
    let trusted = can_decide_any(tx, realm, caller)?;
    let keep_labels = !new.labels.is_empty() && access::can_label_new_user(tx, &realm.key, caller)?;
    let row = match new.build_record(tx, realm, user_id, keep_labels)? {
        Ok(row) => row,
        Err(error) => return fail(error),
    };
    // A request with answers has already used its quota, which also limits how often hooks are asked.
    if !trusted && new.hook_answers.is_empty() && !try_acquire_email_quota(tx, &realm.key, &row.email, caller.ip())? {
        return fail(SubmitRegistrationError::RateLimited);
    }
    if let Some(query) = hooks::find_pending(tx, realm, &row, &new.hook_answers)? {
        return Ok(TxDecision::Commit(Err(SubmitRegistrationError::HooksPending(query))));
    }
    let now = tx.now().0;
    let row =
        RegistrationRequest { status: RequestStatus::New.stored().into(), created_ms: now, changed_ms: now, ..row };
    if let Some(member) = find_conflicting_member(tx, realm, &row.email)? {
        if let Err(error) = notify_existing_member(tx, realm, &row, &member, randomness.message_id_bytes)? {
            return fail(map_outbox_error(error));
        }
        let key = (realm.key.clone(), id);
        return Ok(TxDecision::Commit(Ok(StoredRecord::uncommitted(key, row))));
    }
    let row = match send_confirmation(tx, realm, id, row, randomness)? {
        Ok(row) => row,
        Err(error) => return fail(map_outbox_error(error)),
    };
    let groups: Vec<String> = row.groups()?.iter().map(ToString::to_string).collect();
    let stored = save_request(tx, &realm.key, id, row)?;
    let changes = json!({ "account": user_id.to_string(), "groups": groups });
    unchecked::record_event(
        tx,
        &unchecked::unchecked_access(&realm.key, caller),
        "registration.apply",
        &id.to_string(),
        changes,
    )?;
    Ok(TxDecision::Commit(Ok(stored)))
}

const fn map_outbox_error(error: OutboxError) -> SubmitRegistrationError {
    match error {
        // Until the upgrade is finalised, registration requests cannot be stored either.
        OutboxError::UpgradeNotFinalised => SubmitRegistrationError::Closed,
        error => SubmitRegistrationError::Outbox(error),
    }
}
