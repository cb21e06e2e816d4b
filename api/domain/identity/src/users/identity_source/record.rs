//! The stored record of an identity source.

use std::collections::BTreeMap;

use raft_store_core::{ClusterLevel, RecordSet, SetAccessPath, SetId, Table, TableId};
use woad_settings::source_setting::{LOCAL_PASSWORDS, NAME, SourceKind};

use crate::ids::{RealmId, SourceId};
use crate::tables;

/// An identity source's record. The last three fields are derived from its settings.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct IdentitySource {
    /// The protocol, such as `ldap` or `oidc`.
    #[prost(string, tag = "1")]
    pub kind: String,
    /// The settings that have a value, by name.
    #[prost(btree_map = "string, string", tag = "2")]
    pub settings: BTreeMap<String, String>,
    /// The secret settings by name, each sealed.
    #[prost(btree_map = "string, bytes", tag = "3")]
    pub secrets: BTreeMap<String, Vec<u8>>,
    /// The creation time, as cluster time in ms.
    #[prost(uint64, tag = "4")]
    pub created_ms: u64,
    /// The time of the last modification, as cluster time in ms.
    #[prost(uint64, tag = "5")]
    pub modified_ms: u64,
    /// Whether the source verifies its users' passwords, in which case local passwords are not accepted.
    #[prost(bool, tag = "6")]
    pub checks_passwords: bool,
    /// How long after their last sign-in at the source its users can get sessions and tokens; zero means indefinitely.
    #[prost(uint64, tag = "7")]
    pub login_validity_ms: u64,
    /// Whether the source's keys give access to its SCIM endpoint.
    #[prost(bool, tag = "8")]
    pub accepts_scim: bool,
}

impl IdentitySource {
    /// Returns whether users sign in at the source itself, and no administrator has allowed them local passwords.
    #[must_use]
    pub fn forbids_local_passwords(&self) -> bool {
        SourceKind::ALL.iter().any(|kind| kind.is_provider() && kind.name() == self.kind)
            && self.settings.get(LOCAL_PASSWORDS.name).is_none_or(|value| value != "true")
    }

    /// Returns the name shown to users, if one is set instead of the ID.
    #[must_use]
    pub fn display_name(&self) -> Option<&str> {
        self.settings.get(NAME.name).map(String::as_str).filter(|name| !name.is_empty())
    }
}

/// Identity sources by realm and ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct IdentitySources;

impl Table for IdentitySources {
    type Key = (RealmId, SourceId);
    type Row = IdentitySource;
    type Indexes = ();
    type Sets = (SourcesOfRealm,);
    const ID: TableId = tables::IDENTITY_SOURCES;
    const NAME: &'static str = "identity managers";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
}

/// The identity sources of one realm.
#[derive(Clone, Copy, Debug)]
pub struct SourcesOfRealm;

impl RecordSet for SourcesOfRealm {
    type Table = IdentitySources;
    type Prefix = RealmId;
    const ID: SetId = tables::SOURCES_OF_REALM;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;
    fn prefixes((realm, _): &(RealmId, SourceId), _: &IdentitySource) -> Vec<RealmId> {
        vec![realm.clone()]
    }
}
