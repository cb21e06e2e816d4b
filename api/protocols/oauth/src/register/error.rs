//! Errors of registering, reading or updating a client, and their responses (RFC 7591 §3.2.2, RFC 7592 §2).

use axum::response::{IntoResponse, Response};
use raft_store_core::StoreError;
use woad_http::json::JsonError;
use woad_http::services::NoRandomness;
use woad_http::{BearerError, Code, OAuthError, RegistrationOutcome, RequestRejected, Shape, Unavailable};
use woad_identity::client::registration::RegistrationError;

/// The reason why a client registration or management request failed.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Refused {
    #[error(transparent)]
    Request(#[from] RequestRejected),
    #[error(transparent)]
    Json(#[from] JsonError),
    #[error(transparent)]
    Registration(#[from] RegistrationError),
    #[error(transparent)]
    Store(#[from] StoreError),
    #[error(transparent)]
    Random(#[from] NoRandomness),
}

impl Refused {
    /// Returns the outcome under which the attempt is counted in the metrics.
    pub(super) const fn outcome(&self) -> RegistrationOutcome {
        match self {
            Self::Registration(RegistrationError::TooOften { .. }) => RegistrationOutcome::Limited,
            Self::Request(_) | Self::Json(_) | Self::Registration(_) | Self::Store(StoreError::Denied(_)) => {
                RegistrationOutcome::Refused
            }
            Self::Store(_) | Self::Random(_) => RegistrationOutcome::Unavailable,
        }
    }
}

impl IntoResponse for Refused {
    fn into_response(self) -> Response {
        tracing::info!(reason = %self, "client registration rejected");
        match self {
            Self::Request(refused) => refused.respond(Shape::OAuth),
            Self::Json(error) => OAuthError::new(Code::InvalidClientMetadata, error.to_string()).into_response(),
            Self::Registration(error) => of_domain(&error),
            Self::Store(StoreError::Denied(denied)) => BearerError::from(denied).respond(Shape::OAuth),
            Self::Store(error) => OAuthError::from(error).into_response(),
            Self::Random(none) => OAuthError::from(Unavailable::from(none)).into_response(),
        }
    }
}

fn of_domain(error: &RegistrationError) -> Response {
    use RegistrationError::{
        Closed, Grant, Invalid, NotOwner, Privileged, SignIn, Suspended, TooManyClients, TooManyOwners, TooOften,
        Unproved,
    };
    let code = match error {
        SignIn => Code::Unauthorized,
        Unproved => return BearerError::Invalid.respond(Shape::OAuth),
        Closed | NotOwner | Privileged | Suspended | TooManyClients | TooManyOwners => Code::AccessDenied,
        TooOften { seconds } => {
            let error = OAuthError::new(Code::TemporarilyUnavailable, error.to_string());
            return error.with_status(http::StatusCode::TOO_MANY_REQUESTS).with_retry_after(*seconds).into_response();
        }
        Invalid(invalid) if invalid.field.ends_with("redirect_uris") => Code::InvalidRedirectUri,
        Invalid(invalid) if invalid.field == "software_statement" => Code::InvalidSoftwareStatement,
        Invalid(_) | Grant(_) => Code::InvalidClientMetadata,
    };
    OAuthError::new(code, error.to_string()).into_response()
}
