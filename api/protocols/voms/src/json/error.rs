//! Error responses.

use axum::response::{IntoResponse, Response};
use http::StatusCode;
use raft_store_core::StoreError;
use woad_http::form::FormError;
use woad_http::{BearerError, ErrorFormat, HttpRequestError, Problem};

/// The reason that a request to the JSON routes failed.
#[derive(Debug)]
pub(super) enum JsonApiError {
    /// The access token is no longer valid, or does not permit the request.
    Bearer(BearerError),
    /// The HTTP request itself is invalid.
    Rejected(HttpRequestError),
    /// Any other error.
    Problem(Problem),
}

impl JsonApiError {
    /// Builds a 400 error.
    pub(super) fn bad_request(detail: impl Into<String>) -> Self {
        Self::Problem(Problem::new(StatusCode::BAD_REQUEST, detail))
    }
}

impl IntoResponse for JsonApiError {
    fn into_response(self) -> Response {
        match self {
            Self::Bearer(error) => error.respond(ErrorFormat::Problem),
            Self::Rejected(rejection) => rejection.respond(ErrorFormat::Problem),
            Self::Problem(problem) => problem.into_response(),
        }
    }
}

impl From<StoreError> for JsonApiError {
    fn from(error: StoreError) -> Self {
        match error {
            StoreError::Denied(reason) => Self::Bearer(reason.into()),
            error => Self::Problem(error.into()),
        }
    }
}

impl From<FormError> for JsonApiError {
    fn from(error: FormError) -> Self {
        Self::bad_request(format!("query: {error}"))
    }
}

impl From<Problem> for JsonApiError {
    fn from(problem: Problem) -> Self {
        Self::Problem(problem)
    }
}
