//! Sends one request to a subscription's endpoint.

use std::time::Duration;

use axum::http::header::{ACCEPT, AUTHORIZATION, CONTENT_TYPE};
use axum::http::{HeaderMap, HeaderValue, Method};
use woad_events::Target;
use woad_outgoing::{Answer, Call, FetchError, Purpose, Requester, Trust};

use crate::jobs::Work;

/// How long events are delivered before the cursor is advanced. This bounds what may be delivered twice after a crash.
pub(super) const TURN: Duration = Duration::from_secs(1);
/// The maximum size of a response.
const LONGEST: usize = 1024 * 1024;

/// Returns the headers for a request with the given content type, including the subscription's token.
pub(super) fn headers(target: &Target, media: &'static str) -> HeaderMap {
    let accepted = HeaderValue::from_static("application/scim+json, application/json");
    let mut headers = HeaderMap::from_iter([(CONTENT_TYPE, HeaderValue::from_static(media)), (ACCEPT, accepted)]);
    if let Some(mut token) = target.authorization().and_then(|token| HeaderValue::from_str(&token).ok()) {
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
    work: &Work,
    target: &Target,
    (method, url): (Method, &str),
    headers: HeaderMap,
    body: String,
) -> Result<Answer, SendError> {
    let call = Call { method, url, headers, body: body.into(), longest: LONGEST, trust: Trust::default() };
    let by = Requester { purpose: Purpose::Receivers, realm: Some(target.realm_id()) };
    work.call_if_current(by, call, |view| target.is_current(view)).await.map_err(|error| match error {
        FetchError::Cancelled => SendError::Fenced,
        error => error.to_string().into(),
    })
}

/// Formats the status and first line of a response. For a SCIM error, uses its `detail`.
pub(super) fn words(answer: &Answer) -> String {
    let detail = serde_json::from_slice::<serde_json::Value>(&answer.body)
        .ok()
        .and_then(|body| Some(body.get("detail")?.as_str()?.to_owned()));
    let text =
        detail.unwrap_or_else(|| String::from_utf8_lossy(answer.body.get(..1024).unwrap_or(&answer.body)).into_owned());
    let first = text.lines().find(|line| !line.trim().is_empty());
    first.map_or_else(|| answer.status.to_string(), |line| format!("{}: {line}", answer.status))
}
