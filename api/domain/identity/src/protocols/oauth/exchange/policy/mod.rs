//! Exchange policies, which specify which clients may exchange the tokens of which other clients, and for which scopes.
//!
//! The policy that matches both clients most specifically decides; between equally specific policies, a denial wins. If
//! no policy matches, the exchange is denied.

mod create;
mod delete;
mod evaluate;
mod fields;
mod record;
mod update;

pub use create::{CreateExchangePolicyError, MAX_EXCHANGE_POLICIES, create};
pub use delete::{ExchangePolicyNotFoundError, delete};
pub(crate) use evaluate::{ScopeRules, find_deciding_policy};
pub use fields::{ClientSelector, ExchangePolicyFields, InvalidExchangePolicyError, MAX_SCOPE_RULES, ScopeRule};
pub use record::{ExchangePolicies, ExchangePoliciesOfRealm, ExchangePolicy, ExchangePolicyId};
pub use update::{UpdateExchangePolicyError, update};

use raft_store_core::{AbortError, Read, StoredRecord, Table};

use crate::ids::RealmId;

/// Lists all exchange policies of a realm, ordered by ID.
pub(crate) fn list(read: &dyn Read, realm: &RealmId) -> Result<Vec<StoredRecord<ExchangePolicies>>, AbortError> {
    if read.level() < ExchangePolicies::SINCE { Ok(Vec::new()) } else { read.all::<ExchangePoliciesOfRealm>(realm) }
}
