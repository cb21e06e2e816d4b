//! Which groups somebody sees or looks after: all, or those that they manage and all below these.

use std::ops::Range;

use woad_identity::GroupId;
use woad_identity::access::Right;
use woad_identity::listing::{Found, Id, OfRealm};
use woad_ui::error::PageError;
use woad_ui::visitor::Visitor;

/// See the module's documentation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Reach {
    /// Every group of the realm.
    All,
    /// These, and those below them.
    Below(Vec<Id>),
}

impl Reach {
    /// The groups whose pages a visitor may open.
    pub(crate) async fn seen(visitor: &Visitor) -> Result<Self, PageError> {
        Self::by(visitor, Right::ReadPeople).await
    }

    /// The groups whose members a visitor may change, and below which they make others.
    pub(crate) async fn managed(visitor: &Visitor) -> Result<Self, PageError> {
        Self::by(visitor, Right::Provision).await
    }

    /// All for whoever has this right.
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

    /// What a visitor needs to read lists of these. Whoever reaches none is told that they may not.
    pub(crate) fn right(&self) -> Right {
        if *self == Self::Below(Vec::new()) { Right::ReadPeople } else { Right::ReadGroups }
    }

    /// Those whose full names hold a text, by full name; empty text: all.
    pub(crate) fn search(&self, lists: &OfRealm, text: &str, places: Range<usize>) -> Found {
        match self {
            Self::All => lists.search_groups(text, places),
            Self::Below(tops) => lists.search_groups_among(tops, text, places),
        }
    }

    /// Those with which the tree begins.
    pub(super) fn tops(&self, lists: &OfRealm, places: Range<usize>) -> Found {
        let Self::Below(tops) = self else { return lists.groups_right_below(None, places) };
        let mut named: Vec<(String, Id)> = tops.iter().filter_map(|top| Some((lists.group_name(top)?, *top))).collect();
        named.sort_unstable();
        let total = named.len();
        Found { total, ids: named.into_iter().map(|(_, id)| id).skip(places.start).take(places.len()).collect() }
    }

    /// Whether a group is one of these.
    pub(super) fn has(&self, lists: &OfRealm, id: GroupId) -> bool {
        match self {
            Self::All => true,
            Self::Below(tops) => {
                tops.iter().any(|top| *top == id.0 || lists.groups_below(top, 0..usize::MAX).ids.contains(&id.0))
            }
        }
    }
}
