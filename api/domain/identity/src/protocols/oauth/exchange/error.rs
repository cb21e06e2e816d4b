//! Why nothing is exchanged.

use super::policy::ExchangePolicyId;
use crate::keys::TokenFault;
use crate::scope::Scope;
use crate::token::{Inactive, IssueRefused, MAX_ACTORS};

/// Why no token is issued. What is wrong with a token is for logs; a client is told only which one it is.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ExchangeError {
    /// The subject token is none of this realm.
    #[error("subject_token: {0}")]
    Subject(TokenFault),
    /// The subject token does not count.
    #[error("subject_token: {0}")]
    SubjectInactive(Inactive),
    /// The actor token is none of this realm.
    #[error("actor_token: {0}")]
    Actor(TokenFault),
    /// The actor token does not count.
    #[error("actor_token: {0}")]
    ActorInactive(Inactive),
    /// The actor token was issued to another client, which has not said that this one may use it.
    #[error("actor_token is not a token of this client")]
    ActorOfOther,
    /// The token in this parameter is bound, and the request has not proved what to.
    #[error("{0} is bound to a key or certificate that this request does not prove")]
    Unproven(&'static str),
    /// Both tokens are about the same.
    #[error("actor_token and subject_token are about the same subject")]
    ActorIsSubject,
    /// The token would name more actors than [`MAX_ACTORS`].
    #[error("the token was exchanged {MAX_ACTORS} times already, which is the limit")]
    TooManyActors,
    /// A client asks for a refresh token in exchange for its own access token. INDIGO's rule.
    #[error("a client can't exchange its own token for a refresh token")]
    OwnRefreshToken,
    /// The subject token speaks of a part of its person's groups only, as the proxy certificate did that it was given for. The
    /// grant of a refresh token keeps no such limit.
    #[error(
        "a token for a proxy certificate with groups can't be exchanged for a refresh token: get it with a proxy that has none"
    )]
    OfProxyGroups,
    /// The client may have no refresh tokens.
    #[error("the client is not registered for refresh tokens")]
    NoRefreshToken,
    /// No policy concerns these two clients. INDIGO's text.
    #[error("No policy found authorizing this exchange")]
    NoPolicy,
    /// A policy denies it.
    #[error("exchange policy {0} denies this exchange")]
    Denied(ExchangePolicyId),
    /// The subject token's client could not have the scope. INDIGO's text.
    #[error("scope not allowed by origin client configuration: {0}")]
    OriginScope(Scope),
    /// The policy does not permit the scope. INDIGO's text.
    #[error("scope exchange not allowed by policy: {0}")]
    PolicyScope(Scope),
    /// The client itself could not have the scope.
    #[error("Scope '{0}' not allowed")]
    OwnScope(Scope),
    /// The subject token does not have the scope, and the client may not add any.
    #[error("Scope '{0}' is not in the subject token")]
    AddedScope(Scope),
    /// Nothing is left of what was asked for.
    #[error("no scope is left that may be exchanged")]
    NoScope,
    /// The token decision refused it.
    #[error(transparent)]
    Refused(#[from] IssueRefused),
}
