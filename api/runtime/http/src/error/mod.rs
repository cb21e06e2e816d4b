//! What callers see when something goes wrong.
//!
//! Each operation has its own error enum and maps it, in one `match`, to one of the formats here: [`OAuthError`]
//! (RFC 6749 §5.2, RFC 6750) for OAuth endpoints, [`ScimError`] (RFC 7644 §3.12) for SCIM, [`IamError`] for INDIGO IAM's
//! APIs, [`Problem`] (RFC 9457) for our own. Browsers get pages ([`crate::page`]). A failure of the store is never the caller's fault; its answer
//! says whether the change may have happened. No answer repeats a secret or token that the caller sent.

mod iam;
mod oauth;
mod problem;
mod scim;
mod store;

pub use iam::IamError;
pub use oauth::{Code, OAuthError};
pub use problem::Problem;
pub use scim::{ScimError, ScimType};
pub use store::Unavailable;

use crate::limits::MAX_DESCRIPTION;
use http::StatusCode;

/// How an endpoint's errors look.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Shape {
    /// `{"error", "error_description"}`.
    OAuth,
    /// RFC 9457.
    Problem,
    /// RFC 7644 §3.12.
    Scim,
    /// INDIGO IAM's own: `{"error"}`.
    Iam,
}

/// Why a request is refused before any operation sees it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum RequestRejected {
    /// Longer than [`crate::limits::MAX_URI_BYTES`].
    #[error("the URI is too long")]
    UriTooLong,
    /// More than [`crate::limits::MAX_HEADER_BYTES`] or [`crate::limits::MAX_HEADERS`].
    #[error("the header fields are too large")]
    HeadersTooLarge,
    /// Larger than the endpoint takes.
    #[error("the body is too large")]
    BodyTooLarge,
    /// The body did not arrive in time, or broke off.
    #[error("the body did not arrive")]
    BodyMissing,
    /// A header that may occur only once is repeated, or two headers contradict each other.
    #[error("conflicting header fields")]
    ConflictingHeaders,
    /// The path has an encoded slash, an empty segment or the like.
    #[error("the path is not in canonical form")]
    Path,
    /// A token or secret in the query, where logs would keep it.
    #[error("parameters of this kind must not be in the query")]
    Query,
    /// Another media type or character set than the endpoint takes.
    #[error("unsupported media type")]
    MediaType,
    /// A compressed body.
    #[error("content encodings are not supported")]
    ContentEncoding,
    /// No such route.
    #[error("there is nothing here")]
    NotFound,
    /// The route exists, for other methods.
    #[error("method not allowed")]
    Method,
    /// The host is not one of ours.
    #[error("this host is not served here")]
    Misdirected,
    /// This node already handles as many requests, or bytes of them, as it has memory for.
    #[error("too many requests at once, nothing happened")]
    Busy,
    /// Too many wrong credentials came from the same address.
    #[error("too many failed authentications from this address")]
    Throttled {
        /// After how many seconds to try again.
        seconds: u64,
    },
    /// The handler panicked.
    #[error("internal error")]
    Broken,
}

impl RequestRejected {
    /// Its status.
    #[must_use]
    pub const fn status(self) -> StatusCode {
        match self {
            Self::UriTooLong => StatusCode::URI_TOO_LONG,
            Self::HeadersTooLarge => StatusCode::REQUEST_HEADER_FIELDS_TOO_LARGE,
            Self::BodyTooLarge => StatusCode::PAYLOAD_TOO_LARGE,
            Self::BodyMissing => StatusCode::REQUEST_TIMEOUT,
            Self::ConflictingHeaders | Self::Path | Self::Query => StatusCode::BAD_REQUEST,
            Self::MediaType | Self::ContentEncoding => StatusCode::UNSUPPORTED_MEDIA_TYPE,
            Self::NotFound => StatusCode::NOT_FOUND,
            Self::Method => StatusCode::METHOD_NOT_ALLOWED,
            Self::Misdirected => StatusCode::MISDIRECTED_REQUEST,
            Self::Busy => StatusCode::SERVICE_UNAVAILABLE,
            Self::Throttled { .. } => StatusCode::TOO_MANY_REQUESTS,
            Self::Broken => StatusCode::INTERNAL_SERVER_ERROR,
        }
    }

    /// Whether the connection must be closed: what follows on it may be the rest of this request instead of a new one.
    #[must_use]
    const fn closes(self) -> bool {
        matches!(
            self,
            Self::BodyTooLarge | Self::BodyMissing | Self::ConflictingHeaders | Self::HeadersTooLarge | Self::Busy
        )
    }

    /// The answer in an endpoint's shape.
    #[must_use]
    pub fn respond(self, shape: Shape) -> axum::response::Response {
        use axum::response::IntoResponse;
        let mut response = match shape {
            Shape::OAuth => {
                let code = match self {
                    Self::NotFound => Code::NotFound,
                    Self::Broken => Code::ServerError,
                    Self::Busy | Self::Throttled { .. } => Code::TemporarilyUnavailable,
                    _ => Code::InvalidRequest,
                };
                OAuthError::new(code, self.to_string()).with_status(self.status()).into_response()
            }
            Shape::Problem => Problem::new(self.status(), self.to_string()).into_response(),
            Shape::Scim => ScimError::new(self.status(), self.to_string()).into_response(),
            Shape::Iam => return IamError::Refused(self).respond(shape),
        };
        self.close(&mut response);
        response
    }

    /// Adds `Connection: close` if the connection must be closed, and `Retry-After` if it helps to try again.
    pub(crate) fn close(self, response: &mut axum::response::Response) {
        if self.closes() {
            response.headers_mut().insert(http::header::CONNECTION, http::HeaderValue::from_static("close"));
        }
        if let Some(seconds) = self.retry_after() {
            response.headers_mut().insert(http::header::RETRY_AFTER, http::HeaderValue::from(seconds));
        }
    }

    /// After how many seconds to try again, where that helps.
    #[must_use]
    pub const fn retry_after(self) -> Option<u64> {
        match self {
            Self::Busy => Some(1),
            Self::Throttled { seconds } => Some(seconds),
            _ => None,
        }
    }
}

/// `text` as RFC 6749 §5.2 lets a description be: printable ASCII without `"` and `\`, and not too long.
pub(crate) fn describe(text: &str) -> String {
    let printable = |c: char| if matches!(c, ' '..='!' | '#'..='[' | ']'..='~') { c } else { '?' };
    let quoted = |c: char| if c == '"' { '\'' } else { c };
    text.chars().take(MAX_DESCRIPTION).map(quoted).map(printable).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn description_is_short_printable_ascii() {
        assert_eq!(describe("Scope \"a\"\n\u{e9}\\"), "Scope 'a'???");
        assert_eq!(describe(&"x".repeat(1000)).len(), MAX_DESCRIPTION);
    }
}
