//! Resends the email about a registration request, optionally to a corrected address.

use raft_store_core::{AbortError, Read as _, StoredRecord, Tx, TxDecision};
use serde_json::json;
use woad_identity::events::outbox::OutboxError;
use woad_identity::lifecycle::registration::{RegistrationRequest, RegistrationRequests, RequestStatus};
use woad_identity::realms::realm::Realms;
use woad_identity::text::trim;
use woad_identity::unchecked::{self, user};
use woad_identity::users::user::InvalidUserError;
use woad_identity::{Caller, ClassifiedError, ErrorClass, RequestId, TxResult};

use super::decide::find_for_decision;
use super::existing_member::find_conflicting_member;
use super::form::build_user_patch;
use super::notifications::{notify_approved, send_confirmation};
use super::{RegistrationNotFoundError, fail, save_request};
use crate::email::LinkRandomness;

/// An error from resending the email about a registration request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ResendError {
    /// The registration request does not exist.
    #[error(transparent)]
    NotFound(#[from] RegistrationNotFoundError),
    /// The applicant has already done what the email asked for, or there was no email.
    #[error("the applicant is not waiting for an email: the registration is {}", .0.name())]
    NothingToSend(RequestStatus),
    /// The email address cannot be corrected, because it is verified or already belongs to an account.
    #[error("the email address can no longer be corrected: change the account's email address instead")]
    EmailNotChangeable,
    /// A user already has the corrected email address.
    #[error("a user already has this email address")]
    EmailTaken,
    /// The corrected email address is invalid.
    #[error(transparent)]
    InvalidEmail(#[from] InvalidUserError),
    /// No email can be queued at the moment.
    #[error(transparent)]
    Outbox(#[from] OutboxError),
}

impl ClassifiedError for ResendError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotFound(error) => error.kind(),
            Self::NothingToSend(_) => (ErrorClass::Conflict, "nothing-to-send"),
            Self::EmailNotChangeable => (ErrorClass::Conflict, "already-decided"),
            Self::EmailTaken => (ErrorClass::AlreadyExists, "email-taken"),
            Self::InvalidEmail(error) => error.kind(),
            Self::Outbox(error) => error.kind(),
        }
    }

    fn field(&self) -> Option<&'static str> {
        if let Self::InvalidEmail(error) = self { error.field() } else { None }
    }
}

/// Resends the link that the applicant is waiting for, with its full lifetime: the confirmation link or, after
/// approval, the link to choose a password. Any earlier confirmation link is revoked. `corrected` is the right address
/// if the first one was wrong.
///
/// # Errors
/// Inner error: see [`ResendError`]; nothing is written in that case.
pub fn resend(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: RequestId,
    corrected: Option<&str>,
    randomness: &LinkRandomness,
    caller: &Caller,
) -> TxResult<StoredRecord<RegistrationRequests>, ResendError> {
    let (stored, write_access) = match find_for_decision(tx, realm, id, caller)? {
        Ok(stored) => stored,
        Err(not_found) => return fail(not_found.into()),
    };
    let sent = match stored.row.status()? {
        RequestStatus::New => resend_confirmation(tx, realm, id, stored.row, corrected, randomness)?,
        _ if corrected.is_some() => Err(ResendError::EmailNotChangeable),
        RequestStatus::Approved => resend_password_link(tx, realm, id, stored.row, randomness, caller)?,
        status => Err(ResendError::NothingToSend(status)),
    };
    let row = match sent {
        Ok(row) => row,
        Err(error) => return fail(error),
    };
    let changes = json!({ "corrected": corrected.is_some() });
    unchecked::record_event(tx, &write_access, "registration.send_again", &id.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(save_request(tx, &realm.key, id, row)?)))
}

fn resend_confirmation(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: RequestId,
    mut row: RegistrationRequest,
    corrected: Option<&str>,
    randomness: &LinkRandomness,
) -> Result<Result<RegistrationRequest, ResendError>, AbortError> {
    if let Some(corrected) = corrected {
        trim(corrected).clone_into(&mut row.email);
        if let Err(invalid) = build_user_patch(&row).and_then(|fields| fields.validate()) {
            return Ok(Err(invalid.into()));
        }
        if find_conflicting_member(tx, realm, &row.email)?.is_some() {
            return Ok(Err(ResendError::EmailTaken));
        }
    }
    Ok(send_confirmation(tx, realm, id, row, randomness)?.map_err(ResendError::from))
}

fn resend_password_link(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: RequestId,
    row: RegistrationRequest,
    randomness: &LinkRandomness,
    caller: &Caller,
) -> Result<Result<RegistrationRequest, ResendError>, AbortError> {
    let account = row.account()?;
    let nothing_to_send = ResendError::NothingToSend(RequestStatus::Approved);
    if user::has_password(tx, &realm.key, account)? {
        return Ok(Err(nothing_to_send));
    }
    // No link works for a suspended user.
    let user = user::get(tx, &realm.key, account)?.filter(|user| user::is_active(&user.row, tx.now()));
    let Some(user) = user else { return Ok(Err(nothing_to_send)) };
    let message = notify_approved(tx, realm, id, &user, randomness, caller)?;
    let sent = message.map(|message| RegistrationRequest { message_id: message.0.to_vec(), ..row });
    Ok(sent.ok_or(ResendError::Outbox(OutboxError::Full)))
}
