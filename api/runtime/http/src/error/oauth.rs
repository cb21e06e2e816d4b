//! Errors of OAuth endpoints (RFC 6749 §5.2, RFC 6750 §3.1, RFC 7591 §3.2.2, RFC 8628 §3.5, RFC 8707 §2).

use axum::Json;
use axum::response::{IntoResponse, Response};
use http::header::{RETRY_AFTER, WWW_AUTHENTICATE};
use http::{HeaderValue, StatusCode};
use serde_json::json;
use woad_identity::tokens::sender_constraint::{DpopError, DpopNonce};

use super::{UnavailableError, sanitize_description};
use crate::rate_limit_error::RateLimitError;

/// The `error` member of an OAuth error response.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "each variant is the error code of the same name")]
pub enum OAuthErrorCode {
    InvalidRequest,
    InvalidClient,
    InvalidGrant,
    UnauthorizedClient,
    UnsupportedGrantType,
    UnsupportedResponseType,
    InvalidRequestObject,
    InvalidDpopProof,
    UseDpopNonce,
    InvalidScope,
    InvalidTarget,
    InvalidClientMetadata,
    InvalidRedirectUri,
    InvalidSoftwareStatement,
    InvalidTrustChain,
    AccessDenied,
    AuthorizationPending,
    SlowDown,
    ExpiredToken,
    Unauthorized,
    TemporarilyUnavailable,
    NotFound,
    ServerError,
}

impl OAuthErrorCode {
    /// Returns the code as it appears in the response body.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::InvalidRequest => "invalid_request",
            Self::InvalidClient => "invalid_client",
            Self::InvalidGrant => "invalid_grant",
            Self::UnauthorizedClient => "unauthorized_client",
            Self::UnsupportedGrantType => "unsupported_grant_type",
            Self::UnsupportedResponseType => "unsupported_response_type",
            Self::InvalidRequestObject => "invalid_request_object",
            Self::InvalidDpopProof => "invalid_dpop_proof",
            Self::UseDpopNonce => "use_dpop_nonce",
            Self::InvalidScope => "invalid_scope",
            Self::InvalidTarget => "invalid_target",
            Self::InvalidClientMetadata => "invalid_client_metadata",
            Self::InvalidRedirectUri => "invalid_redirect_uri",
            Self::InvalidSoftwareStatement => "invalid_software_statement",
            Self::InvalidTrustChain => "invalid_trust_chain",
            Self::AccessDenied => "access_denied",
            Self::AuthorizationPending => "authorization_pending",
            Self::SlowDown => "slow_down",
            Self::ExpiredToken => "expired_token",
            Self::Unauthorized => "unauthorized",
            Self::TemporarilyUnavailable => "temporarily_unavailable",
            Self::NotFound => "not_found",
            Self::ServerError => "server_error",
        }
    }

    const fn status(self) -> StatusCode {
        match self {
            Self::InvalidClient | Self::Unauthorized => StatusCode::UNAUTHORIZED,
            Self::AccessDenied => StatusCode::FORBIDDEN,
            Self::TemporarilyUnavailable => StatusCode::SERVICE_UNAVAILABLE,
            Self::NotFound => StatusCode::NOT_FOUND,
            Self::ServerError => StatusCode::INTERNAL_SERVER_ERROR,
            _ => StatusCode::BAD_REQUEST,
        }
    }
}

/// An OAuth error response. `invalid_client` carries the challenge that RFC 6749 requires, and `unauthorized` that of
/// RFC 6750.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct OAuthError {
    code: OAuthErrorCode,
    status: StatusCode,
    description: String,
    retry_after: Option<u64>,
    dpop_nonce: Option<DpopNonce>,
}

impl OAuthError {
    /// Creates an error with the code's default status. The description must not contain secrets; characters that are
    /// not allowed in it are replaced.
    #[must_use]
    pub fn new(code: OAuthErrorCode, description: impl AsRef<str>) -> Self {
        let description = sanitize_description(description.as_ref());
        Self { code, status: code.status(), description, retry_after: None, dpop_nonce: None }
    }

    /// Overrides the HTTP status.
    #[must_use]
    pub const fn with_status(mut self, status: StatusCode) -> Self {
        self.status = status;
        self
    }

    /// Sets `Retry-After`, in seconds.
    #[must_use]
    pub const fn with_retry_after(mut self, seconds: u64) -> Self {
        self.retry_after = Some(seconds);
        self
    }

    /// Returns the `error` member.
    #[must_use]
    pub const fn code(&self) -> OAuthErrorCode {
        self.code
    }
}

impl From<UnavailableError> for OAuthError {
    fn from(unavailable: UnavailableError) -> Self {
        let mut error =
            Self::new(OAuthErrorCode::TemporarilyUnavailable, unavailable.text).with_status(unavailable.status);
        error.retry_after = unavailable.retry_after;
        error
    }
}

impl From<DpopError> for OAuthError {
    fn from(error: DpopError) -> Self {
        match error {
            DpopError::NonceRequired(nonce) => {
                Self { dpop_nonce: Some(nonce), ..Self::new(OAuthErrorCode::UseDpopNonce, error.to_string()) }
            }
            _ => Self::new(OAuthErrorCode::InvalidDpopProof, error.to_string()),
        }
    }
}

impl From<RateLimitError> for OAuthError {
    fn from(too_many: RateLimitError) -> Self {
        Self::new(OAuthErrorCode::TemporarilyUnavailable, too_many.to_string())
            .with_status(StatusCode::TOO_MANY_REQUESTS)
            .with_retry_after(too_many.seconds)
    }
}

impl From<raft_store_core::StoreError> for OAuthError {
    fn from(error: raft_store_core::StoreError) -> Self {
        UnavailableError::from(error).into()
    }
}

impl IntoResponse for OAuthError {
    fn into_response(self) -> Response {
        let body = json!({ "error": self.code.name(), "error_description": self.description });
        let mut response = (self.status, Json(body)).into_response();
        let headers = response.headers_mut();
        let challenge = match self.code {
            OAuthErrorCode::InvalidClient => Some("Basic realm=\"woad\", charset=\"UTF-8\""),
            OAuthErrorCode::Unauthorized => Some("Bearer realm=\"woad\""),
            _ => None,
        };
        if let Some(challenge) = challenge {
            headers.insert(WWW_AUTHENTICATE, HeaderValue::from_static(challenge));
        }
        if let Some(nonce) = self.dpop_nonce {
            crate::dpop::set_nonce(headers, nonce);
        }
        if let Some(seconds) = self.retry_after {
            headers.insert(RETRY_AFTER, HeaderValue::from(seconds));
        }
        response
    }
}
