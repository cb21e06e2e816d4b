//! Finds the clients that admit the members of a group.

use raft_store_core::{Index, IndexId, RecordSet, SetAccessPath, SetId};

use super::record::{Client, Clients};
use crate::ids::{ClientId, GroupId, RealmId};
use crate::tables;

impl Client {
    /// Returns the groups whose members may use the client.
    pub fn access_group_ids(&self) -> impl Iterator<Item = GroupId> {
        self.access_groups.iter().filter_map(|id| GroupId::parse(id).ok())
    }
}

/// Index of clients by their access groups. Records from before the index have none, so it needs no filling.
#[derive(Clone, Copy, Debug)]
pub struct ClientsByAccessGroup;

impl Index for ClientsByAccessGroup {
    type Table = Clients;
    type Key = (RealmId, GroupId);
    const ID: IndexId = tables::CLIENTS_BY_ACCESS_GROUP;
    const NAME: &'static str = "clients by access group";
    const UNIQUE: bool = false;

    fn keys((realm, _): &(RealmId, ClientId), row: &Client) -> Vec<Self::Key> {
        row.access_group_ids().map(|group| (realm.clone(), group)).collect()
    }
}

/// The clients that list one access group, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct ClientsWithAccessGroup;

impl RecordSet for ClientsWithAccessGroup {
    type Table = Clients;
    type Prefix = (RealmId, GroupId);
    const ID: SetId = tables::CLIENTS_WITH_ACCESS_GROUP;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Index(tables::CLIENTS_BY_ACCESS_GROUP);

    fn prefixes(key: &(RealmId, ClientId), row: &Client) -> Vec<Self::Prefix> {
        ClientsByAccessGroup::keys(key, row)
    }
}
