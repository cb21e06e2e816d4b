//! The stored sign-in rules of a realm or a client.

use raft_store_core::{AbortError, ClusterLevel, Read, RecordSet, SetAccessPath, SetId, StoredRecord, Table, TableId};

use crate::ids::{ClientId, RealmId};
use crate::tables;

/// One stored rule.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(crate) struct StoredRule {
    #[prost(string, tag = "1")]
    pub(crate) name: String,
    /// The expression, with IDs in place of the group names that it tests for.
    #[prost(string, tag = "2")]
    pub(crate) condition: String,
    /// A [`super::RuleAction`].
    #[prost(uint32, tag = "3")]
    pub(crate) action: u32,
    #[prost(string, tag = "4")]
    pub(crate) message: String,
}

/// The rules of one owner, in order. An empty list is not stored.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub(crate) struct RuleList {
    #[prost(message, repeated, tag = "1")]
    pub(crate) rules: Vec<StoredRule>,
}

/// Rule lists by realm and client ID. The realm's own list has an empty client ID.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct RuleLists;

impl Table for RuleLists {
    type Key = (RealmId, String);
    type Row = RuleList;
    type Indexes = ();
    type Sets = (RuleListsOfRealm,);
    const ID: TableId = tables::SIGN_IN_RULES;
    const NAME: &'static str = "sign-in rules";
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_4;
}

/// All rule lists of a realm, under one guard.
#[derive(Clone, Copy, Debug)]
pub(crate) struct RuleListsOfRealm;

impl RecordSet for RuleListsOfRealm {
    type Table = RuleLists;
    type Prefix = RealmId;
    const ID: SetId = tables::SIGN_IN_RULES_OF_REALM;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;

    fn prefixes((realm, _): &(RealmId, String), _: &RuleList) -> Vec<RealmId> {
        vec![realm.clone()]
    }
}

pub(super) fn to_key(realm: &RealmId, client: Option<&ClientId>) -> (RealmId, String) {
    (realm.clone(), client.map_or_default(ClientId::to_string))
}

/// Returns the client that a list belongs to, or `None` for the realm's list.
pub(super) fn find_client(list: &StoredRecord<RuleLists>) -> Option<ClientId> {
    ClientId::parse(&list.key.1).ok()
}

pub(super) fn load(read: &dyn Read, realm: &RealmId, client: Option<&ClientId>) -> Result<Vec<StoredRule>, AbortError> {
    if read.level() < RuleLists::SINCE {
        return Ok(Vec::new());
    }
    Ok(read.get::<RuleLists>(&to_key(realm, client))?.map_or_default(|list| list.row.rules))
}

pub(super) fn load_all(read: &dyn Read, realm: &RealmId) -> Result<Vec<StoredRecord<RuleLists>>, AbortError> {
    if read.level() < RuleLists::SINCE { Ok(Vec::new()) } else { read.all::<RuleListsOfRealm>(realm) }
}
