//! The mails about an application.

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

/// How long a mailed link works that confirms an application, or leads to the first password: over holidays, and with a mail
/// server that is down for days.
pub const LINK_LIFE: Duration = LinkKind::NewAccount.longest();
const DAYS: u64 = LINK_LIFE.as_secs() / 86_400;

fn to(row: &RegistrationRequest) -> To {
    To { address: row.email.clone(), name: row.full_name(), language: row.language.clone() }
}

/// Asks the owner of the address whether it was them. The link that was sent before ends.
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
        // Nothing that a stranger typed: the address may be somebody else's.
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

/// Asks an applicant whether an account that is there is theirs. The link that was sent before ends.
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

/// Tells somebody who has an account that nobody needs a second one.
pub(super) fn tell_member(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    row: &RegistrationRequest,
    member: &Stored<Users>,
    random: [u8; 10],
) -> Result<Result<MessageId, OutboxError>, Abort> {
    let help = Some(&realm.row.support_mail).filter(|help| !help.is_empty());
    let link = address(&realm.row, "/login");
    // The typed address only resembles the stored one, and may be another mailbox. Without a match, it was the user name.
    let stored = member.row.emails.iter().find(|email| fold::email(&email.value) == fold::email(&row.email));
    let recipient = stored.map_or(&member.row.user_name, |email| &email.value).clone();
    let mailing = Mailing {
        letter: Letter::RegistrationKnown,
        // Not by any name: whoever applied has chosen one, and the member's is nobody else's affair.
        to: &To { address: recipient, name: String::new(), ..to(row) },
        values: json!({ "user": member.row.user_name, "link": link, "help": help }),
        topic: &format!("registration-known/{}", member.key.1),
        valid_until: None,
    };
    send(tx, realm, &mailing, random)
}

/// Sends the owner of a new account the link by which they choose their password, to the address that the account has: that of the
/// application may have been corrected since. `None`: no mail can be written, and the approval stands without it.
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

/// The same for somebody who got the account by confirming: their link leads to the password already.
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

/// Makes the link by which the owner of a new account chooses their password. `false`: they can't use one.
pub(super) fn link_to_password(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    person: &Stored<Users>,
    fresh: &Fresh,
    caller: &Caller,
) -> Result<bool, Abort> {
    let how = (fresh.token.hash(), LINK_LIFE);
    // Only the owner of the mailbox sees it, so the caller needs no right over the account.
    let by = domain::entrusted(caller);
    Ok(link::create(tx, &realm.key, person.key.1, LinkKind::NewAccount, how, &by)?.into_inner().is_ok())
}

/// Tells somebody that they get no account. Whoever never answered is not written to again.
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
