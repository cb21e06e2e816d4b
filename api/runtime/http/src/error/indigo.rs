//! Errors of INDIGO IAM's APIs: `{"error": "<text>"}` under `/iam`, and its variant of SCIM errors under `/scim`.

use axum::Json;
use axum::response::{IntoResponse, Response};
use http::header::RETRY_AFTER;
use http::{HeaderValue, StatusCode};
use raft_store_core::{PermissionDenial, StoreError};
use serde_json::json;
use woad_identity::transaction_step::HandlerError;
use woad_identity::{DomainError, ErrorClass};

use super::{ErrorFormat, HttpRequestError, UnavailableError};
use crate::bearer::BearerError;
use crate::password_pool::PasswordPoolError;
use crate::services::RandomError;

/// An error of the INDIGO IAM API. The response format depends on the operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum IamError {
    /// The access token is missing, invalid or insufficient.
    Bearer(BearerError),
    /// A user with a browser session lacks the required permission.
    Denied,
    /// 401: the client did not authenticate in addition to its token, for this reason.
    Unauthorized(&'static str),
    /// Any other error, as a status and a message. The message must not contain secrets.
    Message(StatusCode, String),
    /// The node or the store cannot serve the request.
    Unavailable(UnavailableError),
    /// The HTTP request itself is invalid.
    Rejected(HttpRequestError),
}

impl IamError {
    /// Creates a 400 error.
    pub fn bad_request(text: impl Into<String>) -> Self {
        Self::Message(StatusCode::BAD_REQUEST, text.into())
    }

    /// Creates a 404 error.
    pub fn not_found(text: impl Into<String>) -> Self {
        Self::Message(StatusCode::NOT_FOUND, text.into())
    }

    /// Creates a 409 error.
    pub fn conflict(text: impl Into<String>) -> Self {
        Self::Message(StatusCode::CONFLICT, text.into())
    }

    /// Builds the error response in the operation's format: [`ErrorFormat::Scim`] or, for all others, `{"error": …}`.
    /// Credential errors have the same format everywhere.
    #[must_use]
    pub fn respond(self, format: ErrorFormat) -> Response {
        let build = |status: StatusCode, text: &str| {
            let number = status.as_str();
            let schema = "urn:ietf:params:scim:api:messages:2.0:Error";
            let body = match format {
                ErrorFormat::Scim => json!({ "status": number, "detail": text, "schemas": [schema] }),
                _ => json!({ "error": text }),
            };
            (status, Json(body)).into_response()
        };
        match self {
            Self::Bearer(error) => error.respond(ErrorFormat::Iam),
            Self::Denied => {
                let body = json!({ "error": "access_denied", "error_description": "Access is denied" });
                (StatusCode::FORBIDDEN, Json(body)).into_response()
            }
            Self::Unauthorized(reason) => {
                let body = json!({ "error": "unauthorized", "error_description": reason });
                (StatusCode::UNAUTHORIZED, [(http::header::WWW_AUTHENTICATE, "Bearer")], Json(body)).into_response()
            }
            Self::Message(status, text) => build(status, &text),
            Self::Unavailable(cause) => {
                let mut response = build(cause.status(), cause.text());
                if let Some(seconds) = cause.retry_after() {
                    response.headers_mut().insert(RETRY_AFTER, HeaderValue::from(seconds));
                }
                response
            }
            Self::Rejected(rejection) => {
                let mut response = build(rejection.status(), &rejection.to_string());
                rejection.add_headers(&mut response);
                response
            }
        }
    }
}

impl From<BearerError> for IamError {
    fn from(error: BearerError) -> Self {
        Self::Bearer(error)
    }
}

impl From<PermissionDenial> for IamError {
    fn from(cause: PermissionDenial) -> Self {
        Self::Bearer(cause.into())
    }
}

impl From<HttpRequestError> for IamError {
    fn from(error: HttpRequestError) -> Self {
        Self::Rejected(error)
    }
}

impl From<UnavailableError> for IamError {
    fn from(cause: UnavailableError) -> Self {
        Self::Unavailable(cause)
    }
}

impl From<RandomError> for IamError {
    fn from(error: RandomError) -> Self {
        Self::Unavailable(error.into())
    }
}

impl From<PasswordPoolError> for IamError {
    fn from(error: PasswordPoolError) -> Self {
        Self::Unavailable(error.into())
    }
}

impl From<StoreError> for IamError {
    fn from(error: StoreError) -> Self {
        match error {
            StoreError::Denied(cause) => cause.into(),
            error => Self::Unavailable(error.into()),
        }
    }
}

/// For domain errors for which INDIGO IAM has no message of its own.
impl From<DomainError> for IamError {
    fn from(error: DomainError) -> Self {
        let status = match error.class {
            ErrorClass::NotFound => StatusCode::NOT_FOUND,
            ErrorClass::AlreadyExists | ErrorClass::Conflict | ErrorClass::Stale => StatusCode::CONFLICT,
            ErrorClass::Unprocessable | ErrorClass::Invalid => StatusCode::BAD_REQUEST,
            ErrorClass::Unavailable => return Self::Unavailable(UnavailableError::TEMPORARY),
        };
        let text = error.to_string();
        let mut chars = text.chars();
        let first = chars.next().map(|first| first.to_ascii_uppercase());
        Self::Message(status, first.into_iter().chain(chars).collect())
    }
}

impl From<IamError> for HandlerError<IamError> {
    fn from(error: IamError) -> Self {
        Self::Response(error)
    }
}
