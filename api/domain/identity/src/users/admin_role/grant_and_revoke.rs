//! Grants and revokes administrative roles.

use raft_store_core::{AbortError, Read, Table, Tx, TxDecision};
use serde_json::json;

use super::any::AnyRole;
use super::delete_grant::delete_grant;
use super::effective::{self, direct_grants};
use super::kind::{Role, RoleHolder};
use super::record::{ManagerGrantsOfGroup, RoleGrant, RoleGrants, RolesOfAllGroups, RolesOfHolder};
use crate::access::{self, Caller, Permission};
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::ids::{GroupId, RealmId, UserId};
use crate::users::group::{self, GroupManagerError};
use crate::users::user::{self, Authority, UserStatusError};
use crate::{TxResult, fail};

/// The maximum number of roles of one user or group, not counting those in a user's own record and the groups that they
/// manage permanently.
pub const MAX_ROLES_PER_HOLDER: usize = 50;
/// The maximum number of roles of all groups in a realm together. Every decision about a user who may have one of them
/// reads them all.
pub const MAX_GROUP_ROLES_PER_REALM: usize = 200;
/// The maximum number of temporary or group-held manager roles for one group. They are deleted with the group, in one
/// transaction.
pub const MAX_MANAGER_GRANTS: usize = 50;

/// An error from granting or revoking a role.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RoleError {
    /// The user does not exist.
    #[error("no such user")]
    UserNotFound,
    /// The group does not exist.
    #[error("no such group")]
    GroupNotFound,
    /// The expiry is in the past.
    #[error("the role's expiry must be in the future")]
    AlreadyExpired,
    /// The user already has the role permanently.
    #[error("the user has this role permanently: revoke it before granting it temporarily")]
    HeldPermanently,
    /// The grant would extend the caller's own roles.
    #[error(
        "you cannot extend your own role, or take one that outlasts your time as administrator: ask another administrator"
    )]
    ExtendsOwnRole,
    /// The user or group does not have the role.
    #[error("the user or group does not have this role")]
    NotHeld,
    /// The user has the role only through this group.
    #[error("the user has this role through the group {0}: remove them from the group, or revoke the group's role")]
    HeldThroughGroup(GroupId),
    /// The holder already has [`MAX_ROLES_PER_HOLDER`] roles.
    #[error("a user or group can have at most {MAX_ROLES_PER_HOLDER} roles")]
    TooManyHolderRoles,
    /// The realm's groups already have [`MAX_GROUP_ROLES_PER_REALM`] roles.
    #[error("the groups of a realm can have at most {MAX_GROUP_ROLES_PER_REALM} roles in total")]
    TooManyGroupRoles,
    /// The group already has [`MAX_MANAGER_GRANTS`] temporary or group-held manager roles.
    #[error("a group can have at most {MAX_MANAGER_GRANTS} managers that are temporary or are groups")]
    TooManyManagerGrants,
    /// Nodes of the previous release would not know about the role.
    #[error(
        "until the cluster's upgrade is finalised, only the administrator, reader and manager roles can be \
         granted, and only permanently to users: run `woadctl upgrade finalise`"
    )]
    UpgradeNotFinalised,
    /// The realm would be left without an administrator.
    #[error(transparent)]
    Status(UserStatusError),
    /// The group has too many managers.
    #[error(transparent)]
    Manager(GroupManagerError),
}

impl ClassifiedError for RoleError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::UserNotFound => (ErrorClass::NotFound, "no-such-user"),
            Self::GroupNotFound => (ErrorClass::NotFound, "no-such-group"),
            Self::AlreadyExpired => (ErrorClass::Invalid, "invalid-role"),
            Self::HeldPermanently => (ErrorClass::Conflict, "held-for-ever"),
            Self::ExtendsOwnRole => (ErrorClass::Conflict, "own-role"),
            Self::NotHeld => (ErrorClass::NotFound, "no-such-role"),
            Self::HeldThroughGroup(_) => (ErrorClass::Conflict, "held-by-group"),
            Self::TooManyHolderRoles | Self::TooManyGroupRoles | Self::TooManyManagerGrants => {
                (ErrorClass::Unprocessable, "too-many-roles")
            }
            Self::UpgradeNotFinalised => (ErrorClass::Conflict, "upgrade-not-finalised"),
            Self::Status(error) => error.kind(),
            Self::Manager(error) => error.kind(),
        }
    }
}

impl From<UserStatusError> for RoleError {
    fn from(error: UserStatusError) -> Self {
        if error == UserStatusError::NotFound { Self::UserNotFound } else { Self::Status(error) }
    }
}

impl From<GroupManagerError> for RoleError {
    fn from(error: GroupManagerError) -> Self {
        match error {
            GroupManagerError::GroupNotFound => Self::GroupNotFound,
            GroupManagerError::UserNotFound => Self::UserNotFound,
            GroupManagerError::TooMany => Self::Manager(error),
        }
    }
}

/// Converts another operation's result into one with a [`RoleError`].
fn into_role_result<T, E: Into<RoleError>>(result: TxResult<T, E>) -> TxResult<(), RoleError> {
    Ok(result?.map(|outcome| outcome.map(drop).map_err(Into::into)))
}

/// The location in which earlier releases store a user's permanent role.
enum LegacyStorage {
    UserRecord(Authority),
    GroupManagers(GroupId),
}

impl Role {
    /// Returns where earlier releases store this role, or `None` if they do not know it.
    const fn legacy_storage(self) -> Option<LegacyStorage> {
        match self {
            Self::Administrator => Some(LegacyStorage::UserRecord(Authority::Administrator)),
            Self::Reader => Some(LegacyStorage::UserRecord(Authority::Reader)),
            Self::Manager(group) => Some(LegacyStorage::GroupManagers(group)),
            Self::Auditor | Self::UserAdministrator | Self::ClientAdministrator => None,
        }
    }
}

/// Grants a role to a user or to all members of a group, until the cluster time `expires_ms`, or permanently for
/// `None`. A holder who already has the role temporarily gets the new expiry.
///
/// # Errors
/// Returns [`RoleError`] as the inner error, in which case nothing is written.
pub fn grant(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    role: Role,
    holder: RoleHolder,
    expires_ms: Option<u64>,
    caller: &Caller,
) -> TxResult<(), RoleError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    if let Err(error) = check_targets_exist(tx, realm, role, holder)? {
        return fail(error);
    }
    if access::extends_own_role(
        tx,
        realm,
        caller,
        &AnyRole::Administrative(role),
        holder,
        expires_ms.unwrap_or_default(),
    )? {
        return fail(RoleError::ExtendsOwnRole);
    }
    if let (RoleHolder::User(user), Some(storage)) = (holder, role.legacy_storage()) {
        match (storage, expires_ms) {
            (LegacyStorage::UserRecord(authority), None) => {
                return into_role_result(user::grant_authority(tx, realm, user, authority, caller));
            }
            (LegacyStorage::GroupManagers(group), None) => {
                return into_role_result(group::add_manager(tx, realm, group, user, caller));
            }
            (_, Some(_)) if has_permanently(tx, realm, role, user)? => return fail(RoleError::HeldPermanently),
            (_, Some(_)) => {}
        }
    }
    if tx.level() < RoleGrants::SINCE {
        return fail(RoleError::UpgradeNotFinalised);
    }
    if expires_ms.is_some_and(|end| end <= tx.now().0) {
        return fail(RoleError::AlreadyExpired);
    }
    let key = (realm.clone(), holder, role);
    let expires_ms = expires_ms.unwrap_or_default();
    let old = tx.get::<RoleGrants>(&key)?;
    if old.as_ref().is_some_and(|old| old.row.expires_ms == expires_ms) {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    if old.is_none()
        && let Err(error) = check_limits(tx, realm, role, holder)?
    {
        return fail(error);
    }
    let since_ms = old.map_or(tx.now().0, |old| old.row.since_ms);
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<RoleGrants>(key, RoleGrant { since_ms, expires_ms })?;
    let event_name = match holder {
        RoleHolder::User(_) => "user.grant_role",
        RoleHolder::Group(_) => "group.grant_role",
    };
    write_access.record_event(
        tx,
        event_name,
        &holder.to_string(),
        json!({ "role": role.to_string(), "ends_ms": expires_ms }),
    )?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Revokes a role, immediately on all nodes. Revoking a user's own role also revokes everything issued to them, as
/// [`user::revoke_authority`] does. Members of a group keep their sessions and tokens, which then allow only what their
/// remaining roles permit.
///
/// # Errors
/// Returns [`RoleError`] as the inner error, in which case nothing is written.
pub fn revoke(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    role: Role,
    holder: RoleHolder,
    caller: &Caller,
) -> TxResult<(), RoleError> {
    let write_access = access::authorize(tx, realm, caller, Permission::Administer)?;
    if let Err(error) = check_targets_exist(tx, realm, role, holder)? {
        return fail(error);
    }
    let is_granted = direct_grants(tx, realm, holder)?.iter().any(|grant| grant.role == role);
    if let RoleHolder::User(user) = holder {
        let is_permanent = has_permanently(tx, realm, role, user)?;
        if !is_permanent && !is_granted {
            let via_group = effective::effective_grants(tx, realm, user)?.into_iter().find(|grant| grant.role == role);
            return fail(
                via_group.and_then(|grant| grant.via_group).map_or(RoleError::NotHeld, RoleError::HeldThroughGroup),
            );
        }
        // These calls also revoke a temporary grant of the role.
        match role.legacy_storage() {
            Some(LegacyStorage::UserRecord(authority)) => {
                return into_role_result(user::revoke_authority(tx, realm, user, authority, caller));
            }
            Some(LegacyStorage::GroupManagers(group)) => {
                return into_role_result(group::remove_manager(tx, realm, group, user, caller));
            }
            None => {}
        }
    } else if !is_granted {
        return fail(RoleError::NotHeld);
    }
    delete_grant(tx, realm, role, holder, &write_access)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Returns whether a user has the role permanently, where earlier releases store it.
pub(crate) fn has_permanently(
    read: &dyn Read,
    realm: &RealmId,
    role: Role,
    user_id: UserId,
) -> Result<bool, AbortError> {
    Ok(match role.legacy_storage() {
        Some(LegacyStorage::UserRecord(_)) => user::get(read, realm, user_id)?
            .is_some_and(|user| effective::in_user_record(&user.row).any(|user_role| user_role == role)),
        Some(LegacyStorage::GroupManagers(group)) => group::list_managed_by(read, realm, user_id)?.contains(&group),
        None => false,
    })
}

/// Checks that the holder exists, and also the group that a manager role refers to.
fn check_targets_exist(
    read: &dyn Read,
    realm: &RealmId,
    role: Role,
    holder: RoleHolder,
) -> Result<Result<(), RoleError>, AbortError> {
    if let RoleHolder::User(user) = holder
        && user::get(read, realm, user)?.is_none()
    {
        return Ok(Err(RoleError::UserNotFound));
    }
    let holder = if let RoleHolder::Group(group) = holder { Some(group) } else { None };
    for group in role.group().into_iter().chain(holder) {
        if group::get(read, realm, group)?.is_none() {
            return Ok(Err(RoleError::GroupNotFound));
        }
    }
    Ok(Ok(()))
}

/// Checks that one more grant stays within the limits.
fn check_limits(
    read: &dyn Read,
    realm: &RealmId,
    role: Role,
    holder: RoleHolder,
) -> Result<Result<(), RoleError>, AbortError> {
    if read.all::<RolesOfHolder>(&(realm.clone(), holder))?.len() >= MAX_ROLES_PER_HOLDER {
        return Ok(Err(RoleError::TooManyHolderRoles));
    }
    if matches!(holder, RoleHolder::Group(_))
        && read.all::<RolesOfAllGroups>(&(realm.clone(), RoleHolder::GROUP))?.len() >= MAX_GROUP_ROLES_PER_REALM
    {
        return Ok(Err(RoleError::TooManyGroupRoles));
    }
    if let Some(group) = role.group()
        && read.all::<ManagerGrantsOfGroup>(&(realm.clone(), group))?.len() >= MAX_MANAGER_GRANTS
    {
        return Ok(Err(RoleError::TooManyManagerGrants));
    }
    Ok(Ok(()))
}

/// Removes the roles of a group that is being deleted, and the temporary or group-held manager roles for it.
pub(crate) fn purge_group(tx: &mut Tx<'_>, realm: &RealmId, group: GroupId) -> Result<(), AbortError> {
    if tx.level() < RoleGrants::SINCE {
        return Ok(());
    }
    let mut grants = tx.all::<RolesOfHolder>(&(realm.clone(), RoleHolder::Group(group)))?;
    grants.extend(tx.all::<ManagerGrantsOfGroup>(&(realm.clone(), group))?);
    for role in grants {
        tx.delete::<RoleGrants>(&role.key)?;
    }
    Ok(())
}

/// Removes the roles of a user who is being deleted. Returns how many there were, which is at most
/// [`MAX_ROLES_PER_HOLDER`].
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, user: UserId) -> Result<usize, AbortError> {
    if tx.level() < RoleGrants::SINCE {
        return Ok(0);
    }
    let grants = tx.all::<RolesOfHolder>(&(realm.clone(), RoleHolder::User(user)))?;
    for role in &grants {
        tx.delete::<RoleGrants>(&role.key)?;
    }
    Ok(grants.len())
}
