//! Requests a change of email address.

use raft_store_core::{Abort, Denied, Read as _, Stored, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Caller, Right};
use woad_identity::outbox::OutboxError;
use woad_identity::realm::Realms;
use woad_identity::text::{mailbox, trimmed};
use woad_identity::user::is_email;
use woad_identity::{Class, Decided, Refusal, domain, mail_mark};

use super::link::{LIFE, Wish};
use super::{is_offered, mark};
use crate::letter::{self, Letter, Mailing, To, may_cause_mail, send};

/// An error from requesting a change of email address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AskError {
    /// The realm does not let users change their address, or sends no email.
    #[error("users of this realm cannot change their own email address")]
    Closed,
    /// The text is not an email address.
    #[error("this is not an email address")]
    Invalid,
    /// The user already has this address, and it is verified.
    #[error("the user already has this email address")]
    Same,
    /// The user has made too many requests, or too many emails were sent to this address.
    #[error("too many emails were requested: try again in an hour")]
    TooMany,
    /// No email can be sent at the moment.
    #[error("no email can be sent at the moment: try again later")]
    TryLater,
}

impl Refusal for AskError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::Closed => (Class::Conflict, "address-fixed"),
            Self::Invalid => (Class::Invalid, "invalid-address"),
            Self::Same => (Class::Unfit, "same-address"),
            Self::TooMany => (Class::Unavailable, "too-many-mails"),
            Self::TryLater => (Class::Unavailable, "no-mail"),
        }
    }
}

/// Emails a confirmation link to the caller's new address. Earlier links are revoked. The result does not depend on
/// whether another user has the address.
///
/// # Errors
/// Inner: see [`AskError`]; nothing is written in that case.
pub fn ask(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    address: &str,
    random: [u8; 10],
    caller: &Caller,
) -> Decided<(), AskError> {
    let refuse = |error| Ok(TxDecision::NoWrite(Err(error)));
    let person = caller.person().ok_or_else(|| Abort::denied(Denied::Needs("a user session")))?;
    access::may(tx, &realm.key, caller, Right::ActFor(person))?;
    let Some(stored) = domain::user::get(tx, &realm.key, person)?.filter(|_| is_offered(&realm.row)) else {
        return refuse(AskError::Closed);
    };
    let address = trimmed(address);
    if !is_email(address) {
        return refuse(AskError::Invalid);
    }
    let same = |now: &str| mailbox::is_same(now, address);
    if stored.row.primary_email().is_some_and(|now| now.verified && same(&now.value)) {
        return refuse(AskError::Same);
    }
    // Rate-limit by user as well, so that no user can email a hundred strangers in Woad's name.
    for of in [person.to_string().as_str(), address] {
        if !may_cause_mail(tx, &realm.key, of, caller.address())? {
            return refuse(AskError::TooMany);
        }
    }
    let born = tx.revision();
    let secret = Wish { person, address: address.to_owned() }.seal(tx, &realm.key, born)?;
    mail_mark::set(tx, &realm.key, &mark(person), born.0, Some(LIFE))?;
    let language = To::person(&stored.row).map(|to| to.language).unwrap_or_default();
    let mailing = Mailing {
        letter: Letter::AddressConfirm,
        // Omit the name, because the address may be mistyped and belong to a third party.
        to: &To { address: address.to_owned(), name: String::new(), language },
        values: json!({
            "link": letter::address(&realm.row, &format!("/account/email/{secret}")),
            "hours": LIFE.as_secs() / 3600,
        }),
        topic: &mark(person),
        valid_until: Some(tx.now().plus_ms(u64::try_from(LIFE.as_millis()).unwrap_or(u64::MAX))),
    };
    match send(tx, realm, &mailing, random)? {
        Ok(_) => Ok(TxDecision::Commit(Ok(()))),
        Err(OutboxError::Address) => refuse(AskError::Invalid),
        Err(_) => refuse(AskError::TryLater),
    }
}
