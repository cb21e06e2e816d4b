//! Requests a change of email address.

use raft_store_core::{AbortError, PermissionDenial, Read as _, StoredRecord, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Caller, Permission};
use woad_identity::events::outbox::OutboxError;
use woad_identity::lifecycle::email_cursor;
use woad_identity::realms::realm::Realms;
use woad_identity::text::{mailbox, trim};
use woad_identity::users::user::is_email;
use woad_identity::{ClassifiedError, ErrorClass, TxResult, unchecked};

use super::link::{LINK_LIFETIME, PendingEmailChange};
use super::{cursor_name, is_available_to};
use crate::email::{self, EmailKind, EmailRecipient, EmailRequest, send, try_acquire_email_quota};

/// An error from requesting a change of email address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RequestEmailChangeError {
    /// The realm does not let users change their address or sends no email, or an identity source manages the address.
    #[error("users of this realm cannot change their own email address")]
    NotAllowed,
    /// The text is not an email address.
    #[error("the email address is not valid")]
    InvalidEmail,
    /// The user already has this address, and it is verified.
    #[error("the user already has this email address")]
    Unchanged,
    /// The user has made too many requests, or too many emails were sent to this address.
    #[error("too many emails were requested: try again in an hour")]
    RateLimited,
    /// No email can be sent at the moment.
    #[error("no email can be sent at the moment: try again later")]
    EmailUnavailable,
}

impl ClassifiedError for RequestEmailChangeError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::NotAllowed => (ErrorClass::Conflict, "address-fixed"),
            Self::InvalidEmail => (ErrorClass::Invalid, "invalid-address"),
            Self::Unchanged => (ErrorClass::Unprocessable, "same-address"),
            Self::RateLimited => (ErrorClass::Unavailable, "too-many-mails"),
            Self::EmailUnavailable => (ErrorClass::Unavailable, "no-mail"),
        }
    }
}

/// Emails a confirmation link to the caller's new address. Earlier links are revoked. The result does not depend on
/// whether another user has the address.
///
/// # Errors
/// Inner error: see [`RequestEmailChangeError`]; nothing is written in that case.
pub fn request_change(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    address: &str,
    random: [u8; 10],
    caller: &Caller,
) -> TxResult<(), RequestEmailChangeError> {
    let reject = |error| Ok(TxDecision::NoWrite(Err(error)));
    let user_id =
        caller.user_id().ok_or_else(|| AbortError::denied(PermissionDenial::MissingPermission("a user session")))?;
    access::authorize(tx, &realm.key, caller, Permission::ManageSessions(user_id))?;
    let Some(stored) =
        unchecked::user::get(tx, &realm.key, user_id)?.filter(|user| is_available_to(&realm.row, &user.row))
    else {
        return reject(RequestEmailChangeError::NotAllowed);
    };
    let address = trim(address);
    if !is_email(address) {
        return reject(RequestEmailChangeError::InvalidEmail);
    }
    let is_same = |current: &str| mailbox::is_same(current, address);
    if stored.row.primary_email().is_some_and(|current| current.verified && is_same(&current.value)) {
        return reject(RequestEmailChangeError::Unchanged);
    }
    // Rate-limit by user as well, so that no user can email a hundred strangers in Woad's name.
    for limit_key in [user_id.to_string().as_str(), address] {
        if !try_acquire_email_quota(tx, &realm.key, limit_key, caller.ip())? {
            return reject(RequestEmailChangeError::RateLimited);
        }
    }
    let revision = tx.revision();
    let secret = PendingEmailChange { user_id, new_email: address.to_owned() }.sign(tx, &realm.key, revision)?;
    email_cursor::set(tx, &realm.key, &cursor_name(user_id), revision.0, Some(LINK_LIFETIME))?;
    let language = EmailRecipient::from_user(&stored.row).map_or_default(|recipient| recipient.language);
    let email_request = EmailRequest {
        kind: EmailKind::EmailConfirm,
        // Omit the name, because the address may be mistyped and belong to a third party.
        recipient: &EmailRecipient { email: address.to_owned(), name: String::new(), language },
        values: json!({
            "link": email::absolute_url(&realm.row, &format!("/account/email/{secret}")),
            "hours": LINK_LIFETIME.as_secs() / 3600,
        }),
        topic: &cursor_name(user_id),
        valid_until: Some(tx.now().plus_ms(u64::try_from(LINK_LIFETIME.as_millis()).unwrap_or(u64::MAX))),
    };
    match send(tx, realm, &email_request, random)? {
        Ok(_) => Ok(TxDecision::Commit(Ok(()))),
        Err(OutboxError::InvalidEmailAddress) => reject(RequestEmailChangeError::InvalidEmail),
        Err(_) => reject(RequestEmailChangeError::EmailUnavailable),
    }
}
