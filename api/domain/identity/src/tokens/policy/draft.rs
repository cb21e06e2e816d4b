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

/// See the module's documentation.
#[derive(Debug)]
pub struct Draft {
    pub(crate) before: Vec<Stored<ScopePolicies>>,
    pub(crate) after: Vec<Stored<ScopePolicies>>,
    /// The policy that goes, and the one that comes.
    changed: Vec<ScopePolicy>,
}

/// The scopes that a policy names; none if it has patterns.
pub(crate) fn named_by(row: &ScopePolicy) -> Result<Vec<Scope>, Abort> {
    Ok(Matcher::of(row)?.named().into_iter().collect())
}

impl Draft {
    /// The policies without `old`, and with `new`: both for a change, one for a deletion or a new policy.
    ///
    /// # Errors
    /// Inner: why the change itself would be refused. Outer: when the caller may not see the realm, or storage fails.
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

    /// The scopes that the changed policy names, and those of `others` that it matches.
    pub(crate) fn concerns(&self, others: Vec<Scope>) -> Result<ScopeList, Abort> {
        let (mut all, mut matchers) = (others, Vec::new());
        for row in &self.changed {
            all.extend(named_by(row)?);
            matchers.push((Matcher::of(row)?, row.rule()?));
        }
        all.retain(|scope| matchers.iter().any(|(matcher, rule)| matcher.matches(*rule, &decided_by(scope))));
        Ok(all.into_iter().collect())
    }

    /// Whether the changed policy is about this person, before or after.
    pub(crate) fn applies_to(&self, person: Facts<'_>) -> Result<bool, Abort> {
        self.changed.iter().try_fold(false, |applies, row| Ok(applies || level_of(row, person)?.is_some()))
    }
}
