//! Confirms a change of email address.

use raft_store_core::{Abort, Stored, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Caller, Right};
use woad_identity::outbox::OutboxError;
use woad_identity::realm::Realms;
use woad_identity::text::{fold, mailbox};
use woad_identity::user::{self, Email, Provenance, UpdateUserError, User, UserPatch, Users};
use woad_identity::{Class, Decided, Refusal, domain, mail_mark};

use super::link::look;
use super::{is_offered, mark};
use crate::letter::{Letter, Mailing, To, send};

/// An error from confirming a change of email address.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ConfirmError {
    /// The link has expired, was already used, or belongs to another user.
    #[error("the link is unknown, already used, expired, or belongs to another user")]
    NoLink,
    /// Another account has the address.
    #[error("another account has this address")]
    Taken,
    /// The user's email addresses cannot be updated for another reason.
    #[error(transparent)]
    Unfit(UpdateUserError),
    /// The old address cannot be notified at the moment.
    #[error("no email can be sent at the moment: try again later")]
    TryLater,
}

impl Refusal for ConfirmError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NoLink => (Class::NotFound, "no-such-link"),
            Self::Taken => (Class::Taken, "email-taken"),
            Self::Unfit(error) => error.kind(),
            Self::TryLater => (Class::Unavailable, "no-mail"),
        }
    }
}

/// Returns a user's email addresses with the primary one replaced by `address`.
fn replaced(person: &User, address: &str) -> Vec<Email> {
    let old = person.primary_email();
    let new = Email {
        value: address.to_owned(),
        kind: old.map(|old| old.kind.clone()).unwrap_or_default(),
        primary: true,
        verified: true,
        ..Email::default()
    };
    let stays = |one: &&Email| Some(*one) != old && fold::email(&one.value) != fold::email(address);
    [new].into_iter().chain(person.emails.iter().filter(stays).cloned()).collect()
}

/// Sets the caller's email address to the one in their link, and notifies the previous address.
///
/// # Errors
/// Inner: see [`ConfirmError`]; nothing is written in that case.
pub fn confirm(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    secret: &str,
    random: [u8; 10],
    caller: &Caller,
) -> Decided<Stored<Users>, ConfirmError> {
    let refuse = |error| Ok(TxDecision::NoWrite(Err(error)));
    let wish = look(tx, &realm.key, secret)?.filter(|wish| caller.person() == Some(wish.person));
    let Some(wish) = wish.filter(|_| is_offered(&realm.row)) else { return refuse(ConfirmError::NoLink) };
    access::may(tx, &realm.key, caller, Right::ActFor(wish.person))?;
    let Some(before) = domain::user::get(tx, &realm.key, wish.person)? else { return refuse(ConfirmError::NoLink) };
    let patch = UserPatch { emails: Some(replaced(&before.row, &wish.address)), ..UserPatch::default() };
    // The user has verified the address. This is the only way in which they can change it.
    let (by, entrusted) = (Provenance::Themselves, domain::entrusted(caller));
    let changed = match user::update(tx, realm, wish.person, &patch, None, by, &entrusted)?.into_inner() {
        Ok(changed) => changed,
        Err(UpdateUserError::EmailTaken) => return refuse(ConfirmError::Taken),
        Err(error) => return refuse(ConfirmError::Unfit(error)),
    };
    mail_mark::clear(tx, &realm.key, &mark(wish.person))?;
    if tell_old(tx, realm, &before, &wish.address, random)? == Err(OutboxError::Full) {
        return refuse(ConfirmError::TryLater);
    }
    Ok(TxDecision::Commit(Ok(changed)))
}

/// Notifies a user at their previous address. The email omits the new address, because others may read the old mailbox
/// by now.
fn tell_old(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    before: &Stored<Users>,
    new: &str,
    random: [u8; 10],
) -> Result<Result<(), OutboxError>, Abort> {
    let old = To::person(&before.row).filter(|old| !mailbox::is_same(&old.address, new));
    let Some(to) = old else { return Ok(Ok(())) };
    let help = Some(&realm.row.support_mail).filter(|help| !help.is_empty());
    let mailing = Mailing {
        letter: Letter::AddressChanged,
        to: &to,
        values: json!({ "user": before.row.user_name, "help": help }),
        topic: "",
        valid_until: None,
    };
    Ok(send(tx, realm, &mailing, random)?.map(drop))
}
