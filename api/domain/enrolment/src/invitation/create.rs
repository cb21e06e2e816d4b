//! Creates and resends invitations.

use raft_store_core::{Read as _, Stored, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Caller};
use woad_identity::domain::{self, group};
use woad_identity::invitation::{self, Invitation, Invitations};
use woad_identity::outbox::OutboxError;
use woad_identity::realm::Realms;
use woad_identity::text::{one_line, trimmed};
use woad_identity::{Class, Decided, GroupId, InvitationId, Refusal};

use super::NoInvitation;
use super::mail::invite;
use crate::letter::Fresh;

/// The maximum number of groups per invitation.
pub const MAX_GROUPS: usize = 20;
/// The maximum length of the invitee's name, in characters.
const MAX_NAME: usize = 100;

/// The details of a new invitation.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NewInvitation {
    /// The invitee's email address.
    pub email: String,
    /// The invitee's name, for the greeting; may be empty.
    pub name: String,
    /// The language of the email, such as `de`; empty for the realm's language.
    pub language: String,
    /// The groups that the invitee will join.
    pub groups: Vec<GroupId>,
}

/// An error from creating or resending an invitation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InviteError {
    /// One of the groups does not exist.
    #[error("no such group")]
    NoSuchGroup,
    /// There are more than [`MAX_GROUPS`] groups.
    #[error("an invitation can have at most {MAX_GROUPS} groups")]
    TooManyGroups,
    /// The invitation to resend no longer exists.
    #[error(transparent)]
    Gone(#[from] NoInvitation),
    /// The email cannot be sent.
    #[error(transparent)]
    Mail(#[from] OutboxError),
}

impl Refusal for InviteError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NoSuchGroup => (Class::Unfit, "no-such-group"),
            Self::TooManyGroups => (Class::Invalid, "too-many-groups"),
            Self::Gone(error) => error.kind(),
            Self::Mail(error) => error.kind(),
        }
    }
}

/// Returns an error without writing anything.
#[expect(clippy::unnecessary_wraps, reason = "matches the return type of every function that writes")]
const fn refuse<T>(error: InviteError) -> Decided<T, InviteError> {
    Ok(TxDecision::NoWrite(Err(error)))
}

/// Creates an invitation and emails it. If an invitation with this ID already exists, the request is a duplicate and
/// that invitation is returned.
///
/// # Errors
/// Inner: see [`InviteError`]; nothing is written in that case.
pub fn create(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    new: &NewInvitation,
    id: InvitationId,
    fresh: &Fresh,
    caller: &Caller,
) -> Decided<Stored<Invitations>, InviteError> {
    let allowed = access::may_admit(tx, &realm.key, &new.groups, caller)?;
    if let Some(known) = invitation::get(tx, &realm.key, id)? {
        return Ok(TxDecision::NoWrite(Ok(known)));
    }
    let mut groups: Vec<GroupId> = Vec::new();
    for group in &new.groups {
        if group::get(tx, &realm.key, *group)?.is_none() {
            return refuse(InviteError::NoSuchGroup);
        }
        if !groups.contains(group) {
            groups.push(*group);
        }
    }
    if groups.len() > MAX_GROUPS {
        return refuse(InviteError::TooManyGroups);
    }
    let row = Invitation {
        email: trimmed(&new.email).to_owned(),
        name: one_line(&new.name, MAX_NAME),
        language: new.language.clone(),
        groups: groups.iter().map(|group| group.0.to_vec()).collect(),
        inviter: caller.person().map(|person| person.0.to_vec()).unwrap_or_default(),
        created_ms: tx.now().0,
        ..Invitation::default()
    };
    let stored = match invite(tx, realm, id, row, fresh)? {
        Ok(stored) => stored,
        Err(error) => return refuse(error.into()),
    };
    let named: Vec<String> = groups.iter().map(ToString::to_string).collect();
    domain::record(tx, &allowed, "invitation.create", &id.to_string(), json!({ "groups": named }))?;
    Ok(TxDecision::Commit(Ok(stored)))
}

/// Resends an invitation with a new link that has its full lifetime. The earlier link is revoked.
///
/// # Errors
/// Inner: see [`InviteError`]; nothing is written in that case.
pub fn send_again(
    tx: &mut Tx<'_>,
    realm: &Stored<Realms>,
    id: InvitationId,
    fresh: &Fresh,
    caller: &Caller,
) -> Decided<Stored<Invitations>, InviteError> {
    let Some(found) = invitation::get(tx, &realm.key, id)? else { return refuse(NoInvitation.into()) };
    let allowed = access::may_admit(tx, &realm.key, &found.row.groups()?, caller)?;
    let stored = match invite(tx, realm, id, found.row, fresh)? {
        Ok(stored) => stored,
        Err(error) => return refuse(error.into()),
    };
    domain::record(tx, &allowed, "invitation.send_again", &id.to_string(), json!({}))?;
    Ok(TxDecision::Commit(Ok(stored)))
}
