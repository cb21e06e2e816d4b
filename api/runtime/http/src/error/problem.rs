//! Problem details (RFC 9457).

use axum::response::{IntoResponse, Response};
use http::header::{CONTENT_TYPE, RETRY_AFTER};
use http::{HeaderValue, StatusCode};
use serde_json::{Map, Value};
use woad_identity::transaction_step::HandlerError;
use woad_identity::{DomainError, ErrorClass};

use super::UnavailableError;
use crate::idempotency::KeyReusedError;

/// An error response of the admin API.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Problem {
    status: StatusCode,
    kind: Option<&'static str>,
    detail: String,
    retry_after: Option<u64>,
    depends_on_other_record: bool,
}

impl Problem {
    /// Creates a problem that is identified only by its status. The detail must not contain secrets.
    #[must_use]
    pub fn new(status: StatusCode, detail: impl Into<String>) -> Self {
        Self { status, kind: None, detail: detail.into(), retry_after: None, depends_on_other_record: false }
    }

    /// Sets the problem's kind, the error code that callers act on. The `type` becomes `urn:woad:problem:<kind>`.
    #[must_use]
    pub const fn with_kind(mut self, kind: &'static str) -> Self {
        self.kind = Some(kind);
        self
    }

    /// Returns the `detail` message.
    #[must_use]
    pub fn detail(&self) -> &str {
        &self.detail
    }

    /// Returns whether the same request can succeed after another record has changed.
    #[must_use]
    pub const fn depends_on_other_record(&self) -> bool {
        self.depends_on_other_record
    }

    /// Returns the HTTP status.
    #[must_use]
    pub const fn status(&self) -> StatusCode {
        self.status
    }
}

impl From<DomainError> for Problem {
    fn from(error: DomainError) -> Self {
        let status = match error.class {
            ErrorClass::NotFound => StatusCode::NOT_FOUND,
            ErrorClass::AlreadyExists | ErrorClass::Conflict | ErrorClass::Unprocessable => StatusCode::CONFLICT,
            ErrorClass::Stale => StatusCode::PRECONDITION_FAILED,
            ErrorClass::Invalid => StatusCode::BAD_REQUEST,
            ErrorClass::Unavailable => return UnavailableError::TEMPORARY.into(),
        };
        let text = error.to_string();
        let text = error.field.map_or(text.clone(), |field| text.replacen(field, &to_snake_case(field), 1));
        let mut detail = text.chars();
        // File names and setting names keep their case.
        let starts_with_name =
            text.split_once(": ").is_some_and(|(name, _)| name.contains(['.', '_']) && !name.contains(' '));
        let first = detail.next().map(|first| if starts_with_name { first } else { first.to_ascii_uppercase() });
        let problem = Self::new(status, first.into_iter().chain(detail).collect::<String>()).with_kind(error.code);
        Self { depends_on_other_record: error.depends_on_other_record, ..problem }
    }
}

/// Converts SCIM's name of a field, such as `userName`, to this API's, `user_name`.
fn to_snake_case(field: &str) -> String {
    field.chars().fold(String::with_capacity(field.len()), |mut out, c| {
        if c.is_ascii_uppercase() {
            out.push('_');
        }
        out.push(c.to_ascii_lowercase());
        out
    })
}

impl From<KeyReusedError> for Problem {
    fn from(reused: KeyReusedError) -> Self {
        Self::new(StatusCode::UNPROCESSABLE_ENTITY, reused.to_string()).with_kind("idempotency-key-reused")
    }
}

impl From<Problem> for HandlerError<Problem> {
    fn from(problem: Problem) -> Self {
        Self::Response(problem)
    }
}

impl From<UnavailableError> for Problem {
    fn from(unavailable: UnavailableError) -> Self {
        let mut problem = Self::new(unavailable.status, unavailable.text).with_kind(unavailable.kind);
        problem.retry_after = unavailable.retry_after;
        problem
    }
}

impl From<raft_store_core::StoreError> for Problem {
    fn from(error: raft_store_core::StoreError) -> Self {
        UnavailableError::from(error).into()
    }
}

impl IntoResponse for Problem {
    fn into_response(self) -> Response {
        let kind = self.kind.map_or_else(|| "about:blank".to_owned(), |kind| format!("urn:woad:problem:{kind}"));
        let mut body = Map::new();
        body.insert("type".into(), Value::from(kind));
        body.insert("title".into(), Value::from(self.status.canonical_reason().unwrap_or("Error")));
        body.insert("status".into(), Value::from(self.status.as_u16()));
        body.insert("detail".into(), Value::from(self.detail));
        let mut response = (self.status, Value::Object(body).to_string()).into_response();
        let headers = response.headers_mut();
        headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/problem+json"));
        if let Some(seconds) = self.retry_after {
            headers.insert(RETRY_AFTER, HeaderValue::from(seconds));
        }
        response
    }
}
