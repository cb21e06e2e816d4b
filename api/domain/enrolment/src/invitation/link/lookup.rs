//! Finds invitation links, and determines whether they can be used.

use std::cmp::Reverse;

use raft_store_core::{AbortError, Read, Revision, StoredRecord, View};
use woad_identity::access::{self, Caller};
use woad_identity::lifecycle::invitation::link::{self, InvitationLinks};
use woad_identity::opaque_token::TokenHash;
use woad_identity::unchecked::{self, group, user};
use woad_identity::users::user::User;
use woad_identity::{InvitationId, RealmId, RecordKey as _};

use crate::invitation::notifications::load_group_names;

/// Whether a link that has not expired can be used, or why not.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LinkStatus {
    /// The link can be used.
    Active,
    /// The maximum number of users has joined.
    UsedUp,
    /// One of the link's groups was deleted.
    GroupDeleted,
    /// The link's creator may no longer invite users to its groups.
    Unauthorized,
    /// The link was created before a restore, which may have undone its uses or its revocation.
    Restored,
}

impl LinkStatus {
    /// Returns the name of the status in the admin API.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Active => "active",
            Self::UsedUp => "used-up",
            Self::GroupDeleted => "group-deleted",
            Self::Unauthorized => "unauthorized",
            Self::Restored => "ended-by-restore",
        }
    }

    fn load(read: &dyn Read, stored: &StoredRecord<InvitationLinks>) -> Result<Self, AbortError> {
        if unchecked::is_pre_restore(read, Revision(stored.row.created_revision))? {
            return Ok(Self::Restored);
        }
        if stored.row.uses >= stored.row.max_uses {
            return Ok(Self::UsedUp);
        }
        let invitation = stored.row.to_invitation();
        for id in invitation.groups()? {
            if group::get(read, stored.realm_id(), id)?.is_none() {
                return Ok(Self::GroupDeleted);
            }
        }
        let is_authorized = access::is_invitation_authorized(read, stored.realm_id(), &invitation, None)?;
        Ok(if is_authorized { Self::Active } else { Self::Unauthorized })
    }
}

/// An invitation link with its groups and its creator resolved.
#[derive(Clone, Debug)]
pub struct ResolvedLink {
    /// The stored link.
    pub link: StoredRecord<InvitationLinks>,
    /// The full names of the link's groups.
    pub groups: Vec<String>,
    /// The member who created the link, or `None` for an operator or a deleted user.
    pub inviter: Option<User>,
    /// Whether the link can be used.
    pub status: LinkStatus,
    /// Whether joining its groups grants an administrative or application role.
    pub grants_roles: bool,
}

impl ResolvedLink {
    fn load(read: &dyn Read, link: StoredRecord<InvitationLinks>) -> Result<Self, AbortError> {
        let invitation = link.row.to_invitation();
        let inviter = invitation.inviter()?.map_or(Ok(None), |id| user::get(read, link.realm_id(), id))?;
        Ok(Self {
            groups: load_group_names(read, link.realm_id(), &invitation.groups()?)?,
            inviter: inviter.map(|user| user.row),
            status: LinkStatus::load(read, &link)?,
            grants_roles: access::joining_grants_roles(read, link.realm_id(), &invitation.groups()?)?,
            link,
        })
    }
}

/// Returns the link with this ID, if it can be used.
pub(in crate::invitation) fn get_active(
    read: &dyn Read,
    realm: &RealmId,
    id: InvitationId,
) -> Result<Option<StoredRecord<InvitationLinks>>, AbortError> {
    let Some(stored) = link::get(read, realm, id)? else { return Ok(None) };
    Ok((LinkStatus::load(read, &stored)? == LinkStatus::Active).then_some(stored))
}

/// Finds the link with this token, if it can be used. Any holder of the token may do this. Changes nothing.
///
/// # Errors
/// When storage fails.
pub fn find_by_token(read: &dyn Read, realm: &RealmId, token: &TokenHash) -> Result<Option<ResolvedLink>, AbortError> {
    let found = link::find_by_token(read, realm, token)?.map(|stored| ResolvedLink::load(read, stored)).transpose()?;
    Ok(found.filter(|resolved| resolved.status == LinkStatus::Active))
}

/// Returns the link with this ID, if the caller may revoke it.
///
/// # Errors
/// When storage fails.
pub fn find(
    read: &dyn Read,
    realm: &RealmId,
    id: InvitationId,
    caller: &Caller,
) -> Result<Option<ResolvedLink>, AbortError> {
    match link::get(read, realm, id)? {
        Some(stored) if access::can_admit(read, realm, &stored.row.to_invitation().groups()?, caller)? => {
            ResolvedLink::load(read, stored).map(Some)
        }
        _ => Ok(None),
    }
}

/// Lists the links that a caller may revoke, newest first.
///
/// # Errors
/// When storage fails.
pub fn list(view: &View<'_>, realm: &RealmId, caller: &Caller) -> Result<Vec<ResolvedLink>, AbortError> {
    let mut links: Vec<ResolvedLink> = Vec::new();
    for stored in link::list(view, realm)? {
        if access::can_admit(view, realm, &stored.row.to_invitation().groups()?, caller)? {
            links.push(ResolvedLink::load(view, stored)?);
        }
    }
    links.sort_by_key(|resolved| Reverse(resolved.link.row.created_revision));
    Ok(links)
}
