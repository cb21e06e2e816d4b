//! Error responses.

use axum::response::{IntoResponse, Response};
use http::StatusCode;
use raft_store_core::StoreError;
use woad_http::form::FormError;
use woad_http::{BearerError, Problem, RequestRejected, Shape};

/// The reason that a request to the JSON routes failed.
#[derive(Debug)]
pub(super) enum HttpFault {
    /// The access token is no longer valid, or does not permit the request.
    Bearer(BearerError),
    /// The HTTP request itself is invalid.
    Refused(RequestRejected),
    /// Any other error.
    Problem(Problem),
}

impl HttpFault {
    /// Builds a 400 error.
    pub(super) fn bad(detail: impl Into<String>) -> Self {
        Self::Problem(Problem::new(StatusCode::BAD_REQUEST, detail))
    }
}

impl IntoResponse for HttpFault {
    fn into_response(self) -> Response {
        match self {
            Self::Bearer(error) => error.respond(Shape::Problem),
            Self::Refused(refused) => refused.respond(Shape::Problem),
            Self::Problem(problem) => problem.into_response(),
        }
    }
}

impl From<StoreError> for HttpFault {
    fn from(error: StoreError) -> Self {
        match error {
            StoreError::Denied(why) => Self::Bearer(why.into()),
            error => Self::Problem(error.into()),
        }
    }
}

impl From<FormError> for HttpFault {
    fn from(error: FormError) -> Self {
        Self::bad(format!("query: {error}"))
    }
}

impl From<Problem> for HttpFault {
    fn from(problem: Problem) -> Self {
        Self::Problem(problem)
    }
}
