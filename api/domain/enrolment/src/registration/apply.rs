//! Submits a registration request.

use raft_store_core::{Read as _, Stored, Tx, TxDecision};
use serde_json::json;
use woad_identity::access;
use woad_identity::outbox::OutboxError;
use woad_identity::realm::{Admission, Realms};
use woad_identity::registration::{RegistrationRequest, RegistrationRequests, RequestStatus};
use woad_identity::{Caller, Decided, RequestId, UserId, domain};

use super::known::member_at;
use super::mail::{ask_to_confirm, tell_member};
use super::new::{ApplyError, NewRegistration};
use super::rights::is_trusted;
use super::{put, refuse};
use crate::letter::{Fresh, may_cause_mail};

/// Accepts a registration request and emails the owner of the address to confirm it. `person` is the ID that the
/// account will have.
///
/// If the address belongs to a member, the email tells them so and nothing is stored. The response is the same.
///
/// # Errors
/// Inner: see [`ApplyError`]; nothing is written in that case.
pub fn apply(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    new: &NewRegistration,
    id: RequestId,
    person: UserId,
    fresh: &Fresh,
    caller: &Caller,
) -> Decided<Stored<RegistrationRequests>, ApplyError> {
    if realm.row.registration()? == Admission::Off && new.invitation.is_none() {
        return refuse(ApplyError::Closed);
    }
    let trusted = is_trusted(tx, realm, caller)?;
    let labelled = !new.labels.is_empty() && access::can_label_new_user(tx, &realm.key, caller)?;
    let row = match new.record(tx, realm, person, labelled)? {
        Ok(row) => row,
        Err(error) => return refuse(error),
    };
    if !trusted && !may_cause_mail(tx, &realm.key, &row.email, caller.address())? {
        return refuse(ApplyError::TooMany);
    }
    let now = tx.now().0;
    let row =
        RegistrationRequest { status: RequestStatus::New.stored().into(), created_ms: now, changed_ms: now, ..row };
    if let Some(member) = member_at(tx, realm, &row.email)? {
        if let Err(error) = tell_member(tx, realm, &row, &member, fresh.message)? {
            return refuse(unsent(error));
        }
        let key = (realm.key.clone(), id);
        return Ok(TxDecision::Commit(Ok(Stored::uncommitted(key, row))));
    }
    let row = match ask_to_confirm(tx, realm, id, row, fresh)? {
        Ok(row) => row,
        Err(error) => return refuse(unsent(error)),
    };
    let groups: Vec<String> = row.groups()?.iter().map(ToString::to_string).collect();
    let stored = put(tx, &realm.key, id, row)?;
    let changes = json!({ "account": person.to_string(), "groups": groups });
    domain::record(tx, &domain::proven(&realm.key, caller), "registration.apply", &id.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(stored)))
}

const fn unsent(error: OutboxError) -> ApplyError {
    match error {
        // Until the upgrade is finalised, registration requests cannot be stored either.
        OutboxError::NotYet => ApplyError::Closed,
        error => ApplyError::Mail(error),
    }
}
