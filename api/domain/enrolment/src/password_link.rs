//! Links with which users choose their password, emailed to them by an administrator of their account.

use raft_store_core::{DAY_SECS, StoredRecord, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Permission};
use woad_identity::authentication::password_reset_link::{self, CreateLinkError, LinkKind};
use woad_identity::events::outbox::OutboxError;
use woad_identity::realms::realm::Realms;
use woad_identity::unchecked::user;
use woad_identity::{Caller, ClassifiedError, ErrorClass, TxResult, UserId};

use crate::email::{EmailKind, EmailRecipient, EmailRequest, LinkRandomness, absolute_url, is_email_enabled, send};

/// An error from emailing a password link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SendPasswordLinkError {
    /// The user does not exist, or no link would work for them.
    #[error(transparent)]
    Link(#[from] CreateLinkError),
    /// The user has no email address.
    #[error("the user has no email address")]
    NoEmailAddress,
    /// The realm sends no email to its users.
    #[error("the realm has no email language, so it sends no email to its users")]
    EmailDisabled,
    /// No email can be queued at the moment.
    #[error(transparent)]
    Outbox(#[from] OutboxError),
}

impl ClassifiedError for SendPasswordLinkError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::Link(error) => error.kind(),
            Self::NoEmailAddress => (ErrorClass::Conflict, "no-address"),
            Self::EmailDisabled => (ErrorClass::Conflict, "no-mails"),
            Self::Outbox(error) => error.kind(),
        }
    }
}

/// Emails a user a link with which they choose a password, and returns the address that it was sent to. The link is
/// valid for an hour, or for a week if it is for the first password.
///
/// # Errors
/// Inner error: see [`SendPasswordLinkError`]; nothing is written in that case.
pub fn send_link(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: UserId,
    randomness: &LinkRandomness,
    caller: &Caller,
) -> TxResult<String, SendPasswordLinkError> {
    access::authorize(tx, &realm.key, caller, Permission::UpdateUser(id))?;
    let reject = |error| Ok(TxDecision::NoWrite(Err(error)));
    if !is_email_enabled(&realm.row) {
        return reject(SendPasswordLinkError::EmailDisabled);
    }
    let Some(user) = user::get(tx, &realm.key, id)? else { return reject(CreateLinkError::UserNotFound.into()) };
    let Some(recipient) = EmailRecipient::from_user(&user.row) else {
        return reject(SendPasswordLinkError::NoEmailAddress);
    };
    let is_first = !user::has_password(tx, &realm.key, id)?;
    let kind = if is_first { LinkKind::NewAccount } else { LinkKind::ForgottenPassword };
    let lifetime = kind.max_lifetime();
    let created =
        match password_reset_link::create(tx, &realm.key, id, kind, randomness.token.hash(), lifetime, caller)?
            .into_inner()
        {
            Ok(created) => created,
            Err(error) => return reject(error.into()),
        };
    let name = &user.row.user_name;
    let url = absolute_url(&realm.row, &format!("/link/{}", randomness.token.reveal()));
    let (email_kind, values) = if is_first {
        (EmailKind::AccountCreated, json!({ "user": name, "link": url, "days": lifetime.as_secs() / DAY_SECS }))
    } else {
        (EmailKind::ForgottenPassword, json!({ "user": name, "link": url, "minutes": lifetime.as_secs() / 60 }))
    };
    let topic = format!("forgotten-password/{id}");
    let email_request = EmailRequest {
        kind: email_kind,
        recipient: &recipient,
        values,
        topic: &topic,
        valid_until: Some(created.expires_at),
    };
    match send(tx, realm, &email_request, randomness.message_id_bytes)? {
        Ok(_) => Ok(TxDecision::Commit(Ok(recipient.email))),
        Err(error) => reject(error.into()),
    }
}
