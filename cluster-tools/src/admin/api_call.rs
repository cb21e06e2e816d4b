//! Requests to the admin API, independent of the transport.

use std::time::Duration;

use http::Method;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde::Serialize;
use serde_json::{Map, Value};
use woad_admin_api::Endpoint;

/// The query parameter that `--stale` sets.
pub(super) const STALE_PARAMETER: &str = "stale";
/// The response timeout. Initialising a cluster flushes a few files, and a membership change waits for up to 10 s.
pub(super) const RESPONSE_TIMEOUT: Duration = Duration::from_secs(30);

/// A request to the admin API.
pub(crate) struct ApiCall {
    pub(crate) method: Method,
    pub(crate) path: String,
    pub(crate) body: Option<Value>,
    /// If a create request is repeated with the same key, the node does not create a duplicate.
    pub(crate) idempotency_key: Option<String>,
    /// The node changes the object only if it is still at this revision.
    pub(crate) if_revision: Option<u64>,
    /// Whether the node may respond from its local state, without consulting the other nodes.
    pub(super) allows_stale: bool,
    /// The time to wait for the response.
    pub(super) timeout: Duration,
}

impl ApiCall {
    /// Creates a request without a body. `parts` are the path parameters of the endpoint, in order.
    pub(crate) fn new<B>(endpoint: &Endpoint<B>, parts: &[&str]) -> Self {
        let method = Method::from_bytes(endpoint.method.name().as_bytes()).unwrap_or_default();
        let allows_stale = endpoint.query.contains(&STALE_PARAMETER);
        Self {
            method,
            path: endpoint.build_path(parts),
            body: None,
            idempotency_key: None,
            if_revision: None,
            allows_stale,
            timeout: RESPONSE_TIMEOUT,
        }
    }

    /// Creates a request with a JSON body.
    pub(crate) fn with_body<B: Serialize>(endpoint: &Endpoint<B>, parts: &[&str], body: &B) -> Self {
        Self { body: serde_json::to_value(body).ok(), ..Self::new(endpoint, parts) }
    }

    /// Creates a request with untyped fields, which may come from a file. Only the node validates them.
    pub(crate) fn with_fields<B>(endpoint: &Endpoint<B>, parts: &[&str], fields: Map<String, Value>) -> Self {
        Self { body: Some(fields.into()), ..Self::new(endpoint, parts) }
    }

    /// Creates a GET request for a path outside the API, such as a health probe.
    pub(crate) fn get(path: &str) -> Self {
        let path = path.to_owned();
        Self {
            method: Method::GET,
            path,
            body: None,
            idempotency_key: None,
            if_revision: None,
            allows_stale: false,
            timeout: RESPONSE_TIMEOUT,
        }
    }

    /// Adds a query parameter.
    pub(crate) fn query(self, name: &str, value: &str) -> Self {
        let separator = if self.path.contains('?') { '&' } else { '?' };
        let value = utf8_percent_encode(value, NON_ALPHANUMERIC);
        Self { path: format!("{}{separator}{name}={value}", self.path), ..self }
    }

    /// Adds a query parameter if it has a value.
    pub(crate) fn query_opt(self, name: &str, value: Option<impl ToString>) -> Self {
        value.into_iter().fold(self, |call, value| call.query(name, &value.to_string()))
    }

    /// Extends the timeout by the time that the node may spend on this request.
    pub(crate) fn with_extra_time(self, time: Duration) -> Self {
        Self { timeout: self.timeout + time, ..self }
    }

    pub(crate) fn if_revision(self, revision: u64) -> Self {
        Self { if_revision: Some(revision), ..self }
    }

    pub(crate) fn with_idempotency_key(self, key: String) -> Self {
        Self { idempotency_key: Some(key), ..self }
    }

    /// Returns the request headers, except those that describe the body.
    pub(super) fn headers(&self) -> impl Iterator<Item = (&'static str, String)> {
        let key = self.idempotency_key.clone().map(|key| ("idempotency-key", key));
        let revision = self.if_revision.map(|revision| ("if-match", format!("\"{revision}\"")));
        key.into_iter().chain(revision)
    }
}

#[cfg(test)]
mod tests {
    use woad_admin_api::client;

    use super::ApiCall;

    #[test]
    fn call_sends_idempotency_key_and_revision_headers() {
        let call = ApiCall::new(&client::LIST, &["vo"]).with_idempotency_key("k".to_owned()).if_revision(7);
        let headers: Vec<_> = call.headers().collect();
        assert_eq!(headers, [("idempotency-key", "k".to_owned()), ("if-match", "\"7\"".to_owned())]);
        let call = ApiCall::new(&client::LIST, &["vo"]).query("count", "3").query("after", "a b&");
        assert_eq!((call.headers().count(), call.path.as_str()), (0, "/v1/realms/vo/clients?count=3&after=a%20b%26"));
    }
}
