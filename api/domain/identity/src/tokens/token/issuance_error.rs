//! The reasons for which a token is not issued.

use crate::access;
use crate::authentication::hook::HookQuery;
use crate::authentication::sign_in_rule::RuleDecision;
use crate::clients::client::GrantType;
use crate::clients::client::registration::UnusableDocumentError;
use crate::tokens::custom_claim::ClaimEvaluationError;
use crate::tokens::scope::ScopeRequestError;
use crate::tokens::sender_constraint::MissingBindingError;
use crate::users::access_blocker::UserBlockedError;

/// The reason a token is not issued.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum IssueTokenError {
    /// The client is disabled.
    #[error("client suspended")]
    ClientSuspended,
    /// The client cannot use its metadata document. Only explanations report this, because a real request fails earlier.
    #[error(transparent)]
    Document(UnusableDocumentError),
    /// The client may not use this grant type.
    #[error("Unauthorized grant type: {}", .0.name())]
    GrantTypeNotAllowed(GrantType),
    /// An unauthenticated client requests a token for itself (RFC 6749 §4.4).
    #[error("a public client cannot use this grant")]
    PublicClient,
    /// The subject is a client whose scopes depend on an owner who is blocked or deleted.
    #[error("the client has no owner, or an owner is inactive or must sign the AUP")]
    OwnerInactive,
    /// The user no longer exists.
    #[error("User is not active.")]
    UserNotFound,
    /// An access blocker applies to the user.
    #[error(transparent)]
    UserBlocked(#[from] UserBlockedError),
    /// The client or an audience is restricted to other users.
    #[error(transparent)]
    ClientAccessDenied(#[from] access::ClientAccessDenial),
    /// The client, an audience or a role requires a second factor, and the user gave the grant without one.
    #[error("this client, an audience or a role requires a second factor: sign in again with a browser")]
    SecondFactorRequired,
    /// A sign-in rule requires a second factor, and the user gave the grant without one.
    #[error("{0}: sign in again with a browser")]
    SecondFactorRequiredByRule(Box<RuleDecision>),
    /// The client gets only sender-constrained tokens.
    #[error(transparent)]
    MissingBinding(#[from] MissingBindingError),
    /// A requested scope is rejected.
    #[error(transparent)]
    Scope(#[from] ScopeRequestError),
    /// An expression failed.
    #[error(transparent)]
    CustomClaim(#[from] Box<ClaimEvaluationError>),
    /// Everything else is in order, but these hooks must be asked before the request is repeated.
    #[error(transparent)]
    HooksPending(#[from] Box<HookQuery>),
    /// With so many scopes, audiences and groups the token would be too large to be used.
    #[error("the token would be too large: request fewer scopes or audiences, or mark groups as optional")]
    TooLarge,
}

impl IssueTokenError {
    /// Returns the decision of the sign-in rule that caused this error, if one did.
    #[must_use]
    pub fn find_rule_decision(&self) -> Option<&RuleDecision> {
        match self {
            Self::ClientAccessDenied(denial) => denial.rule.as_deref(),
            Self::SecondFactorRequiredByRule(decision) => Some(decision),
            _ => None,
        }
    }
}
