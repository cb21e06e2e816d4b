//! The emails about a registration request.

use std::time::Duration;

use raft_store_core::{Abort, Read as _, Stored, Tx};
use serde_json::json;
use woad_identity::ids::MessageId;
use woad_identity::link::{self, LinkKind};
use woad_identity::outbox::OutboxError;
use woad_identity::realm::Realms;
use woad_identity::registration::RegistrationRequest;
use woad_identity::text::fold;
use woad_identity::user::Users;
use woad_identity::{Caller, RequestId, domain};

use super::after;
use crate::letter::{Fresh, Letter, Mailing, To, address, send};

/// The lifetime of a link that confirms a request or sets the first password: long enough to cover holidays and a mail
/// server outage of several days.
pub const LINK_LIFE: Duration = LinkKind::NewAccount.longest();
const DAYS: u64 = LINK_LIFE.as_secs() / 86_400;

fn to(row: &RegistrationRequest) -> To {
    To { address: row.email.clone(), name: row.full_name(), language: row.language.clone() }
}

/// Asks the owner of the address to confirm the request. Any earlier link is revoked.
pub(super) fn ask_to_confirm(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    id: RequestId,
    mut row: RegistrationRequest,
    fresh: &Fresh,
) -> Result<Result<RegistrationRequest, OutboxError>, Abort> {
    let ends = after(tx.now(), LINK_LIFE);
    let link = address(&realm.row, &format!("/register/confirm/{}", fresh.token.reveal()));
    let mailing = Mailing {
        letter: Letter::RegistrationConfirm,
        // Include nothing that the anonymous applicant typed, because the address may belong to a third party.
        to: &To { name: String::new(), ..to(&row) },
        values: json!({ "link": link, "days": DAYS }),
        topic: &format!("registration/{id}"),
        valid_until: Some(ends),
    };
    let message = match send(tx, realm, &mailing, fresh.message)? {
        Ok(message) => message,
        Err(error) => return Ok(Err(error)),
    };
    row.link = fresh.token.hash().as_bytes().to_vec();
    row.message = message.0.to_vec();
    row.ends_ms = ends.0;
    Ok(Ok(row))
}

/// Asks an applicant whether an existing account is theirs. Any earlier link is revoked.
pub(super) fn ask_to_merge(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    id: RequestId,
    mut row: RegistrationRequest,
    fresh: &Fresh,
) -> Result<Result<RegistrationRequest, OutboxError>, Abort> {
    let link = address(&realm.row, &format!("/register/confirm/{}", fresh.token.reveal()));
    let mailing = Mailing {
        letter: Letter::RegistrationSimilar,
        to: &to(&row),
        values: json!({ "link": link }),
        topic: &format!("registration/{id}"),
        valid_until: None,
    };
    let message = match send(tx, realm, &mailing, fresh.message)? {
        Ok(message) => message,
        Err(error) => return Ok(Err(error)),
    };
    row.link = fresh.token.hash().as_bytes().to_vec();
    row.message = message.0.to_vec();
    Ok(Ok(row))
}

/// Tells a member who already has an account that they do not need a second one.
pub(super) fn tell_member(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    row: &RegistrationRequest,
    member: &Stored<Users>,
    random: [u8; 10],
) -> Result<Result<MessageId, OutboxError>, Abort> {
    let help = Some(&realm.row.support_mail).filter(|help| !help.is_empty());
    let link = address(&realm.row, "/login");
    // The typed address only resembles the stored one, and may be another mailbox. If no stored address matches, it
    // matched the user name.
    let stored = member.row.emails.iter().find(|email| fold::email(&email.value) == fold::email(&row.email));
    let recipient = stored.map_or(&member.row.user_name, |email| &email.value).clone();
    let mailing = Mailing {
        letter: Letter::RegistrationKnown,
        // Omit the name: the applicant chose theirs freely, and the member's must not be disclosed.
        to: &To { address: recipient, name: String::new(), ..to(row) },
        values: json!({ "user": member.row.user_name, "link": link, "help": help }),
        topic: &format!("registration-known/{}", member.key.1),
        valid_until: None,
    };
    send(tx, realm, &mailing, random)
}

/// Sends the owner of a new account the link with which they choose their password. It goes to the account's address,
/// because the address in the request may have been corrected since. Returns `None` if no email can be queued; the
/// approval still stands.
pub(super) fn tell_approved(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    id: RequestId,
    person: &Stored<Users>,
    fresh: &Fresh,
    caller: &Caller,
) -> Result<Option<MessageId>, Abort> {
    let Some(recipient) = To::person(&person.row) else { return Ok(None) };
    if !link_to_password(tx, realm, person, fresh, caller)? {
        return Ok(None);
    }
    let link = address(&realm.row, &format!("/link/{}", fresh.token.reveal()));
    let mailing = Mailing {
        letter: Letter::RegistrationApproved,
        to: &recipient,
        values: json!({ "user": person.row.user_name, "link": link, "days": DAYS }),
        topic: &format!("registration/{id}"),
        valid_until: Some(after(tx.now(), LINK_LIFE)),
    };
    Ok(send(tx, realm, &mailing, fresh.message)?.ok())
}

/// Notifies a user whose account was created on confirmation. Their confirmation link already leads to the password
/// page.
pub(super) fn tell_admitted(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    id: RequestId,
    (row, person): (&RegistrationRequest, &Stored<Users>),
    random: [u8; 10],
) -> Result<Option<MessageId>, Abort> {
    let mailing = Mailing {
        letter: Letter::RegistrationApproved,
        to: &to(row),
        values: json!({ "user": person.row.user_name, "days": DAYS }),
        topic: &format!("registration/{id}"),
        valid_until: None,
    };
    Ok(send(tx, realm, &mailing, random)?.ok())
}

/// Creates the link with which the owner of a new account chooses their password. Returns `false` if they cannot use
/// one.
pub(super) fn link_to_password(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    person: &Stored<Users>,
    fresh: &Fresh,
    caller: &Caller,
) -> Result<bool, Abort> {
    let how = (fresh.token.hash(), LINK_LIFE);
    // Only the owner of the mailbox sees the link, so the caller needs no permission on the account.
    let by = domain::entrusted(caller);
    Ok(link::create(tx, &realm.key, person.key.1, LinkKind::NewAccount, how, &by)?.into_inner().is_ok())
}

/// Notifies an applicant of the rejection. An applicant who never confirmed their address is not emailed again.
pub(super) fn tell_refused(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    id: RequestId,
    row: &RegistrationRequest,
    random: [u8; 10],
) -> Result<Option<MessageId>, Abort> {
    if !row.proved {
        return Ok(None);
    }
    let reason = Some(&row.reason).filter(|reason| !reason.is_empty());
    let mailing = Mailing {
        letter: Letter::RegistrationRefused,
        to: &to(row),
        values: json!({ "reason": reason }),
        topic: &format!("registration/{id}"),
        valid_until: None,
    };
    Ok(send(tx, realm, &mailing, random)?.ok())
}
