//! The stored record of a trusted workload issuer.

use raft_store_core::{AbortError, ClusterLevel, Read, RecordSet, SetAccessPath, SetId, Table, TableId};

use crate::ids::RealmId;
use crate::tables;

/// A key set that verifies no token. An empty text would enable discovery instead.
pub(crate) const NO_KEYS: &str = r#"{"keys":[]}"#;

/// A platform whose tokens can authenticate clients.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct WorkloadIssuer {
    /// The exact `iss` of the tokens. Several records can have the same, as Kubernetes clusters do by default.
    #[prost(string, tag = "1")]
    pub issuer: String,
    /// The public keys as a JSON Web Key Set; empty if they are found by OpenID Connect discovery.
    #[prost(string, tag = "2")]
    pub jwks: String,
    /// The longest token lifetime that is accepted, in seconds.
    #[prost(uint32, tag = "3")]
    pub max_lifetime_seconds: u32,
    /// The revision at which the issuer was created, by which a restore tells it from a later issuer of the same name.
    /// Ignored in the input of [`set`](super::set).
    #[prost(uint64, tag = "4")]
    pub created_revision: u64,
}

impl WorkloadIssuer {
    /// Whether both records have the same stored keys and the same URL, through which other keys are discovered.
    pub(crate) fn has_same_keys(&self, other: &Self) -> bool {
        self.issuer == other.issuer && self.jwks == other.jwks
    }
}

/// Workload issuers by realm and name. The name cannot change, so it serves as the ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct WorkloadIssuers;

impl Table for WorkloadIssuers {
    type Key = (RealmId, String);
    type Row = WorkloadIssuer;
    type Indexes = ();
    type Sets = (WorkloadIssuersOfRealm,);
    const ID: TableId = tables::WORKLOAD_ISSUERS;
    const NAME: &'static str = "workload issuers";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
}

/// All workload issuers of a realm, under one guard.
#[derive(Clone, Copy, Debug)]
pub(crate) struct WorkloadIssuersOfRealm;

impl RecordSet for WorkloadIssuersOfRealm {
    type Table = WorkloadIssuers;
    type Prefix = RealmId;
    const ID: SetId = tables::WORKLOAD_ISSUERS_OF_REALM;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;

    fn prefixes((realm, _): &(RealmId, String), _: &WorkloadIssuer) -> Vec<RealmId> {
        vec![realm.clone()]
    }
}

pub(super) fn is_valid_name(name: &str) -> bool {
    (1..=63).contains(&name.len()) && name.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-'))
}

pub(crate) fn get(read: &dyn Read, realm: &RealmId, name: &str) -> Result<Option<WorkloadIssuer>, AbortError> {
    if read.level() < WorkloadIssuers::SINCE || !is_valid_name(name) {
        return Ok(None);
    }
    Ok(read.get::<WorkloadIssuers>(&(realm.clone(), name.to_owned()))?.map(|stored| stored.row))
}
