//! Creates invitations.

use raft_store_core::{AbortError, Read as _, StoredRecord, Tx, TxDecision};
use serde_json::json;
use woad_identity::access::{self, Caller};
use woad_identity::events::outbox::OutboxError;
use woad_identity::lifecycle::invitation::{self, Invitation, Invitations};
use woad_identity::realms::realm::Realms;
use woad_identity::text::{to_single_line, trim};
use woad_identity::unchecked::{self, group};
use woad_identity::{ClassifiedError, ErrorClass, GroupId, InvitationId, RealmId, TxResult, fail};

use super::InvitationNotFoundError;
use super::notifications::send_invitation;
use crate::email::LinkRandomness;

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
    GroupNotFound,
    /// There are more than [`MAX_GROUPS`] groups.
    #[error("an invitation can have at most {MAX_GROUPS} groups")]
    TooManyGroups,
    /// The invitation to resend no longer exists.
    #[error(transparent)]
    InvitationNotFound(#[from] InvitationNotFoundError),
    /// The email cannot be sent.
    #[error(transparent)]
    Outbox(#[from] OutboxError),
}

impl ClassifiedError for InviteError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::GroupNotFound => (ErrorClass::Unprocessable, "no-such-group"),
            Self::TooManyGroups => (ErrorClass::Invalid, "too-many-groups"),
            Self::InvitationNotFound(error) => error.kind(),
            Self::Outbox(error) => error.kind(),
        }
    }
}

/// Checks the groups of an invitation, and returns them without duplicates.
pub(super) fn validate_groups(
    tx: &Tx<'_>,
    realm: &RealmId,
    requested: &[GroupId],
) -> Result<Result<Vec<GroupId>, InviteError>, AbortError> {
    let mut groups: Vec<GroupId> = Vec::new();
    for group in requested {
        if group::get(tx, realm, *group)?.is_none() {
            return Ok(Err(InviteError::GroupNotFound));
        }
        if !groups.contains(group) {
            groups.push(*group);
        }
    }
    Ok(if groups.len() > MAX_GROUPS { Err(InviteError::TooManyGroups) } else { Ok(groups) })
}

/// Creates an invitation and emails it. If an invitation with this ID already exists, the request is a duplicate and
/// that invitation is returned.
///
/// # Errors
/// Inner error: see [`InviteError`]; nothing is written in that case.
pub fn create(
    tx: &mut Tx<'_>,
    realm: &StoredRecord<Realms>,
    new: &NewInvitation,
    id: InvitationId,
    randomness: &LinkRandomness,
    caller: &Caller,
) -> TxResult<StoredRecord<Invitations>, InviteError> {
    let write_access = access::authorize_admission(tx, &realm.key, &new.groups, caller)?;
    if let Some(existing) = invitation::get(tx, &realm.key, id)? {
        return Ok(TxDecision::NoWrite(Ok(existing)));
    }
    let groups = match validate_groups(tx, &realm.key, &new.groups)? {
        Ok(groups) => groups,
        Err(error) => return fail(error),
    };
    let row = Invitation {
        email: trim(&new.email).to_owned(),
        name: to_single_line(&new.name, MAX_NAME),
        language: new.language.clone(),
        groups: groups.iter().map(|group| group.0.to_vec()).collect(),
        inviter: access::identify_inviter(caller)?.map_or_default(|user| user.0.to_vec()),
        created_ms: tx.now().0,
        ..Invitation::default()
    };
    let stored = match send_invitation(tx, realm, id, row, randomness)? {
        Ok(stored) => stored,
        Err(error) => return fail(error.into()),
    };
    let group_ids: Vec<String> = groups.iter().map(ToString::to_string).collect();
    unchecked::record_event(tx, &write_access, "invitation.create", &id.to_string(), json!({ "groups": group_ids }))?;
    Ok(TxDecision::Commit(Ok(stored)))
}
