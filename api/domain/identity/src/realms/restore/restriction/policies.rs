//! Changes of policies and scopes that may narrow access.
#![expect(clippy::unnecessary_wraps, reason = "every comparator has the same signature")]

use super::{Comparison, ComparisonResult, Narrowing, verb};
use crate::exchange::policy::ExchangePolicies;
use crate::policy::{Rule, ScopePolicies, ScopePolicy};
use crate::policy_set::PolicySets;
use crate::realm_scope::{RealmScope, RealmScopes};
use crate::restore::diff::RowChange;
use crate::rules::UsageRules;

pub(crate) fn scope_policy(_: &Comparison<'_>, change: &RowChange<ScopePolicies>) -> ComparisonResult {
    let effect = |row: &ScopePolicy| ScopePolicy { description: String::new(), modified_ms: 0, ..row.clone() };
    let (before, after) = (change.before.as_ref().map(effect), change.after.as_ref().map(effect));
    let is = |policy: &Option<ScopePolicy>, rule: Rule| policy.as_ref().is_some_and(|row| row.rule == rule.stored());
    let verb = verb(before.as_ref(), after.as_ref()).filter(|_| is(&before, Rule::Permit) || is(&after, Rule::Deny));
    Ok(verb.map(|verb| Narrowing::new(format!("scope policy {}: {verb}", change.key.1))))
}

/// Reports every change: the most specific exchange policy decides, so even a new policy that permits can narrow
/// access.
pub(crate) fn exchange_policy(_: &Comparison<'_>, change: &RowChange<ExchangePolicies>) -> ComparisonResult {
    let verb = verb(change.before.as_ref(), change.after.as_ref());
    Ok(verb.map(|verb| Narrowing::new(format!("exchange policy {}: {verb}", change.key.1))))
}

pub(crate) fn realm_scope(_: &Comparison<'_>, change: &RowChange<RealmScopes>) -> ComparisonResult {
    let effect = |row: &RealmScope| RealmScope { description: String::new(), ..row.clone() };
    let (before, after) = (change.before.as_ref().map(effect), change.after.as_ref().map(effect));
    Ok(match (&before, &after) {
        // A new scope can get the id of a deleted one.
        (Some(old), Some(new)) if old.value != new.value => {
            Some(Narrowing::new(format!("scope {}: replaced by {}", old.value, new.value)))
        }
        (Some(scope), _) | (None, Some(scope @ RealmScope { restricted: true, .. })) => {
            verb(before.as_ref(), after.as_ref()).map(|verb| Narrowing::new(format!("scope {}: {verb}", scope.value)))
        }
        (None, _) => None,
    })
}

pub(crate) fn policy_set(states: &Comparison<'_>, change: &RowChange<PolicySets>) -> ComparisonResult {
    let (realm, client) = &change.key;
    if !states.has_client(realm, client)? {
        return Ok(None);
    }
    let what = match (&change.before, &change.after) {
        (Some(before), Some(after)) => format!("version {} was replaced by version {}", before.version, after.version),
        (None, _) => "created".to_owned(),
        (_, None) => "deleted".to_owned(),
    };
    Ok(Some(Narrowing::new(format!("Cedar policies of client {client}: {what}"))))
}

pub(crate) fn acceptable_use_policy(_: &Comparison<'_>, change: &RowChange<UsageRules>) -> ComparisonResult {
    let verb = verb(change.before.as_ref(), change.after.as_ref()).filter(|_| change.after.is_some());
    Ok(verb.map(|verb| Narrowing::new(format!("acceptable use policy: {verb}"))))
}
