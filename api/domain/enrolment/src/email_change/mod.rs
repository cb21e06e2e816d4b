//! Self-service change of a user's email address.
//!
//! A signed-in user enters the new address and receives a link there. When they open it, again signed in, and confirm,
//! the address takes effect and the old address is notified. Both steps are needed: the link proves ownership of the
//! address, and the session proves that it was not mistyped. Otherwise the recipient of the email could have a password
//! reset link sent to it.
//!
//! Until then the new address is not stored; it travels in the link. Only the reader of that mailbox learns whether
//! another user has the address.

mod confirm;
mod link;
mod request;

#[cfg(test)]
mod tests;

pub use confirm::{ConfirmEmailChangeError, confirm};
pub use link::{LINK_LIFETIME, PendingEmailChange, validate_link};
pub use request::{RequestEmailChangeError, request_change};

use woad_identity::UserId;
use woad_identity::realms::realm::{EditableField, Realm};
use woad_identity::users::user::User;

use crate::email::is_email_enabled;

/// Returns whether users of this realm can change their email address: the realm allows it and sends email.
#[must_use]
pub fn is_available(realm: &Realm) -> bool {
    is_email_enabled(realm) && realm.editable_fields().contains(&EditableField::Email)
}

/// Returns whether a user can change their email address: the realm allows it, and no identity source manages it.
#[must_use]
pub fn is_available_to(realm: &Realm, user: &User) -> bool {
    is_available(realm)
        && user.managed.as_ref().is_none_or(|managed| managed.fields.iter().all(|field| field != "emails"))
}

/// Returns the name of the cursor that records which of a user's links is valid: the newest, until it is used.
fn cursor_name(user_id: UserId) -> String {
    format!("new address of {user_id}")
}
