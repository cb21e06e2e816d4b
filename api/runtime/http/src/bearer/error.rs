//! Errors about access tokens, in each protocol's format (RFC 6750 §3.1).

use axum::Json;
use axum::response::{IntoResponse, Response};
use http::header::{CACHE_CONTROL, WWW_AUTHENTICATE};
use http::{HeaderValue, StatusCode};
use raft_store_core::Denied;
use serde_json::json;
use woad_identity::binding::DpopFault;
use woad_identity::session::Acr;

use crate::error::{Problem, ScimError, Shape};

/// Why a request is refused for its access token, or for having none. What is wrong with a token is only logged: the
/// caller learns just that it is invalid.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BearerError {
    /// The request has no token.
    #[error("Full authentication is required to access this resource")]
    Missing,
    /// The request has more than one token, or has it in two places.
    #[error("More than one access token in the request")]
    Several,
    /// The text can't be a token, or the form that may hold one can't be parsed.
    #[error("Malformed access token")]
    Malformed,
    /// The token is longer than any that we issue.
    #[error("Access token too long")]
    TooLong,
    /// The token is not one of ours, is no longer valid, or has another audience. The message never repeats the token.
    #[error("Invalid access token")]
    Invalid,
    /// The token is presented as one that is bound to a key and is not, or the other way round, or with another key's proof.
    #[error(
        "A token that is bound to a key needs the scheme DPoP and a proof of that key, any other the scheme Bearer"
    )]
    Key,
    /// The token is bound to another certificate than that of the connection.
    #[error("The access token is bound to a certificate that this connection does not have")]
    Certificate,
    /// The proof that goes with the token counts for nothing.
    #[error(transparent)]
    Proof(#[from] DpopFault),
    /// The token is valid, but lacks the scope that is needed.
    #[error("Insufficient scope for this resource")]
    Scope {
        /// The scope that is needed.
        needed: &'static str,
    },
    /// The token is valid, but whom or what the request is about has more rights than the token's person or client.
    #[error(
        "The target has more rights than the caller, or the change would extend the caller's own role: ask an administrator"
    )]
    Outranked,
    /// An MFA rule covers the user, who signed in with a single factor (RFC 9470 §3).
    #[error("This permission needs a sign-in with a second factor: sign in again with a browser or the device flow")]
    StepUpRequired,
    /// The token was issued to a client for itself, where a user's token is needed.
    #[error("A token of a user is required")]
    NoUser,
}

impl From<Denied> for BearerError {
    fn from(denied: Denied) -> Self {
        match denied {
            Denied::Ended => Self::Invalid,
            Denied::Needs(needed) => Self::Scope { needed },
            Denied::Outranked => Self::Outranked,
            Denied::StepUpRequired => Self::StepUpRequired,
        }
    }
}

impl BearerError {
    /// Its status.
    #[must_use]
    pub const fn status(&self) -> StatusCode {
        match self {
            Self::Several | Self::Malformed | Self::TooLong => StatusCode::BAD_REQUEST,
            Self::Missing | Self::Invalid | Self::Key | Self::Certificate | Self::Proof(_) | Self::StepUpRequired => {
                StatusCode::UNAUTHORIZED
            }
            Self::Scope { .. } | Self::Outranked | Self::NoUser => StatusCode::FORBIDDEN,
        }
    }

    /// RFC 6750's error code, or INDIGO's where the RFC has none.
    const fn code(&self) -> &'static str {
        match self {
            Self::Missing => "unauthorized",
            Self::Several | Self::Malformed | Self::TooLong => "invalid_request",
            Self::Invalid | Self::Key | Self::Certificate => "invalid_token",
            Self::Proof(_) => "invalid_dpop_proof",
            Self::StepUpRequired => "insufficient_user_authentication",
            Self::Scope { .. } | Self::Outranked | Self::NoUser => "insufficient_scope",
        }
    }

    /// The value of `WWW-Authenticate`. For a request without a token it has no error code (RFC 6750 §3.1).
    fn challenge(&self) -> String {
        let error = match self {
            Self::Missing => return "Bearer realm=\"woad\"".to_owned(),
            other => other.code(),
        };
        let requirement = match self {
            Self::StepUpRequired => format!(", acr_values=\"{}\"", Acr::MultiFactor.name()),
            Self::Scope { needed } => format!(", scope=\"{needed}\""),
            _ => String::new(),
        };
        let scheme = if matches!(self, Self::Key | Self::Proof(_)) { "DPoP" } else { "Bearer" };
        format!("{scheme} realm=\"woad\", error=\"{error}\", error_description=\"{self}\"{requirement}")
    }

    /// The answer in an endpoint's shape.
    #[must_use]
    pub fn respond(&self, shape: Shape) -> Response {
        let (status, text) = (self.status(), self.to_string());
        let mut response = match shape {
            Shape::OAuth | Shape::Iam => {
                let mut body = json!({"error": self.code(), "error_description": text});
                if let (Self::Scope { needed }, Some(fields)) = (self, body.as_object_mut()) {
                    fields.insert("scope".into(), (*needed).into());
                }
                (status, Json(body)).into_response()
            }
            Shape::Scim => ScimError::new(status, text).into_response(),
            Shape::Problem => Problem::new(status, text).into_response(),
        };
        if let Ok(challenge) = HeaderValue::from_str(&self.challenge()) {
            response.headers_mut().insert(WWW_AUTHENTICATE, challenge);
        }
        response.headers_mut().insert(CACHE_CONTROL, HeaderValue::from_static("no-store"));
        response
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_error_has_its_status_and_challenge() {
        for (error, status, challenge) in [
            (BearerError::Missing, 401, "Bearer realm=\"woad\""),
            (
                BearerError::Invalid,
                401,
                "Bearer realm=\"woad\", error=\"invalid_token\", error_description=\"Invalid access token\"",
            ),
            (
                BearerError::StepUpRequired,
                401,
                "Bearer realm=\"woad\", error=\"insufficient_user_authentication\", error_description=\"This permission \
                 needs a sign-in with a second factor: sign in again with a browser or the device flow\", \
                 acr_values=\"https://refeds.org/profile/mfa\"",
            ),
            (
                BearerError::Several,
                400,
                "Bearer realm=\"woad\", error=\"invalid_request\", \
                 error_description=\"More than one access token in the request\"",
            ),
            (
                BearerError::Scope { needed: "scim:read" },
                403,
                "Bearer realm=\"woad\", error=\"insufficient_scope\", \
                 error_description=\"Insufficient scope for this resource\", scope=\"scim:read\"",
            ),
        ] {
            for shape in [Shape::OAuth, Shape::Scim, Shape::Problem] {
                let response = error.respond(shape);
                assert_eq!(response.status().as_u16(), status, "{error}");
                assert_eq!(response.headers()[WWW_AUTHENTICATE], challenge, "{error}");
            }
        }
    }
}
