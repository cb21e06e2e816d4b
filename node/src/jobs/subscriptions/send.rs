//! Sends one request to a subscription's endpoint.

use std::time::Duration;

use axum::http::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE};
use axum::http::{HeaderMap, HeaderValue, Method};
use woad_events::DeliveryTarget;
use woad_outgoing::{FetchError, OutgoingRequest, OutgoingResponse, RequestPurpose, Requester, TlsOverrides};

use crate::jobs::JobContext;

/// How long events are delivered before the cursor is advanced. This bounds what may be delivered twice after a crash.
pub(super) const TURN_DURATION: Duration = Duration::from_secs(1);
/// The maximum size of a response.
const MAX_RESPONSE_BYTES: usize = 1024 * 1024;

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
    /// The endpoint could not be reached, or responded with this error.
    Destination(String),
}

impl From<String> for SendError {
    fn from(reason: String) -> Self {
        Self::Destination(reason)
    }
}

impl SendError {
    /// Returns the failure to record for the subscription, if any.
    pub(super) fn into_failure(self) -> Option<String> {
        match self {
            Self::Fenced => None,
            Self::Destination(reason) => Some(reason),
        }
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
        error => error.to_string().into(),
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
