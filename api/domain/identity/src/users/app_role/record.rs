//! The stored records of application roles.

use std::collections::BTreeMap;

use raft_store_core::{ClusterLevel, Index, IndexId, RecordSet, SetAccessPath, SetId, Table, TableId, Timestamp};

use super::name::RoleName;
use crate::ids::RealmId;
use crate::tables;
use crate::users::admin_role::RoleHolder;

/// The definition of an application role.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct RoleDefinition {
    /// The revision at which the role was defined. It keeps references to a deleted role from applying to a later role
    /// of the same name.
    #[prost(uint64, tag = "1")]
    pub created_revision: u64,
    /// A human-readable description.
    #[prost(string, tag = "2")]
    pub description: String,
    /// The roles that this role includes, each with the revision at which it was defined.
    #[prost(btree_map = "string, uint64", tag = "3")]
    pub includes: BTreeMap<String, u64>,
    /// Whether assigning the role requires two administrators.
    #[prost(bool, tag = "4")]
    pub needs_approval: bool,
}

/// All roles of an application in one record, so that issuing a token reads one record however many roles there are.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct RoleCatalogue {
    /// The roles by name.
    #[prost(btree_map = "string, message", tag = "1")]
    pub roles: BTreeMap<String, RoleDefinition>,
}

/// Role catalogues by realm and client ID. Realm roles are under the empty ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RoleCatalogues;

impl Table for RoleCatalogues {
    type Key = (RealmId, String);
    type Row = RoleCatalogue;
    type Indexes = ();
    type Sets = (CataloguesOfRealm,);
    const ID: TableId = tables::ROLE_CATALOGUES;
    const NAME: &'static str = "roles of applications";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
}

/// A realm's role catalogues. The set's epoch tells whether any role has changed.
#[derive(Clone, Copy, Debug)]
pub struct CataloguesOfRealm;

impl RecordSet for CataloguesOfRealm {
    type Table = RoleCatalogues;
    type Prefix = RealmId;
    const ID: SetId = tables::CATALOGUES_OF_REALM;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
    fn prefixes((realm, _): &(RealmId, String), _: &RoleCatalogue) -> Vec<RealmId> {
        vec![realm.clone()]
    }
}

/// The assignment of a role to a user or group. Times are cluster time in ms.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct RoleAssignment {
    /// The role's [`RoleDefinition::created_revision`].
    #[prost(uint64, tag = "1")]
    pub created_revision: u64,
    /// When the role was assigned.
    #[prost(uint64, tag = "2")]
    pub since_ms: u64,
    /// When the assignment takes effect; zero means immediately.
    #[prost(uint64, tag = "3")]
    pub starts_ms: u64,
    /// When the assignment expires; zero means never.
    #[prost(uint64, tag = "4")]
    pub expires_ms: u64,
}

/// The key of an assignment: the realm, the holder and the role.
pub type AssignmentKey = (RealmId, RoleHolder, RoleName);

/// Role assignments by realm, holder and role.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RoleAssignments;

impl Table for RoleAssignments {
    type Key = AssignmentKey;
    type Row = RoleAssignment;
    type Indexes = (AssignmentsByRole,);
    type Sets = (AssignmentsOfHolder, AssignmentsOfGroups);
    const ID: TableId = tables::ROLE_ASSIGNMENTS;
    const NAME: &'static str = "assignments of roles";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;

    fn expires(row: &RoleAssignment) -> Option<Timestamp> {
        (row.expires_ms != 0).then_some(Timestamp(row.expires_ms))
    }
}

/// Index of assignments by role. Within a role, users come before groups, each in the order of their IDs.
#[derive(Clone, Copy, Debug)]
pub struct AssignmentsByRole;

impl Index for AssignmentsByRole {
    type Table = RoleAssignments;
    type Key = (RealmId, RoleName);
    const ID: IndexId = tables::ASSIGNMENTS_BY_ROLE;
    const NAME: &'static str = "assignments by role";
    const UNIQUE: bool = false;
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;

    fn keys((realm, _, role): &AssignmentKey, _: &RoleAssignment) -> Vec<(RealmId, RoleName)> {
        vec![(realm.clone(), role.clone())]
    }
}

/// The assignments of one user or group.
#[derive(Clone, Copy, Debug)]
pub struct AssignmentsOfHolder;

impl RecordSet for AssignmentsOfHolder {
    type Table = RoleAssignments;
    type Prefix = (RealmId, RoleHolder);
    const ID: SetId = tables::ASSIGNMENTS_OF_HOLDER;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;

    fn prefixes((realm, holder, _): &AssignmentKey, _: &RoleAssignment) -> Vec<(RealmId, RoleHolder)> {
        vec![(realm.clone(), *holder)]
    }
}

/// The assignments of all groups in a realm.
#[derive(Clone, Copy, Debug)]
pub struct AssignmentsOfGroups;

impl RecordSet for AssignmentsOfGroups {
    type Table = RoleAssignments;
    type Prefix = (RealmId, u8);
    const ID: SetId = tables::ASSIGNMENTS_OF_GROUPS;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;

    fn prefixes((realm, holder, _): &AssignmentKey, _: &RoleAssignment) -> Vec<(RealmId, u8)> {
        matches!(holder, RoleHolder::Group(_)).then(|| Self::prefix(realm)).into_iter().collect()
    }
}

impl AssignmentsOfGroups {
    /// Returns the prefix of this realm's set.
    #[must_use]
    pub fn prefix(realm: &RealmId) -> (RealmId, u8) {
        (realm.clone(), RoleHolder::GROUP)
    }
}

/// A proposed assignment that awaits approval by a second administrator.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct RoleProposal {
    /// The role's [`RoleDefinition::created_revision`].
    #[prost(uint64, tag = "1")]
    pub role_revision: u64,
    /// The start time, as in an [`RoleAssignment`].
    #[prost(uint64, tag = "2")]
    pub starts_ms: u64,
    /// The expiry, as in an [`RoleAssignment`].
    #[prost(uint64, tag = "3")]
    pub assignment_expires_ms: u64,
    /// The administrator who proposed the assignment.
    #[prost(bytes = "vec", tag = "4")]
    pub proposed_by: Vec<u8>,
    /// When the proposal expires, as cluster time in ms.
    #[prost(uint64, tag = "5")]
    pub expires_ms: u64,
}

/// Proposals by the key that their assignment would have.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RoleProposals;

impl Table for RoleProposals {
    type Key = AssignmentKey;
    type Row = RoleProposal;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::ROLE_PROPOSALS;
    const NAME: &'static str = "proposals of roles";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;

    fn expires(row: &RoleProposal) -> Option<Timestamp> {
        Some(Timestamp(row.expires_ms))
    }
}
