//! Sending the mail about an application once more, also to a corrected address.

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

/// Why no mail was sent.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SendAgainError {
    /// There is no such application.
    #[error(transparent)]
    NoSuchRequest(#[from] NoSuchRequest),
    /// The applicant has done what the mail asked for, or there was none.
    #[error("the applicant waits for no mail: the registration is {}", .0.name())]
    NothingToSend(RequestStatus),
    /// The address is proved, or is that of an account.
    #[error("the address can't be corrected any more: change that of the account instead")]
    TooLate,
    /// A member has the corrected address.
    #[error("a member has this e-mail address already")]
    EmailTaken,
    /// The corrected address is none.
    #[error(transparent)]
    Invalid(#[from] InvalidUser),
    /// No mail can be written now.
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

/// Sends the applicant the link for which they wait, with its full time: the one that confirms the application or, once it is approved,
/// the one by which they choose a password. An earlier link that confirms ends. `corrected`: the right address, if the first was wrong.
///
/// # Errors
/// Inner: see [`SendAgainError`]; nothing is written then.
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
    // No link works for somebody who is suspended.
    let person = user::get(tx, &realm.key, account)?.filter(|person| user::is_active(&person.row, tx.now()));
    let Some(person) = person else { return Ok(Err(nothing)) };
    let message = tell_approved(tx, realm, id, &person, fresh, caller)?;
    let sent = message.map(|message| RegistrationRequest { message: message.0.to_vec(), ..row });
    Ok(sent.ok_or(SendAgainError::Mail(OutboxError::Full)))
}
