//! A realm's scope policies as they would be after a change.

use raft_store_core::{AbortError, Read, StoredRecord};

use super::create::validate;
use super::evaluate::{UserFacts, find_level};
use super::fields::PolicyFields;
use super::kinds::UserSelector;
use super::matcher::ScopeMatcher;
use super::record::{PolicyId, ScopePolicies, ScopePolicy};
use super::update::UpdatePolicyError;
use crate::RecordKey as _;
use crate::access::{self, Caller, Permission};
use crate::ids::RealmId;
use crate::tokens::scope::{Scope, ScopeList, governing_scope};

/// A realm's scope policies before and after a proposed change.
#[derive(Debug)]
pub struct ScopePolicyDraft {
    pub(crate) before: Vec<StoredRecord<ScopePolicies>>,
    pub(crate) after: Vec<StoredRecord<ScopePolicies>>,
    /// The removed policy and the added policy, where present.
    changed_policies: Vec<ScopePolicy>,
}

/// Lists the scopes that a policy names explicitly. A policy with regular expressions names none.
pub(crate) fn list_named_scopes(row: &ScopePolicy) -> Result<Vec<Scope>, AbortError> {
    Ok(ScopeMatcher::from_policy(row)?.named_scopes().into_iter().collect())
}

impl ScopePolicyDraft {
    /// Builds the draft that removes `old` and adds `new`. Pass both for an update, and one for a deletion or a
    /// creation.
    ///
    /// # Errors
    /// Inner error: the reason the change itself would be rejected. Outer error: when the caller may not read the
    /// realm, or storage fails.
    pub fn new(
        read: &dyn Read,
        realm: &RealmId,
        old: Option<PolicyId>,
        new: Option<&PolicyFields>,
        caller: &Caller,
    ) -> Result<Result<Self, UpdatePolicyError>, AbortError> {
        access::authorize(read, realm, caller, Permission::ReadRealm)?;
        let before = super::list(read, realm)?;
        let (removed, mut after): (Vec<_>, Vec<_>) =
            before.iter().cloned().partition(|policy| Some(policy.id()) == old);
        if old.is_some() && removed.is_empty() {
            return Ok(Err(UpdatePolicyError::NotFound));
        }
        let mut changed_policies: Vec<ScopePolicy> = removed.into_iter().map(|policy| policy.row).collect();
        if let Some(new) = new {
            let mut row = ScopePolicy::default();
            match validate(read, realm, new, &after)? {
                Ok(fields) => fields.write_to(&mut row),
                Err(error) => return Ok(Err(error.into())),
            }
            changed_policies.push(row.clone());
            after.push(StoredRecord::uncommitted((realm.clone(), old.unwrap_or(PolicyId(u64::MAX))), row));
        }
        Ok(Ok(Self { before, after, changed_policies }))
    }

    /// Returns the selectors of the changed policy, before and after the change. No other user is affected.
    ///
    /// # Errors
    /// When a stored policy has an invalid selector.
    pub fn selectors(&self) -> Result<Vec<UserSelector>, AbortError> {
        self.changed_policies.iter().map(ScopePolicy::selector).collect()
    }

    /// Returns the scopes that the changed policy names, and those of `others` that it matches.
    pub(crate) fn affected_scopes(&self, others: Vec<Scope>) -> Result<ScopeList, AbortError> {
        let mut scopes = others;
        let mut matchers = Vec::new();
        for row in &self.changed_policies {
            scopes.extend(list_named_scopes(row)?);
            matchers.push((ScopeMatcher::from_policy(row)?, row.rule()?));
        }
        scopes.retain(|scope| matchers.iter().any(|(matcher, rule)| matcher.matches(*rule, &governing_scope(scope))));
        Ok(scopes.into_iter().collect())
    }

    /// Returns whether the changed policy applies to this user, before or after the change.
    pub(crate) fn applies_to(&self, user: UserFacts<'_>) -> Result<bool, AbortError> {
        self.changed_policies.iter().try_fold(false, |applies, row| Ok(applies || find_level(row, user)?.is_some()))
    }
}
