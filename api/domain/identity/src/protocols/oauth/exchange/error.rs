//! The errors of a token exchange.

use super::policy::ExchangePolicyId;
use crate::tokens::keys::TokenVerificationError;
use crate::tokens::scope::Scope;
use crate::tokens::token::{InactiveTokenReason, IssueTokenError, MAX_ACTORS};

/// The reason a token exchange fails. The details of an invalid token are only logged; the client learns only which
/// token is invalid.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ExchangeError {
    /// The subject token was not issued by this realm.
    #[error("subject_token: {0}")]
    InvalidSubjectToken(TokenVerificationError),
    /// The subject token is inactive.
    #[error("subject_token: {0}")]
    SubjectInactive(InactiveTokenReason),
    /// The actor token was not issued by this realm.
    #[error("actor_token: {0}")]
    InvalidActorToken(TokenVerificationError),
    /// The actor token is inactive.
    #[error("actor_token: {0}")]
    ActorInactive(InactiveTokenReason),
    /// The actor token was issued to another client, which has not authorized this client to use it.
    #[error("actor_token was not issued to this client")]
    ActorClientMismatch,
    /// The token in this parameter is sender-constrained, and the request does not prove its key or certificate.
    #[error("{0} is bound to a key or certificate, but the request has no proof of possession")]
    BindingNotProven(&'static str),
    /// Both tokens have the same subject.
    #[error("actor_token and subject_token have the same subject")]
    ActorIsSubject,
    /// The token would have more than [`MAX_ACTORS`] actors.
    #[error("the token was exchanged {MAX_ACTORS} times already, which is the limit")]
    TooManyActors,
    /// The client requests a refresh token in exchange for its own access token, which INDIGO IAM forbids too.
    #[error("a client cannot exchange its own token for a refresh token")]
    OwnRefreshToken,
    /// The subject token is limited to some of its user's groups, like the proxy certificate that it was issued for. A
    /// refresh token's grant cannot store such a limit.
    #[error(
        "a token issued for a proxy certificate with groups cannot be exchanged for a refresh token: obtain it \
         with a proxy that has no groups"
    )]
    ProxyGroupLimit,
    /// The client may not have refresh tokens.
    #[error("the client is not registered for refresh tokens")]
    RefreshTokenNotAllowed,
    /// No policy applies to this pair of clients. The message is INDIGO IAM's.
    #[error("No policy found authorizing this exchange")]
    NoPolicy,
    /// A policy denies the exchange.
    #[error("exchange policy {0} denies this exchange")]
    Denied(ExchangePolicyId),
    /// The subject token's client does not hold the scope. The message is INDIGO IAM's.
    #[error("scope not allowed by origin client configuration: {0}")]
    ScopeNotHeldByOrigin(Scope),
    /// The policy does not permit the scope. The message is INDIGO IAM's.
    #[error("scope exchange not allowed by policy: {0}")]
    ScopeDeniedByPolicy(Scope),
    /// The exchanging client does not hold the scope.
    #[error("Scope '{0}' not allowed")]
    ScopeNotHeldByClient(Scope),
    /// The subject token does not have the scope, and the client may not add scopes.
    #[error("Scope '{0}' is not in the subject token")]
    ScopeNotInSubjectToken(Scope),
    /// None of the requested scopes remains.
    #[error("none of the scopes may be exchanged")]
    NoScope,
    /// The token may not be issued.
    #[error(transparent)]
    Issue(#[from] IssueTokenError),
}
