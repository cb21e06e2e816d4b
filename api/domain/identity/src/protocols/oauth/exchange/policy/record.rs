//! The stored record of an exchange policy.

use std::fmt;

use raft_store_core::{AbortError, ClusterLevel, RecordSet, SetAccessPath, SetId, Table, TableId, key_newtype};

use super::fields::{ClientSelector, ExchangePolicyFields, ScopeRule};
use crate::ids::{ClientId, RealmId};
use crate::tables;
use crate::tokens::scope::Scope;
use crate::tokens::scope_policy::{MatchingPolicy, PolicyRule};

/// An exchange policy's number within its realm.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ExchangePolicyId(pub u64);

key_newtype!(ExchangePolicyId);

impl fmt::Display for ExchangePolicyId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

/// The stored form of the clients that a policy applies to. If both fields are empty, it applies to all clients.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct StoredClientSelector {
    /// The ID of a single client.
    #[prost(string, tag = "1")]
    pub client_id: String,
    /// A scope that the clients must hold.
    #[prost(string, tag = "2")]
    pub scope: String,
}

/// The stored form of a scope rule.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct StoredScopeRule {
    /// A [`PolicyRule`].
    #[prost(int32, tag = "1")]
    pub rule: i32,
    /// A [`MatchingPolicy`].
    #[prost(int32, tag = "2")]
    pub matching: i32,
    /// The pattern that scopes are compared with.
    #[prost(string, tag = "3")]
    pub scope: String,
}

/// The stored record of an exchange policy.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct ExchangePolicy {
    /// A human-readable description.
    #[prost(string, tag = "1")]
    pub description: String,
    /// A [`PolicyRule`].
    #[prost(int32, tag = "2")]
    pub rule: i32,
    /// The clients whose tokens may be exchanged.
    #[prost(message, optional, tag = "3")]
    pub origin: Option<StoredClientSelector>,
    /// The clients that may exchange them.
    #[prost(message, optional, tag = "4")]
    pub destination: Option<StoredClientSelector>,
    /// The scope rules; empty means all scopes.
    #[prost(message, repeated, tag = "5")]
    pub scope_rules: Vec<StoredScopeRule>,
    /// Creation time, in ms of cluster time.
    #[prost(uint64, tag = "6")]
    pub created_ms: u64,
}

impl From<&ClientSelector> for StoredClientSelector {
    fn from(selector: &ClientSelector) -> Self {
        match selector {
            ClientSelector::Any => Self::default(),
            ClientSelector::ByScope(scope) => Self { scope: scope.as_str().to_owned(), ..Self::default() },
            ClientSelector::ById(client) => Self { client_id: client.to_string(), ..Self::default() },
        }
    }
}

fn parse_selector(stored: Option<&StoredClientSelector>) -> Result<ClientSelector, AbortError> {
    let corrupt = || AbortError::corrupt("exchange policy client");
    match stored.map_or(("", ""), |selector| (selector.client_id.as_str(), selector.scope.as_str())) {
        ("", "") => Ok(ClientSelector::Any),
        (client, "") => ClientId::parse(client).map(ClientSelector::ById).map_err(|_| corrupt()),
        ("", scope) => Scope::parse(scope).map(ClientSelector::ByScope).map_err(|_| corrupt()),
        _ => Err(corrupt()),
    }
}

impl ExchangePolicy {
    /// Converts the record to its typed form.
    ///
    /// # Errors
    /// When the record holds values this version does not know.
    pub fn to_fields(&self) -> Result<ExchangePolicyFields, AbortError> {
        let parse_rule = |stored: &StoredScopeRule| {
            let rule = PolicyRule::from_stored(stored.rule)?;
            let matching = MatchingPolicy::from_stored(stored.matching)?;
            Ok(ScopeRule { rule, matching, scope: stored.scope.clone() })
        };
        Ok(ExchangePolicyFields {
            description: self.description.clone(),
            rule: self.rule()?,
            origin: parse_selector(self.origin.as_ref())?,
            destination: parse_selector(self.destination.as_ref())?,
            scopes: self.scope_rules.iter().map(parse_rule).collect::<Result<_, AbortError>>()?,
        })
    }

    pub(crate) fn rule(&self) -> Result<PolicyRule, AbortError> {
        PolicyRule::from_stored(self.rule)
    }
}

/// Exchange policies by realm and number.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ExchangePolicies;

impl Table for ExchangePolicies {
    type Key = (RealmId, ExchangePolicyId);
    type Row = ExchangePolicy;
    type Indexes = ();
    type Sets = (ExchangePoliciesOfRealm,);
    const ID: TableId = tables::EXCHANGE_POLICIES;
    const NAME: &'static str = "exchange policies";
    const SINCE: ClusterLevel = ClusterLevel(2);
}

/// All exchange policies of a realm, under one guard.
#[derive(Clone, Copy, Debug)]
pub struct ExchangePoliciesOfRealm;

impl RecordSet for ExchangePoliciesOfRealm {
    type Table = ExchangePolicies;
    type Prefix = RealmId;
    const ID: SetId = tables::REALM_EXCHANGE_POLICIES;
    const ACCESS_PATH: SetAccessPath = SetAccessPath::Primary;
    fn prefixes((realm, _): &(RealmId, ExchangePolicyId), _: &ExchangePolicy) -> Vec<RealmId> {
        vec![realm.clone()]
    }
}
