//! Errors of INDIGO IAM's APIs: `{"error": "<text>"}` under `/iam`, and its variant of SCIM errors under `/scim`.

use axum::Json;
use axum::response::{IntoResponse, Response};
use http::header::RETRY_AFTER;
use http::{HeaderValue, StatusCode};
use raft_store_core::{Denied, StoreError};
use serde_json::json;
use woad_identity::step::Stop;
use woad_identity::{Class, DomainError};

use super::{RequestRejected, Shape, Unavailable};
use crate::bearer::BearerError;
use crate::passwords::PoolError;
use crate::services::NoRandomness;

/// An error of the INDIGO IAM API. The response format depends on the operation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum IamError {
    /// The access token is missing, invalid or insufficient.
    Bearer(BearerError),
    /// A user with a browser session lacks the required permission.
    Denied,
    /// Any other error, as a status and a message. The message must not contain secrets.
    Said(StatusCode, String),
    /// The node or the store cannot serve the request.
    Unavailable(Unavailable),
    /// The HTTP request itself is invalid.
    Refused(RequestRejected),
}

impl IamError {
    /// Creates a 400 error.
    pub fn bad(text: impl Into<String>) -> Self {
        Self::Said(StatusCode::BAD_REQUEST, text.into())
    }

    /// Creates a 404 error.
    pub fn not_found(text: impl Into<String>) -> Self {
        Self::Said(StatusCode::NOT_FOUND, text.into())
    }

    /// Creates a 409 error.
    pub fn conflict(text: impl Into<String>) -> Self {
        Self::Said(StatusCode::CONFLICT, text.into())
    }

    /// Builds the error response in the operation's format: [`Shape::Scim`] or, for all others, `{"error": …}`.
    /// Credential errors have the same format everywhere.
    #[must_use]
    pub fn respond(self, shape: Shape) -> Response {
        let said = |status: StatusCode, text: &str| {
            let number = status.as_str();
            let schema = "urn:ietf:params:scim:api:messages:2.0:Error";
            let body = match shape {
                Shape::Scim => json!({ "status": number, "detail": text, "schemas": [schema] }),
                _ => json!({ "error": text }),
            };
            (status, Json(body)).into_response()
        };
        match self {
            Self::Bearer(error) => error.respond(Shape::Iam),
            Self::Denied => {
                let body = json!({ "error": "access_denied", "error_description": "Access is denied" });
                (StatusCode::FORBIDDEN, Json(body)).into_response()
            }
            Self::Said(status, text) => said(status, &text),
            Self::Unavailable(why) => {
                let mut response = said(why.status(), why.text());
                if let Some(seconds) = why.retry_after() {
                    response.headers_mut().insert(RETRY_AFTER, HeaderValue::from(seconds));
                }
                response
            }
            Self::Refused(refused) => {
                let mut response = said(refused.status(), &refused.to_string());
                refused.close(&mut response);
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

impl From<Denied> for IamError {
    fn from(why: Denied) -> Self {
        Self::Bearer(why.into())
    }
}

impl From<RequestRejected> for IamError {
    fn from(refused: RequestRejected) -> Self {
        Self::Refused(refused)
    }
}

impl From<Unavailable> for IamError {
    fn from(why: Unavailable) -> Self {
        Self::Unavailable(why)
    }
}

impl From<NoRandomness> for IamError {
    fn from(none: NoRandomness) -> Self {
        Self::Unavailable(none.into())
    }
}

impl From<PoolError> for IamError {
    fn from(error: PoolError) -> Self {
        Self::Unavailable(error.into())
    }
}

impl From<StoreError> for IamError {
    fn from(error: StoreError) -> Self {
        match error {
            StoreError::Denied(why) => why.into(),
            error => Self::Unavailable(error.into()),
        }
    }
}

/// For domain errors for which INDIGO IAM has no message of its own.
impl From<DomainError> for IamError {
    fn from(refused: DomainError) -> Self {
        let status = match refused.class {
            Class::NotFound => StatusCode::NOT_FOUND,
            Class::Taken | Class::Conflict | Class::Changed => StatusCode::CONFLICT,
            Class::Unfit | Class::Invalid => StatusCode::BAD_REQUEST,
            Class::Unavailable => return Self::Unavailable(Unavailable::NOT_NOW),
        };
        let text = refused.to_string();
        let mut letters = text.chars();
        let first = letters.next().map(|first| first.to_ascii_uppercase());
        Self::Said(status, first.into_iter().chain(letters).collect())
    }
}

impl From<IamError> for Stop<IamError> {
    fn from(error: IamError) -> Self {
        Self::Answer(error)
    }
}
