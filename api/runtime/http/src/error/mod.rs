//! The error responses that callers receive.
//!
//! Each operation has its own error enum and maps it, in one `match`, to one of the formats here: [`OAuthError`] (RFC
//! 6749 §5.2, RFC 6750) for OAuth endpoints, [`ScimError`] (RFC 7644 §3.12) for SCIM, [`IamError`] for INDIGO IAM's
//! APIs, and [`Problem`] (RFC 9457) for our own. Browsers get error pages ([`crate::page`]). A store failure is never
//! reported as a client error, and its response says whether the change may have been applied. No response repeats a
//! secret or token that the caller sent.

mod indigo;
mod oauth;
mod problem;
mod scim;
mod unavailable;

pub use indigo::IamError;
pub use oauth::{OAuthError, OAuthErrorCode};
pub use problem::Problem;
pub use scim::{ScimError, ScimType};
pub use unavailable::UnavailableError;

use crate::limits::MAX_DESCRIPTION;
use http::StatusCode;

/// The format of an endpoint's error responses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ErrorFormat {
    /// OAuth: `{"error", "error_description"}`.
    OAuth,
    /// Problem details (RFC 9457).
    Problem,
    /// SCIM (RFC 7644 §3.12).
    Scim,
    /// INDIGO IAM's format: `{"error"}`.
    Iam,
}

/// An HTTP-level error that rejects a request before it reaches an operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum HttpRequestError {
    /// The URI is longer than [`crate::limits::MAX_URI_BYTES`].
    #[error("the URI is too long")]
    UriTooLong,
    /// The headers exceed [`crate::limits::MAX_HEADER_BYTES`] or [`crate::limits::MAX_HEADERS`].
    #[error("the header fields are too large")]
    HeadersTooLarge,
    /// The body is larger than the endpoint accepts.
    #[error("the body is too large")]
    BodyTooLarge,
    /// The body did not arrive in time, or was truncated.
    #[error("the body was not received completely")]
    BodyIncomplete,
    /// A header that may occur only once is repeated, or two headers contradict each other.
    #[error("conflicting header fields")]
    ConflictingHeaders,
    /// The path has an encoded slash, an empty segment or the like.
    #[error("the path is not in canonical form")]
    InvalidPath,
    /// The query contains a token or secret, which logs would retain.
    #[error("parameters of this kind must not be in the query")]
    ForbiddenQuery,
    /// The endpoint does not accept this media type or character set.
    #[error("unsupported media type")]
    UnsupportedMediaType,
    /// The body is compressed.
    #[error("content encodings are not supported")]
    UnsupportedEncoding,
    /// No route matches the path.
    #[error("not found")]
    NotFound,
    /// The route exists, but not for this method.
    #[error("method not allowed")]
    MethodNotAllowed,
    /// No realm is served on this host.
    #[error("this host is not served here")]
    Misdirected,
    /// This node is already handling as many requests, or bytes, as its memory allows.
    #[error("too many concurrent requests; nothing was changed")]
    Busy,
    /// Too many invalid credentials came from the same IP address.
    #[error("too many failed authentications from this IP address")]
    Throttled {
        /// Seconds to wait before retrying.
        seconds: u64,
    },
    /// The handler panicked.
    #[error("internal error")]
    Internal,
}

impl HttpRequestError {
    /// Returns the HTTP status.
    #[must_use]
    pub const fn status(self) -> StatusCode {
        match self {
            Self::UriTooLong => StatusCode::URI_TOO_LONG,
            Self::HeadersTooLarge => StatusCode::REQUEST_HEADER_FIELDS_TOO_LARGE,
            Self::BodyTooLarge => StatusCode::PAYLOAD_TOO_LARGE,
            Self::BodyIncomplete => StatusCode::REQUEST_TIMEOUT,
            Self::ConflictingHeaders | Self::InvalidPath | Self::ForbiddenQuery => StatusCode::BAD_REQUEST,
            Self::UnsupportedMediaType | Self::UnsupportedEncoding => StatusCode::UNSUPPORTED_MEDIA_TYPE,
            Self::NotFound => StatusCode::NOT_FOUND,
            Self::MethodNotAllowed => StatusCode::METHOD_NOT_ALLOWED,
            Self::Misdirected => StatusCode::MISDIRECTED_REQUEST,
            Self::Busy => StatusCode::SERVICE_UNAVAILABLE,
            Self::Throttled { .. } => StatusCode::TOO_MANY_REQUESTS,
            Self::Internal => StatusCode::INTERNAL_SERVER_ERROR,
        }
    }

    /// Returns whether the connection must be closed, because the next bytes on it may be the rest of this request
    /// instead of a new one.
    #[must_use]
    const fn must_close_connection(self) -> bool {
        matches!(
            self,
            Self::BodyTooLarge | Self::BodyIncomplete | Self::ConflictingHeaders | Self::HeadersTooLarge | Self::Busy
        )
    }

    /// Builds the error response in the given format.
    #[must_use]
    pub fn respond(self, format: ErrorFormat) -> axum::response::Response {
        use axum::response::IntoResponse;
        let mut response = match format {
            ErrorFormat::OAuth => {
                let code = match self {
                    Self::NotFound => OAuthErrorCode::NotFound,
                    Self::Internal => OAuthErrorCode::ServerError,
                    Self::Busy | Self::Throttled { .. } => OAuthErrorCode::TemporarilyUnavailable,
                    _ => OAuthErrorCode::InvalidRequest,
                };
                OAuthError::new(code, self.to_string()).with_status(self.status()).into_response()
            }
            ErrorFormat::Problem => Problem::new(self.status(), self.to_string()).into_response(),
            ErrorFormat::Scim => ScimError::new(self.status(), self.to_string()).into_response(),
            ErrorFormat::Iam => return IamError::Rejected(self).respond(format),
        };
        self.add_headers(&mut response);
        response
    }

    /// Adds `Connection: close` if the connection must be closed, and `Retry-After` if retrying may help.
    pub(crate) fn add_headers(self, response: &mut axum::response::Response) {
        if self.must_close_connection() {
            response.headers_mut().insert(http::header::CONNECTION, http::HeaderValue::from_static("close"));
        }
        if let Some(seconds) = self.retry_after() {
            response.headers_mut().insert(http::header::RETRY_AFTER, http::HeaderValue::from(seconds));
        }
    }

    /// Returns the seconds to wait before retrying, if retrying may help.
    #[must_use]
    pub const fn retry_after(self) -> Option<u64> {
        match self {
            Self::Busy => Some(1),
            Self::Throttled { seconds } => Some(seconds),
            _ => None,
        }
    }
}

/// Converts `text` to a valid error description (RFC 6749 §5.2): printable ASCII without `"` and `\`, of limited
/// length.
pub(crate) fn sanitize_description(text: &str) -> String {
    let to_printable = |c: char| if matches!(c, ' '..='!' | '#'..='[' | ']'..='~') { c } else { '?' };
    let replace_quote = |c: char| if c == '"' { '\'' } else { c };
    text.chars().take(MAX_DESCRIPTION).map(replace_quote).map(to_printable).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn description_is_short_printable_ascii() {
        assert_eq!(sanitize_description("Scope \"a\"\n\u{e9}\\"), "Scope 'a'???");
        assert_eq!(sanitize_description(&"x".repeat(1000)).len(), MAX_DESCRIPTION);
    }
}
