//! An exchange policy as it is given, and whether it is one.

use super::record::{ExchangePolicy, StoredScopeRule};
use crate::ids::ClientId;
use crate::policy::{MAX_DESCRIPTION, Matching, PolicyScopeFault, Rule, stored_form};
use crate::scope::Scope;
use crate::text::{self, TextFault};

/// Rules about scopes in one policy: all are tried on each scope that is exchanged.
pub const MAX_SCOPE_RULES: usize = 32;

/// Which clients a policy concerns.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Which {
    /// All.
    Any,
    /// Those that may have this scope.
    ByScope(Scope),
    /// This one.
    ById(ClientId),
}

impl Which {
    /// How closely it names a client.
    pub(super) const fn rank(&self) -> u8 {
        match self {
            Self::Any => 0,
            Self::ByScope(_) => 1,
            Self::ById(_) => 2,
        }
    }
}

/// What a policy says of some scopes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScopeRule {
    /// What it does.
    pub rule: Rule,
    /// How scopes are compared.
    pub matching: Matching,
    /// With what.
    pub scope: String,
}

/// A policy as it is given and shown.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExchangePolicyFields {
    /// For people; empty: none.
    pub description: String,
    /// What it does.
    pub rule: Rule,
    /// The clients whose tokens may be exchanged.
    pub origin: Which,
    /// The clients that may exchange them.
    pub destination: Which,
    /// For which scopes; empty: all. Otherwise one must permit a scope, and none deny it.
    pub scopes: Vec<ScopeRule>,
}

/// Why a policy is none.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidExchangePolicy {
    /// Its description.
    #[error("description: {0}")]
    Description(TextFault),
    /// More than [`MAX_SCOPE_RULES`].
    #[error("more than {MAX_SCOPE_RULES} rules about scopes")]
    TooManyRules,
    /// A policy that denies everything has nothing to say of scopes.
    #[error("a policy that denies has no rules about scopes: deny the scope in one that permits")]
    DeniedScopes,
    /// A scope.
    #[error("scope {}: {fault}", .place + 1)]
    Scope {
        /// Its place in the list, from zero.
        place: usize,
        /// What is wrong with it.
        fault: PolicyScopeFault,
    },
}

impl ExchangePolicyFields {
    /// The same with its scopes in the form in which they are stored and compared.
    pub(super) fn checked(&self) -> Result<Self, InvalidExchangePolicy> {
        text::check(&self.description, 0, MAX_DESCRIPTION).map_err(InvalidExchangePolicy::Description)?;
        if self.scopes.len() > MAX_SCOPE_RULES {
            return Err(InvalidExchangePolicy::TooManyRules);
        }
        if self.rule == Rule::Deny && !self.scopes.is_empty() {
            return Err(InvalidExchangePolicy::DeniedScopes);
        }
        let stored = |(place, rule): (usize, &ScopeRule)| {
            let scope = stored_form(rule.matching, &rule.scope);
            let scope = scope.map_err(|fault| InvalidExchangePolicy::Scope { place, fault })?;
            Ok(ScopeRule { scope, ..rule.clone() })
        };
        let scopes = self.scopes.iter().enumerate().map(stored).collect::<Result<_, _>>()?;
        Ok(Self { scopes, ..self.clone() })
    }

    /// Whether it decides the same as another; descriptions aside.
    pub(super) fn says_the_same(&self, other: &Self) -> bool {
        Self { description: String::new(), ..self.clone() } == Self { description: String::new(), ..other.clone() }
    }

    pub(super) fn row(&self, created_ms: u64) -> ExchangePolicy {
        let rule = |rule: &ScopeRule| StoredScopeRule {
            rule: rule.rule.stored(),
            matching: rule.matching.stored(),
            scope: rule.scope.clone(),
        };
        ExchangePolicy {
            description: self.description.clone(),
            rule: self.rule.stored(),
            origin: Some((&self.origin).into()),
            destination: Some((&self.destination).into()),
            scope_rules: self.scopes.iter().map(rule).collect(),
            created_ms,
        }
    }
}
