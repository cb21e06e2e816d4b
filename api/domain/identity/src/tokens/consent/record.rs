//! What is stored of approvals.

use raft_store_core::{Abort, Index, IndexId, Level, Set, SetId, Table, TableId, Through, Timestamp};

use crate::ids::{ClientId, RealmId, UserId};
use crate::scope::ScopeList;
use crate::tables;

/// An approval at one redirect URI.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Approval {
    /// As it is registered.
    #[prost(string, tag = "1")]
    pub redirect_uri: String,
    /// Scopes approved, separated by spaces.
    #[prost(string, tag = "2")]
    pub scope: String,
    /// When it ends, cluster time in ms; zero: when it is taken back.
    #[prost(uint64, tag = "3")]
    pub expires_ms: u64,
    /// When it was given last, cluster time in ms.
    #[prost(uint64, tag = "4")]
    pub given_ms: u64,
    /// Whether the person was not asked, because the client is approved for everybody. It counts for as long as that is so.
    #[prost(bool, tag = "5")]
    pub for_everybody: bool,
    /// The audiences that the consent page showed, the latest first.
    #[prost(string, repeated, tag = "6")]
    pub audiences: Vec<String>,
}

impl Approval {
    /// Whether it has not ended.
    #[must_use]
    pub fn holds(&self, now: Timestamp) -> bool {
        self.expires_ms == 0 || now.0 < self.expires_ms
    }

    /// The scopes approved.
    ///
    /// # Errors
    /// When the record holds no list of scopes.
    pub fn scopes(&self) -> Result<ScopeList, Abort> {
        ScopeList::parse(&self.scope).map_err(|_| Abort::corrupt("approval scope"))
    }
}

/// That a service exchanged tokens about the person for refresh tokens of its own.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Exchange {
    /// The scopes of the service's client that its tokens have a part of, separated by spaces.
    #[prost(string, tag = "1")]
    pub scope: String,
    /// When this was last noted, cluster time in ms.
    #[prost(uint64, tag = "2")]
    pub since_ms: u64,
    /// No refresh token from before that lasts longer; cluster time in ms.
    #[prost(uint64, tag = "3")]
    pub until_ms: u64,
    /// The revision of the state from which it was noted. A later "not before" marker ends the refresh tokens.
    #[prost(uint64, tag = "4")]
    pub born_revision: u64,
}

impl Exchange {
    /// The scopes.
    ///
    /// # Errors
    /// When the record holds no list of scopes.
    pub fn scopes(&self) -> Result<ScopeList, Abort> {
        ScopeList::parse(&self.scope).map_err(|_| Abort::corrupt("exchange scope"))
    }
}

/// What one client may do for a person.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Consent {
    /// The person's approvals, by redirect URI.
    #[prost(message, repeated, tag = "1")]
    pub approvals: Vec<Approval>,
    /// What it got without asking the person. Nodes of release 0.2 leave this as it is.
    #[prost(message, optional, tag = "2")]
    pub exchange: Option<Exchange>,
}

/// Approvals by realm, person and client.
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
        if row.approvals.iter().any(|approval| approval.expires_ms == 0) {
            return None;
        }
        let exchange = row.exchange.iter().map(|exchange| exchange.until_ms);
        row.approvals.iter().map(|approval| approval.expires_ms).chain(exchange).max().map(Timestamp)
    }
}

/// A person's approvals, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct ConsentsOfUser;

impl Set for ConsentsOfUser {
    type Of = Consents;
    type Prefix = (RealmId, UserId);
    const ID: SetId = tables::CONSENTS_OF_USER;
    const THROUGH: Through = Through::Primary;
    fn prefixes((realm, user, _): &(RealmId, UserId, ClientId), _: &Consent) -> Vec<(RealmId, UserId)> {
        vec![(realm.clone(), *user)]
    }
}

/// Who lets a client see something of them.
#[derive(Clone, Copy, Debug)]
pub struct ConsentsByClient;

impl Index for ConsentsByClient {
    type Of = Consents;
    type Key = (RealmId, ClientId);
    const ID: IndexId = tables::CONSENTS_BY_CLIENT;
    const NAME: &'static str = "consents by client";
    const UNIQUE: bool = false;
    const SINCE: Level = Level::PEOPLE;
    fn keys((realm, _, client): &(RealmId, UserId, ClientId), _: &Consent) -> Vec<Self::Key> {
        vec![(realm.clone(), client.clone())]
    }
}
