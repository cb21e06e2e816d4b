//! Finds the policy that decides an exchange.

use std::cmp::Reverse;

use raft_store_core::{AbortError, Read, StoredRecord};

use super::fields::{ClientSelector, ScopeRule};
use super::record::{ExchangePolicies, ExchangePolicy};
use crate::RecordKey as _;
use crate::clients::client::Clients;
use crate::realms::realm::Realms;
use crate::tokens::scope::{HeldScopes, Scope, governing_scope};
use crate::tokens::scope_policy::{PolicyRule, scope_matches};

/// Finds the policy that decides whether `destination` may exchange tokens of `origin`. Returns `None` if no policy
/// applies to them.
pub(crate) fn find_deciding_policy(
    read: &dyn Read,
    realm: &StoredRecord<Realms>,
    origin: &StoredRecord<Clients>,
    destination: &StoredRecord<Clients>,
) -> Result<Option<StoredRecord<ExchangePolicies>>, AbortError> {
    let mut most_specific = None;
    for policy in super::list(read, &realm.key)? {
        let fields = policy.row.to_fields()?;
        let path_scopes = &realm.row.path_scopes;
        if !matches_client(&fields.origin, origin, path_scopes)?
            || !matches_client(&fields.destination, destination, path_scopes)?
        {
            continue;
        }
        // Among equally specific policies, the first that denies wins, or else the first.
        let rank = (
            fields.origin.specificity() + fields.destination.specificity(),
            fields.rule == PolicyRule::Deny,
            Reverse(policy.id()),
        );
        if most_specific.as_ref().is_none_or(|(best, _)| rank > *best) {
            most_specific = Some((rank, policy));
        }
    }
    Ok(most_specific.map(|(_, policy)| policy))
}

fn matches_client(
    selector: &ClientSelector,
    client: &StoredRecord<Clients>,
    path_scopes: &[String],
) -> Result<bool, AbortError> {
    Ok(match selector {
        ClientSelector::Any => true,
        ClientSelector::ByScope(scope) => HeldScopes::new(&client.row.scopes()?, path_scopes).allows(scope),
        ClientSelector::ById(candidate) => *candidate == client.key.1,
    })
}

/// The scope rules of an exchange policy.
pub(crate) struct ScopeRules(Vec<ScopeRule>);

impl ExchangePolicy {
    pub(crate) fn parse_scope_rules(&self) -> Result<ScopeRules, AbortError> {
        Ok(ScopeRules(self.to_fields()?.scopes))
    }
}

impl ScopeRules {
    /// Returns whether a canonical scope may be exchanged. A rule that can no longer be parsed fails closed.
    pub(crate) fn permits(&self, scope: &Scope) -> bool {
        let scope = &governing_scope(scope);
        let any_matches = |rule: PolicyRule| {
            let if_unreadable = rule == PolicyRule::Deny;
            let mut rules = self.0.iter().filter(|candidate| candidate.rule == rule);
            rules.any(|candidate| {
                scope_matches(candidate.matching, rule, &candidate.scope, scope).unwrap_or(if_unreadable)
            })
        };
        self.0.is_empty() || (!any_matches(PolicyRule::Deny) && any_matches(PolicyRule::Permit))
    }
}
