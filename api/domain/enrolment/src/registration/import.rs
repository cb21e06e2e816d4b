//! Imports a registration request that is awaiting a decision at another server.

use raft_store_core::{Read as _, StoredRecord, Tx, TxDecision};
use serde_json::Value;
use woad_identity::access::{self, Permission};
use woad_identity::lifecycle::registration::{RegistrationRequest, RequestStatus};
use woad_identity::realms::realm::Realms;
use woad_identity::text::{normalise_multiline, to_single_line};
use woad_identity::users::user::InvalidUserError;
use woad_identity::{Caller, RequestId, TxResult, unchecked};

use super::form::{MAX_NOTES, build_user_patch};
use super::{fail, save_request};

/// Stores the request as confirmed. `row` holds the applicant's input, the ID of their future account, and the time of
/// submission. No email is sent.
///
/// # Errors
/// Inner error: the request's data is not valid for an account; nothing is written in that case.
pub fn import_request(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: RequestId,
    row: &RegistrationRequest,
    caller: &Caller,
) -> TxResult<(), InvalidUserError> {
    let write_access = access::authorize(tx, &realm.key, caller, Permission::Operate)?;
    let row = RegistrationRequest {
        notes: normalise_multiline(&row.notes, MAX_NOTES).unwrap_or_else(|_| to_single_line(&row.notes, MAX_NOTES)),
        status: RequestStatus::Confirmed.stored().into(),
        email_verified: true,
        created_ms: row.created_ms.min(tx.now().0),
        changed_ms: tx.now().0,
        ..row.clone()
    };
    if let Err(invalid) = build_user_patch(&row).and_then(|fields| fields.validate()) {
        return fail(invalid);
    }
    save_request(tx, &realm.key, id, row)?;
    unchecked::record_event(tx, &write_access, "registration.apply", &id.to_string(), Value::Null)?;
    Ok(TxDecision::Commit(Ok(())))
}
