//! Scope policies, which determine the scopes that each user of a realm may get.
//!
//! A policy permits or denies scopes to one account, to the members of one group, or to all users. These levels are
//! evaluated in that order. Within a level, deny overrides permit. Once a level has decided on a scope, later levels
//! are not consulted; a scope on which no level decides is not granted.

mod create;
mod delete;
mod draft;
mod evaluate;
mod fields;
mod kinds;
mod limits;
mod matcher;
mod record;
pub(crate) mod regex_cache;
mod update;

#[cfg(test)]
mod model_test;
#[cfg(test)]
mod path_test;
#[cfg(test)]
mod tests;

use raft_store_core::{AbortError, Read, StoredRecord};

pub use create::{CreatePolicyError, create, seed};
pub use delete::{DeletePolicyError, delete};
pub use evaluate::{ScopePolicyDecision, ScopePolicyLevel};
pub use fields::{InvalidPolicyError, PolicyFields};
pub use kinds::{MatchingPolicy, PolicyRule, UserSelector};
pub use limits::{MAX_DESCRIPTION, MAX_PATTERNS, MAX_POLICIES, MAX_POLICY_SCOPE_BYTES, MAX_POLICY_SCOPES};
pub use matcher::{InvalidPatternError, PolicyScopeError};
pub(crate) use matcher::{scope_matches, to_stored_form};
pub use record::{PolicyId, RealmPolicies, ScopePolicies, ScopePolicy};
pub use update::{UpdatePolicyError, update};

pub(crate) use delete::purge;
pub use draft::ScopePolicyDraft;
pub(crate) use draft::list_named_scopes;
pub(crate) use evaluate::{ApplicablePolicies, UserFacts};

use crate::ids::RealmId;

/// Loads a policy by its ID.
///
/// # Errors
/// When storage fails.
pub(crate) fn get(
    read: &dyn Read,
    realm: &RealmId,
    id: PolicyId,
) -> Result<Option<StoredRecord<ScopePolicies>>, AbortError> {
    read.get::<ScopePolicies>(&(realm.clone(), id))
}

/// Lists all policies of a realm, ordered by ID. There are at most [`MAX_POLICIES`].
///
/// # Errors
/// When storage fails.
pub(crate) fn list(read: &dyn Read, realm: &RealmId) -> Result<Vec<StoredRecord<ScopePolicies>>, AbortError> {
    read.all::<RealmPolicies>(realm)
}
