//! The emails about an invitation.

use std::time::Duration;

use raft_store_core::{Abort, Read as _, Stored, Tx, View};
use serde_json::json;
use woad_identity::domain::{group, user};
use woad_identity::invitation::{Invitation, Invitations};
use woad_identity::outbox::OutboxError;
use woad_identity::realm::Realms;
use woad_identity::{GroupId, InvitationId, RealmId, UserId, access};

use super::give::groups_to_join;
use crate::group_request::{called, in_charge};
use crate::letter::{self, Fresh, Letter, Mailing, To};

/// The lifetime of the link: long enough to cover holidays and a mail server outage of several days.
pub const LINK_LIFE: Duration = Duration::from_secs(7 * 86_400);

/// Emails an invitation with a new link and writes its record. Any earlier link is revoked.
pub(super) fn invite(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    id: InvitationId,
    row: Invitation,
    fresh: &Fresh,
) -> Result<Result<Stored<Invitations>, OutboxError>, Abort> {
    let ends = tx.now().plus_ms(u64::try_from(LINK_LIFE.as_millis()).unwrap_or(u64::MAX));
    let to = To { address: row.email.clone(), name: row.name.clone(), language: row.language.clone() };
    let mailing = Mailing {
        letter: Letter::Invitation,
        to: &to,
        values: json!({
            "inviter": inviter_name(tx, &realm.key, &row)?,
            "groups": names(tx, &realm.key, &row.groups()?)?,
            "link": letter::address(&realm.row, &format!("/invitation/{}", fresh.token.reveal())),
            "days": LINK_LIFE.as_secs() / 86_400,
        }),
        topic: &format!("invitation {id}"),
        valid_until: Some(ends),
    };
    let message = match letter::send(tx, realm, &mailing, fresh.message)? {
        Ok(message) => message,
        Err(error) => return Ok(Err(error)),
    };
    let row = Invitation {
        token: fresh.token.hash().as_bytes().to_vec(),
        born_revision: tx.revision().0,
        message: message.0.to_vec(),
        link_ends_ms: ends.0,
        ends_ms: row.ends_ms.max(ends.0),
        ..row
    };
    let at = (realm.key.clone(), id);
    // Cannot fail with `Taken`: no other invitation has this token.
    let _ = tx.put::<Invitations>(at.clone(), row)?;
    Ok(Ok(tx.get::<Invitations>(&at)?.ok_or_else(|| Abort::corrupt("invitation"))?))
}

/// Finds a user who can approve a member's use of an invitation: the inviter, or else a manager of the group or an
/// ancestor, or else an administrator. Returns `None` for an operator's invitation.
fn approver(view: &View<'_>, realm: &RealmId, invitation: &Invitation, claimant: UserId) -> Result<Option<To>, Abort> {
    let Some(inviter) = invitation.inviter()? else { return Ok(None) };
    let mut candidates = Vec::from_iter(user::get(view, realm, inviter)?);
    let groups = invitation.groups()?.first().map(|id| group::chain(view, realm, *id)).transpose()?.flatten();
    for group in groups.unwrap_or_default() {
        candidates.extend(in_charge(view, realm, group.key.1)?);
    }
    candidates.extend(user::active_administrators(view, realm)?);
    for candidate in candidates {
        if let Some(to) = To::person(&candidate.row)
            && access::can_invite(view, realm, candidate.key.1, invitation, Some(claimant))?
        {
            return Ok(Some(to));
        }
    }
    Ok(None)
}

/// Asks the [`approver`] whether a member may use an invitation.
pub(super) fn request_approval(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    invitation: &Stored<Invitations>,
    claimant: UserId,
    random: [u8; 10],
) -> Result<(), Abort> {
    // Claims to an operator's invitation go to the realm's shared mailbox for requests.
    let office = || To { address: realm.row.requests_mail.clone(), ..To::default() };
    let to = approver(tx.unguarded(), &realm.key, &invitation.row, claimant)?.unwrap_or_else(office);
    let Some(person) = user::get(tx, &realm.key, claimant)?.filter(|_| !to.address.is_empty()) else { return Ok(()) };
    let mailing = Mailing {
        letter: Letter::InvitationClaimed,
        to: &to,
        values: json!({
            "inviter": inviter_name(tx, &realm.key, &invitation.row)?,
            "invited": invitation.row.email,
            "person": called(&person.row),
            "address": person.row.primary_email().map(|email| email.value.clone()),
            "groups": groups_to_join(tx, invitation, claimant)?,
            "link": letter::address(&realm.row, "/requests/invitations"),
        }),
        topic: &format!("invitation claimed {}", invitation.key.1),
        valid_until: None,
    };
    let _goes_on_without = letter::send(tx, realm, &mailing, random)?;
    Ok(())
}

/// Notifies a member that their claim to an invitation was approved.
pub(super) fn tell_claimant(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    invitation: &Stored<Invitations>,
    claimant: UserId,
    random: [u8; 10],
) -> Result<(), Abort> {
    let Some(to) = user::get(tx, &realm.key, claimant)?.and_then(|person| To::person(&person.row)) else {
        return Ok(());
    };
    let mailing = Mailing {
        letter: Letter::InvitationAllowed,
        to: &to,
        values: json!({
            "groups": names(tx, &realm.key, &invitation.row.groups()?)?,
            "link": letter::address(&realm.row, "/account"),
        }),
        topic: "",
        valid_until: None,
    };
    let _goes_on_without = letter::send(tx, realm, &mailing, random)?;
    Ok(())
}

fn inviter_name(tx: &Tx<'_>, realm: &RealmId, invitation: &Invitation) -> Result<Option<String>, Abort> {
    Ok(invitation.inviter()?.map_or(Ok(None), |id| user::get(tx, realm, id))?.map(|user| called(&user.row)))
}

fn names(tx: &Tx<'_>, realm: &RealmId, groups: &[GroupId]) -> Result<Vec<String>, Abort> {
    let names = groups.iter().map(|id| group::full_name(tx, realm, *id)).collect::<Result<Vec<_>, _>>()?;
    Ok(names.into_iter().flatten().collect())
}
