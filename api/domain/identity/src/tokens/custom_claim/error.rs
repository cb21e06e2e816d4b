//! Errors from saving and from evaluating custom claims.

use super::limits::{MAX_CLAIMS_PER_OWNER, MAX_CLIENTS_WITH_CLAIMS, MAX_NAME_BYTES, MAX_VALUE_BYTES};
use super::record::ClaimOwner;
use crate::domain_error::{ClassifiedError, ErrorClass};

/// The reason why a custom claim is not saved or deleted.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[expect(missing_docs, reason = "each variant's message describes it")]
pub enum CustomClaimError {
    #[error("a claim's name must be 1 to {MAX_NAME_BYTES} ASCII characters, without spaces or =")]
    InvalidName,
    #[error("the claim {0} is reserved, because token validation depends on it: choose another name")]
    ReservedName(String),
    #[error("other services trust the claim {0}, so it can be replaced only in id_token and userinfo")]
    ProtectedName(String),
    #[error("the claim {0} is reserved, except for a client with keycloak_claims")]
    NeedsKeycloakClaims(String),
    #[error("type: {0:?} is not string, number, boolean, list or object")]
    UnknownType(String),
    #[error("destinations: {0:?} is not access_token, id_token, userinfo or introspection")]
    UnknownDestination(String),
    #[error("expression: {0}")]
    InvalidExpression(String),
    #[error("expression: there is no group {0:?}")]
    GroupNotFound(String),
    #[error("expression: there is no role {0:?}")]
    RoleNotFound(String),
    #[error("no such client")]
    ClientNotFound,
    #[error("the realm has no scope {0:?}, or that scope takes a path: see woadctl scope create")]
    ScopeNotFound(String),
    #[error("{owner} has no claim {name}")]
    ClaimNotFound { name: String, owner: ClaimOwner },
    #[error(
        "{owner} already defines the claim {name}, and one token could get both: delete it, or choose another name"
    )]
    NameConflict { name: String, owner: ClaimOwner },
    #[error("a client or scope can have at most {MAX_CLAIMS_PER_OWNER} claims")]
    TooManyClaims,
    #[error("at most {MAX_CLIENTS_WITH_CLAIMS} clients can have their own claims: define shared claims for a scope")]
    TooManyClients,
    #[error("custom claims are available once the cluster's upgrade is finalised: run `woadctl upgrade finalise`")]
    UpgradeNotFinalised,
}

impl ClassifiedError for CustomClaimError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::InvalidName
            | Self::ReservedName(_)
            | Self::ProtectedName(_)
            | Self::NeedsKeycloakClaims(_)
            | Self::UnknownType(_)
            | Self::UnknownDestination(_)
            | Self::InvalidExpression(_) => (ErrorClass::Invalid, "invalid-claim"),
            Self::GroupNotFound(_) => (ErrorClass::NotFound, "no-such-group"),
            Self::RoleNotFound(_) => (ErrorClass::NotFound, "no-such-role"),
            Self::ClientNotFound => (ErrorClass::NotFound, "no-such-client"),
            Self::ScopeNotFound(_) => (ErrorClass::NotFound, "no-such-scope"),
            Self::ClaimNotFound { .. } => (ErrorClass::NotFound, "no-such-claim"),
            Self::NameConflict { .. } => (ErrorClass::Conflict, "claim-conflict"),
            Self::TooManyClaims | Self::TooManyClients => (ErrorClass::Unprocessable, "too-many-claims"),
            Self::UpgradeNotFinalised => (ErrorClass::Conflict, "upgrade-not-finalised"),
        }
    }
}

/// The reason why an expression has no valid result. It contains no user data, so clients may see it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[expect(missing_docs, reason = "each variant's message describes it")]
pub enum EvaluationFailure {
    #[error("it uses a value that is missing; the filter default() can replace such a value")]
    MissingValue,
    #[error("it takes too many steps")]
    OutOfFuel,
    #[error("{0}")]
    Engine(minijinja::ErrorKind),
    #[error("its result does not have the type {0}; change the claim's type or the expression")]
    WrongType(&'static str),
    #[error("its result must be true or false")]
    NotBoolean,
    #[error("it reads amr or acr, but the token does not say how the user signed in: sign in again")]
    UnknownLogin,
    #[error("the client has no owner to whom it could apply")]
    NoUser,
    #[error("it has several results, but its type allows only one; use the type list or the filter first")]
    SeveralValues,
    #[error("its result is not a JSON value")]
    NotJson,
    #[error("the custom claims are larger than {MAX_VALUE_BYTES} bytes, or nested too deeply")]
    TooLarge,
}

/// A custom claim cannot be computed, so the request is denied.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the custom claim {name} of {owner} cannot be computed: {failure}")]
pub struct ClaimEvaluationError {
    /// The claim's name.
    pub name: String,
    /// The client or scope that defines the claim.
    pub owner: ClaimOwner,
    /// The cause.
    pub failure: EvaluationFailure,
}
