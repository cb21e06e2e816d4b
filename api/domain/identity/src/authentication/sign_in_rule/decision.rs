//! The decision of one list of rules.

use std::fmt;

use crate::ids::{ClientId, UserId};
use crate::tokens::custom_claim::EvaluationFailure;

/// The effect of the rule that decided.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum RuleOutcome {
    /// The rule admits the user, who has presented a second factor if it requires one.
    Allowed,
    /// The user must present a second factor first.
    MfaRequired,
    /// The rule denies access.
    Denied,
    /// The condition could not be evaluated, which also denies access.
    Failed(EvaluationFailure),
}

impl RuleOutcome {
    /// Returns the strictest outcome of several lists. If none has decided, the user is allowed.
    #[must_use]
    pub fn combine(decisions: &[RuleDecision]) -> Self {
        let strictness = |outcome: &Self| match outcome {
            Self::Allowed => 0,
            Self::MfaRequired => 1,
            Self::Denied | Self::Failed(_) => 2,
        };
        decisions.iter().map(|decision| decision.outcome).max_by_key(strictness).unwrap_or(Self::Allowed)
    }

    /// Whether access is denied, by the rule's action or because its condition failed.
    #[must_use]
    pub const fn is_denial(self) -> bool {
        matches!(self, Self::Denied | Self::Failed(_))
    }

    /// Returns the name used in the API.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Allowed => "allow",
            Self::MfaRequired => "require_mfa",
            Self::Denied | Self::Failed(_) => "deny",
        }
    }
}

/// The first rule of a list whose condition is true or fails. It is displayed as a sentence for administrators.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RuleDecision {
    /// The client that the list belongs to; `None` for the realm's list.
    pub client: Option<ClientId>,
    /// The user whom the rule was evaluated for; `None` for a service without an owner.
    pub user: Option<UserId>,
    /// The rule's name.
    pub rule: String,
    /// The rule's effect.
    pub outcome: RuleOutcome,
    /// The message for the user; empty if there is none.
    pub message: String,
}

impl fmt::Display for RuleDecision {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "the sign-in rule '{}' of ", self.rule)?;
        match &self.client {
            Some(client) => write!(f, "the client {client} ")?,
            None => f.write_str("the realm ")?,
        }
        match self.outcome {
            RuleOutcome::Allowed => f.write_str("allows access"),
            RuleOutcome::MfaRequired => f.write_str("requires a second factor"),
            RuleOutcome::Denied if self.message.is_empty() => f.write_str("denies access"),
            RuleOutcome::Denied => write!(f, "denies access: {}", self.message),
            RuleOutcome::Failed(failure) => write!(f, "denies access, because its condition fails: {failure}"),
        }
    }
}
