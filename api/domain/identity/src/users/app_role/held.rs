//! Resolves which application roles a user has.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use raft_store_core::{Abort, Read, Stored, Table};

use super::name::RoleName;
use super::record::{Assignments, AssignmentsOfGroups, AssignmentsOfHolder, Catalogue, Definition, RoleCatalogues};
use crate::group;
use crate::ids::{GroupId, RealmId, UserId};
use crate::role::Holder;

/// An application role that a user has, and its origin. A user may have the same role in several ways.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct HeldRole {
    /// The role.
    pub role: RoleName,
    /// The assigned role that includes this one; `None` if this role was assigned itself.
    pub through: Option<RoleName>,
    /// The group to which the role was assigned; `None` if it was assigned to the user directly.
    pub by: Option<GroupId>,
    /// The expiry, as cluster time in ms; zero means never.
    pub ends_ms: u64,
}

/// The application roles that a realm defines. Each application's catalogue is read only once.
#[derive(Debug)]
pub struct Catalogues<'a, R> {
    read: &'a R,
    realm: &'a RealmId,
    known: BTreeMap<String, Catalogue>,
}

#[expect(clippy::missing_errors_doc, reason = "these methods fail only when storage fails")]
impl<'a, R: Read> Catalogues<'a, R> {
    /// Creates an empty cache over this state.
    pub const fn new(read: &'a R, realm: &'a RealmId) -> Self {
        Self { read, realm, known: BTreeMap::new() }
    }

    /// Returns the roles of a client or, for the empty ID, those of the realm.
    pub fn of(&mut self, application: &str) -> Result<&Catalogue, Abort> {
        Ok(match self.known.entry(application.to_owned()) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(place) if self.read.level() < RoleCatalogues::SINCE => place.insert(Catalogue::default()),
            Entry::Vacant(place) => {
                let stored = self.read.get::<RoleCatalogues>(&(self.realm.clone(), application.to_owned()))?;
                place.insert(stored.map(|stored| stored.row).unwrap_or_default())
            }
        })
    }

    /// Returns the definition of a role.
    pub fn role(&mut self, role: &RoleName) -> Result<Option<&Definition>, Abort> {
        Ok(self.of(role.application())?.roles.get(role.name()))
    }

    /// Returns the role that was defined at this revision, or `None` if it has since been deleted.
    pub fn live(&mut self, role: &RoleName, born: u64) -> Result<Option<&Definition>, Abort> {
        Ok(self.role(role)?.filter(|definition| definition.born == born))
    }

    /// Returns a role and all roles that it includes, transitively, limited to the applications that `wanted` accepts.
    pub fn expand(
        &mut self,
        role: &RoleName,
        born: u64,
        wanted: &dyn Fn(&str) -> bool,
    ) -> Result<BTreeSet<RoleName>, Abort> {
        let (mut found, mut next) = (BTreeSet::new(), vec![(role.clone(), born)]);
        while let Some((role, born)) = next.pop() {
            // Only realm roles can include roles of other applications.
            if found.contains(&role) || !(role.application().is_empty() || wanted(role.application())) {
                continue;
            }
            if let Some(definition) = self.live(&role, born)? {
                next.extend(
                    definition.includes.iter().filter_map(|(name, born)| Some((RoleName::parse(name).ok()?, *born))),
                );
                found.insert(role);
            }
        }
        found.retain(|role| wanted(role.application()));
        Ok(found)
    }

    /// Returns the roles that a user currently has in the applications that `wanted` accepts, sorted by name.
    pub fn held_by(&mut self, person: UserId, wanted: &dyn Fn(&str) -> bool) -> Result<Vec<HeldRole>, Abort> {
        let (read, realm) = (self.read, self.realm);
        let mut holders = vec![(Holder::Person(person), None, 0)];
        if any_group_had_one(read, realm)? {
            let groups = group::groups_of(read, realm, person)?;
            holders.extend(groups.into_iter().map(|group| (Holder::Group(group.id), Some(group.id), group.ends_ms)));
        }
        let mut held = Vec::new();
        for (holder, by, member_until) in holders {
            for Stored { key: (_, _, given), row, .. } in given_to(read, realm, holder)? {
                if row.starts_ms > read.now().0 {
                    continue;
                }
                let ends_ms = [row.ends_ms, member_until].into_iter().filter(|end| *end != 0).min().unwrap_or_default();
                for role in self.expand(&given, row.born, wanted)? {
                    held.push(HeldRole { through: (role != given).then(|| given.clone()), role, by, ends_ms });
                }
            }
        }
        held.sort();
        Ok(held)
    }
}

fn any_group_had_one(read: &impl Read, realm: &RealmId) -> Result<bool, Abort> {
    Ok(read.level() >= Assignments::SINCE
        && read.epoch::<AssignmentsOfGroups>(&AssignmentsOfGroups::of(realm))?.is_some())
}

/// Lists the assignments of a user or group, including those that have not started and those that refer to a deleted
/// role.
///
/// # Errors
/// When storage fails.
pub fn given_to(read: &impl Read, realm: &RealmId, holder: Holder) -> Result<Vec<Stored<Assignments>>, Abort> {
    if read.level() < Assignments::SINCE {
        Ok(Vec::new())
    } else {
        read.all::<AssignmentsOfHolder>(&(realm.clone(), holder))
    }
}

/// Returns the roles assigned to these groups, including assignments that start later.
///
/// # Errors
/// When storage fails.
pub fn of_groups(read: &impl Read, realm: &RealmId, groups: &[GroupId]) -> Result<BTreeSet<RoleName>, Abort> {
    let (mut catalogues, mut roles) = (Catalogues::new(read, realm), BTreeSet::new());
    if any_group_had_one(read, realm)? {
        for group in groups {
            for Stored { key: (_, _, role), row, .. } in given_to(read, realm, Holder::Group(*group))? {
                if catalogues.live(&role, row.born)?.is_some() {
                    roles.insert(role);
                }
            }
        }
    }
    Ok(roles)
}

/// Returns whether a user has all these roles without an expiry. A user who has a role temporarily must not be able to
/// extend it.
pub(crate) fn has_for_ever(
    read: &impl Read,
    realm: &RealmId,
    person: UserId,
    roles: &BTreeSet<RoleName>,
) -> Result<bool, Abort> {
    let wanted = |application: &str| roles.iter().any(|role| role.application() == application);
    let held = Catalogues::new(read, realm).held_by(person, &wanted)?;
    Ok(roles.iter().all(|role| held.iter().any(|held| held.role == *role && held.ends_ms == 0)))
}

/// Returns whether a user has, or will have, a role that needs approval.
pub(crate) fn has_approved(read: &impl Read, realm: &RealmId, person: UserId) -> Result<bool, Abort> {
    let mut catalogues = Catalogues::new(read, realm);
    for given in given_to(read, realm, Holder::Person(person))? {
        if catalogues.live(&given.key.2, given.row.born)?.is_some_and(|role| role.needs_approval) {
            return Ok(true);
        }
    }
    Ok(false)
}
