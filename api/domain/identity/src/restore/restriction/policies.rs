//! Changes of policies and scopes that may restrict access.
#![expect(clippy::unnecessary_wraps, reason = "every comparator has the same signature")]

use super::{AccessReduction, ComparisonResult, StateComparison, change_verb};
use crate::clients::cedar_policies::PolicySets;
use crate::lifecycle::aup::AupDocuments;
use crate::mutant::Mutant;
use crate::protocols::oauth::exchange::policy::ExchangePolicies;
use crate::restore::diff::RowChange;
use crate::tokens::realm_scope::{RealmScope, RealmScopes};
use crate::tokens::scope_policy::{PolicyRule, ScopePolicies, ScopePolicy};

pub(crate) fn compare_scope_policy(_: &StateComparison<'_>, change: &RowChange<ScopePolicies>) -> ComparisonResult {
    let without_metadata =
        |row: &ScopePolicy| ScopePolicy { description: String::new(), modified_ms: 0, ..row.clone() };
    let before = change.before.as_ref().map(without_metadata);
    let after = change.after.as_ref().map(without_metadata);
    let has_rule =
        |policy: &Option<ScopePolicy>, rule: PolicyRule| policy.as_ref().is_some_and(|row| row.rule == rule.stored());
    let verb = change_verb(before.as_ref(), after.as_ref())
        .filter(|_| has_rule(&before, PolicyRule::Permit) || has_rule(&after, PolicyRule::Deny));
    Ok(verb.map(|verb| AccessReduction::new(format!("scope policy {}: {verb}", change.key.1))))
}

/// Reports every change: the most specific exchange policy decides, so even a new policy that permits can restrict
/// access.
pub(crate) fn compare_exchange_policy(
    _: &StateComparison<'_>,
    change: &RowChange<ExchangePolicies>,
) -> ComparisonResult {
    let verb = change_verb(change.before.as_ref(), change.after.as_ref());
    Ok(verb.map(|verb| AccessReduction::new(format!("exchange policy {}: {verb}", change.key.1))))
}

pub(crate) fn compare_realm_scope(_: &StateComparison<'_>, change: &RowChange<RealmScopes>) -> ComparisonResult {
    let without_metadata = |row: &RealmScope| RealmScope { description: String::new(), ..row.clone() };
    let before = change.before.as_ref().map(without_metadata);
    let after = change.after.as_ref().map(without_metadata);
    Ok(match (&before, &after) {
        // A new scope can get the ID of a deleted one.
        (Some(old), Some(new)) if old.value != new.value => {
            Some(AccessReduction::new(format!("scope {}: replaced by {}", old.value, new.value)))
        }
        (Some(scope), _) | (None, Some(scope @ RealmScope { restricted: true, .. })) => {
            change_verb(before.as_ref(), after.as_ref())
                .map(|verb| AccessReduction::new(format!("scope {}: {verb}", scope.value)))
        }
        (None, _) => None,
    })
}

pub(crate) fn compare_policy_set(states: &StateComparison<'_>, change: &RowChange<PolicySets>) -> ComparisonResult {
    if Mutant::RestoreOmitsCedar.is_active() {
        return Ok(None);
    }
    let (realm, client) = &change.key;
    if !states.has_client(realm, client)? {
        return Ok(None);
    }
    let description = match (&change.before, &change.after) {
        (Some(before), Some(after)) => format!("version {} was replaced by version {}", before.version, after.version),
        (None, _) => "created".to_owned(),
        (_, None) => "deleted".to_owned(),
    };
    Ok(Some(AccessReduction::new(format!("Cedar policies of client {client}: {description}"))))
}

pub(crate) fn compare_aup(_: &StateComparison<'_>, change: &RowChange<AupDocuments>) -> ComparisonResult {
    let verb = change_verb(change.before.as_ref(), change.after.as_ref()).filter(|_| change.after.is_some());
    Ok(verb.map(|verb| AccessReduction::new(format!("acceptable use policy: {verb}"))))
}
