//! The stored record of an identity manager.

use std::collections::BTreeMap;

use raft_store_core::{Level, Set, SetId, Table, TableId, Through};
use woad_settings::idm::{Kind, LOCAL_PASSWORDS, NAME};

use crate::ids::{ManagerId, RealmId};
use crate::tables;

/// An identity manager's record. The last three fields follow from its settings.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct IdentityManager {
    /// How it is spoken to: `ldap`, `oidc`.
    #[prost(string, tag = "1")]
    pub kind: String,
    /// The settings that are set, by name.
    #[prost(btree_map = "string, string", tag = "2")]
    pub settings: BTreeMap<String, String>,
    /// The secret ones, each sealed.
    #[prost(btree_map = "string, bytes", tag = "3")]
    pub secrets: BTreeMap<String, Vec<u8>>,
    /// Cluster time in ms.
    #[prost(uint64, tag = "4")]
    pub created_ms: u64,
    /// Cluster time in ms.
    #[prost(uint64, tag = "5")]
    pub modified_ms: u64,
    /// Whether its people's passwords are checked there, and none that is kept here counts.
    #[prost(bool, tag = "6")]
    pub checks_passwords: bool,
    /// For how long after their last sign-in there its people get sessions and tokens; zero: for ever.
    #[prost(uint64, tag = "7")]
    pub vouches_for_ms: u64,
    /// Whether its keys open its SCIM address.
    #[prost(bool, tag = "8")]
    pub takes_scim: bool,
}

impl IdentityManager {
    /// Whether its users sign in there, and no administrator has allowed them local passwords.
    #[must_use]
    pub fn forbids_local_passwords(&self) -> bool {
        Kind::ALL.iter().any(|kind| kind.is_provider() && kind.name() == self.kind)
            && self.settings.get(LOCAL_PASSWORDS.name).is_none_or(|value| value != "true")
    }

    /// The name that users see, if it is not the id.
    #[must_use]
    pub fn display_name(&self) -> Option<&str> {
        self.settings.get(NAME.name).map(String::as_str).filter(|name| !name.is_empty())
    }
}

/// Identity managers by realm and id.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct IdentityManagers;

impl Table for IdentityManagers {
    type Key = (RealmId, ManagerId);
    type Row = IdentityManager;
    type Indexes = ();
    type Sets = (ManagersOfRealm,);
    const ID: TableId = tables::IDENTITY_MANAGERS;
    const NAME: &'static str = "identity managers";
    const SINCE: Level = Level::PEOPLE;
}

/// A realm's identity managers.
#[derive(Clone, Copy, Debug)]
pub struct ManagersOfRealm;

impl Set for ManagersOfRealm {
    type Of = IdentityManagers;
    type Prefix = RealmId;
    const ID: SetId = tables::MANAGERS_OF_REALM;
    const THROUGH: Through = Through::Primary;
    fn prefixes((realm, _): &(RealmId, ManagerId), _: &IdentityManager) -> Vec<RealmId> {
        vec![realm.clone()]
    }
}
