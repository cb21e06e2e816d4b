//! The stored records of a client's Cedar policies.

use std::collections::BTreeMap;

use raft_store_core::{AbortError, ClusterLevel, Read as _, RecordSet, SetAccessPath, SetId, Table, TableId, Tx};

use crate::ids::{ClientId, RealmId};
use crate::tables;

/// Number of versions that are kept, including the current one.
pub const KEPT_VERSIONS: u64 = 20;

/// The pointer to the current version of a client's policies. Every decision reads it, so it is kept small.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct PolicySet {
    /// The current version, counted from 1.
    #[prost(uint64, tag = "1")]
    pub version: u64,
}

/// Policy sets by realm and client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PolicySets;

impl Table for PolicySets {
    type Key = (RealmId, ClientId);
    type Row = PolicySet;
    type Indexes = ();
    type Sets = (PolicySetsOfRealm,);
    const ID: TableId = tables::POLICY_SETS;
    const NAME: &'static str = "policy sets";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
}

/// A realm's policy sets. The set's epoch tells whether any client's policies have changed.
#[derive(Clone, Copy, Debug)]
pub struct PolicySetsOfRealm;

impl RecordSet for PolicySetsOfRealm {
    type Table = PolicySets;
    type Prefix = RealmId;
    const ID: SetId = tables::POLICY_SETS_OF_REALM;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
    fn prefixes((realm, _): &(RealmId, ClientId), _: &PolicySet) -> Vec<RealmId> {
        vec![realm.clone()]
    }
}

/// A version of a policy set.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct PolicyVersion {
    /// The version's files by name, each with the version that wrote it.
    #[prost(btree_map = "string, uint64", tag = "1")]
    pub files: BTreeMap<String, u64>,
    /// The time at which the version was saved, in milliseconds of cluster time.
    #[prost(uint64, tag = "2")]
    pub saved_at_ms: u64,
    /// The number of policies.
    #[prost(uint64, tag = "3")]
    pub policies: u64,
    /// The number of test cases.
    #[prost(uint64, tag = "4")]
    pub tests: u64,
    /// The groups and roles in each file. Empty for a version from before level 4, until it is migrated.
    #[prost(btree_map = "string, message", tag = "5")]
    pub bindings: BTreeMap<String, FileBindings>,
}

/// The groups and roles that one file names.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct FileBindings {
    /// The ID of each group, by its name in the stored text. Empty if no group had that name.
    #[prost(btree_map = "string, bytes", tag = "1")]
    pub groups: BTreeMap<String, Vec<u8>>,
    /// Roles of the client. A role cannot be renamed, so its name identifies it.
    #[prost(string, repeated, tag = "2")]
    pub roles: Vec<String>,
}

/// Versions by realm, client and number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PolicyVersions;

impl Table for PolicyVersions {
    type Key = (RealmId, ClientId, u64);
    type Row = PolicyVersion;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::POLICY_VERSIONS;
    const NAME: &'static str = "versions of policy sets";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
}

/// A file of policies, a schema, or test cases.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct PolicyFile {
    /// The file's text, as it was submitted.
    #[prost(string, tag = "1")]
    pub text: String,
}

/// Files by realm, client, name, and the version that wrote them. A job removes those that no version refers to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PolicyFiles;

impl Table for PolicyFiles {
    type Key = (RealmId, ClientId, String, u64);
    type Row = PolicyFile;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::POLICY_FILES;
    const NAME: &'static str = "files of policy sets";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
}

/// Removes a client's policy set with all its versions. Returns whether it had one.
pub(crate) fn delete_policy_set(tx: &mut Tx<'_>, realm: &RealmId, client: &ClientId) -> Result<bool, AbortError> {
    if tx.level() < PolicySets::SINCE {
        return Ok(false);
    }
    let Some(set) = tx.get::<PolicySets>(&(realm.clone(), client.clone()))? else { return Ok(false) };
    for version in (1..=set.row.version).rev().take_while(|version| version + KEPT_VERSIONS > set.row.version) {
        tx.delete::<PolicyVersions>(&(realm.clone(), client.clone(), version))?;
    }
    tx.delete::<PolicySets>(&set.key)
}
