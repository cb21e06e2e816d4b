//! Grants and revokes administrative roles.

use raft_store_core::{Abort, Read, Table, Tx, TxDecision};
use serde_json::json;

use super::any::AnyRole;
use super::drop::drop_given;
use super::held::{self, directly};
use super::kind::{Holder, Role};
use super::record::{GivenRole, GivenRoles, RolesOfHolder, RolesOfKind, RolesOverGroup};
use crate::access::{self, Caller, Right};
use crate::domain_error::{Class, Refusal};
use crate::group::{self, ManagerError};
use crate::ids::{GroupId, RealmId, UserId};
use crate::user::{self, Authority, StatusError};
use crate::{Decided, refuse};

/// The maximum number of roles of one user or group, not counting those in a user's own record and the groups that they
/// manage permanently.
pub const MAX_OF_HOLDER: usize = 50;
/// The maximum number of roles of all groups in a realm together. Every decision about a user who may have one of them
/// reads them all.
pub const MAX_OF_GROUPS: usize = 200;
/// The maximum number of temporary or group-held manager roles for one group. They are deleted with the group, in one
/// transaction.
pub const MAX_OVER_GROUP: usize = 50;

/// An error from granting or revoking a role.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RoleError {
    /// The user does not exist.
    #[error("no such user")]
    NoSuchUser,
    /// The group does not exist.
    #[error("no such group")]
    NoSuchGroup,
    /// The expiry is in the past.
    #[error("the role's expiry must be in the future")]
    Ended,
    /// The user already has the role permanently.
    #[error("the user has this role permanently: revoke it before granting it temporarily")]
    ForEver,
    /// The grant would extend the caller's own roles.
    #[error(
        "you cannot extend your own role, or take one that outlasts your time as administrator: ask another administrator"
    )]
    OwnRole,
    /// The user or group does not have the role.
    #[error("the user or group does not have this role")]
    NotHeld,
    /// The user has the role only through this group.
    #[error("the user has this role through the group {0}: remove them from the group, or revoke the group's role")]
    ByGroup(GroupId),
    /// The holder already has [`MAX_OF_HOLDER`] roles.
    #[error("a user or group can have at most {MAX_OF_HOLDER} roles")]
    TooManyOfHolder,
    /// The realm's groups already have [`MAX_OF_GROUPS`] roles.
    #[error("the groups of a realm can have at most {MAX_OF_GROUPS} roles in total")]
    TooManyOfGroups,
    /// The group already has [`MAX_OVER_GROUP`] temporary or group-held manager roles.
    #[error("a group can have at most {MAX_OVER_GROUP} managers that are temporary or are groups")]
    TooManyOverGroup,
    /// Nodes of the previous release would not know about the role.
    #[error(
        "until the cluster's upgrade is finalised, only the administrator, reader and manager roles can be \
         granted, and only permanently to users: run `woadctl upgrade finalise`"
    )]
    TooEarly,
    /// The realm would be left without an administrator.
    #[error(transparent)]
    Status(StatusError),
    /// The group has too many managers.
    #[error(transparent)]
    Manager(ManagerError),
}

impl Refusal for RoleError {
    fn kind(&self) -> (Class, &'static str) {
        match self {
            Self::NoSuchUser => (Class::NotFound, "no-such-user"),
            Self::NoSuchGroup => (Class::NotFound, "no-such-group"),
            Self::Ended => (Class::Invalid, "invalid-role"),
            Self::ForEver => (Class::Conflict, "held-for-ever"),
            Self::OwnRole => (Class::Conflict, "own-role"),
            Self::NotHeld => (Class::NotFound, "no-such-role"),
            Self::ByGroup(_) => (Class::Conflict, "held-by-group"),
            Self::TooManyOfHolder | Self::TooManyOfGroups | Self::TooManyOverGroup => (Class::Unfit, "too-many-roles"),
            Self::TooEarly => (Class::Conflict, "upgrade-not-finalised"),
            Self::Status(error) => error.kind(),
            Self::Manager(error) => error.kind(),
        }
    }
}

impl From<StatusError> for RoleError {
    fn from(error: StatusError) -> Self {
        if error == StatusError::NotFound { Self::NoSuchUser } else { Self::Status(error) }
    }
}

impl From<ManagerError> for RoleError {
    fn from(error: ManagerError) -> Self {
        match error {
            ManagerError::NoSuchGroup => Self::NoSuchGroup,
            ManagerError::NoSuchUser => Self::NoSuchUser,
            ManagerError::TooMany => Self::Manager(error),
        }
    }
}

/// Converts another operation's result into one with a [`RoleError`].
fn as_role<T, E: Into<RoleError>>(decided: Decided<T, E>) -> Decided<(), RoleError> {
    Ok(decided?.map(|outcome| outcome.map(drop).map_err(Into::into)))
}

/// The location in which earlier releases store a user's permanent role.
enum Kept {
    Record(Authority),
    Managers(GroupId),
}

impl Role {
    /// Returns where earlier releases store this role, or `None` if they do not know it.
    const fn kept(self) -> Option<Kept> {
        match self {
            Self::Administrator => Some(Kept::Record(Authority::Administrator)),
            Self::Reader => Some(Kept::Record(Authority::Reader)),
            Self::Manager(group) => Some(Kept::Managers(group)),
            Self::Auditor | Self::PeopleAdministrator | Self::ClientAdministrator => None,
        }
    }
}

/// Grants a role to a user or to all members of a group, until the cluster time `ends_ms`, or permanently for `None`. A
/// holder who already has the role temporarily gets the new expiry.
///
/// # Errors
/// Returns [`RoleError`] as the inner error, in which case nothing is written.
pub fn grant(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    role: Role,
    holder: Holder,
    ends_ms: Option<u64>,
    caller: &Caller,
) -> Decided<(), RoleError> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    if let Err(error) = are_there(tx, realm, role, holder)? {
        return refuse(error);
    }
    if access::extends_own_role(
        tx,
        realm,
        caller,
        (&AnyRole::Administrative(role), holder),
        ends_ms.unwrap_or_default(),
    )? {
        return refuse(RoleError::OwnRole);
    }
    if let (Holder::Person(person), Some(kept)) = (holder, role.kept()) {
        match (kept, ends_ms) {
            (Kept::Record(authority), None) => {
                return as_role(user::set_authority(tx, realm, person, authority, true, caller));
            }
            (Kept::Managers(group), None) => return as_role(group::add_manager(tx, realm, group, person, caller)),
            (_, Some(_)) if has_for_ever(tx, realm, role, person)? => return refuse(RoleError::ForEver),
            (_, Some(_)) => {}
        }
    }
    if tx.level() < GivenRoles::SINCE {
        return refuse(RoleError::TooEarly);
    }
    if ends_ms.is_some_and(|end| end <= tx.now().0) {
        return refuse(RoleError::Ended);
    }
    let (at, ends_ms) = ((realm.clone(), holder, role), ends_ms.unwrap_or_default());
    let old = tx.get::<GivenRoles>(&at)?;
    if old.as_ref().is_some_and(|old| old.row.ends_ms == ends_ms) {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    if old.is_none()
        && let Err(error) = has_room(tx, realm, role, holder)?
    {
        return refuse(error);
    }
    let since_ms = old.map_or(tx.now().0, |old| old.row.since_ms);
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<GivenRoles>(at, GivenRole { since_ms, ends_ms })?;
    let what = match holder {
        Holder::Person(_) => "user.grant_role",
        Holder::Group(_) => "group.grant_role",
    };
    allowed.record(tx, what, &holder.to_string(), json!({ "role": role.to_string(), "ends_ms": ends_ms }))?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Revokes a role, immediately on all nodes. Revoking a user's own role also revokes everything issued to them, as
/// [`user::set_authority`] does. Members of a group keep their sessions and tokens, which then allow only what their
/// remaining roles permit.
///
/// # Errors
/// Returns [`RoleError`] as the inner error, in which case nothing is written.
pub fn withdraw(
    tx: &mut Tx<'_>,
    realm: &RealmId,
    role: Role,
    holder: Holder,
    caller: &Caller,
) -> Decided<(), RoleError> {
    let allowed = access::may(tx, realm, caller, Right::Administer)?;
    if let Err(error) = are_there(tx, realm, role, holder)? {
        return refuse(error);
    }
    let is_given = directly(tx, realm, holder)?.iter().any(|held| held.role == role);
    if let Holder::Person(person) = holder {
        let is_kept = has_for_ever(tx, realm, role, person)?;
        if !is_kept && !is_given {
            let by_group = held::given(tx, realm, person)?.into_iter().find(|held| held.role == role);
            return refuse(by_group.and_then(|held| held.by).map_or(RoleError::NotHeld, RoleError::ByGroup));
        }
        // These calls also revoke a temporary grant of the role.
        match role.kept() {
            Some(Kept::Record(authority)) => {
                return as_role(user::set_authority(tx, realm, person, authority, false, caller));
            }
            Some(Kept::Managers(group)) => return as_role(group::remove_manager(tx, realm, group, person, caller)),
            None => {}
        }
    } else if !is_given {
        return refuse(RoleError::NotHeld);
    }
    drop_given(tx, realm, role, holder, &allowed)?;
    Ok(TxDecision::Commit(Ok(())))
}

/// Returns whether a user has the role permanently, where earlier releases store it.
pub(crate) fn has_for_ever(read: &impl Read, realm: &RealmId, role: Role, person: UserId) -> Result<bool, Abort> {
    Ok(match role.kept() {
        Some(Kept::Record(_)) => {
            user::get(read, realm, person)?.is_some_and(|user| held::in_record(&user.row).any(|held| held == role))
        }
        Some(Kept::Managers(group)) => group::managed_by(read, realm, person)?.contains(&group),
        None => false,
    })
}

/// Checks that the holder exists, and also the group that a manager role refers to.
fn are_there(read: &impl Read, realm: &RealmId, role: Role, holder: Holder) -> Result<Result<(), RoleError>, Abort> {
    if let Holder::Person(person) = holder
        && user::get(read, realm, person)?.is_none()
    {
        return Ok(Err(RoleError::NoSuchUser));
    }
    let holder = if let Holder::Group(group) = holder { Some(group) } else { None };
    for group in role.group().into_iter().chain(holder) {
        if group::get(read, realm, group)?.is_none() {
            return Ok(Err(RoleError::NoSuchGroup));
        }
    }
    Ok(Ok(()))
}

/// Checks that one more grant stays within the limits.
fn has_room(read: &impl Read, realm: &RealmId, role: Role, holder: Holder) -> Result<Result<(), RoleError>, Abort> {
    if read.all::<RolesOfHolder>(&(realm.clone(), holder))?.len() >= MAX_OF_HOLDER {
        return Ok(Err(RoleError::TooManyOfHolder));
    }
    if matches!(holder, Holder::Group(_))
        && read.all::<RolesOfKind>(&(realm.clone(), Holder::GROUP))?.len() >= MAX_OF_GROUPS
    {
        return Ok(Err(RoleError::TooManyOfGroups));
    }
    if let Some(group) = role.group()
        && read.all::<RolesOverGroup>(&(realm.clone(), group))?.len() >= MAX_OVER_GROUP
    {
        return Ok(Err(RoleError::TooManyOverGroup));
    }
    Ok(Ok(()))
}

/// Removes the roles of a group that is being deleted, and the temporary or group-held manager roles for it.
pub(crate) fn forget_group(tx: &mut Tx<'_>, realm: &RealmId, group: GroupId) -> Result<(), Abort> {
    if tx.level() < GivenRoles::SINCE {
        return Ok(());
    }
    let mut gone = tx.all::<RolesOfHolder>(&(realm.clone(), Holder::Group(group)))?;
    gone.extend(tx.all::<RolesOverGroup>(&(realm.clone(), group))?);
    for role in gone {
        tx.delete::<GivenRoles>(&role.key)?;
    }
    Ok(())
}

/// Removes the roles of a user who is being deleted. Returns how many there were, which is at most [`MAX_OF_HOLDER`].
pub(crate) fn purge(tx: &mut Tx<'_>, realm: &RealmId, person: UserId) -> Result<usize, Abort> {
    if tx.level() < GivenRoles::SINCE {
        return Ok(0);
    }
    let all = tx.all::<RolesOfHolder>(&(realm.clone(), Holder::Person(person)))?;
    for role in &all {
        tx.delete::<GivenRoles>(&role.key)?;
    }
    Ok(all.len())
}
