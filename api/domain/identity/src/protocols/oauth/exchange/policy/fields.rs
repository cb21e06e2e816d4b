//! The editable fields of an exchange policy, and their validation.

use super::record::{ExchangePolicy, StoredScopeRule};
use crate::ids::ClientId;
use crate::text::{self, InvalidTextError};
use crate::tokens::scope::Scope;
use crate::tokens::scope_policy::{MAX_DESCRIPTION, MatchingPolicy, PolicyRule, PolicyScopeError, to_stored_form};

/// Maximum number of scope rules per policy. All of them are checked for each exchanged scope.
pub const MAX_SCOPE_RULES: usize = 32;

/// The clients that a policy applies to.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ClientSelector {
    /// All clients.
    Any,
    /// The clients that hold this scope.
    ByScope(Scope),
    /// The client with this ID.
    ById(ClientId),
}

impl ClientSelector {
    /// Returns how specifically the selector identifies a client; higher is more specific.
    pub(super) const fn specificity(&self) -> u8 {
        match self {
            Self::Any => 0,
            Self::ByScope(_) => 1,
            Self::ById(_) => 2,
        }
    }
}

/// A rule that permits or denies some scopes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScopeRule {
    /// Whether the rule permits or denies.
    pub rule: PolicyRule,
    /// The method by which scopes are compared.
    pub matching: MatchingPolicy,
    /// The pattern that scopes are compared with.
    pub scope: String,
}

/// The fields of an exchange policy, as submitted and displayed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExchangePolicyFields {
    /// A human-readable description; may be empty.
    pub description: String,
    /// Whether the policy permits or denies.
    pub rule: PolicyRule,
    /// The clients whose tokens may be exchanged.
    pub origin: ClientSelector,
    /// The clients that may exchange them.
    pub destination: ClientSelector,
    /// The scope rules. If empty, all scopes are permitted; otherwise a scope must be permitted by at least one rule
    /// and denied by none.
    pub scopes: Vec<ScopeRule>,
}

/// The reason an exchange policy is invalid.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum InvalidExchangePolicyError {
    /// The description is invalid.
    #[error("description: {0}")]
    Description(InvalidTextError),
    /// There are more than [`MAX_SCOPE_RULES`] scope rules.
    #[error("a policy can have at most {MAX_SCOPE_RULES} scope rules")]
    TooManyRules,
    /// A policy that denies the whole exchange cannot have scope rules.
    #[error(
        "a policy that denies has no rules for scopes: to deny a single scope, add the rule to a policy that permits"
    )]
    ScopeRulesInDenyPolicy,
    /// A scope rule is invalid.
    #[error("scope {}: {error}", .index + 1)]
    Scope {
        /// The rule's zero-based position in the list.
        index: usize,
        /// The reason the rule is invalid.
        error: PolicyScopeError,
    },
}

impl ExchangePolicyFields {
    /// Validates the fields and returns them with the scopes in their stored, normalised form.
    pub(super) fn validate(&self) -> Result<Self, InvalidExchangePolicyError> {
        text::validate(&self.description, 0, MAX_DESCRIPTION).map_err(InvalidExchangePolicyError::Description)?;
        if self.scopes.len() > MAX_SCOPE_RULES {
            return Err(InvalidExchangePolicyError::TooManyRules);
        }
        if self.rule == PolicyRule::Deny && !self.scopes.is_empty() {
            return Err(InvalidExchangePolicyError::ScopeRulesInDenyPolicy);
        }
        let normalise = |(index, rule): (usize, &ScopeRule)| {
            let scope = to_stored_form(rule.matching, &rule.scope);
            let scope = scope.map_err(|error| InvalidExchangePolicyError::Scope { index, error })?;
            Ok(ScopeRule { scope, ..rule.clone() })
        };
        let scopes = self.scopes.iter().enumerate().map(normalise).collect::<Result<_, _>>()?;
        Ok(Self { scopes, ..self.clone() })
    }

    /// Returns whether two policies are equal apart from their descriptions.
    pub(super) fn is_equivalent_to(&self, other: &Self) -> bool {
        Self { description: String::new(), ..self.clone() } == Self { description: String::new(), ..other.clone() }
    }

    pub(super) fn to_row(&self, created_ms: u64) -> ExchangePolicy {
        let to_stored_rule = |rule: &ScopeRule| StoredScopeRule {
            rule: rule.rule.stored(),
            matching: rule.matching.stored(),
            scope: rule.scope.clone(),
        };
        ExchangePolicy {
            description: self.description.clone(),
            rule: self.rule.stored(),
            origin: Some((&self.origin).into()),
            destination: Some((&self.destination).into()),
            scope_rules: self.scopes.iter().map(to_stored_rule).collect(),
            created_ms,
        }
    }
}
