//! Finds the policy that decides an exchange.

use std::cmp::Reverse;

use raft_store_core::{Abort, Read, Stored};

use super::fields::{ScopeRule, Which};
use super::record::{ExchangePolicies, ExchangePolicy};
use crate::client::Clients;
use crate::policy::{Rule, scope_matches};
use crate::realm::Realms;
use crate::scope::{Held, Scope, decided_by};

/// Finds the policy that decides whether `destination` may exchange tokens of `origin`. Returns `None` if no policy
/// applies to them.
pub(crate) fn decide(
    read: &impl Read,
    realm: &Stored<Realms>,
    origin: &Stored<Clients>,
    destination: &Stored<Clients>,
) -> Result<Option<Stored<ExchangePolicies>>, Abort> {
    let mut closest = None;
    for policy in super::list(read, &realm.key)? {
        let fields = policy.row.fields()?;
        let paths = &realm.row.path_scopes;
        if !concerns(&fields.origin, origin, paths)? || !concerns(&fields.destination, destination, paths)? {
            continue;
        }
        // Among equally specific policies, the first that denies wins, or else the first.
        let rank = (fields.origin.rank() + fields.destination.rank(), fields.rule == Rule::Deny, Reverse(policy.key.1));
        if closest.as_ref().is_none_or(|(best, _)| rank > *best) {
            closest = Some((rank, policy));
        }
    }
    Ok(closest.map(|(_, policy)| policy))
}

fn concerns(which: &Which, client: &Stored<Clients>, paths: &[String]) -> Result<bool, Abort> {
    Ok(match which {
        Which::Any => true,
        Which::ByScope(scope) => Held::new(&client.row.scopes()?, paths).allow(scope),
        Which::ById(one) => *one == client.key.1,
    })
}

/// The scope rules of an exchange policy.
pub(crate) struct ScopeRules(Vec<ScopeRule>);

impl ExchangePolicy {
    pub(crate) fn scopes(&self) -> Result<ScopeRules, Abort> {
        Ok(ScopeRules(self.fields()?.scopes))
    }
}

impl ScopeRules {
    /// Returns whether a canonical scope may be exchanged. A rule that can no longer be parsed fails closed.
    pub(crate) fn permit(&self, scope: &Scope) -> bool {
        let scope = &decided_by(scope);
        let says = |rule: Rule, unknown: bool| {
            let mut rules = self.0.iter().filter(|one| one.rule == rule);
            rules.any(|one| scope_matches(one.matching, rule, &one.scope, scope).unwrap_or(unknown))
        };
        self.0.is_empty() || (!says(Rule::Deny, true) && says(Rule::Permit, false))
    }
}
