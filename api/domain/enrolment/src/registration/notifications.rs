//! The emails about a registration request.

use std::time::Duration;

use raft_store_core::{AbortError, DAY_SECS, Read as _, StoredRecord, Tx};
use serde_json::json;
use woad_identity::authentication::password_reset_link::{self, LinkKind};
use woad_identity::events::outbox::OutboxError;
use woad_identity::ids::MessageId;
use woad_identity::lifecycle::registration::RegistrationRequest;
use woad_identity::realms::realm::Realms;
use woad_identity::text::fold;
use woad_identity::users::user::Users;
use woad_identity::{Caller, RecordKey as _, RequestId, unchecked};

use super::add_duration;
use crate::email::{EmailKind, EmailRecipient, EmailRequest, LinkRandomness, absolute_url, send};

/// The lifetime of a link that confirms a request or sets the first password: long enough to cover holidays and a mail
/// server outage of several days.
pub const LINK_LIFETIME: Duration = LinkKind::NewAccount.max_lifetime();
const LINK_LIFETIME_DAYS: u64 = LINK_LIFETIME.as_secs() / DAY_SECS;

pub(super) fn applicant_recipient(row: &RegistrationRequest) -> EmailRecipient {
    EmailRecipient { email: row.email.clone(), name: row.full_name(), language: row.language.clone() }
}

/// Asks the owner of the address to confirm the request. Any earlier link is revoked.
pub(super) fn send_confirmation(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: RequestId,
    mut row: RegistrationRequest,
    randomness: &LinkRandomness,
) -> Result<Result<RegistrationRequest, OutboxError>, AbortError> {
    let expires_at = add_duration(tx.now(), LINK_LIFETIME);
    let link = absolute_url(&realm.row, &format!("/register/confirm/{}", randomness.token.reveal()));
    let email_request = EmailRequest {
        kind: EmailKind::RegistrationConfirm,
        // Include nothing that the anonymous applicant typed, because the address may belong to a third party.
        recipient: &EmailRecipient { name: String::new(), ..applicant_recipient(&row) },
        values: json!({ "link": link, "days": LINK_LIFETIME_DAYS }),
        topic: &format!("registration/{id}"),
        valid_until: Some(expires_at),
    };
    let message = match send(tx, realm, &email_request, randomness.message_id_bytes)? {
        Ok(message) => message,
        Err(error) => return Ok(Err(error)),
    };
    row.link_hash = randomness.token.hash().as_bytes().to_vec();
    row.message_id = message.0.to_vec();
    row.expires_ms = expires_at.0;
    Ok(Ok(row))
}

/// Asks an applicant whether an existing account is theirs. Any earlier link is revoked.
pub(super) fn send_merge_offer(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: RequestId,
    mut row: RegistrationRequest,
    randomness: &LinkRandomness,
) -> Result<Result<RegistrationRequest, OutboxError>, AbortError> {
    let link = absolute_url(&realm.row, &format!("/register/confirm/{}", randomness.token.reveal()));
    let email_request = EmailRequest {
        kind: EmailKind::RegistrationPossibleDuplicate,
        recipient: &applicant_recipient(&row),
        values: json!({ "link": link }),
        topic: &format!("registration/{id}"),
        valid_until: None,
    };
    let message = match send(tx, realm, &email_request, randomness.message_id_bytes)? {
        Ok(message) => message,
        Err(error) => return Ok(Err(error)),
    };
    row.link_hash = randomness.token.hash().as_bytes().to_vec();
    row.message_id = message.0.to_vec();
    Ok(Ok(row))
}

/// Tells a member who already has an account that they do not need a second one.
pub(super) fn notify_existing_member(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    row: &RegistrationRequest,
    member: &StoredRecord<Users>,
    random: [u8; 10],
) -> Result<Result<MessageId, OutboxError>, AbortError> {
    let help = Some(&realm.row.support_mail).filter(|help| !help.is_empty());
    let link = absolute_url(&realm.row, "/login");
    // The typed address only resembles the stored one, and may be another mailbox. If no stored address matches, it
    // matched the user name.
    let stored = member.row.emails.iter().find(|email| fold::email(&email.value) == fold::email(&row.email));
    let recipient = stored.map_or(&member.row.user_name, |email| &email.value).clone();
    let email_request = EmailRequest {
        kind: EmailKind::RegistrationExistingUser,
        // Omit the name: the applicant chose theirs freely, and the member's must not be disclosed.
        recipient: &EmailRecipient { email: recipient, name: String::new(), ..applicant_recipient(row) },
        values: json!({ "user": member.row.user_name, "link": link, "help": help }),
        topic: &format!("registration-known/{}", member.id()),
        valid_until: None,
    };
    send(tx, realm, &email_request, random)
}

/// Sends the owner of a new account the link with which they choose their password. It goes to the account's address,
/// because the address in the request may have been corrected since. Returns `None` if no email can be queued; the
/// approval still stands.
pub(super) fn notify_approved(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: RequestId,
    user: &StoredRecord<Users>,
    randomness: &LinkRandomness,
    caller: &Caller,
) -> Result<Option<MessageId>, AbortError> {
    let Some(recipient) = EmailRecipient::from_user(&user.row) else { return Ok(None) };
    if signs_in_at_provider(user) {
        return notify_without_password_link(tx, realm, id, &recipient, user, randomness.message_id_bytes);
    }
    if !create_password_link(tx, realm, user, randomness, caller)? {
        return Ok(None);
    }
    let link = absolute_url(&realm.row, &format!("/link/{}", randomness.token.reveal()));
    let email_request = EmailRequest {
        kind: EmailKind::RegistrationApproved,
        recipient: &recipient,
        values: json!({ "user": user.row.user_name, "link": link, "days": LINK_LIFETIME_DAYS }),
        topic: &format!("registration/{id}"),
        valid_until: Some(add_duration(tx.now(), LINK_LIFETIME)),
    };
    Ok(send(tx, realm, &email_request, randomness.message_id_bytes)?.ok())
}

/// Returns whether a new account is linked to an account at a provider, and so needs no password.
pub(super) const fn signs_in_at_provider(user: &StoredRecord<Users>) -> bool {
    !user.row.linked.is_empty()
}

/// Notifies a new user who signs in at a provider, or whose confirmation link already leads to the password page.
pub(super) fn notify_without_password_link(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: RequestId,
    recipient: &EmailRecipient,
    user: &StoredRecord<Users>,
    random: [u8; 10],
) -> Result<Option<MessageId>, AbortError> {
    let sign_in = signs_in_at_provider(user).then(|| absolute_url(&realm.row, "/login?registered=true"));
    let email_request = EmailRequest {
        kind: EmailKind::RegistrationApproved,
        recipient,
        values: json!({ "user": user.row.user_name, "days": LINK_LIFETIME_DAYS, "sign_in": sign_in }),
        topic: &format!("registration/{id}"),
        valid_until: None,
    };
    Ok(send(tx, realm, &email_request, random)?.ok())
}

/// Creates the link with which the owner of a new account chooses their password. Returns `false` if they cannot use
/// one.
pub(super) fn create_password_link(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    user: &StoredRecord<Users>,
    randomness: &LinkRandomness,
    caller: &Caller,
) -> Result<bool, AbortError> {
    let hash = randomness.token.hash();
    // Only the owner of the mailbox sees the link, so the caller needs no permission on the account.
    let actor = unchecked::elevated_caller(caller);
    Ok(password_reset_link::create(tx, &realm.key, user.id(), LinkKind::NewAccount, hash, LINK_LIFETIME, &actor)?
        .into_inner()
        .is_ok())
}

/// Notifies an applicant of the rejection. An applicant who never confirmed their address is not emailed again.
pub(super) fn notify_rejected(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: RequestId,
    row: &RegistrationRequest,
    random: [u8; 10],
) -> Result<Option<MessageId>, AbortError> {
    if !row.email_verified {
        return Ok(None);
    }
    let reason = Some(&row.reason).filter(|reason| !reason.is_empty());
    let email_request = EmailRequest {
        kind: EmailKind::RegistrationRejected,
        recipient: &applicant_recipient(row),
        values: json!({ "reason": reason }),
        topic: &format!("registration/{id}"),
        valid_until: None,
    };
    Ok(send(tx, realm, &email_request, random)?.ok())
}
