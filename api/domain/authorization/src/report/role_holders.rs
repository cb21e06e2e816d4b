//! Finds the users who may hold a role by starting from its assignments, so that the cost depends on the number of
//! holders and not on the size of the realm.

use std::collections::BTreeSet;

use raft_store_core::{AbortError, StoredRecord, View, backfill};
use woad_identity::users::admin_role::RoleHolder;
use woad_identity::users::app_role::{AssignmentsByRole, CatalogueCache, RoleName};
use woad_identity::users::user::Users;
use woad_identity::{GroupId, RealmId, UserId, unchecked};

use super::access_filter::AccessFilter;

/// The maximum number of roles and groups to merge. The first step reads from each, and must remain short.
const MAX_SOURCES: usize = 2_000;

/// Lists the holders of a role that follow a user: the remaining users, and then the groups.
fn list_holders(
    view: &View<'_>,
    realm: &RealmId,
    role: &RoleName,
    after: Option<UserId>,
    limit: usize,
) -> Result<Vec<RoleHolder>, AbortError> {
    let prefix = (realm.clone(), role.clone());
    let last = after.map(|user| (realm.clone(), RoleHolder::User(user), role.clone()));
    let page = view.page_index::<AssignmentsByRole>(&prefix, last.as_ref().map(|key| (&prefix, key)), limit)?;
    Ok(page.into_iter().map(|assignment| assignment.key.1).collect())
}

/// A list of users in the order of their IDs.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
enum UserSource {
    /// The users to whom a role is assigned directly.
    Role(RoleName),
    /// The members of a group.
    Group(GroupId),
}

impl UserSource {
    fn next_user(&self, view: &View<'_>, realm: &RealmId, after: Option<UserId>) -> Result<Option<UserId>, AbortError> {
        Ok(match self {
            Self::Role(role) => match list_holders(view, realm, role, after, 1)?.first() {
                Some(RoleHolder::User(user)) => Some(*user),
                _ => None,
            },
            Self::Group(group) => {
                unchecked::group::list_members(view, realm, *group, after, 1)?.first().map(|member| member.key.1)
            }
        })
    }
}

/// The merged users of all sources, each once. They include users whose assignment is not valid now.
#[derive(Debug)]
pub struct HolderCandidates {
    /// Each source with its next user, or with `None` if it has not been read yet.
    sources: BTreeSet<(Option<UserId>, UserSource)>,
}

impl HolderCandidates {
    /// Finds the sources of the users who are in one of these groups, or have a role of this client if one is given.
    /// Returns `None` if all users must be examined.
    ///
    /// # Errors
    /// When storage fails.
    pub fn for_selection(
        view: &View<'_>,
        realm: &RealmId,
        client_id: Option<&str>,
        groups: &[GroupId],
    ) -> Result<Option<Self>, AbortError> {
        match client_id {
            Some(id) => Self::find(view, realm, &AccessFilter::Application(id.to_owned()), groups),
            None => Ok(Some(Self::from_groups(groups))),
        }
    }

    fn from_groups(groups: &[GroupId]) -> Self {
        Self { sources: groups.iter().map(|group| (None, UserSource::Group(*group))).collect() }
    }

    /// Finds the sources for a report about a role or an application. Returns `None` if all users must be examined.
    pub(super) fn find(
        view: &View<'_>,
        realm: &RealmId,
        filter: &AccessFilter,
        access_groups: &[GroupId],
    ) -> Result<Option<Self>, AbortError> {
        let application = match filter {
            AccessFilter::Application(id) => id.as_str(),
            AccessFilter::Role(role) => role.application(),
            _ => return Ok(None),
        };
        if !backfill::is_readable::<AssignmentsByRole>(view)? {
            return Ok(None);
        }
        let Self { mut sources } = Self::from_groups(access_groups);
        let mut catalogues = CatalogueCache::new(view, realm);
        // Only realm roles can include roles of other applications.
        for owner in BTreeSet::from(["", application]) {
            let definitions = catalogues.get(owner)?.roles.clone();
            for (name, definition) in definitions {
                let role = RoleName::from_stored(owner, &name);
                let included = catalogues.expand(&role, definition.created_revision, &|id| id == application)?;
                if !included.iter().any(|included_role| filter.matches_role(included_role)) {
                    continue;
                }
                for holder in list_holders(view, realm, &role, Some(UserId([0xff; 16])), MAX_SOURCES)? {
                    if let RoleHolder::Group(group) = holder {
                        sources.insert((None, UserSource::Group(group)));
                    }
                }
                sources.insert((None, UserSource::Role(role)));
                if sources.len() > MAX_SOURCES {
                    return Ok(None);
                }
            }
        }
        Ok(Some(Self { sources }))
    }

    /// Returns the next `limit` users after an ID, which must not decrease between calls.
    ///
    /// # Errors
    /// When storage fails.
    pub fn list(
        &mut self,
        view: &View<'_>,
        realm: &RealmId,
        mut after: Option<UserId>,
        limit: usize,
    ) -> Result<Vec<StoredRecord<Users>>, AbortError> {
        let mut users = Vec::new();
        while users.len() < limit {
            let Some((next, source)) = self.sources.pop_first() else { break };
            if let Some(id) = next.filter(|_| next > after) {
                users.extend(unchecked::user::get(view, realm, id)?);
                after = next;
            }
            if let Some(id) = source.next_user(view, realm, after)? {
                self.sources.insert((Some(id), source));
            }
        }
        Ok(users)
    }
}
