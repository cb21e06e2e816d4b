//! The groups that a user may read or manage: all groups, or those that they manage and all their subgroups.

use std::ops::Range;

use woad_identity::GroupId;
use woad_identity::access::Right;
use woad_identity::listing::{Found, Id, OfRealm};
use woad_ui::error::PageError;
use woad_ui::visitor::Visitor;

/// The set of groups that a user may read or manage.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Reach {
    /// Every group of the realm.
    All,
    /// These groups and their subgroups.
    Below(Vec<Id>),
}

impl Reach {
    /// Returns the groups whose pages the caller may open.
    pub(crate) async fn seen(visitor: &Visitor) -> Result<Self, PageError> {
        Self::by(visitor, Right::ReadPeople).await
    }

    /// Returns the groups whose members the caller may change and in which they may create subgroups.
    pub(crate) async fn managed(visitor: &Visitor) -> Result<Self, PageError> {
        Self::by(visitor, Right::Provision).await
    }

    /// Returns all groups if the caller has the given permission, otherwise those that they manage.
    async fn by(visitor: &Visitor, all: Right) -> Result<Self, PageError> {
        let reach = visitor.read(|view| {
            if visitor.has(view, all)? {
                return Ok(Self::All);
            }
            let managed = visitor.see(view, Right::ReadGroupsOf(visitor.id()))?.managed_by(visitor.id())?;
            Ok(Self::Below(managed.into_iter().map(|GroupId(id)| id).collect()))
        });
        reach.await
    }

    /// Returns the permission needed to list these groups. For an empty set it is one that the caller lacks, so access
    /// is denied.
    pub(crate) fn right(&self) -> Right {
        if *self == Self::Below(Vec::new()) { Right::ReadPeople } else { Right::ReadGroups }
    }

    /// Returns the groups whose full name contains `text`, ordered by full name. Empty text matches all.
    pub(crate) fn search(&self, lists: &OfRealm, text: &str, places: Range<usize>) -> Found {
        match self {
            Self::All => lists.search_groups(text, places),
            Self::Below(tops) => lists.search_groups_among(tops, text, places),
        }
    }

    /// Returns the groups at the top of the visible tree.
    pub(super) fn tops(&self, lists: &OfRealm, places: Range<usize>) -> Found {
        let Self::Below(tops) = self else { return lists.groups_right_below(None, places) };
        let mut named: Vec<(String, Id)> = tops.iter().filter_map(|top| Some((lists.group_name(top)?, *top))).collect();
        named.sort_unstable();
        let total = named.len();
        Found { total, ids: named.into_iter().map(|(_, id)| id).skip(places.start).take(places.len()).collect() }
    }

    /// Returns whether a group is in this set.
    pub(super) fn has(&self, lists: &OfRealm, id: GroupId) -> bool {
        match self {
            Self::All => true,
            Self::Below(tops) => {
                tops.iter().any(|top| *top == id.0 || lists.groups_below(top, 0..usize::MAX).ids.contains(&id.0))
            }
        }
    }
}
