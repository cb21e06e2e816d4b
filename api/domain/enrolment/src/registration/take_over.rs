//! Imports a registration request that is awaiting a decision at another server.

use raft_store_core::{Read as _, Stored, Tx, TxDecision};
use serde_json::Value;
use woad_identity::access::{self, Right};
use woad_identity::realm::Realms;
use woad_identity::registration::{RegistrationRequest, RequestStatus};
use woad_identity::text::{lines, one_line};
use woad_identity::user::InvalidUser;
use woad_identity::{Caller, Decided, RequestId, domain};

use super::new::{MAX_NOTES, fields};
use super::{put, refuse};

/// Stores the request as confirmed. `row` holds the applicant's input, the ID of their future account, and the time of
/// submission. No email is sent.
///
/// # Errors
/// Inner: the request's data is not valid for an account; nothing is written in that case.
pub fn take_over(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    (id, row): (RequestId, &RegistrationRequest),
    caller: &Caller,
) -> Decided<(), InvalidUser> {
    let allowed = access::may(tx, &realm.key, caller, Right::Operate)?;
    let row = RegistrationRequest {
        notes: lines(&row.notes, MAX_NOTES).unwrap_or_else(|_| one_line(&row.notes, MAX_NOTES)),
        status: RequestStatus::Confirmed.stored().into(),
        proved: true,
        created_ms: row.created_ms.min(tx.now().0),
        changed_ms: tx.now().0,
        ..row.clone()
    };
    if let Err(invalid) = fields(&row).and_then(|fields| fields.check()) {
        return refuse(invalid);
    }
    put(tx, &realm.key, id, row)?;
    domain::record(tx, &allowed, "registration.apply", &id.to_string(), Value::Null)?;
    Ok(TxDecision::Commit(Ok(())))
}
