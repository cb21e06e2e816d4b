//! Links with which users choose their password, emailed to them by an administrator of their account.

use raft_store_core::{Stored, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Right};
use woad_identity::domain::user;
use woad_identity::link::{self, CreateLinkError, LinkKind};
use woad_identity::outbox::OutboxError;
use woad_identity::realm::Realms;
use woad_identity::{Caller, Class, Decided, Refusal, UserId};

use crate::forgotten_password::is_offered;
use crate::letter::{Fresh, Letter, Mailing, To, address, send};

/// An error from emailing a password link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum MailLinkError {
    /// The user does not exist, or no link would work for them.
    #[error(transparent)]
    Link(#[from] CreateLinkError),
    /// The user has no email address.
    #[error("the user has no email address")]
    NoAddress,
    /// The realm sends no email to its users.
    #[error("the realm has no email language, so it sends no email to its users")]
    NoMails,
    /// No email can be queued at the moment.
    #[error(transparent)]
    Mail(#[from] OutboxError),
}

impl Refusal for MailLinkError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::Link(error) => error.kind(),
            Self::NoAddress => (Class::Conflict, "no-address"),
            Self::NoMails => (Class::Conflict, "no-mails"),
            Self::Mail(error) => error.kind(),
        }
    }
}

/// Emails a user a link with which they choose a password, and returns the address that it was sent to. The link is
/// valid for an hour, or for a week if it is for the first password.
///
/// # Errors
/// Inner: see [`MailLinkError`]; nothing is written in that case.
pub fn mail(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    id: UserId,
    fresh: &Fresh,
    caller: &Caller,
) -> Decided<String, MailLinkError> {
    access::may(tx, &realm.key, caller, Right::ChangePerson(id))?;
    let refuse = |error| Ok(TxDecision::NoWrite(Err(error)));
    if !is_offered(&realm.row) {
        return refuse(MailLinkError::NoMails);
    }
    let Some(person) = user::get(tx, &realm.key, id)? else { return refuse(CreateLinkError::NoSuchUser.into()) };
    let Some(to) = To::person(&person.row) else { return refuse(MailLinkError::NoAddress) };
    let is_first = !user::has_password(tx, &realm.key, id)?;
    let kind = if is_first { LinkKind::NewAccount } else { LinkKind::ForgottenPassword };
    let life = kind.longest();
    let made = match link::create(tx, &realm.key, id, kind, (fresh.token.hash(), life), caller)?.into_inner() {
        Ok(made) => made,
        Err(error) => return refuse(error.into()),
    };
    let (name, url) = (&person.row.user_name, address(&realm.row, &format!("/link/{}", fresh.token.reveal())));
    let (letter, values) = if is_first {
        (Letter::AccountCreated, json!({ "user": name, "link": url, "days": life.as_secs() / 86_400 }))
    } else {
        (Letter::ForgottenPassword, json!({ "user": name, "link": url, "minutes": life.as_secs() / 60 }))
    };
    let topic = format!("forgotten-password/{id}");
    let mailing = Mailing { letter, to: &to, values, topic: &topic, valid_until: Some(made.expires) };
    match send(tx, realm, &mailing, fresh.message)? {
        Ok(_) => Ok(TxDecision::Commit(Ok(to.address))),
        Err(error) => refuse(error.into()),
    }
}
