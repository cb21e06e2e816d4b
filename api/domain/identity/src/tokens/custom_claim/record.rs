//! The stored claims of a client or a scope.

use std::collections::BTreeMap;
use std::fmt;

use raft_store_core::{AbortError, ClusterLevel, Read, RecordSet, SetAccessPath, SetId, StoredRecord, Table, TableId};

use crate::clients::client::Clients;
use crate::ids::{ClientId, RealmId};
use crate::realms::realm::Realms;
use crate::tokens::scope::ScopeList;
use crate::{RecordKey as _, tables};

pub(super) const CLIENT_KIND: u32 = 1;
pub(super) const SCOPE_KIND: u32 = 2;

/// The client or scope that a claim is defined for.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClaimOwner {
    /// The claim is in all tokens of this client.
    Client(ClientId),
    /// The claim is in all tokens with this scope.
    Scope(String),
}

impl ClaimOwner {
    pub(super) const fn client(&self) -> Option<&ClientId> {
        match self {
            Self::Client(id) => Some(id),
            Self::Scope(_) => None,
        }
    }

    pub(crate) fn from_key((_, kind, name): &ClaimSetKey) -> Result<Self, AbortError> {
        match (*kind, ClientId::parse(name)) {
            (CLIENT_KIND, Ok(id)) => Ok(Self::Client(id)),
            (SCOPE_KIND, _) => Ok(Self::Scope(name.clone())),
            _ => Err(AbortError::corrupt("owner of custom claims")),
        }
    }

    pub(super) fn to_key(&self, realm: &RealmId) -> ClaimSetKey {
        match self {
            Self::Client(id) => (realm.clone(), CLIENT_KIND, id.to_string()),
            Self::Scope(scope) => (realm.clone(), SCOPE_KIND, scope.clone()),
        }
    }
}

impl fmt::Display for ClaimOwner {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Client(id) => write!(f, "client {id}"),
            Self::Scope(scope) => write!(f, "scope {scope}"),
        }
    }
}

/// The stored definition of one claim.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(crate) struct CustomClaim {
    /// The expression, with IDs in place of the group names that it tests for.
    #[prost(string, tag = "1")]
    pub(crate) expression: String,
    /// A [`super::ClaimType`].
    #[prost(uint32, tag = "2")]
    pub(crate) value_type: u32,
    /// One bit for each [`super::ClaimDestination`].
    #[prost(uint32, tag = "3")]
    pub(crate) destinations: u32,
}

/// The claims of one owner by name. An empty set is not stored.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(crate) struct ClaimSet {
    #[prost(btree_map = "string, message", tag = "1")]
    pub(crate) claims: BTreeMap<String, CustomClaim>,
}

type ClaimSetKey = (RealmId, u32, String);

/// Claim sets by realm, kind of owner, and client ID or scope.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct ClaimSets;

impl Table for ClaimSets {
    type Key = ClaimSetKey;
    type Row = ClaimSet;
    type Indexes = ();
    type Sets = (ClaimSetsOfKind,);
    const ID: TableId = tables::CLAIM_SETS;
    const NAME: &'static str = "custom claims";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
}

/// The claim sets of a realm's clients, or of its scopes, under one guard.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ClaimSetsOfKind;

impl RecordSet for ClaimSetsOfKind {
    type Table = ClaimSets;
    type Prefix = (RealmId, u32);
    const ID: SetId = tables::CLAIM_SETS_OF_KIND;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;

    fn prefixes((realm, kind, _): &ClaimSetKey, _: &ClaimSet) -> Vec<Self::Prefix> {
        vec![(realm.clone(), *kind)]
    }
}

pub(super) fn load_all(read: &dyn Read, realm: &RealmId) -> Result<Vec<StoredRecord<ClaimSets>>, AbortError> {
    let mut sets = Vec::new();
    if read.level() >= ClaimSets::SINCE {
        for kind in [CLIENT_KIND, SCOPE_KIND] {
            sets.extend(read.all::<ClaimSetsOfKind>(&(realm.clone(), kind))?);
        }
    }
    Ok(sets)
}

/// Loads the claim sets of a client's token with these scopes. Reads nothing if neither the client nor any scope of the
/// realm has claims.
pub(crate) fn load_applicable(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    client: &StoredRecord<Clients>,
    scopes: &ScopeList,
) -> Result<Vec<StoredRecord<ClaimSets>>, AbortError> {
    let mut sets = Vec::new();
    if realm.row.has_scope_claims {
        sets = read.all::<ClaimSetsOfKind>(&(realm.key.clone(), SCOPE_KIND))?;
        sets.retain(|StoredRecord { key: (_, _, scope), .. }| scopes.has(scope));
    }
    if client.row.has_custom_claims {
        sets.extend(read.get::<ClaimSets>(&(realm.key.clone(), CLIENT_KIND, client.client_id().to_string()))?);
    }
    Ok(sets)
}
