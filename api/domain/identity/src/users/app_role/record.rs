//! The stored records of the roles of applications.

use std::collections::BTreeMap;

use raft_store_core::{Level, Set, SetId, Table, TableId, Through, Timestamp};

use super::name::RoleName;
use crate::ids::RealmId;
use crate::role::Holder;
use crate::tables;

/// A role.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Definition {
    /// The revision at which it was defined. What names a deleted role does not count for a later one of its name.
    #[prost(uint64, tag = "1")]
    pub born: u64,
    /// For people.
    #[prost(string, tag = "2")]
    pub description: String,
    /// The roles that its holders have as well, each with its `born`.
    #[prost(btree_map = "string, uint64", tag = "3")]
    pub includes: BTreeMap<String, u64>,
    /// Whether it takes two administrators to give it.
    #[prost(bool, tag = "4")]
    pub needs_approval: bool,
}

/// All roles of an application in one record, so that a token reads one however many there are.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Catalogue {
    /// By name.
    #[prost(btree_map = "string, message", tag = "1")]
    pub roles: BTreeMap<String, Definition>,
}

/// Roles by realm and client; under the empty id those of the realm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RoleCatalogues;

impl Table for RoleCatalogues {
    type Key = (RealmId, String);
    type Row = Catalogue;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::ROLE_CATALOGUES;
    const NAME: &'static str = "roles of applications";
    const SINCE: Level = Level::PEOPLE;
}

/// A person or a group has a role. Times are cluster time in ms.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct Assignment {
    /// The role's [`Definition::born`].
    #[prost(uint64, tag = "1")]
    pub born: u64,
    /// When it was given.
    #[prost(uint64, tag = "2")]
    pub since_ms: u64,
    /// From when it counts; zero: at once.
    #[prost(uint64, tag = "3")]
    pub starts_ms: u64,
    /// Until when; zero: for ever.
    #[prost(uint64, tag = "4")]
    pub ends_ms: u64,
}

/// The realm, who has a role, and the role.
pub type AssignmentKey = (RealmId, Holder, RoleName);

/// Who has which role.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Assignments;

impl Table for Assignments {
    type Key = AssignmentKey;
    type Row = Assignment;
    type Indexes = ();
    type Sets = (AssignmentsOfHolder, AssignmentsOfGroups);
    const ID: TableId = tables::ROLE_ASSIGNMENTS;
    const NAME: &'static str = "assignments of roles";
    const SINCE: Level = Level::PEOPLE;

    fn expires(row: &Assignment) -> Option<Timestamp> {
        (row.ends_ms != 0).then_some(Timestamp(row.ends_ms))
    }
}

/// Those of one person or group.
#[derive(Clone, Copy, Debug)]
pub struct AssignmentsOfHolder;

impl Set for AssignmentsOfHolder {
    type Of = Assignments;
    type Prefix = (RealmId, Holder);
    const ID: SetId = tables::ASSIGNMENTS_OF_HOLDER;
    const THROUGH: Through = Through::Primary;

    fn prefixes((realm, holder, _): &AssignmentKey, _: &Assignment) -> Vec<(RealmId, Holder)> {
        vec![(realm.clone(), *holder)]
    }
}

/// Those of all groups of a realm.
#[derive(Clone, Copy, Debug)]
pub struct AssignmentsOfGroups;

impl Set for AssignmentsOfGroups {
    type Of = Assignments;
    type Prefix = (RealmId, u8);
    const ID: SetId = tables::ASSIGNMENTS_OF_GROUPS;
    const THROUGH: Through = Through::Primary;

    fn prefixes((realm, holder, _): &AssignmentKey, _: &Assignment) -> Vec<(RealmId, u8)> {
        matches!(holder, Holder::Group(_)).then(|| Self::of(realm)).into_iter().collect()
    }
}

impl AssignmentsOfGroups {
    /// The set of this realm.
    #[must_use]
    pub fn of(realm: &RealmId) -> (RealmId, u8) {
        (realm.clone(), Holder::GROUP)
    }
}

/// An assignment that waits for a second administrator.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Proposal {
    /// The role's [`Definition::born`].
    #[prost(uint64, tag = "1")]
    pub born: u64,
    /// As in an [`Assignment`].
    #[prost(uint64, tag = "2")]
    pub starts_ms: u64,
    /// As in an [`Assignment`].
    #[prost(uint64, tag = "3")]
    pub ends_ms: u64,
    /// The administrator who proposed it.
    #[prost(bytes = "vec", tag = "4")]
    pub by: Vec<u8>,
    /// When it lapses, cluster time in ms.
    #[prost(uint64, tag = "5")]
    pub expires_ms: u64,
}

/// Proposals by the key that their assignment would have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Proposals;

impl Table for Proposals {
    type Key = AssignmentKey;
    type Row = Proposal;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::ROLE_PROPOSALS;
    const NAME: &'static str = "proposals of roles";
    const SINCE: Level = Level::PEOPLE;

    fn expires(row: &Proposal) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}
