//! Exchange policies: which client may exchange tokens of which other one, and for which scopes.
//!
//! The policy that names both clients most closely decides; of two that are equally close, the one that denies. Without any,
//! nothing is exchanged.

mod create;
mod delete;
mod evaluate;
mod fields;
mod record;

pub use create::{CreateExchangePolicyError, MAX_EXCHANGE_POLICIES, create};
pub use delete::{NoSuchExchangePolicy, delete};
pub(crate) use evaluate::{ScopeRules, decide};
pub use fields::{ExchangePolicyFields, InvalidExchangePolicy, MAX_SCOPE_RULES, ScopeRule, Which};
pub use record::{ExchangePolicies, ExchangePoliciesOfRealm, ExchangePolicy, ExchangePolicyId};

use raft_store_core::{Abort, Read, Stored, Table};

use crate::ids::RealmId;

/// Every exchange policy of a realm, by id.
pub(crate) fn list(read: &impl Read, realm: &RealmId) -> Result<Vec<Stored<ExchangePolicies>>, Abort> {
    if read.level() < ExchangePolicies::SINCE { Ok(Vec::new()) } else { read.all::<ExchangePoliciesOfRealm>(realm) }
}
