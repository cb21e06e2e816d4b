//! The stored consent records.

use raft_store_core::{
    AbortError, ClusterLevel, Index, IndexId, RecordSet, SetAccessPath, SetId, Table, TableId, Timestamp,
};

use crate::ids::{ClientId, RealmId, UserId};
use crate::tables;
use crate::tokens::scope::ScopeList;

/// A user's consent for one redirect URI.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ConsentEntry {
    /// The redirect URI, as registered.
    #[prost(string, tag = "1")]
    pub redirect_uri: String,
    /// The consented scopes, separated by spaces.
    #[prost(string, tag = "2")]
    pub scope: String,
    /// Expiry time, in ms of cluster time; zero if the consent lasts until revoked.
    #[prost(uint64, tag = "3")]
    pub expires_ms: u64,
    /// When consent was last given, in ms of cluster time.
    #[prost(uint64, tag = "4")]
    pub given_ms: u64,
    /// Whether the user was not prompted because the client is approved for all users. Such an entry is valid only
    /// while the client stays approved.
    #[prost(bool, tag = "5")]
    pub for_all_users: bool,
    /// The audiences that the consent page showed, the latest first.
    #[prost(string, repeated, tag = "6")]
    pub audiences: Vec<String>,
}

impl ConsentEntry {
    /// Returns whether the consent has not expired.
    #[must_use]
    pub fn is_unexpired(&self, now: Timestamp) -> bool {
        self.expires_ms == 0 || now.0 < self.expires_ms
    }

    /// Returns the consented scopes.
    ///
    /// # Errors
    /// When the stored scope list is malformed.
    pub fn scopes(&self) -> Result<ScopeList, AbortError> {
        ScopeList::parse(&self.scope).map_err(|_| AbortError::corrupt("consent scope"))
    }
}

/// The record that a service exchanged the user's tokens for refresh tokens of its own.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ExchangeRecord {
    /// The scopes of the service's client that cover those of its tokens, separated by spaces.
    #[prost(string, tag = "1")]
    pub scope: String,
    /// When this record was last written, in ms of cluster time.
    #[prost(uint64, tag = "2")]
    pub since_ms: u64,
    /// The time by which all of the recorded refresh tokens expire, in ms of cluster time.
    #[prost(uint64, tag = "3")]
    pub until_ms: u64,
    /// The revision of the state in which the exchange was recorded. A later "not before" marker revokes the refresh
    /// tokens.
    #[prost(uint64, tag = "4")]
    pub created_revision: u64,
}

impl ExchangeRecord {
    /// Returns the recorded scopes.
    ///
    /// # Errors
    /// When the stored scope list is malformed.
    pub fn scopes(&self) -> Result<ScopeList, AbortError> {
        ScopeList::parse(&self.scope).map_err(|_| AbortError::corrupt("exchange scope"))
    }
}

/// The access that one client has on behalf of a user.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Consent {
    /// The user's consent for each redirect URI.
    #[prost(message, repeated, tag = "1")]
    pub approvals: Vec<ConsentEntry>,
    /// The access that the client obtained by token exchange, without prompting the user. Nodes of release 0.2 preserve
    /// this field.
    #[prost(message, optional, tag = "2")]
    pub exchange: Option<ExchangeRecord>,
}

/// Consent records by realm, user and client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Consents;

impl Table for Consents {
    type Key = (RealmId, UserId, ClientId);
    type Row = Consent;
    type Indexes = (ConsentsByClient,);
    type Sets = (ConsentsOfUser,);
    const ID: TableId = tables::CONSENTS;
    const NAME: &'static str = "consents";
    fn expires(row: &Consent) -> Option<Timestamp> {
        if row.approvals.iter().any(|entry| entry.expires_ms == 0) {
            return None;
        }
        let exchange = row.exchange.iter().map(|exchange| exchange.until_ms);
        row.approvals.iter().map(|entry| entry.expires_ms).chain(exchange).max().map(Timestamp)
    }
}

/// A user's consent records, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct ConsentsOfUser;

impl RecordSet for ConsentsOfUser {
    type Table = Consents;
    type Prefix = (RealmId, UserId);
    const ID: SetId = tables::CONSENTS_OF_USER;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;
    fn prefixes((realm, user, _): &(RealmId, UserId, ClientId), _: &Consent) -> Vec<(RealmId, UserId)> {
        vec![(realm.clone(), *user)]
    }
}

/// Index of consent records by client.
#[derive(Clone, Copy, Debug)]
pub struct ConsentsByClient;

impl Index for ConsentsByClient {
    type Table = Consents;
    type Key = (RealmId, ClientId);
    const ID: IndexId = tables::CONSENTS_BY_CLIENT;
    const NAME: &'static str = "consents by client";
    const UNIQUE: bool = false;
    const SINCE: ClusterLevel = ClusterLevel::RELEASE_0_3;
    fn keys((realm, _, client): &(RealmId, UserId, ClientId), _: &Consent) -> Vec<Self::Key> {
        vec![(realm.clone(), client.clone())]
    }
}
