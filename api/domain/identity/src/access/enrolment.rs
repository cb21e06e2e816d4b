//! Permissions for registration requests, invitations and deletion requests.

use raft_store_core::{AbortError, PermissionDenial, Read};

use super::caller::Caller;
use super::permission::Permission;
use super::step_up::authorize_new_credential;
use super::{WriteAccess, authorize};
use crate::RecordKey as _;
use crate::ids::{GroupId, RealmId, UserId};
use crate::lifecycle::invitation::Invitation;
use crate::mutant::Mutant;
use crate::users::admin_role::{self, Role};
use crate::users::{app_role, group, user};

pub(super) fn is_allowed<T>(check: Result<T, AbortError>) -> Result<bool, AbortError> {
    match check {
        Ok(_) => Ok(true),
        Err(abort) if abort.denial().is_some() => Ok(false),
        Err(abort) => Err(abort),
    }
}

/// Checks that the caller may request the deletion of this account: they are its user, in a browser, and have signed in
/// as recently as adding a credential requires.
///
/// # Errors
/// As [`authorize`].
pub fn authorize_deletion_request<'a>(
    read: &dyn Read,
    realm: &'a RealmId,
    user: UserId,
    caller: &'a Caller,
) -> Result<WriteAccess<'a>, AbortError> {
    let write_access = authorize_own_session(read, realm, user, caller)?;
    authorize_new_credential(read, realm, caller, user)?;
    Ok(write_access)
}

/// Checks that the caller is this user, in a browser.
///
/// # Errors
/// As [`authorize`].
pub fn authorize_own_session<'a>(
    read: &dyn Read,
    realm: &'a RealmId,
    user: UserId,
    caller: &'a Caller,
) -> Result<WriteAccess<'a>, AbortError> {
    if caller.session_hash().is_none() || caller.user_id() != Some(user) {
        return Err(AbortError::denied(PermissionDenial::MissingPermission("the user's own session")));
    }
    authorize(read, realm, caller, Permission::ManageSessions(user))
}

/// Whether the caller may approve or reject this user's deletion request.
///
/// # Errors
/// When storage fails.
pub fn can_decide_request(read: &dyn Read, realm: &RealmId, user: UserId, caller: &Caller) -> Result<bool, AbortError> {
    is_allowed(authorize(read, realm, caller, Permission::UpdateUser(user)))
}

/// Whether joining these groups, and with them their parents, grants a role.
///
/// # Errors
/// When storage fails.
pub fn joining_grants_roles(read: &dyn Read, realm: &RealmId, groups: &[GroupId]) -> Result<bool, AbortError> {
    let mut joined = Vec::new();
    for id in groups {
        joined.extend(group::load_ancestry(read, realm, *id)?.unwrap_or_default().into_iter().map(|group| group.id()));
    }
    Ok(admin_role::is_any_granted_to(read, realm, &joined)?
        || !app_role::effective::assigned_to_groups(read, realm, &joined)?.is_empty())
}

/// Checks that a caller may admit new users to each of these groups or, if there are none, to the realm.
///
/// # Errors
/// As [`authorize`].
pub fn authorize_admission<'a>(
    read: &dyn Read,
    realm: &'a RealmId,
    groups: &[GroupId],
    caller: &'a Caller,
) -> Result<WriteAccess<'a>, AbortError> {
    if joining_grants_roles(read, realm, groups)? {
        return authorize(read, realm, caller, Permission::Administer);
    }
    for group in groups.iter().skip(1) {
        authorize(read, realm, caller, Permission::DecideRegistration(Some(*group)))?;
    }
    authorize(read, realm, caller, Permission::DecideRegistration(groups.first().copied()))
}

/// [`authorize_admission`] as a predicate.
///
/// # Errors
/// When storage fails.
pub fn can_admit(read: &dyn Read, realm: &RealmId, groups: &[GroupId], caller: &Caller) -> Result<bool, AbortError> {
    is_allowed(authorize_admission(read, realm, groups, caller))
}

/// Whether a caller may label a new account. Labels can grant permissions elsewhere, so a user has to be an
/// administrator; a client only has to be allowed to decide every registration request.
///
/// # Errors
/// When storage fails.
pub fn can_label_new_user(read: &dyn Read, realm: &RealmId, caller: &Caller) -> Result<bool, AbortError> {
    if !can_admit(read, realm, &[], caller)? {
        return Ok(false);
    }
    let Some(id) = caller.user_id() else { return Ok(true) };
    let Some(user) = user::get(read, realm, id)? else { return Ok(false) };
    Ok(admin_role::list_for_user(read, realm, &user)?.iter().any(|assignment| assignment.role == Role::Administrator))
}

/// Returns the user whose permissions are checked again when the caller's invitation or merge offer is accepted, or
/// `None` for an operator.
///
/// # Errors
/// If the caller is a client, whose invitation would otherwise outlive its permissions.
pub fn identify_inviter(caller: &Caller) -> Result<Option<UserId>, AbortError> {
    caller.user_id().map_or_else(|| caller.require_operator().map(|()| None), |user| Ok(Some(user)))
}

/// Whether the inviter could still issue the invitation and, for an existing `member`, add them to its groups.
///
/// # Errors
/// When storage fails.
pub fn is_invitation_authorized(
    read: &dyn Read,
    realm: &RealmId,
    invitation: &Invitation,
    member: Option<UserId>,
) -> Result<bool, AbortError> {
    invitation.inviter()?.map_or(Ok(true), |inviter| can_invite(read, realm, inviter, invitation, member))
}

/// [`is_invitation_authorized`] if this user were the inviter.
///
/// # Errors
/// When storage fails.
pub fn can_invite(
    read: &dyn Read,
    realm: &RealmId,
    inviter: UserId,
    invitation: &Invitation,
    member: Option<UserId>,
) -> Result<bool, AbortError> {
    let inviter = Caller::inviter(realm, inviter);
    Ok(can_admit(read, realm, &invitation.groups()?, &inviter)?
        && member.map_or(Ok(true), |member| can_add_invitee(read, realm, invitation, member, &inviter))?)
}

/// Whether the caller may add an existing member to the groups of an invitation, and to their parents.
///
/// # Errors
/// When storage fails.
pub fn can_add_invitee(
    read: &dyn Read,
    realm: &RealmId,
    invitation: &Invitation,
    member: UserId,
    caller: &Caller,
) -> Result<bool, AbortError> {
    if Mutant::InvitationJoinsAncestors.is_active() {
        return Ok(true);
    }
    is_allowed(group::authorize_add_member(read, realm, member, &invitation.groups()?, caller))
}
