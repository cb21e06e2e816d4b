//! Resolves which application roles a user has.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use raft_store_core::{AbortError, Read, Revision, StoredRecord, Table, Timestamp, backfill};

use super::name::RoleName;
use super::record::{
    AssignmentsByRole, AssignmentsOfGroups, AssignmentsOfHolder, RoleAssignments, RoleCatalogue, RoleCatalogues,
    RoleDefinition,
};
use crate::ids::{GroupId, RealmId, UserId};
use crate::users::admin_role::RoleHolder;
use crate::users::group;

/// An application role that a user has, and its origin. A user may have the same role in several ways.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct EffectiveAppRole {
    /// The role's name, such as `wiki/editor`.
    pub role: RoleName,
    /// The assigned role that includes this one; `None` if this role was assigned itself.
    pub included_by: Option<RoleName>,
    /// The group to which the role was assigned; `None` if it was assigned to the user directly.
    pub via_group: Option<GroupId>,
    /// The expiry, as cluster time in ms; zero means never.
    pub expires_ms: u64,
}

/// The application roles that a realm defines. Each application's catalogue is read only once.
#[derive(Debug)]
pub struct CatalogueCache<'a> {
    read: &'a dyn Read,
    realm: &'a RealmId,
    catalogues: BTreeMap<String, RoleCatalogue>,
}

#[expect(clippy::missing_errors_doc, reason = "these methods fail only when storage fails")]
impl<'a> CatalogueCache<'a> {
    /// Creates an empty cache that loads catalogues from `read`.
    pub const fn new(read: &'a dyn Read, realm: &'a RealmId) -> Self {
        Self { read, realm, catalogues: BTreeMap::new() }
    }

    /// Returns the roles of a client or, for the empty ID, those of the realm.
    pub fn get(&mut self, application: &str) -> Result<&RoleCatalogue, AbortError> {
        Ok(match self.catalogues.entry(application.to_owned()) {
            Entry::Occupied(cached) => cached.into_mut(),
            Entry::Vacant(entry) if self.read.level() < RoleCatalogues::SINCE => entry.insert(RoleCatalogue::default()),
            Entry::Vacant(entry) => {
                let stored = self.read.get::<RoleCatalogues>(&(self.realm.clone(), application.to_owned()))?;
                entry.insert(stored.map_or_default(|stored| stored.row))
            }
        })
    }

    /// Returns the definition of a role.
    pub fn find_role(&mut self, role: &RoleName) -> Result<Option<&RoleDefinition>, AbortError> {
        Ok(self.get(role.application())?.roles.get(role.name()))
    }

    /// Returns the role that was defined at this revision, or `None` if it has since been deleted.
    pub fn find_live_role(
        &mut self,
        role: &RoleName,
        role_revision: u64,
    ) -> Result<Option<&RoleDefinition>, AbortError> {
        Ok(self.find_role(role)?.filter(|definition| definition.created_revision == role_revision))
    }

    /// Returns a role and all roles that it includes, transitively, limited to the applications that `is_requested`
    /// accepts.
    pub fn expand(
        &mut self,
        role: &RoleName,
        role_revision: u64,
        is_requested: &dyn Fn(&str) -> bool,
    ) -> Result<BTreeSet<RoleName>, AbortError> {
        let mut found = BTreeSet::new();
        let mut pending = vec![(role.clone(), role_revision)];
        while let Some((role, role_revision)) = pending.pop() {
            // Only realm roles can include roles of other applications.
            if found.contains(&role) || !(role.application().is_empty() || is_requested(role.application())) {
                continue;
            }
            if let Some(definition) = self.find_live_role(&role, role_revision)? {
                pending.extend(
                    definition
                        .includes
                        .iter()
                        .filter_map(|(name, role_revision)| Some((RoleName::parse(name).ok()?, *role_revision))),
                );
                found.insert(role);
            }
        }
        found.retain(|role| is_requested(role.application()));
        Ok(found)
    }

    /// Returns the roles that a user currently has in the applications that `is_requested` accepts, sorted by name.
    pub fn effective_roles(
        &mut self,
        user: UserId,
        is_requested: &dyn Fn(&str) -> bool,
    ) -> Result<Vec<EffectiveAppRole>, AbortError> {
        let read = self.read;
        let realm = self.realm;
        let mut holders = vec![(RoleHolder::User(user), None, 0)];
        if has_group_assignments(read, realm)? {
            let groups = group::effective_groups(read, realm, user)?;
            holders.extend(
                groups.into_iter().map(|group| (RoleHolder::Group(group.id), Some(group.id), group.expires_ms)),
            );
        }
        let mut held_roles = Vec::new();
        for (holder, via_group, member_until) in holders {
            for StoredRecord { key: (_, _, assigned), row, .. } in list_assignments(read, realm, holder)? {
                if !read.has_passed(Timestamp(row.starts_ms)) {
                    continue;
                }
                let expires_ms =
                    [row.expires_ms, member_until].into_iter().filter(|end| *end != 0).min().unwrap_or_default();
                for role in self.expand(&assigned, row.created_revision, is_requested)? {
                    held_roles.push(EffectiveAppRole {
                        included_by: (role != assigned).then(|| assigned.clone()),
                        role,
                        via_group,
                        expires_ms,
                    });
                }
            }
        }
        held_roles.sort();
        Ok(held_roles)
    }
}

fn has_group_assignments(read: &dyn Read, realm: &RealmId) -> Result<bool, AbortError> {
    Ok(read.level() >= RoleAssignments::SINCE
        && read.epoch::<AssignmentsOfGroups>(&AssignmentsOfGroups::prefix(realm))?.is_some())
}

/// Lists the assignments of a user or group, including those that have not started and those that refer to a deleted
/// role.
///
/// # Errors
/// When storage fails.
pub fn list_assignments(
    read: &dyn Read,
    realm: &RealmId,
    holder: RoleHolder,
) -> Result<Vec<StoredRecord<RoleAssignments>>, AbortError> {
    if read.level() < RoleAssignments::SINCE {
        Ok(Vec::new())
    } else {
        read.all::<AssignmentsOfHolder>(&(realm.clone(), holder))
    }
}

/// Returns the assignments of a role to groups, including those that start later and those of a deleted role with the
/// same name. The read is guarded.
///
/// # Errors
/// When storage fails.
pub fn list_group_assignments(
    read: &dyn Read,
    realm: &RealmId,
    role: &RoleName,
) -> Result<Vec<StoredRecord<RoleAssignments>>, AbortError> {
    let prefix = AssignmentsOfGroups::prefix(realm);
    // The epoch guards the index scan, but that scan does not show a transaction's own writes.
    let has_own_writes = read.epoch::<AssignmentsOfGroups>(&prefix)? == Some(Revision::UNCOMMITTED);
    if !has_own_writes && backfill::is_readable::<AssignmentsByRole>(read.unguarded())? {
        // An entry's index key is followed by the key of its assignment.
        return read.unguarded().scan_index::<AssignmentsByRole>(&(realm.clone(), role.clone(), prefix));
    }
    let mut assignments = read.all::<AssignmentsOfGroups>(&prefix)?;
    assignments.retain(|assignment| assignment.key.2 == *role);
    Ok(assignments)
}

/// Returns the roles assigned to these groups, including assignments that start later.
///
/// # Errors
/// When storage fails.
pub fn assigned_to_groups(
    read: &dyn Read,
    realm: &RealmId,
    groups: &[GroupId],
) -> Result<BTreeSet<RoleName>, AbortError> {
    let mut catalogues = CatalogueCache::new(read, realm);
    let mut roles = BTreeSet::new();
    if has_group_assignments(read, realm)? {
        for group in groups {
            for StoredRecord { key: (_, _, role), row, .. } in list_assignments(read, realm, RoleHolder::Group(*group))?
            {
                if catalogues.find_live_role(&role, row.created_revision)?.is_some() {
                    roles.insert(role);
                }
            }
        }
    }
    Ok(roles)
}

/// Returns whether a user has all these roles without an expiry. A user who has a role temporarily must not be able to
/// extend it.
pub(crate) fn has_permanently(
    read: &dyn Read,
    realm: &RealmId,
    user: UserId,
    roles: &BTreeSet<RoleName>,
) -> Result<bool, AbortError> {
    let is_requested = |application: &str| roles.iter().any(|role| role.application() == application);
    let held_roles = CatalogueCache::new(read, realm).effective_roles(user, &is_requested)?;
    Ok(roles.iter().all(|role| held_roles.iter().any(|grant| grant.role == *role && grant.expires_ms == 0)))
}

/// Returns whether a user has, or will have, a role that needs approval.
pub(crate) fn has_role_needing_approval(read: &dyn Read, realm: &RealmId, user: UserId) -> Result<bool, AbortError> {
    let mut catalogues = CatalogueCache::new(read, realm);
    for assigned in list_assignments(read, realm, RoleHolder::User(user))? {
        if catalogues
            .find_live_role(&assigned.key.2, assigned.row.created_revision)?
            .is_some_and(|role| role.needs_approval)
        {
            return Ok(true);
        }
    }
    Ok(false)
}
