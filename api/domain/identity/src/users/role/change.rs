//! Giving roles, and taking them back.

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

/// Roles of one person or group, without those in a person's own record and the groups that they manage for ever.
pub const MAX_OF_HOLDER: usize = 50;
/// Roles that all groups of a realm have together: each decision about somebody who may have one reads them.
pub const MAX_OF_GROUPS: usize = 200;
/// Managers of one group for a time, or by a group: they are deleted with it, in one transaction.
pub const MAX_OVER_GROUP: usize = 50;

/// Why a role was not given or taken back.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RoleError {
    /// There is no such person.
    #[error("no such user")]
    NoSuchUser,
    /// There is no such group.
    #[error("no such group")]
    NoSuchGroup,
    /// It would have ended already.
    #[error("the role would have ended already")]
    Ended,
    /// They have it without an end.
    #[error("they have this role for ever: withdraw it before you give it for a time")]
    ForEver,
    /// The grant would extend the caller's own roles.
    #[error(
        "you cannot extend your own role, or take one that outlasts your time as administrator: ask another administrator"
    )]
    OwnRole,
    /// They don't have it.
    #[error("they don't have this role")]
    NotHeld,
    /// They have it by a group.
    #[error("they have this role by the group {0}: take them out of it, or withdraw the group's role")]
    ByGroup(GroupId),
    /// There are [`MAX_OF_HOLDER`].
    #[error("one person or group has at most {MAX_OF_HOLDER} roles")]
    TooManyOfHolder,
    /// There are [`MAX_OF_GROUPS`].
    #[error("the groups of a realm have at most {MAX_OF_GROUPS} roles together")]
    TooManyOfGroups,
    /// There are [`MAX_OVER_GROUP`].
    #[error("a group has at most {MAX_OVER_GROUP} managers for a time or by a group")]
    TooManyOverGroup,
    /// Nodes of the release before would not know of it.
    #[error(
        "until the cluster's upgrade is finalised there are administrators, readers and managers alone, each a person and for \
         ever: run `woadctl upgrade finalise`"
    )]
    TooEarly,
    /// The realm would be without an administrator.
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

/// The same decision with this function's error.
fn as_role<T, E: Into<RoleError>>(decided: Decided<T, E>) -> Decided<(), RoleError> {
    Ok(decided?.map(|outcome| outcome.map(drop).map_err(Into::into)))
}

/// Where earlier releases keep a role that a person has for ever.
enum Kept {
    Record(Authority),
    Managers(GroupId),
}

impl Role {
    /// `None`: they know no such role.
    const fn kept(self) -> Option<Kept> {
        match self {
            Self::Administrator => Some(Kept::Record(Authority::Administrator)),
            Self::Reader => Some(Kept::Record(Authority::Reader)),
            Self::Manager(group) => Some(Kept::Managers(group)),
            Self::Auditor | Self::PeopleAdministrator | Self::ClientAdministrator => None,
        }
    }
}

/// Gives a role to a person or to everybody in a group, until `ends_ms` (cluster time; `None`: for ever). Who has it for a time
/// gets the new end.
///
/// # Errors
/// Inner: see [`RoleError`]; nothing is written then.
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

/// Takes a role back, at once at all nodes. If it was a person's own, it ends all that was issued to them, as
/// [`user::set_authority`] does; members of a group keep their sessions and tokens, which open no more than is left to them.
///
/// # Errors
/// Inner: see [`RoleError`]; nothing is written then.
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
        // These take back what was given for a time, too.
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

/// Whether a person has the role where earlier releases keep it.
pub(crate) fn has_for_ever(read: &impl Read, realm: &RealmId, role: Role, person: UserId) -> Result<bool, Abort> {
    Ok(match role.kept() {
        Some(Kept::Record(_)) => {
            user::get(read, realm, person)?.is_some_and(|user| held::in_record(&user.row).any(|held| held == role))
        }
        Some(Kept::Managers(group)) => group::managed_by(read, realm, person)?.contains(&group),
        None => false,
    })
}

/// Whether all that a role names exists.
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

/// Whether one more record keeps the limits.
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

/// Removes the roles of a group that is being deleted, and its managers for a time or by a group.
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

/// Removes the roles of somebody who is being deleted; says how many there were, [`MAX_OF_HOLDER`] at most.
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
