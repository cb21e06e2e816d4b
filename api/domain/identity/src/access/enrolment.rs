//! Permissions for registration requests and invitations.

use raft_store_core::{Abort, Read};

use super::caller::Caller;
use super::right::Right;
use super::{Allowed, may};
use crate::ids::{GroupId, RealmId, UserId};
use crate::invitation::Invitation;
use crate::role::{self, Role};
use crate::{app_role, group, user};

fn is_allowed<T>(check: Result<T, Abort>) -> Result<bool, Abort> {
    match check {
        Ok(_) => Ok(true),
        Err(abort) if abort.denial().is_some() => Ok(false),
        Err(abort) => Err(abort),
    }
}

/// Whether joining these groups, and with them their parents, grants a role.
///
/// # Errors
/// When storage fails.
pub fn joining_grants_roles(read: &impl Read, realm: &RealmId, groups: &[GroupId]) -> Result<bool, Abort> {
    let mut joined = Vec::new();
    for id in groups {
        joined.extend(group::chain(read, realm, *id)?.unwrap_or_default().into_iter().map(|group| group.key.1));
    }
    Ok(role::are_given_to(read, realm, &joined)? || !app_role::held::of_groups(read, realm, &joined)?.is_empty())
}

/// Checks that a caller may admit new users to each of these groups or, if there are none, to the realm.
///
/// # Errors
/// As [`may`].
pub fn may_admit<'a>(
    read: &impl Read,
    realm: &'a RealmId,
    groups: &[GroupId],
    caller: &'a Caller,
) -> Result<Allowed<'a>, Abort> {
    if joining_grants_roles(read, realm, groups)? {
        return may(read, realm, caller, Right::Administer);
    }
    for group in groups.iter().skip(1) {
        may(read, realm, caller, Right::DecideRegistration(Some(*group)))?;
    }
    may(read, realm, caller, Right::DecideRegistration(groups.first().copied()))
}

/// [`may_admit`] as a predicate.
///
/// # Errors
/// When storage fails.
pub fn can_admit(read: &impl Read, realm: &RealmId, groups: &[GroupId], caller: &Caller) -> Result<bool, Abort> {
    is_allowed(may_admit(read, realm, groups, caller))
}

/// Whether a caller may label a new account. Labels can grant permissions elsewhere, so a user has to be an administrator;
/// a client only has to be allowed to decide every registration request.
///
/// # Errors
/// When storage fails.
pub fn can_label_new_user(read: &impl Read, realm: &RealmId, caller: &Caller) -> Result<bool, Abort> {
    if !can_admit(read, realm, &[], caller)? {
        return Ok(false);
    }
    let Some(id) = caller.person() else { return Ok(true) };
    let Some(user) = user::get(read, realm, id)? else { return Ok(false) };
    Ok(role::of_person(read, realm, &user)?.iter().any(|held| held.role == Role::Administrator))
}

/// Whether the inviter could still issue the invitation and, for an existing `member`, add them to its groups.
///
/// # Errors
/// When storage fails.
pub fn is_invitation_authorized(
    read: &impl Read,
    realm: &RealmId,
    invitation: &Invitation,
    member: Option<UserId>,
) -> Result<bool, Abort> {
    invitation.inviter()?.map_or(Ok(true), |inviter| can_invite(read, realm, inviter, invitation, member))
}

/// [`is_invitation_authorized`] if this user were the inviter.
///
/// # Errors
/// When storage fails.
pub fn can_invite(
    read: &impl Read,
    realm: &RealmId,
    inviter: UserId,
    invitation: &Invitation,
    member: Option<UserId>,
) -> Result<bool, Abort> {
    let inviter = Caller::inviter(realm, inviter);
    Ok(can_admit(read, realm, &invitation.groups()?, &inviter)?
        && member.map_or(Ok(true), |member| can_add_invitee(read, realm, invitation, member, &inviter))?)
}

/// Whether the caller may add an existing member to the groups of an invitation, and to their parents.
///
/// # Errors
/// When storage fails.
pub fn can_add_invitee(
    read: &impl Read,
    realm: &RealmId,
    invitation: &Invitation,
    member: UserId,
    caller: &Caller,
) -> Result<bool, Abort> {
    is_allowed(group::may_add_member(read, realm, member, &invitation.groups()?, caller))
}
