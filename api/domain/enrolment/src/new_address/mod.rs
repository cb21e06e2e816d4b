//! People change their e-mail address.
//!
//! They say the new one while they are signed in, and get a link there. Once they open it, signed in again, and agree, the address
//! counts, and the old one is told. Both are needed: the link shows whose the address is, and the session that it was not mistyped.
//! Whoever would get the mail otherwise could have a new password sent to it.
//!
//! Until then nothing is stored of the new address: it travels in the link. Whether somebody else has it is told only to who reads
//! its mails.

mod ask;
mod confirm;
mod link;

#[cfg(test)]
mod tests;

pub use ask::{AskError, ask};
pub use confirm::{ConfirmError, confirm};
pub use link::{LIFE, Wish, look};

use woad_identity::UserId;
use woad_identity::realm::{EditableField, Realm};

use crate::forgotten_password;

/// Whether people of this realm can change their address: it lets them, and sends mails.
#[must_use]
pub fn is_offered(realm: &Realm) -> bool {
    forgotten_password::is_offered(realm) && realm.editable_fields().has(&EditableField::Email)
}

/// The bookmark that says which of a person's links counts: the newest, until it is used.
fn mark(person: UserId) -> String {
    format!("new address of {person}")
}
