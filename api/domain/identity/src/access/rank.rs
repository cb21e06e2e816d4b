//! Rank checks, which prevent indirect privilege escalation through another user's password, a client, or a group that
//! has a role.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, PermissionDenial, Read};

use super::caller::Caller;
use super::context::AccessContext;
use super::permission::Permission;
use super::privileges::{client_privileges, user_privileges};
use super::{WriteAccess, authorize};
use crate::RecordKey as _;
use crate::clients::client::{self, Client};
use crate::ids::{ClientId, GroupId, RealmId, UserId};
use crate::users::admin_role::{self, Role};
use crate::users::app_role::{self, RoleName};
use crate::users::group;
use crate::users::user;

/// Maximum number of groups that [`authorize_group_rename`] checks. Each takes up to three of a transaction's 1024
/// guards.
const MAX_RENAMED_GROUPS: usize = 200;

/// A holder of privileges that a change could pass to its author, or to a user of the author's choice.
#[derive(Clone, Copy, Debug)]
pub(crate) enum PrivilegeHolder<'a> {
    /// A user. A caller who sets their password, email address, link, certificate or key can impersonate them.
    User(UserId),
    /// The members of these groups. Adding a user to a group that has a role, or moving or deleting that group, grants
    /// and revokes roles, which is reserved for administrators.
    Groups(&'a [GroupId]),
    /// A client. A caller who sets its secret, keys or redirect URIs can impersonate it.
    Client(&'a Client),
}

/// Checks that a caller has at least the privileges of the given holder. [`authorize`] already performs this
/// check for permissions over a user.
///
/// # Errors
/// [`PermissionDenial::Outranked`] when the caller has fewer privileges.
pub(crate) fn require_rank(
    read: &dyn Read,
    realm: &RealmId,
    caller: &Caller,
    holder: PrivilegeHolder<'_>,
) -> Result<(), AbortError> {
    if AccessContext::resolve(read, realm, caller)?.has_rank(read, realm, holder)? {
        return Ok(());
    }
    Err(AbortError::denied(PermissionDenial::Outranked))
}

/// Checks that a caller has at least the privileges of a group and of all its descendants, whose full names change with
/// its name. Only an administrator may rename a subtree that is too large to check.
pub(crate) fn authorize_group_rename(
    read: &dyn Read,
    realm: &RealmId,
    caller: &Caller,
    id: GroupId,
) -> Result<(), AbortError> {
    if AccessContext::resolve(read, realm, caller)?.covers(read, realm, &[Role::Administrator])? {
        return Ok(());
    }
    let mut subtree = Vec::new();
    let mut unvisited = vec![id];
    while let Some(group) = unvisited.pop() {
        if subtree.len() > MAX_RENAMED_GROUPS {
            return Err(AbortError::denied(PermissionDenial::Outranked));
        }
        subtree.push(group);
        let subgroups = read.first::<group::Subgroups>(&(realm.clone(), group), MAX_RENAMED_GROUPS + 1)?;
        unvisited.extend(subgroups.into_iter().map(|subgroup| subgroup.id()));
    }
    require_rank(read, realm, caller, PrivilegeHolder::Groups(&subtree))
}

/// Checks that a caller may manage a client: they need the permission to manage clients and at least this client's
/// privileges. A client that does not exist has no privileges.
///
/// # Errors
/// As [`authorize`].
pub(crate) fn authorize_client_management<'a>(
    read: &dyn Read,
    realm: &'a RealmId,
    caller: &'a Caller,
    id: &ClientId,
) -> Result<WriteAccess<'a>, AbortError> {
    let access = authorize(read, realm, caller, Permission::ManageClients)?;
    if let Some(client) = client::get(read, realm, id)? {
        require_rank(read, realm, caller, PrivilegeHolder::Client(&client.row))?;
    }
    Ok(access)
}

/// Whether a caller may manage a client, so that a page offers only permitted actions. Functions that make a change
/// call `authorize_client_management` instead.
///
/// # Errors
/// When the caller's credential is no longer valid, or storage fails.
pub fn can_manage_client(read: &dyn Read, realm: &RealmId, caller: &Caller, id: &ClientId) -> Result<bool, AbortError> {
    match authorize_client_management(read, realm, caller, id) {
        Ok(_) => Ok(true),
        Err(abort)
            if matches!(abort.denial(), Some(PermissionDenial::MissingPermission(_) | PermissionDenial::Outranked)) =>
        {
            Ok(false)
        }
        Err(abort) => Err(abort),
    }
}

impl AccessContext {
    /// Whether the caller has at least the holder's privileges. See [`require_rank`].
    pub(super) fn has_rank(
        &self,
        read: &dyn Read,
        realm: &RealmId,
        holder: PrivilegeHolder<'_>,
    ) -> Result<bool, AbortError> {
        if self.is_known_administrator() {
            return Ok(true);
        }
        if let PrivilegeHolder::Groups(groups) = holder
            && !self.can_grant_app_roles(read, realm, &app_role::effective::assigned_to_groups(read, realm, groups)?)?
        {
            return Ok(false);
        }
        let holder_roles = holder.roles(read, realm)?;
        Ok(holder_roles.is_empty() || self.covers(read, realm, &holder_roles)?)
    }

    /// Whether the caller may grant and revoke these application roles. Administrators may, and so may users who hold
    /// them with no expiry.
    fn can_grant_app_roles(
        &self,
        read: &dyn Read,
        realm: &RealmId,
        roles: &BTreeSet<RoleName>,
    ) -> Result<bool, AbortError> {
        if roles.is_empty() || self.covers(read, realm, &[Role::Administrator])? {
            return Ok(true);
        }
        match self {
            Self::Session(user, _) | Self::UserToken { user, .. } => {
                app_role::effective::has_permanently(read, realm, user.id(), roles)
            }
            Self::Operator | Self::ClientToken(_) | Self::IdentitySource | Self::Unauthenticated => Ok(false),
        }
    }
}

impl PrivilegeHolder<'_> {
    fn roles(self, read: &dyn Read, realm: &RealmId) -> Result<Vec<Role>, AbortError> {
        match self {
            Self::User(id) => user::get(read, realm, id)?.map_or(Ok(Vec::new()), |user| user_privileges(read, &user)),
            Self::Groups(groups) if admin_role::is_any_granted_to(read, realm, groups)? => {
                Ok(vec![Role::Administrator])
            }
            Self::Groups(_) => Ok(Vec::new()),
            Self::Client(client) => {
                let mut roles = client_privileges(client)?;
                // Such a client needs no consent, not even an administrator's. This is not a privilege of its owners,
                // whose changes clear the flag.
                roles.extend(client.approved_for_everybody.then_some(Role::Administrator));
                Ok(roles)
            }
        }
    }
}
