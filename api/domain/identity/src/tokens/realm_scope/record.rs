//! The stored record of a realm's own scope.

use std::fmt;

use raft_store_core::{Level, Set, SetId, Table, TableId, Through, key_newtype};

use crate::ids::RealmId;
use crate::tables;

/// A scope's number in its realm.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct RealmScopeId(pub u64);

key_newtype!(RealmScopeId);

impl fmt::Display for RealmScopeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// A scope's record.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct RealmScope {
    /// The scope; of one with paths what stands before `:/`.
    #[prost(string, tag = "1")]
    pub value: String,
    /// What it lets an application do, for the person who grants it.
    #[prost(string, tag = "2")]
    pub description: String,
    /// Only an operator can give it to a client.
    #[prost(bool, tag = "3")]
    pub restricted: bool,
    /// Clients have it that are made without naming scopes.
    #[prost(bool, tag = "4")]
    pub default: bool,
    /// Whether a path follows, and a client that has one path has those below it.
    #[prost(bool, tag = "5")]
    pub path: bool,
    /// Cluster time in ms.
    #[prost(uint64, tag = "6")]
    pub created_ms: u64,
}

/// Scopes by realm and number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RealmScopes;

impl Table for RealmScopes {
    type Key = (RealmId, RealmScopeId);
    type Row = RealmScope;
    type Indexes = ();
    type Sets = (ScopesOfRealm,);
    const ID: TableId = tables::REALM_SCOPES;
    const NAME: &'static str = "realm scopes";
    const SINCE: Level = Level(2);
}

/// All scopes of a realm, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct ScopesOfRealm;

impl Set for ScopesOfRealm {
    type Of = RealmScopes;
    type Prefix = RealmId;
    const ID: SetId = tables::SCOPES_OF_REALM;
    const THROUGH: Through = Through::Primary;
    fn prefixes((realm, _): &(RealmId, RealmScopeId), _: &RealmScope) -> Vec<RealmId> {
        vec![realm.clone()]
    }
}
