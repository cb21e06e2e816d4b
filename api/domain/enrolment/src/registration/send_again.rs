//! Resends the email about a registration request, optionally to a corrected address.

use raft_store_core::{Abort, Read as _, Stored, Tx, TxDecision};
use serde_json::json;
use woad_identity::domain::{self, user};
use woad_identity::outbox::OutboxError;
use woad_identity::realm::Realms;
use woad_identity::registration::{RegistrationRequest, RegistrationRequests, RequestStatus};
use woad_identity::text::trimmed;
use woad_identity::user::InvalidUser;
use woad_identity::{Caller, Class, Decided, Refusal, RequestId};

use super::decide::find;
use super::known::member_at;
use super::mail::{ask_to_confirm, tell_approved};
use super::new::fields;
use super::{NoSuchRequest, put, refuse};
use crate::letter::Fresh;

/// An error from resending the email about a registration request.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SendAgainError {
    /// The registration request does not exist.
    #[error(transparent)]
    NoSuchRequest(#[from] NoSuchRequest),
    /// The applicant has already done what the email asked for, or there was no email.
    #[error("the applicant is not waiting for an email: the registration is {}", .0.name())]
    NothingToSend(RequestStatus),
    /// The address cannot be corrected, because it is verified or already belongs to an account.
    #[error("the address can no longer be corrected: change the account's address instead")]
    TooLate,
    /// A member already has the corrected address.
    #[error("a member already has this email address")]
    EmailTaken,
    /// The corrected address is invalid.
    #[error(transparent)]
    Invalid(#[from] InvalidUser),
    /// No email can be queued at the moment.
    #[error(transparent)]
    Mail(#[from] OutboxError),
}

impl Refusal for SendAgainError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NoSuchRequest(error) => error.kind(),
            Self::NothingToSend(_) => (Class::Conflict, "nothing-to-send"),
            Self::TooLate => (Class::Conflict, "already-decided"),
            Self::EmailTaken => (Class::Taken, "email-taken"),
            Self::Invalid(error) => error.kind(),
            Self::Mail(error) => error.kind(),
        }
    }

    fn field(&self) -> Option<&'static str> {
        if let Self::Invalid(error) = self { error.field() } else { None }
    }
}

/// Resends the link that the applicant is waiting for, with its full lifetime: the confirmation link or, after
/// approval, the link to choose a password. Any earlier confirmation link is revoked. `corrected` is the right address
/// if the first one was wrong.
///
/// # Errors
/// Inner: see [`SendAgainError`]; nothing is written in that case.
pub fn send_again(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    id: RequestId,
    corrected: Option<&str>,
    fresh: &Fresh,
    caller: &Caller,
) -> Decided<Stored<RegistrationRequests>, SendAgainError> {
    let (found, allowed) = match find(tx, realm, id, caller)? {
        Ok(found) => found,
        Err(none) => return refuse(none.into()),
    };
    let sent = match found.row.status()? {
        RequestStatus::New => confirmation(tx, realm, id, found.row, corrected, fresh)?,
        _ if corrected.is_some() => Err(SendAgainError::TooLate),
        RequestStatus::Approved => password(tx, realm, id, found.row, fresh, caller)?,
        status => Err(SendAgainError::NothingToSend(status)),
    };
    let row = match sent {
        Ok(row) => row,
        Err(error) => return refuse(error),
    };
    let changes = json!({ "corrected": corrected.is_some() });
    domain::record(tx, &allowed, "registration.send_again", &id.to_string(), changes)?;
    Ok(TxDecision::Commit(Ok(put(tx, &realm.key, id, row)?)))
}

fn confirmation(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    id: RequestId,
    mut row: RegistrationRequest,
    corrected: Option<&str>,
    fresh: &Fresh,
) -> Result<Result<RegistrationRequest, SendAgainError>, Abort> {
    if let Some(corrected) = corrected {
        trimmed(corrected).clone_into(&mut row.email);
        if let Err(invalid) = fields(&row).and_then(|fields| fields.check()) {
            return Ok(Err(invalid.into()));
        }
        if member_at(tx, realm, &row.email)?.is_some() {
            return Ok(Err(SendAgainError::EmailTaken));
        }
    }
    Ok(ask_to_confirm(tx, realm, id, row, fresh)?.map_err(SendAgainError::from))
}

fn password(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    id: RequestId,
    row: RegistrationRequest,
    fresh: &Fresh,
    caller: &Caller,
) -> Result<Result<RegistrationRequest, SendAgainError>, Abort> {
    let account = row.account()?;
    let nothing = SendAgainError::NothingToSend(RequestStatus::Approved);
    if user::has_password(tx, &realm.key, account)? {
        return Ok(Err(nothing));
    }
    // No link works for a suspended user.
    let person = user::get(tx, &realm.key, account)?.filter(|person| user::is_active(&person.row, tx.now()));
    let Some(person) = person else { return Ok(Err(nothing)) };
    let message = tell_approved(tx, realm, id, &person, fresh, caller)?;
    let sent = message.map(|message| RegistrationRequest { message: message.0.to_vec(), ..row });
    Ok(sent.ok_or(SendAgainError::Mail(OutboxError::Full)))
}
