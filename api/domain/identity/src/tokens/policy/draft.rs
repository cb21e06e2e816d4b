//! A realm's scope policies as they would be after a change.

use raft_store_core::{Abort, Read, Stored};

use super::create::check;
use super::evaluate::{Facts, level_of};
use super::fields::PolicyFields;
use super::matcher::Matcher;
use super::record::{PolicyId, ScopePolicies, ScopePolicy};
use super::update::UpdatePolicyError;
use crate::access::{self, Caller, Right};
use crate::ids::RealmId;
use crate::scope::{Scope, ScopeList, decided_by};

/// A realm's scope policies before and after a proposed change.
#[derive(Debug)]
pub struct Draft {
    pub(crate) before: Vec<Stored<ScopePolicies>>,
    pub(crate) after: Vec<Stored<ScopePolicies>>,
    /// The removed policy and the added policy, where present.
    changed: Vec<ScopePolicy>,
}

/// Lists the scopes that a policy names explicitly. A policy with regular expressions names none.
pub(crate) fn named_by(row: &ScopePolicy) -> Result<Vec<Scope>, Abort> {
    Ok(Matcher::of(row)?.named().into_iter().collect())
}

impl Draft {
    /// Builds the draft that removes `old` and adds `new`. Pass both for an update, and one for a deletion or a
    /// creation.
    ///
    /// # Errors
    /// Inner: the reason the change itself would be rejected. Outer: when the caller may not read the realm, or storage
    /// fails.
    pub fn new(
        read: &impl Read,
        realm: &RealmId,
        (old, new): (Option<PolicyId>, Option<&PolicyFields>),
        caller: &Caller,
    ) -> Result<Result<Self, UpdatePolicyError>, Abort> {
        access::may(read, realm, caller, Right::ReadRealm)?;
        let before = super::list(read, realm)?;
        let (gone, mut after): (Vec<_>, Vec<_>) = before.iter().cloned().partition(|policy| Some(policy.key.1) == old);
        if old.is_some() && gone.is_empty() {
            return Ok(Err(UpdatePolicyError::NotFound));
        }
        let mut changed: Vec<ScopePolicy> = gone.into_iter().map(|policy| policy.row).collect();
        if let Some(new) = new {
            let mut row = ScopePolicy::default();
            match check(read, realm, new, &after)? {
                Ok(fields) => fields.write_to(&mut row),
                Err(refused) => return Ok(Err(refused.into())),
            }
            changed.push(row.clone());
            after.push(Stored::uncommitted((realm.clone(), old.unwrap_or(PolicyId(u64::MAX))), row));
        }
        Ok(Ok(Self { before, after, changed }))
    }

    /// Returns the scopes that the changed policy names, and those of `others` that it matches.
    pub(crate) fn concerns(&self, others: Vec<Scope>) -> Result<ScopeList, Abort> {
        let (mut all, mut matchers) = (others, Vec::new());
        for row in &self.changed {
            all.extend(named_by(row)?);
            matchers.push((Matcher::of(row)?, row.rule()?));
        }
        all.retain(|scope| matchers.iter().any(|(matcher, rule)| matcher.matches(*rule, &decided_by(scope))));
        Ok(all.into_iter().collect())
    }

    /// Returns whether the changed policy applies to this user, before or after the change.
    pub(crate) fn applies_to(&self, person: Facts<'_>) -> Result<bool, Abort> {
        self.changed.iter().try_fold(false, |applies, row| Ok(applies || level_of(row, person)?.is_some()))
    }
}
