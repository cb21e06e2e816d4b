//! Sends one request to a subscription's endpoint.

use std::time::{Duration, SystemTime};

use axum::http::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE, RETRY_AFTER};
use axum::http::{HeaderMap, HeaderValue, Method};
use raft_store_core::StoreError;
use woad_events::{DeliveryAttempt, DeliveryTarget};
use woad_outgoing::{FetchError, OutgoingRequest, OutgoingResponse, RequestPurpose, Requester, TlsOverrides};

use crate::jobs::JobContext;

/// The maximum size of a response. A SCIM target may return a whole group.
const MAX_RESPONSE_BYTES: usize = 16 * 1024 * 1024;

/// Returns the headers for a request with the given content type, including the subscription's token.
pub(super) fn request_headers(target: &DeliveryTarget, content_type: &'static str) -> HeaderMap {
    let accepted = HeaderValue::from_static("application/scim+json, application/json");
    let mut headers =
        HeaderMap::from_iter([(CONTENT_TYPE, HeaderValue::from_static(content_type)), (ACCEPT, accepted)]);
    if let Some(mut token) = target.authorization_header().and_then(|token| HeaderValue::from_str(&token).ok()) {
        token.set_sensitive(true);
        headers.insert(AUTHORIZATION, token);
    }
    headers
}

/// An error in sending a request to a subscription's endpoint.
pub(super) enum SendError {
    /// The request was not sent, because this node could not confirm that it is the leader, or the subscription has
    /// changed since it was read. This is not a failure of the endpoint.
    Fenced,
    /// The store failed.
    Store(StoreError),
    /// The endpoint as a whole is failing for this reason, and asks for this delay.
    Unavailable(String, Duration),
    /// The request failed in a way that either the endpoint or the item may have caused.
    Ambiguous(String),
    /// The endpoint rejected the item's content.
    Rejected(String),
}

impl From<StoreError> for SendError {
    fn from(error: StoreError) -> Self {
        Self::Store(error)
    }
}

/// Parses `Retry-After`, which is a number of seconds or a date (RFC 9110 §10.2.3).
fn parse_retry_after(value: &str, now: SystemTime) -> Option<Duration> {
    let seconds = value.trim().parse().ok().and_then(|seconds| Duration::try_from_secs_f64(seconds).ok());
    seconds.or_else(|| httpdate::parse_http_date(value.trim()).ok()?.duration_since(now).ok())
}

impl SendError {
    /// Classifies an unsuccessful response.
    pub(super) fn from_response(response: &OutgoingResponse) -> Self {
        let reason = describe_response(response);
        let header = response.headers.get(RETRY_AFTER).and_then(|value| value.to_str().ok());
        match (response.status.as_u16(), header.and_then(|value| parse_retry_after(value, SystemTime::now()))) {
            (400 | 409 | 413 | 422, None) => Self::Rejected(reason),
            (401 | 429 | 503, delay) | (_, delay @ Some(_)) => Self::Unavailable(reason, delay.unwrap_or_default()),
            _ => Self::Ambiguous(reason),
        }
    }

    /// Returns the endpoint's response, or the reason why there was none. It is `None` if nothing was sent.
    pub(super) fn reason(&self) -> Option<&str> {
        match self {
            Self::Fenced | Self::Store(_) => None,
            Self::Unavailable(reason, _) | Self::Ambiguous(reason) | Self::Rejected(reason) => Some(reason),
        }
    }

    /// Records the error as the one that ended an attempt.
    pub(super) fn end_attempt(self, attempt: &mut DeliveryAttempt) -> Result<(), StoreError> {
        attempt.failure = self.reason().map(str::to_owned);
        match self {
            Self::Store(error) => return Err(error),
            Self::Unavailable(_, delay) => attempt.retry_after_ms = delay.as_millis().try_into().unwrap_or(u64::MAX),
            Self::Fenced | Self::Ambiguous(_) | Self::Rejected(_) => {}
        }
        Ok(())
    }
}

/// Sends one request after a quorum has confirmed that `target` is current. Returns the response, whatever its status.
pub(super) async fn send(
    ctx: &JobContext,
    target: &DeliveryTarget,
    method: Method,
    url: &str,
    headers: HeaderMap,
    body: String,
) -> Result<OutgoingResponse, SendError> {
    let call = OutgoingRequest {
        method,
        url,
        headers,
        body: body.into(),
        max_response_bytes: MAX_RESPONSE_BYTES,
        tls_overrides: TlsOverrides::default(),
    };
    let requester = Requester { purpose: RequestPurpose::Subscriptions, realm: Some(target.realm_id()) };
    ctx.call_if_current(requester, call, |view| target.is_current(view)).await.map_err(|error| match error {
        FetchError::Cancelled => SendError::Fenced,
        FetchError::TimedOut(_) | FetchError::Http(_) | FetchError::TooLarge(..) => {
            SendError::Ambiguous(error.to_string())
        }
        error => SendError::Unavailable(error.to_string(), Duration::ZERO),
    })
}

/// Formats the status and first line of a response. For a SCIM error, uses its `detail`.
pub(super) fn describe_response(response: &OutgoingResponse) -> String {
    let detail = serde_json::from_slice::<serde_json::Value>(&response.body)
        .ok()
        .and_then(|body| Some(body.get("detail")?.as_str()?.to_owned()));
    let text = detail
        .unwrap_or_else(|| String::from_utf8_lossy(response.body.get(..1024).unwrap_or(&response.body)).into_owned());
    let first = text.lines().find(|line| !line.trim().is_empty());
    first.map_or_else(|| response.status.to_string(), |line| format!("{}: {line}", response.status))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn retry_after_is_a_number_of_seconds_or_a_future_date() {
        let now = SystemTime::UNIX_EPOCH + Duration::from_secs(60);
        for (value, seconds) in [
            (" 120", Some(120)),
            ("2.5", Some(2)),
            ("Thu, 01 Jan 1970 00:03:00 GMT", Some(120)),
            ("Thu, 01 Jan 1970 00:00:30 GMT", None),
            ("-1", None),
            ("inf", None),
            ("soon", None),
        ] {
            assert_eq!(parse_retry_after(value, now).map(|delay| delay.as_secs()), seconds, "{value}");
        }
    }
}
