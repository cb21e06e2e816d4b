//! The groups that a user may read or manage: all groups, or those that they manage and all their subgroups.

use std::ops::Range;

use woad_identity::GroupId;
use woad_identity::access::Permission;
use woad_identity::listing::{RealmLists, ResourceId, SearchResults};
use woad_ui::authenticated_request::AuthenticatedRequest;
use woad_ui::error::PageError;

/// The set of groups that a user may read or manage.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum GroupScope {
    /// Every group of the realm.
    All,
    /// These groups and their subgroups.
    Subtrees(Vec<ResourceId>),
}

impl GroupScope {
    /// Returns the groups whose pages the caller may open.
    pub(crate) async fn readable(request: &AuthenticatedRequest) -> Result<Self, PageError> {
        Self::for_permission(request, Permission::ReadUsers).await
    }

    /// Returns the groups whose members the caller may change and in which they may create subgroups.
    pub(crate) async fn managed(request: &AuthenticatedRequest) -> Result<Self, PageError> {
        Self::for_permission(request, Permission::Provision).await
    }

    /// Returns all groups if the caller has the given permission, otherwise those that they manage.
    async fn for_permission(request: &AuthenticatedRequest, global_permission: Permission) -> Result<Self, PageError> {
        let scope = request.read(|view| {
            if request.has_permission(view, global_permission)? {
                return Ok(Self::All);
            }
            let managed = request
                .authorize_read(view, Permission::ReadUserGroups(request.user_id()))?
                .managed_groups(request.user_id())?;
            Ok(Self::Subtrees(managed.into_iter().map(|GroupId(id)| id).collect()))
        });
        scope.await
    }

    /// Returns the permission needed to list these groups. For an empty set it is one that the caller lacks, so access
    /// is denied.
    pub(crate) fn permission(&self) -> Permission {
        if *self == Self::Subtrees(Vec::new()) { Permission::ReadUsers } else { Permission::ReadGroups }
    }

    /// Returns the groups whose full name contains `text`, ordered by full name. Empty text matches all.
    pub(crate) fn search(&self, lists: &RealmLists, text: &str, range: Range<usize>) -> SearchResults {
        match self {
            Self::All => lists.search_groups(text, range),
            Self::Subtrees(roots) => lists.search_groups_among(roots, text, range),
        }
    }

    /// Returns the first `limit` groups that match `text`, without counting the others.
    pub(crate) fn suggest(&self, lists: &RealmLists, text: &str, limit: usize) -> Vec<ResourceId> {
        match self {
            Self::All => lists.suggest_groups(text, limit),
            Self::Subtrees(_) => self.search(lists, text, 0..limit).ids,
        }
    }

    /// Returns the groups at the top of the visible tree.
    pub(super) fn roots(&self, lists: &RealmLists, range: Range<usize>) -> SearchResults {
        let Self::Subtrees(roots) = self else { return lists.child_groups(None, range) };
        let mut by_name: Vec<(String, ResourceId)> =
            roots.iter().filter_map(|root| Some((lists.group_name(root)?, *root))).collect();
        by_name.sort_unstable();
        let total = by_name.len();
        SearchResults {
            total,
            ids: by_name.into_iter().map(|(_, id)| id).skip(range.start).take(range.len()).collect(),
        }
    }

    /// Returns whether a group is in this set.
    pub(super) fn contains(&self, lists: &RealmLists, id: GroupId) -> bool {
        match self {
            Self::All => true,
            Self::Subtrees(roots) => roots
                .iter()
                .any(|root| *root == id.0 || lists.descendant_groups(root, 0..usize::MAX).ids.contains(&id.0)),
        }
    }
}
