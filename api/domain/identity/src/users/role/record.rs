//! The stored record of a role that is temporary, is held by a group, or was introduced in 0.3.

use raft_store_core::{Index, IndexId, Level, Set, SetId, Table, TableId, Through, Timestamp};

use super::kind::{Holder, Role};
use crate::ids::{GroupId, RealmId};
use crate::tables;

/// The grant of a role to a user or group.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct GivenRole {
    /// When the role was granted, as cluster time in ms.
    #[prost(uint64, tag = "1")]
    pub since_ms: u64,
    /// When the grant expires, as cluster time in ms; zero means never.
    #[prost(uint64, tag = "2")]
    pub ends_ms: u64,
}

/// Role grants by realm, holder and role.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct GivenRoles;

impl Table for GivenRoles {
    type Key = (RealmId, Holder, Role);
    type Row = GivenRole;
    type Indexes = (RolesByGroup,);
    type Sets = (RolesOfHolder, RolesOfKind, RolesOverGroup);
    const ID: TableId = tables::GIVEN_ROLES;
    const NAME: &'static str = "given roles";
    // Nodes of 0.2 would not know these roles, and would keep giving access to a user who has lost one.
    const SINCE: Level = Level::PEOPLE;
    fn expires(row: &GivenRole) -> Option<Timestamp> {
        (row.ends_ms != 0).then_some(Timestamp(row.ends_ms))
    }
}

/// The index of manager roles by the group that they manage.
#[derive(Clone, Copy, Debug)]
pub struct RolesByGroup;

impl Index for RolesByGroup {
    type Of = GivenRoles;
    type Key = (RealmId, GroupId);
    const ID: IndexId = tables::ROLES_BY_GROUP;
    const NAME: &'static str = "roles by group";
    const UNIQUE: bool = false;
    fn keys((realm, _, role): &(RealmId, Holder, Role), _: &GivenRole) -> Vec<(RealmId, GroupId)> {
        role.group().map(|group| (realm.clone(), group)).into_iter().collect()
    }
}

/// The roles of one user or group.
#[derive(Clone, Copy, Debug)]
pub struct RolesOfHolder;

impl Set for RolesOfHolder {
    type Of = GivenRoles;
    type Prefix = (RealmId, Holder);
    const ID: SetId = tables::ROLES_OF_HOLDER;
    const THROUGH: Through = Through::Primary;
    fn prefixes((realm, holder, _): &(RealmId, Holder, Role), _: &GivenRole) -> Vec<(RealmId, Holder)> {
        vec![(realm.clone(), *holder)]
    }
}

/// The roles of all groups in a realm, under one guard, because a user whose roles are checked may have one through any
/// group.
#[derive(Clone, Copy, Debug)]
pub struct RolesOfKind;

impl Set for RolesOfKind {
    type Of = GivenRoles;
    type Prefix = (RealmId, u8);
    const ID: SetId = tables::ROLES_OF_KIND;
    const THROUGH: Through = Through::Primary;
    fn prefixes((realm, holder, _): &(RealmId, Holder, Role), _: &GivenRole) -> Vec<(RealmId, u8)> {
        match holder {
            // There may be many grants to users, and they are never read together.
            Holder::Person(_) => Vec::new(),
            Holder::Group(_) => vec![(realm.clone(), Holder::GROUP)],
        }
    }
}

/// The manager roles for one group that are stored in this table.
#[derive(Clone, Copy, Debug)]
pub struct RolesOverGroup;

impl Set for RolesOverGroup {
    type Of = GivenRoles;
    type Prefix = (RealmId, GroupId);
    const ID: SetId = tables::ROLES_OVER_GROUP;
    const THROUGH: Through = Through::Index(tables::ROLES_BY_GROUP);
    fn prefixes(key: &(RealmId, Holder, Role), row: &GivenRole) -> Vec<(RealmId, GroupId)> {
        RolesByGroup::keys(key, row)
    }
}
