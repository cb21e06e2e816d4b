//! The emails about an invitation.

use std::time::Duration;

use raft_store_core::{AbortError, DAY_SECS, Read, StoredRecord, Tx, View};
use serde_json::json;
use woad_identity::events::outbox::OutboxError;
use woad_identity::lifecycle::invitation::{Invitation, Invitations};
use woad_identity::realms::realm::Realms;
use woad_identity::unchecked::{group, user};
use woad_identity::{GroupId, InvitationId, RealmId, RecordKey as _, UserId, access};

use super::fulfil::groups_to_join;
use crate::email::{self, EmailKind, EmailRecipient, EmailRequest, LinkRandomness};
use crate::group_request::{display_name, list_responsible_users};
use crate::recipients::list_administrators;

/// The lifetime of the link: long enough to cover holidays and a mail server outage of several days.
pub const LINK_LIFETIME: Duration = Duration::from_secs(7 * DAY_SECS);
/// The lifetime of the link if the invitee has requested it, and is therefore waiting for the email.
const REQUESTED_LINK_LIFETIME: Duration = Duration::from_secs(2 * DAY_SECS);

/// Emails an invitation with a new link and writes its record. Any earlier link is revoked.
pub(super) fn send_invitation(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    id: InvitationId,
    row: Invitation,
    randomness: &LinkRandomness,
) -> Result<Result<StoredRecord<Invitations>, OutboxError>, AbortError> {
    let lifetime = if row.parent_link.is_empty() { LINK_LIFETIME } else { REQUESTED_LINK_LIFETIME };
    let expires_at = tx.now().plus_ms(u64::try_from(lifetime.as_millis()).unwrap_or(u64::MAX));
    let recipient = EmailRecipient { email: row.email.clone(), name: row.name.clone(), language: row.language.clone() };
    let email_request = EmailRequest {
        kind: EmailKind::Invitation,
        recipient: &recipient,
        values: json!({
            "inviter": inviter_name(tx, &realm.key, &row)?,
            "groups": load_group_names(tx, &realm.key, &row.groups()?)?,
            "link": email::absolute_url(&realm.row, &format!("/invitation/{}", randomness.token.reveal())),
            "days": lifetime.as_secs() / DAY_SECS,
        }),
        topic: &format!("invitation {id}"),
        valid_until: Some(expires_at),
    };
    let message = match email::send(tx, realm, &email_request, randomness.message_id_bytes)? {
        Ok(message) => message,
        Err(error) => return Ok(Err(error)),
    };
    let row = Invitation {
        token_hash: randomness.token.hash().as_bytes().to_vec(),
        created_revision: tx.revision().0,
        message_id: message.0.to_vec(),
        link_expires_ms: expires_at.0,
        expires_ms: row.expires_ms.max(expires_at.0),
        ..row
    };
    let key = (realm.key.clone(), id);
    // Cannot fail with `DuplicateKeyError`: no other invitation has this token.
    let _ = tx.put::<Invitations>(key.clone(), row)?;
    Ok(Ok(tx.get::<Invitations>(&key)?.ok_or_else(|| AbortError::corrupt("invitation"))?))
}

/// Finds a user who can approve a member's use of an invitation: the inviter, or else a manager of the group or an
/// ancestor, or else an administrator. Returns `None` for an operator's invitation.
fn find_approver(
    view: &View<'_>,
    realm: &RealmId,
    invitation: &Invitation,
    claimant: UserId,
) -> Result<Option<EmailRecipient>, AbortError> {
    let Some(inviter) = invitation.inviter()? else { return Ok(None) };
    let mut candidates = Vec::from_iter(user::get(view, realm, inviter)?);
    let groups = invitation.groups()?.first().map(|id| group::load_ancestry(view, realm, *id)).transpose()?.flatten();
    for group in groups.unwrap_or_default() {
        candidates.extend(list_responsible_users(view, realm, group.id())?);
    }
    candidates.extend(list_administrators(view, realm)?);
    for candidate in candidates {
        if let Some(recipient) = EmailRecipient::from_user(&candidate.row)
            && access::can_invite(view, realm, candidate.id(), invitation, Some(claimant))?
        {
            return Ok(Some(recipient));
        }
    }
    Ok(None)
}

/// Asks the [`find_approver`] whether a member may use an invitation.
pub(super) fn request_approval(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    invitation: &StoredRecord<Invitations>,
    claimant: UserId,
    random: [u8; 10],
) -> Result<(), AbortError> {
    // Claims to an operator's invitation go to the realm's shared mailbox for requests.
    let shared_mailbox = || EmailRecipient { email: realm.row.requests_mail.clone(), ..EmailRecipient::default() };
    let recipient =
        find_approver(tx.unguarded(), &realm.key, &invitation.row, claimant)?.unwrap_or_else(shared_mailbox);
    let Some(user) = user::get(tx, &realm.key, claimant)?.filter(|_| !recipient.email.is_empty()) else {
        return Ok(());
    };
    let email_request = EmailRequest {
        kind: EmailKind::InvitationClaimed,
        recipient: &recipient,
        values: json!({
            "inviter": inviter_name(tx, &realm.key, &invitation.row)?,
            "invited": invitation.row.email,
            "person": display_name(&user.row),
            "address": user.row.primary_email().map(|email| email.value.clone()),
            "groups": groups_to_join(tx, invitation, claimant)?,
            "link": email::absolute_url(&realm.row, "/requests/invitations"),
        }),
        topic: &format!("invitation claimed {}", invitation.id()),
        valid_until: None,
    };
    let _ignored_email_error = email::send(tx, realm, &email_request, random)?;
    Ok(())
}

/// Notifies a member that their claim to an invitation was approved.
pub(super) fn notify_claimant(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    invitation: &StoredRecord<Invitations>,
    claimant: UserId,
    random: [u8; 10],
) -> Result<(), AbortError> {
    let Some(recipient) = user::get(tx, &realm.key, claimant)?.and_then(|user| EmailRecipient::from_user(&user.row))
    else {
        return Ok(());
    };
    let email_request = EmailRequest {
        kind: EmailKind::InvitationApproved,
        recipient: &recipient,
        values: json!({
            "groups": load_group_names(tx, &realm.key, &invitation.row.groups()?)?,
            "link": email::absolute_url(&realm.row, "/account/groups"),
        }),
        topic: "",
        valid_until: None,
    };
    let _ignored_email_error = email::send(tx, realm, &email_request, random)?;
    Ok(())
}

fn inviter_name(tx: &Tx<'_>, realm: &RealmId, invitation: &Invitation) -> Result<Option<String>, AbortError> {
    Ok(invitation.inviter()?.map_or(Ok(None), |id| user::get(tx, realm, id))?.map(|user| display_name(&user.row)))
}

/// Returns the full names of those groups that still exist.
pub(super) fn load_group_names(
    read: &dyn Read,
    realm: &RealmId,
    groups: &[GroupId],
) -> Result<Vec<String>, AbortError> {
    let names = groups.iter().map(|id| group::full_name(read, realm, *id)).collect::<Result<Vec<_>, _>>()?;
    Ok(names.into_iter().flatten().collect())
}
