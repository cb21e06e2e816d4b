//! Lists and looks up invitations for display.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use raft_store_core::{AbortError, Read, StoredRecord, View};
use woad_identity::access::{self, Caller};
use woad_identity::events::outbox::{Outbox, OutboxMessage};
use woad_identity::lifecycle::invitation::{self, Invitations};
use woad_identity::opaque_token::TokenHash;
use woad_identity::realms::realm::Realms;
use woad_identity::unchecked::user;
use woad_identity::users::user::User;
use woad_identity::{InvitationId, RealmId, RecordKey as _, UserId};

use super::fulfil::groups_to_join;
use super::link;
use super::notifications::load_group_names;
use crate::registration_groups::{OfferedGroup, list_offered_groups};

/// An invitation with its groups and users resolved.
#[derive(Clone, Debug)]
pub struct ResolvedInvitation {
    /// The stored invitation.
    pub invitation: StoredRecord<Invitations>,
    /// The full names of the invitation's groups.
    pub groups: Vec<String>,
    /// The member who sent the invitation, or `None` for an operator or a deleted user.
    pub inviter: Option<User>,
    /// The member who is waiting for approval to use the invitation.
    pub claimant: Option<User>,
    /// The groups that the claimant would join. Set only for a caller who can approve the claim.
    pub approvable_groups: Option<Vec<String>>,
    /// The outbox record of the invitation email, or `None` if it is no longer stored.
    pub email_message: Option<OutboxMessage>,
}

impl ResolvedInvitation {
    fn new(read: &dyn Read, invitation: StoredRecord<Invitations>) -> Result<Self, AbortError> {
        let realm = invitation.realm_id();
        let row = &invitation.row;
        let load_user = |id: Option<UserId>| match id {
            Some(id) => Ok::<_, AbortError>(user::get(read, realm, id)?.map(|user| user.row)),
            None => Ok(None),
        };
        let groups = load_group_names(read, realm, &row.groups()?)?;
        let email_message = read.get::<Outbox>(&(realm.to_string(), row.message_id()?))?.map(|message| message.row);
        Ok(Self {
            groups,
            inviter: load_user(row.inviter()?)?,
            claimant: load_user(row.claimant()?)?,
            approvable_groups: None,
            email_message,
            invitation,
        })
    }
}

/// Finds the invitation whose emailed link has this token. Any holder of the token may do this. Changes nothing.
///
/// # Errors
/// When storage fails.
pub fn find_by_token(
    read: &dyn Read,
    realm: &RealmId,
    token: &TokenHash,
) -> Result<Option<ResolvedInvitation>, AbortError> {
    let Some(stored) = invitation::find_by_token(read, realm, token)? else { return Ok(None) };
    if let Some(id) = stored.row.parent_link()?
        && link::get_active(read, realm, id)?.is_none()
    {
        return Ok(None);
    }
    ResolvedInvitation::new(read, stored).map(Some)
}

/// Returns whether a caller may send invitations for any group, including invitations without a group.
///
/// # Errors
/// When storage fails, or the caller's session is no longer valid.
pub fn can_invite_to_any_group(read: &dyn Read, realm: &RealmId, caller: &Caller) -> Result<bool, AbortError> {
    access::can_admit(read, realm, &[], caller)
}

/// Lists the groups offered by the realm to which a caller may invite. A caller who may approve every registration can
/// also specify other groups.
///
/// # Errors
/// When storage fails.
pub fn list_invitable_groups(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    caller: &Caller,
) -> Result<Vec<OfferedGroup>, AbortError> {
    let mut invitable = Vec::new();
    for group in list_offered_groups(read, realm)? {
        if access::can_admit(read, &realm.key, &[group.id], caller)? {
            invitable.push(group);
        }
    }
    Ok(invitable)
}

/// An invitation that a caller may decide on, whose groups and users have not been resolved.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct OpenInvitation {
    /// The stored invitation.
    pub invitation: StoredRecord<Invitations>,
    /// Whether a member is waiting for approval to use the invitation.
    pub is_claimed: bool,
}

impl OpenInvitation {
    /// Resolves the invitation for the caller for whom it was listed.
    ///
    /// # Errors
    /// When storage fails.
    pub fn resolve(self, view: &View<'_>, caller: &Caller) -> Result<ResolvedInvitation, AbortError> {
        let stored = self.invitation;
        let approvable_groups = match stored.row.claimant()? {
            Some(member) if access::can_add_invitee(view, stored.realm_id(), &stored.row, member, caller)? => {
                Some(groups_to_join(view, &stored, member)?)
            }
            _ => None,
        };
        Ok(ResolvedInvitation { approvable_groups, ..ResolvedInvitation::new(view, stored)? })
    }
}

/// Returns those of the invitations that are open and that the caller may decide on.
fn filter_open(
    view: &View<'_>,
    realm: &RealmId,
    invitations: impl IntoIterator<Item = StoredRecord<Invitations>>,
    caller: &Caller,
) -> Result<Vec<OpenInvitation>, AbortError> {
    // Check each combination of groups only once.
    let mut permission_cache: BTreeMap<Vec<Vec<u8>>, bool> = BTreeMap::new();
    let mut open = Vec::new();
    for stored in invitations.into_iter().filter(|stored| stored.row.parent_link.is_empty()) {
        // Some invitations are kept after their link expires, because a registration refers to them.
        let is_open = view.now().0 < stored.row.link_expires_ms || !stored.row.claimant.is_empty();
        let is_permitted = match permission_cache.get(&stored.row.groups) {
            Some(is_permitted) => *is_permitted,
            None => access::can_admit(view, realm, &stored.row.groups()?, caller)?,
        };
        permission_cache.insert(stored.row.groups.clone(), is_permitted);
        if is_open && is_permitted {
            let claimant = stored.row.claimant()?.map_or(Ok(None), |member| user::get(view, realm, member))?;
            open.push(OpenInvitation { invitation: stored, is_claimed: claimant.is_some() });
        }
    }
    Ok(open)
}

/// Lists the invitations that a caller may decide on: those awaiting a decision first, then the newest. Those
/// requested through a [`link`] are omitted, because they are managed through that link.
///
/// # Errors
/// When storage fails.
pub fn list_open(view: &View<'_>, realm: &RealmId, caller: &Caller) -> Result<Vec<OpenInvitation>, AbortError> {
    let mut open = filter_open(view, realm, invitation::list(view, realm)?, caller)?;
    open.sort_by_key(|open| (open.invitation.row.claimant.is_empty(), Reverse(open.invitation.row.created_ms)));
    Ok(open)
}

/// Like [`list_open`], but resolves every invitation.
///
/// # Errors
/// When storage fails.
pub fn list(
    view: &View<'_>,
    realm: &StoredRecord<Realms>,
    caller: &Caller,
) -> Result<Vec<ResolvedInvitation>, AbortError> {
    list_open(view, &realm.key, caller)?.into_iter().map(|open| open.resolve(view, caller)).collect()
}

/// Returns the invitation with this ID, if [`list_open`] would list it.
///
/// # Errors
/// When storage fails.
pub fn find_open(
    view: &View<'_>,
    realm: &RealmId,
    id: InvitationId,
    caller: &Caller,
) -> Result<Option<ResolvedInvitation>, AbortError> {
    let open = filter_open(view, realm, invitation::get(view, realm, id)?, caller)?.pop();
    open.map(|open| open.resolve(view, caller)).transpose()
}

/// Counts the invitations in [`list_open`] for which a member awaits approval.
pub(crate) fn count_claims(view: &View<'_>, realm: &RealmId, caller: &Caller) -> Result<usize, AbortError> {
    let open = filter_open(view, realm, invitation::list_claimed(view, realm)?, caller)?;
    Ok(open.iter().filter(|open| open.is_claimed).count())
}
