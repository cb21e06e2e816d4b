//! Confirms a change of email address.

use raft_store_core::{AbortError, StoredRecord, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Caller, Permission};
use woad_identity::events::outbox::OutboxError;
use woad_identity::lifecycle::email_cursor;
use woad_identity::realms::realm::Realms;
use woad_identity::text::{fold, mailbox};
use woad_identity::users::user::{self, Email, Provenance, UpdateUserError, User, UserPatch, Users};
use woad_identity::{ClassifiedError, ErrorClass, TxResult, unchecked};

use super::link::validate_link;
use super::{cursor_name, is_available};
use crate::email::{EmailKind, EmailRecipient, EmailRequest, send};

/// An error from confirming a change of email address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ConfirmEmailChangeError {
    /// The link has expired, was already used, or belongs to another user.
    #[error("the link is unknown, already used, expired, or belongs to another user")]
    InvalidLink,
    /// Another account has the address.
    #[error("another account has this email address")]
    EmailTaken,
    /// The user's email addresses cannot be updated for another reason.
    #[error(transparent)]
    Update(UpdateUserError),
    /// The old address cannot be notified at the moment.
    #[error("no email can be sent at the moment: try again later")]
    EmailUnavailable,
}

impl ClassifiedError for ConfirmEmailChangeError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::InvalidLink => (ErrorClass::NotFound, "no-such-link"),
            Self::EmailTaken => (ErrorClass::AlreadyExists, "email-taken"),
            Self::Update(error) => error.kind(),
            Self::EmailUnavailable => (ErrorClass::Unavailable, "no-mail"),
        }
    }
}

/// Returns a user's email addresses with the primary one replaced by `address`.
fn replace_primary(user: &User, address: &str) -> Vec<Email> {
    let old = user.primary_email();
    let new = Email {
        value: address.to_owned(),
        kind: old.map_or_default(|old| old.kind.clone()),
        primary: true,
        verified: true,
        ..Email::default()
    };
    let is_kept = |email: &&Email| Some(*email) != old && fold::email(&email.value) != fold::email(address);
    [new].into_iter().chain(user.emails.iter().filter(is_kept).cloned()).collect()
}

/// Sets the caller's email address to the one in their link, and notifies the previous address.
///
/// # Errors
/// Inner error: see [`ConfirmEmailChangeError`]; nothing is written in that case.
pub fn confirm(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    secret: &str,
    random: [u8; 10],
    caller: &Caller,
) -> TxResult<StoredRecord<Users>, ConfirmEmailChangeError> {
    let reject = |error| Ok(TxDecision::NoWrite(Err(error)));
    let change = validate_link(tx, &realm.key, secret)?.filter(|change| caller.user_id() == Some(change.user_id));
    let Some(change) = change.filter(|_| is_available(&realm.row)) else {
        return reject(ConfirmEmailChangeError::InvalidLink);
    };
    access::authorize(tx, &realm.key, caller, Permission::ManageSessions(change.user_id))?;
    let Some(before) = unchecked::user::get(tx, &realm.key, change.user_id)? else {
        return reject(ConfirmEmailChangeError::InvalidLink);
    };
    let patch = UserPatch { emails: Some(replace_primary(&before.row, &change.new_email)), ..UserPatch::default() };
    // The user has verified the address. This is the only way in which they can change it.
    let provenance = Provenance::SelfService;
    let privileged_caller = unchecked::elevated_caller(caller);
    let changed =
        match user::update(tx, realm, change.user_id, &patch, None, provenance, &privileged_caller)?.into_inner() {
            Ok(changed) => changed,
            Err(UpdateUserError::EmailTaken) => return reject(ConfirmEmailChangeError::EmailTaken),
            Err(error) => return reject(ConfirmEmailChangeError::Update(error)),
        };
    email_cursor::clear(tx, &realm.key, &cursor_name(change.user_id))?;
    if notify_old_address(tx, realm, &before, &change.new_email, random)? == Err(OutboxError::Full) {
        return reject(ConfirmEmailChangeError::EmailUnavailable);
    }
    Ok(TxDecision::Commit(Ok(changed)))
}

/// Notifies a user at their previous address. The email omits the new address, because others may read the old mailbox
/// by now.
fn notify_old_address(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    before: &StoredRecord<Users>,
    new: &str,
    random: [u8; 10],
) -> Result<Result<(), OutboxError>, AbortError> {
    let old = EmailRecipient::from_user(&before.row).filter(|old| !mailbox::is_same(&old.email, new));
    let Some(recipient) = old else { return Ok(Ok(())) };
    let help = Some(&realm.row.support_mail).filter(|help| !help.is_empty());
    let email_request = EmailRequest {
        kind: EmailKind::EmailChanged,
        recipient: &recipient,
        values: json!({ "user": before.row.user_name, "help": help }),
        topic: "",
        valid_until: None,
    };
    Ok(send(tx, realm, &email_request, random)?.map(drop))
}
