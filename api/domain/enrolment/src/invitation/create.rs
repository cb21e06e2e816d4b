//! Inviting somebody.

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

/// Groups of one invitation.
pub const MAX_GROUPS: usize = 20;
/// Characters of a name.
const MAX_NAME: usize = 100;

/// Whom to invite.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct NewInvitation {
    /// The e-mail address.
    pub email: String,
    /// The name, for the greeting; may be empty.
    pub name: String,
    /// The language of the mail, as `de`; empty: the realm's.
    pub language: String,
    /// The groups that await them.
    pub groups: Vec<GroupId>,
}

/// Why nobody was invited.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InviteError {
    /// There is no such group.
    #[error("no such group")]
    NoSuchGroup,
    /// More than [`MAX_GROUPS`].
    #[error("an invitation is for at most {MAX_GROUPS} groups")]
    TooManyGroups,
    /// It was to be sent again, and is gone.
    #[error(transparent)]
    Gone(#[from] NoInvitation),
    /// The mail can't be sent.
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

/// Nothing is written.
#[expect(clippy::unnecessary_wraps, reason = "the shape that every writing function returns")]
const fn refuse<T>(error: InviteError) -> Decided<T, InviteError> {
    Ok(TxDecision::NoWrite(Err(error)))
}

/// Invites somebody by mail. If there is an invitation with this id already, the request was sent twice: that one is returned.
///
/// # Errors
/// Inner: see [`InviteError`]; nothing is written then.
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

/// Sends an invitation again, with a fresh link that lives its full time. The earlier link ends.
///
/// # Errors
/// Inner: see [`InviteError`]; nothing is written then.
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
