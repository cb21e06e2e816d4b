//! The stored record of a role that is temporary, is held by a group, or was introduced in 0.3.

use raft_store_core::{ClusterLevel, Index, IndexId, RecordSet, SetAccessPath, SetId, Table, TableId, Timestamp};

use super::kind::{Role, RoleHolder};
use crate::ids::{GroupId, RealmId};
use crate::tables;

/// The grant of a role to a user or group.
#[derive(Clone, Copy, PartialEq, Eq, prost::Message)]
pub struct RoleGrant {
    /// When the role was granted, as cluster time in ms.
    #[prost(uint64, tag = "1")]
    pub since_ms: u64,
    /// When the grant expires, as cluster time in ms; zero means never.
    #[prost(uint64, tag = "2")]
    pub expires_ms: u64,
}

/// Role grants by realm, holder and role.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RoleGrants;

impl Table for RoleGrants {
    type Key = (RealmId, RoleHolder, Role);
    type Row = RoleGrant;
    type Indexes = (ManagerGrantsByGroup, AdministratorGrants);
    type Sets = (RolesOfHolder, RolesOfAllGroups, ManagerGrantsOfGroup);
    const ID: TableId = tables::GRANTED_ROLES;
    const NAME: &'static str = "given roles";
    // Nodes of 0.2 would not know these roles, and would keep giving access to a user who has lost one.
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
    fn expires(row: &RoleGrant) -> Option<Timestamp> {
        (row.expires_ms != 0).then_some(Timestamp(row.expires_ms))
    }
}

/// The index of manager roles by the group that they manage.
#[derive(Clone, Copy, Debug)]
pub struct ManagerGrantsByGroup;

impl Index for ManagerGrantsByGroup {
    type Table = RoleGrants;
    type Key = (RealmId, GroupId);
    const ID: IndexId = tables::ROLES_BY_GROUP;
    const NAME: &'static str = "roles by group";
    const UNIQUE: bool = false;
    fn keys((realm, _, role): &(RealmId, RoleHolder, Role), _: &RoleGrant) -> Vec<(RealmId, GroupId)> {
        role.group().map(|group| (realm.clone(), group)).into_iter().collect()
    }
}

/// The index of the administrator role's grants by realm.
#[derive(Clone, Copy, Debug)]
pub struct AdministratorGrants;

impl Index for AdministratorGrants {
    type Table = RoleGrants;
    type Key = RealmId;
    const ID: IndexId = tables::ADMINISTRATOR_GRANTS;
    const NAME: &'static str = "administrator grants";
    const UNIQUE: bool = false;
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
    fn keys((realm, _, role): &(RealmId, RoleHolder, Role), _: &RoleGrant) -> Vec<RealmId> {
        if *role == Role::Administrator { vec![realm.clone()] } else { Vec::new() }
    }
}

/// The roles of one user or group.
#[derive(Clone, Copy, Debug)]
pub struct RolesOfHolder;

impl RecordSet for RolesOfHolder {
    type Table = RoleGrants;
    type Prefix = (RealmId, RoleHolder);
    const ID: SetId = tables::ROLES_OF_HOLDER;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;
    fn prefixes((realm, holder, _): &(RealmId, RoleHolder, Role), _: &RoleGrant) -> Vec<(RealmId, RoleHolder)> {
        vec![(realm.clone(), *holder)]
    }
}

/// The roles of all groups in a realm, under one guard, because a user whose roles are checked may have one through any
/// group.
#[derive(Clone, Copy, Debug)]
pub struct RolesOfAllGroups;

impl RecordSet for RolesOfAllGroups {
    type Table = RoleGrants;
    type Prefix = (RealmId, u8);
    const ID: SetId = tables::ROLES_OF_ALL_GROUPS;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;
    fn prefixes((realm, holder, _): &(RealmId, RoleHolder, Role), _: &RoleGrant) -> Vec<(RealmId, u8)> {
        match holder {
            // There may be many grants to users, and they are never read together.
            RoleHolder::User(_) => Vec::new(),
            RoleHolder::Group(_) => vec![(realm.clone(), RoleHolder::GROUP)],
        }
    }
}

/// The manager roles for one group that are stored in this table.
#[derive(Clone, Copy, Debug)]
pub struct ManagerGrantsOfGroup;

impl RecordSet for ManagerGrantsOfGroup {
    type Table = RoleGrants;
    type Prefix = (RealmId, GroupId);
    const ID: SetId = tables::MANAGER_GRANTS_OF_GROUP;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Index(tables::ROLES_BY_GROUP);
    fn prefixes(key: &(RealmId, RoleHolder, Role), row: &RoleGrant) -> Vec<(RealmId, GroupId)> {
        ManagerGrantsByGroup::keys(key, row)
    }
}
