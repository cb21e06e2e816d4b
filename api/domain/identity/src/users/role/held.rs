//! Resolves which administrative roles users and groups have.

use std::collections::{BTreeMap, BTreeSet};

use raft_store_core::{Abort, Read, Stored, Table, View};

use super::kind::{Holder, Role};
use super::record::{GivenRoles, RolesOfHolder, RolesOfKind, RolesOverGroup};
use crate::group;
use crate::ids::{GroupId, RealmId, UserId};
use crate::user::{User, Users};

/// A role that a user or group has, with its expiry and origin.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Held {
    /// The role.
    pub role: Role,
    /// The expiry, as cluster time in ms; zero means never.
    pub ends_ms: u64,
    /// The group through which the user has the role; `None` if it was granted directly.
    pub by: Option<GroupId>,
}

impl Held {
    const fn for_ever(role: Role) -> Self {
        Self { role, ends_ms: 0, by: None }
    }

    const fn of(stored: &Stored<GivenRoles>) -> Self {
        Self { role: stored.key.2, ends_ms: stored.row.ends_ms, by: None }
    }
}

/// Returns the roles that are stored in a user's own record.
pub(crate) fn in_record(row: &User) -> impl Iterator<Item = Role> + use<> {
    let roles = [(row.administrator, Role::Administrator), (row.reader, Role::Reader)];
    roles.into_iter().filter_map(|(held, role)| held.then_some(role))
}

/// Returns the roles granted directly to a user or group in [`GivenRoles`].
pub(super) fn directly(read: &impl Read, realm: &RealmId, holder: Holder) -> Result<Vec<Held>, Abort> {
    if read.level() < GivenRoles::SINCE {
        return Ok(Vec::new());
    }
    Ok(read.all::<RolesOfHolder>(&(realm.clone(), holder))?.iter().map(Held::of).collect())
}

/// Returns the roles of all groups in a realm, each with its group.
pub(super) fn of_groups(read: &impl Read, realm: &RealmId) -> Result<Vec<(GroupId, Held)>, Abort> {
    if read.level() < GivenRoles::SINCE {
        return Ok(Vec::new());
    }
    let all = read.all::<RolesOfKind>(&(realm.clone(), Holder::GROUP))?;
    let of_group = |stored: &Stored<GivenRoles>| match stored.key.1 {
        Holder::Group(group) => Some((group, Held::of(stored))),
        Holder::Person(_) => None,
    };
    Ok(all.iter().filter_map(of_group).collect())
}

/// Returns the roles that a user currently has through [`GivenRoles`]: those granted to them, and those of their
/// groups. It excludes the roles that `in_record` and [`group::managed_by`] return.
///
/// # Errors
/// When storage fails.
pub fn given(read: &impl Read, realm: &RealmId, person: UserId) -> Result<Vec<Held>, Abort> {
    let mut held = directly(read, realm, Holder::Person(person))?;
    let of_groups = of_groups(read, realm)?;
    if of_groups.is_empty() {
        return Ok(held);
    }
    let (now, all) = (read.now(), group::memberships_of(read, realm, person)?);
    let begun = all.iter().filter(|one| one.row.starts_ms <= now.0);
    let ends: BTreeMap<GroupId, u64> = begun.map(|one| (one.key.2, one.row.ends_ms)).collect();
    for (group, role) in of_groups {
        let Some(ends_ms) = ends.get(&group) else { continue };
        // A membership is in effect only while the user is also in all ancestor groups.
        let chain = group::chain(read, realm, group)?.unwrap_or_default();
        if !chain.is_empty() && chain.iter().all(|above| ends.contains_key(&above.key.1)) {
            let first = [role.ends_ms, *ends_ms].into_iter().filter(|end| *end != 0).min();
            held.push(Held { ends_ms: first.unwrap_or_default(), by: Some(group), ..role });
        }
    }
    Ok(held)
}

/// Returns the roles that a user has through [`GivenRoles`], or will have once a membership starts.
pub(crate) fn ever_given(read: &impl Read, realm: &RealmId, person: UserId) -> Result<Vec<Role>, Abort> {
    let mut roles: Vec<Role> =
        directly(read, realm, Holder::Person(person))?.into_iter().map(|held| held.role).collect();
    let of_groups = of_groups(read, realm)?;
    if !of_groups.is_empty() {
        let theirs: BTreeSet<GroupId> =
            group::memberships_of(read, realm, person)?.into_iter().map(|one| one.key.2).collect();
        roles.extend(of_groups.into_iter().filter(|(group, _)| theirs.contains(group)).map(|(_, held)| held.role));
    }
    Ok(roles)
}

/// Returns whether any of these groups has a role.
///
/// # Errors
/// When storage fails.
pub fn are_given_to(read: &impl Read, realm: &RealmId, groups: &[GroupId]) -> Result<bool, Abort> {
    Ok(of_groups(read, realm)?.iter().any(|(group, _)| groups.contains(group)))
}

/// Returns all roles that a user currently has.
///
/// # Errors
/// When storage fails.
pub fn of_person(read: &impl Read, realm: &RealmId, person: &Stored<Users>) -> Result<Vec<Held>, Abort> {
    let id = person.key.1;
    let managed = group::managed_by(read, realm, id)?.into_iter().map(Role::Manager);
    let mut all: Vec<Held> = in_record(&person.row).chain(managed).map(Held::for_ever).collect();
    all.extend(given(read, realm, id)?);
    Ok(all)
}

/// Returns the groups that a user currently manages, whether permanently, temporarily or through a group, sorted by ID.
///
/// # Errors
/// When storage fails.
pub fn groups_managed_by(read: &impl Read, realm: &RealmId, person: UserId) -> Result<Vec<GroupId>, Abort> {
    let mut all: BTreeSet<GroupId> = group::managed_by(read, realm, person)?.into_iter().collect();
    all.extend(given(read, realm, person)?.into_iter().filter_map(|held| held.role.group()));
    Ok(all.into_iter().collect())
}

/// Returns the roles of a group.
///
/// # Errors
/// When storage fails.
pub(crate) fn of_group(read: &impl Read, realm: &RealmId, group: GroupId) -> Result<Vec<Held>, Abort> {
    directly(read, realm, Holder::Group(group))
}

/// Returns the manager roles for a group that are stored in [`GivenRoles`].
pub(crate) fn over_group(read: &impl Read, realm: &RealmId, group: GroupId) -> Result<Vec<Stored<GivenRoles>>, Abort> {
    if read.level() < GivenRoles::SINCE {
        return Ok(Vec::new());
    }
    read.all::<RolesOverGroup>(&(realm.clone(), group))
}

/// Lists at most `limit` role grants of a realm, starting after `after`. The read is unguarded, so use it only for
/// listings.
///
/// # Errors
/// When storage fails.
pub(crate) fn list(
    view: &View<'_>,
    realm: &RealmId,
    after: Option<(Holder, Role)>,
    limit: usize,
) -> Result<Vec<Stored<GivenRoles>>, Abort> {
    view.scan::<GivenRoles>(realm, after.map(|(holder, role)| (realm.clone(), holder, role)).as_ref(), limit)
}
