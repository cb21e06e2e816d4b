//! Resolves which administrative roles users and groups have.

use std::collections::{BTreeMap, BTreeSet};

use raft_store_core::{AbortError, Read, StoredRecord, Table, Timestamp, View};

use super::kind::{Role, RoleHolder};
use super::record::{ManagerGrantsOfGroup, RoleGrants, RolesOfAllGroups, RolesOfHolder};
use crate::RecordKey as _;
use crate::ids::{GroupId, RealmId, UserId};
use crate::users::group;
use crate::users::user::{User, Users};

/// A role that a user or group has, with its expiry and origin.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EffectiveRole {
    /// The administrative role that is held.
    pub role: Role,
    /// The expiry, as cluster time in ms; zero means never.
    pub expires_ms: u64,
    /// The group through which the user has the role; `None` if it was granted directly.
    pub via_group: Option<GroupId>,
}

impl EffectiveRole {
    const fn permanent(role: Role) -> Self {
        Self { role, expires_ms: 0, via_group: None }
    }

    const fn from_grant(stored: &StoredRecord<RoleGrants>) -> Self {
        Self { role: stored.key.2, expires_ms: stored.row.expires_ms, via_group: None }
    }
}

/// Returns the roles that are stored in a user's own record.
pub(crate) fn in_user_record(row: &User) -> impl Iterator<Item = Role> + use<> {
    let roles = [(row.administrator, Role::Administrator), (row.reader, Role::Reader)];
    roles.into_iter().filter_map(|(is_held, role)| is_held.then_some(role))
}

/// Returns the roles granted directly to a user or group in [`RoleGrants`].
pub(super) fn direct_grants(
    read: &dyn Read,
    realm: &RealmId,
    holder: RoleHolder,
) -> Result<Vec<EffectiveRole>, AbortError> {
    if read.level() < RoleGrants::SINCE {
        return Ok(Vec::new());
    }
    Ok(read.all::<RolesOfHolder>(&(realm.clone(), holder))?.iter().map(EffectiveRole::from_grant).collect())
}

/// Returns the roles of all groups in a realm, each with its group.
pub(super) fn list_group_grants(read: &dyn Read, realm: &RealmId) -> Result<Vec<(GroupId, EffectiveRole)>, AbortError> {
    if read.level() < RoleGrants::SINCE {
        return Ok(Vec::new());
    }
    let group_grants = read.all::<RolesOfAllGroups>(&(realm.clone(), RoleHolder::GROUP))?;
    let with_group = |stored: &StoredRecord<RoleGrants>| match stored.key.1 {
        RoleHolder::Group(group) => Some((group, EffectiveRole::from_grant(stored))),
        RoleHolder::User(_) => None,
    };
    Ok(group_grants.iter().filter_map(with_group).collect())
}

/// Returns the roles that a user currently has through [`RoleGrants`]: those granted to them, and those of their
/// groups. It excludes the roles that `in_user_record` and [`group::list_managed_by`] return.
///
/// # Errors
/// When storage fails.
pub fn effective_grants(read: &dyn Read, realm: &RealmId, user: UserId) -> Result<Vec<EffectiveRole>, AbortError> {
    let mut grants = direct_grants(read, realm, RoleHolder::User(user))?;
    let group_grants = list_group_grants(read, realm)?;
    if group_grants.is_empty() {
        return Ok(grants);
    }
    let memberships = group::list_memberships(read, realm, user)?;
    let started = memberships.iter().filter(|membership| read.has_passed(Timestamp(membership.row.starts_ms)));
    let ends: BTreeMap<GroupId, u64> =
        started.map(|membership| (membership.group_id(), membership.row.expires_ms)).collect();
    for (group, role) in group_grants {
        let Some(expires_ms) = ends.get(&group) else { continue };
        // A membership is in effect only while the user is also in all ancestor groups.
        let ancestry = group::load_ancestry(read, realm, group)?.unwrap_or_default();
        if !ancestry.is_empty() && ancestry.iter().all(|ancestor| ends.contains_key(&ancestor.id())) {
            let earliest = [role.expires_ms, *expires_ms].into_iter().filter(|end| *end != 0).min();
            grants.push(EffectiveRole { expires_ms: earliest.unwrap_or_default(), via_group: Some(group), ..role });
        }
    }
    Ok(grants)
}

/// Returns the roles that a user has through [`RoleGrants`], or will have once a membership starts.
pub(crate) fn current_and_future_grants(
    read: &dyn Read,
    realm: &RealmId,
    user: UserId,
) -> Result<Vec<Role>, AbortError> {
    let mut roles: Vec<Role> =
        direct_grants(read, realm, RoleHolder::User(user))?.into_iter().map(|grant| grant.role).collect();
    let group_grants = list_group_grants(read, realm)?;
    if !group_grants.is_empty() {
        let user_groups: BTreeSet<GroupId> =
            group::list_memberships(read, realm, user)?.into_iter().map(|membership| membership.group_id()).collect();
        roles.extend(
            group_grants.into_iter().filter(|(group, _)| user_groups.contains(group)).map(|(_, grant)| grant.role),
        );
    }
    Ok(roles)
}

/// Returns whether any of these groups has a role.
///
/// # Errors
/// When storage fails.
pub fn is_any_granted_to(read: &dyn Read, realm: &RealmId, groups: &[GroupId]) -> Result<bool, AbortError> {
    Ok(list_group_grants(read, realm)?.iter().any(|(group, _)| groups.contains(group)))
}

/// Returns all roles that a user currently has.
///
/// # Errors
/// When storage fails.
pub fn list_for_user(
    read: &dyn Read,
    realm: &RealmId,
    user: &StoredRecord<Users>,
) -> Result<Vec<EffectiveRole>, AbortError> {
    let id = user.id();
    let managed = group::list_managed_by(read, realm, id)?.into_iter().map(Role::Manager);
    let mut roles: Vec<EffectiveRole> =
        in_user_record(&user.row).chain(managed).map(EffectiveRole::permanent).collect();
    roles.extend(effective_grants(read, realm, id)?);
    Ok(roles)
}

/// Returns the groups that a user currently manages, whether permanently, temporarily or through a group, sorted by ID.
///
/// # Errors
/// When storage fails.
pub fn groups_managed_by(read: &dyn Read, realm: &RealmId, user: UserId) -> Result<Vec<GroupId>, AbortError> {
    let mut groups: BTreeSet<GroupId> = group::list_managed_by(read, realm, user)?.into_iter().collect();
    groups.extend(effective_grants(read, realm, user)?.into_iter().filter_map(|grant| grant.role.group()));
    Ok(groups.into_iter().collect())
}

/// Returns the roles of a group.
///
/// # Errors
/// When storage fails.
pub(crate) fn list_for_group(
    read: &dyn Read,
    realm: &RealmId,
    group: GroupId,
) -> Result<Vec<EffectiveRole>, AbortError> {
    direct_grants(read, realm, RoleHolder::Group(group))
}

/// Returns the manager roles for a group that are stored in [`RoleGrants`].
pub(crate) fn list_manager_grants(
    read: &dyn Read,
    realm: &RealmId,
    group: GroupId,
) -> Result<Vec<StoredRecord<RoleGrants>>, AbortError> {
    if read.level() < RoleGrants::SINCE {
        return Ok(Vec::new());
    }
    read.all::<ManagerGrantsOfGroup>(&(realm.clone(), group))
}

/// Lists at most `limit` role grants of a realm, starting after `after`. The read is unguarded, so use it only for
/// listings.
///
/// # Errors
/// When storage fails.
pub(crate) fn list(
    view: &View<'_>,
    realm: &RealmId,
    after: Option<(RoleHolder, Role)>,
    limit: usize,
) -> Result<Vec<StoredRecord<RoleGrants>>, AbortError> {
    view.scan::<RoleGrants>(realm, after.map(|(holder, role)| (realm.clone(), holder, role)).as_ref(), limit)
}
