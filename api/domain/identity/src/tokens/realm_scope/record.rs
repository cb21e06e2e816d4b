//! The stored record of a realm's custom scope.

use std::fmt;

use raft_store_core::{ClusterLevel, RecordSet, SetAccessPath, SetId, Table, TableId, key_newtype};

use crate::ids::RealmId;
use crate::tables;

/// A custom scope's number within its realm.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RealmScopeId(pub u64);

key_newtype!(RealmScopeId);

impl fmt::Display for RealmScopeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// The stored record of a custom scope.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct RealmScope {
    /// The scope. For a path scope, this is the name before `:/`.
    #[prost(string, tag = "1")]
    pub value: String,
    /// A description of what the scope allows a client to do, shown to the user who grants it.
    #[prost(string, tag = "2")]
    pub description: String,
    /// Whether only administrators and operators can give the scope to a client.
    #[prost(bool, tag = "3")]
    pub restricted: bool,
    /// Whether clients that are created without a list of scopes get this scope.
    #[prost(bool, tag = "4")]
    pub default: bool,
    /// Whether this is a path scope: a path follows the name, and a client that holds a path also holds those below it.
    #[prost(bool, tag = "5")]
    pub path: bool,
    /// Creation time, in ms of cluster time.
    #[prost(uint64, tag = "6")]
    pub created_ms: u64,
}

/// Custom scopes by realm and number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RealmScopes;

impl Table for RealmScopes {
    type Key = (RealmId, RealmScopeId);
    type Row = RealmScope;
    type Indexes = ();
    type Sets = (ScopesOfRealm,);
    const ID: TableId = tables::REALM_SCOPES;
    const NAME: &'static str = "realm scopes";
    const SINCE: ClusterLevel = ClusterLevel(2);
}

/// All custom scopes of a realm, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct ScopesOfRealm;

impl RecordSet for ScopesOfRealm {
    type Table = RealmScopes;
    type Prefix = RealmId;
    const ID: SetId = tables::SCOPES_OF_REALM;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;
    fn prefixes((realm, _): &(RealmId, RealmScopeId), _: &RealmScope) -> Vec<RealmId> {
        vec![realm.clone()]
    }
}
