//! Access token errors, in each protocol's error format (RFC 6750 §3.1).

use axum::Json;
use axum::response::{IntoResponse, Response};
use http::header::{CACHE_CONTROL, WWW_AUTHENTICATE};
use http::{HeaderValue, StatusCode};
use raft_store_core::PermissionDenial;
use serde_json::json;
use woad_identity::authentication::session::Acr;
use woad_identity::tokens::sender_constraint::DpopError;

use crate::error::{ErrorFormat, Problem, ScimError};

/// A missing, invalid or insufficient access token. The exact problem with an invalid token is only logged: the caller
/// just learns that it is invalid.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum BearerError {
    /// The request has no token.
    #[error("Full authentication is required to access this resource")]
    Missing,
    /// The request has more than one token, or has it in two places.
    #[error("More than one access token in the request")]
    MultipleTokens,
    /// The value is not a syntactically valid token, or the form that may contain one cannot be parsed.
    #[error("Malformed access token")]
    Malformed,
    /// The token is longer than any that we issue.
    #[error("Access token too long")]
    TooLong,
    /// The token was not issued here, is no longer valid, or is for another audience. The message never repeats the
    /// token.
    #[error("Invalid access token")]
    Invalid,
    /// The authorization scheme does not match whether the token is bound to a key, or the proof was signed with
    /// another key.
    #[error(
        "A token that is bound to a key requires the DPoP scheme and a proof of that key; any other token \
         requires the Bearer scheme"
    )]
    KeyMismatch,
    /// The token is bound to a certificate other than the connection's.
    #[error("The access token is bound to a certificate that was not presented on this connection")]
    CertificateMismatch,
    /// The `DPoP` proof sent with the token is invalid.
    #[error(transparent)]
    InvalidProof(#[from] DpopError),
    /// The token is valid, but lacks the required scope.
    #[error("Insufficient scope for this resource")]
    InsufficientScope {
        /// The required scope.
        required: &'static str,
    },
    /// The token is valid, but the target of the request has more permissions than the token's user or client.
    #[error(
        "The target has more permissions than the caller, or the change would extend the caller's own role: \
         ask an administrator"
    )]
    Outranked,
    /// An MFA rule covers the user, who signed in with a single factor (RFC 9470 §3).
    #[error("This permission requires a sign-in with a second factor: sign in again with a browser or the device flow")]
    StepUpRequired,
    /// The token was issued to a client on its own behalf, but a user's token is required.
    #[error("An access token issued for a user is required")]
    UserRequired,
}

impl From<PermissionDenial> for BearerError {
    fn from(denied: PermissionDenial) -> Self {
        match denied {
            PermissionDenial::CredentialInvalid => Self::Invalid,
            PermissionDenial::MissingPermission(required) => Self::InsufficientScope { required },
            PermissionDenial::Outranked => Self::Outranked,
            PermissionDenial::StepUpRequired => Self::StepUpRequired,
        }
    }
}

impl BearerError {
    /// Returns the HTTP status.
    #[must_use]
    pub const fn status(&self) -> StatusCode {
        match self {
            Self::MultipleTokens | Self::Malformed | Self::TooLong => StatusCode::BAD_REQUEST,
            Self::Missing
            | Self::Invalid
            | Self::KeyMismatch
            | Self::CertificateMismatch
            | Self::InvalidProof(_)
            | Self::StepUpRequired => StatusCode::UNAUTHORIZED,
            Self::InsufficientScope { .. } | Self::Outranked | Self::UserRequired => StatusCode::FORBIDDEN,
        }
    }

    /// Returns the RFC 6750 error code, or INDIGO's where the RFC has none.
    const fn code(&self) -> &'static str {
        match self {
            Self::Missing => "unauthorized",
            Self::MultipleTokens | Self::Malformed | Self::TooLong => "invalid_request",
            Self::Invalid | Self::KeyMismatch | Self::CertificateMismatch => "invalid_token",
            Self::InvalidProof(DpopError::NonceRequired(_)) => "use_dpop_nonce",
            Self::InvalidProof(_) => "invalid_dpop_proof",
            Self::StepUpRequired => "insufficient_user_authentication",
            Self::InsufficientScope { .. } | Self::Outranked | Self::UserRequired => "insufficient_scope",
        }
    }

    /// Returns the value of `WWW-Authenticate`. It has no error code if the request had no token (RFC 6750 §3.1).
    fn challenge(&self) -> String {
        let error = match self {
            Self::Missing => return "Bearer realm=\"woad\"".to_owned(),
            other => other.code(),
        };
        let requirement = match self {
            Self::StepUpRequired => format!(", acr_values=\"{}\"", Acr::MultiFactor.name()),
            Self::InsufficientScope { required } => format!(", scope=\"{required}\""),
            _ => String::new(),
        };
        let scheme = if matches!(self, Self::KeyMismatch | Self::InvalidProof(_)) { "DPoP" } else { "Bearer" };
        format!("{scheme} realm=\"woad\", error=\"{error}\", error_description=\"{self}\"{requirement}")
    }

    /// Builds the error response in the given format.
    #[must_use]
    pub fn respond(&self, format: ErrorFormat) -> Response {
        let status = self.status();
        let text = self.to_string();
        let mut response = match format {
            ErrorFormat::OAuth | ErrorFormat::Iam => {
                let mut body = json!({"error": self.code(), "error_description": text});
                if let (Self::InsufficientScope { required }, Some(fields)) = (self, body.as_object_mut()) {
                    fields.insert("scope".into(), (*required).into());
                }
                (status, Json(body)).into_response()
            }
            ErrorFormat::Scim => ScimError::new(status, text).into_response(),
            ErrorFormat::Problem => Problem::new(status, text).into_response(),
        };
        if let Self::InvalidProof(DpopError::NonceRequired(nonce)) = self {
            crate::dpop::set_nonce(response.headers_mut(), *nonce);
        }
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
                 requires a sign-in with a second factor: sign in again with a browser or the device flow\", \
                 acr_values=\"https://refeds.org/profile/mfa\"",
            ),
            (
                BearerError::MultipleTokens,
                400,
                "Bearer realm=\"woad\", error=\"invalid_request\", \
                 error_description=\"More than one access token in the request\"",
            ),
            (
                BearerError::InsufficientScope { required: "scim:read" },
                403,
                "Bearer realm=\"woad\", error=\"insufficient_scope\", \
                 error_description=\"Insufficient scope for this resource\", scope=\"scim:read\"",
            ),
        ] {
            for format in [ErrorFormat::OAuth, ErrorFormat::Scim, ErrorFormat::Problem] {
                let response = error.respond(format);
                assert_eq!(response.status().as_u16(), status, "{error}");
                assert_eq!(response.headers()[WWW_AUTHENTICATE], challenge, "{error}");
            }
        }
    }
}
