//! Errors of registering, reading or updating a client, and their responses (RFC 7591 §3.2.2, RFC 7592 §2).

use axum::response::{IntoResponse, Response};
use raft_store_core::StoreError;
use woad_http::json::JsonError;
use woad_http::services::RandomError;
use woad_http::{
    BearerError, ErrorFormat, HttpRequestError, OAuthError, OAuthErrorCode, RegistrationOutcome, UnavailableError,
};
use woad_identity::clients::client::registration::RegistrationError;

/// The reason why a client registration or management request failed.
#[derive(Debug, thiserror::Error)]
pub(crate) enum RegistrationEndpointError {
    #[error(transparent)]
    Request(#[from] HttpRequestError),
    #[error(transparent)]
    Json(#[from] JsonError),
    #[error(transparent)]
    Registration(#[from] RegistrationError),
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Random(#[from] RandomError),
}

impl RegistrationEndpointError {
    /// Returns the outcome under which the attempt is counted in the metrics.
    pub(super) const fn outcome(&self) -> RegistrationOutcome {
        match self {
            Self::Registration(RegistrationError::RateLimited { .. }) => RegistrationOutcome::RateLimited,
            Self::Request(_) | Self::Json(_) | Self::Registration(_) | Self::Store(StoreError::Denied(_)) => {
                RegistrationOutcome::Rejected
            }
            Self::Store(_) | Self::Random(_) => RegistrationOutcome::Unavailable,
        }
    }
}

impl IntoResponse for RegistrationEndpointError {
    fn into_response(self) -> Response {
        tracing::info!(reason = %self, "client registration rejected");
        match self {
            Self::Request(rejection) => rejection.respond(ErrorFormat::OAuth),
            Self::Json(error) => {
                OAuthError::new(OAuthErrorCode::InvalidClientMetadata, error.to_string()).into_response()
            }
            Self::Registration(error) => domain_error_response(&error),
            Self::Store(StoreError::Denied(denied)) => BearerError::from(denied).respond(ErrorFormat::OAuth),
            Self::Store(error) => OAuthError::from(error).into_response(),
            Self::Random(none) => OAuthError::from(UnavailableError::from(none)).into_response(),
        }
    }
}

fn domain_error_response(error: &RegistrationError) -> Response {
    use RegistrationError::{
        Closed, GrantNotAllowed, Invalid, InvalidToken, LoginRequired, NotOwner, Privileged, RateLimited, Suspended,
        TooManyClients, TooManyOwners,
    };
    let code = match error {
        LoginRequired => OAuthErrorCode::Unauthorized,
        InvalidToken => return BearerError::Invalid.respond(ErrorFormat::OAuth),
        Closed | NotOwner | Privileged | Suspended | TooManyClients | TooManyOwners => OAuthErrorCode::AccessDenied,
        RateLimited { retry_after_seconds: seconds } => {
            let error = OAuthError::new(OAuthErrorCode::TemporarilyUnavailable, error.to_string());
            return error.with_status(http::StatusCode::TOO_MANY_REQUESTS).with_retry_after(*seconds).into_response();
        }
        Invalid(invalid) if invalid.field.ends_with("redirect_uris") => OAuthErrorCode::InvalidRedirectUri,
        Invalid(invalid) if invalid.field == "software_statement" => OAuthErrorCode::InvalidSoftwareStatement,
        Invalid(_) | GrantNotAllowed(_) => OAuthErrorCode::InvalidClientMetadata,
    };
    OAuthError::new(code, error.to_string()).into_response()
}
