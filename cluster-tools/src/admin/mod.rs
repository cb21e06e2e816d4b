//! Client for a node's admin API: JSON over its operations socket or its operations listener.

mod pagination;
mod reference;
mod remote;
mod resolver;
mod stream;
mod subject;
mod unix;

use std::path::{Path, PathBuf};
use std::time::Duration;

use bytes::Bytes;
use http::Method;
use http::header::AGE;
use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};
use serde::Serialize;
use serde_json::{Map, Value};
use tokio::time::sleep;
use woad_admin_api::Endpoint;

pub(crate) use pagination::Paginator;
pub(crate) use reference::{format_reference, is_id};
pub(crate) use remote::RemoteTransport;
pub(crate) use subject::RequestSubject;

use crate::connection::ConnectionArgs;
use crate::error::CliError;
use crate::output::report_stale_age;

/// The query parameter that `--stale` sets.
const STALE_PARAMETER: &str = "stale";
/// The maximum number of attempts of [`AdminClient::call_with_retries`]. A new leader is elected within the first
/// retries.
const MAX_ATTEMPTS: u32 = 6;
/// The delay before the first retry. It doubles with each further retry.
const INITIAL_BACKOFF: Duration = Duration::from_millis(200);
/// The connection timeout. It is short because the node is nearby.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);
/// The response timeout. Initialising a cluster flushes a few files, and a membership change waits for up to 10 s.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(30);
/// The maximum size of a response. A page of a hundred clients with all their scopes takes a tenth of this.
const MAX_RESPONSE_BYTES: usize = 64 * 1024 * 1024;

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
    allows_stale: bool,
    /// The time to wait for the response.
    timeout: Duration,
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
    fn headers(&self) -> impl Iterator<Item = (&'static str, String)> {
        let key = self.idempotency_key.clone().map(|key| ("idempotency-key", key));
        let revision = self.if_revision.map(|revision| ("if-match", format!("\"{revision}\"")));
        key.into_iter().chain(revision)
    }
}

/// A client for the admin API of one node.
pub(crate) struct AdminClient {
    transport: Transport,
    /// Whether the node responds from its local state, without consulting the other nodes (`--stale`).
    reads_stale: bool,
}

enum Transport {
    /// The node's operations socket.
    Unix(PathBuf),
    /// The node's operations listener.
    Remote(RemoteTransport),
}

/// The node's response.
struct RawResponse {
    status: u16,
    body: Bytes,
    /// The age in seconds of the state that the response was read from, if a stale read was requested.
    stale_age_seconds: Option<u64>,
}

/// Parses the `Age` header of a response (RFC 9111 §5.1).
fn parse_age(headers: &http::HeaderMap) -> Option<u64> {
    headers.get(AGE)?.to_str().ok()?.parse().ok()
}

/// A request that got no response.
struct TransportError {
    target: String,
    reason: String,
    /// Whether the node may have received the request.
    may_have_been_sent: bool,
}

impl AdminClient {
    /// Creates a client for the listener at `--url` if that option is given, and otherwise for the socket.
    pub(crate) fn new(connection: &ConnectionArgs) -> Result<Self, CliError> {
        let transport = match &connection.url {
            Some(url) => Transport::Remote(RemoteTransport::new(url, connection)?),
            None => Transport::Unix(connection.socket.clone()),
        };
        Ok(Self { transport, reads_stale: connection.stale })
    }

    /// Creates a client for an operations socket.
    pub(crate) const fn unix(socket: PathBuf) -> Self {
        Self { transport: Transport::Unix(socket), reads_stale: false }
    }

    /// Returns the socket path if the node runs on this machine.
    pub(crate) fn socket(&self) -> Option<&Path> {
        match &self.transport {
            Transport::Unix(socket) => Some(socket),
            Transport::Remote(_) => None,
        }
    }

    /// Returns whether the node runs on this machine.
    pub(crate) fn is_local(&self) -> bool {
        self.socket().is_some()
    }

    /// Sends a request and returns the JSON response, or `null` if the response has no body.
    pub(crate) async fn call(&self, call: ApiCall) -> Result<Value, CliError> {
        if self.reads_stale && !call.allows_stale {
            return Err(CliError::Usage("--stale is not supported here: this command needs current data".to_owned()));
        }
        let call = if self.reads_stale { call.query(STALE_PARAMETER, "true") } else { call };
        let is_read = call.method == Method::GET;
        let result = match &self.transport {
            Transport::Unix(path) => unix::send(path, &call).await,
            Transport::Remote(remote) => remote.send(&call).await,
        };
        let response = result.map_err(|error| {
            if error.may_have_been_sent && !is_read {
                CliError::OutcomeUnknown(format!("{}: {}", error.target, error.reason))
            } else {
                CliError::Unreachable { endpoint: error.target, reason: error.reason }
            }
        })?;
        if !(200..300).contains(&response.status) {
            let failure = CliError::from_response(response.status, &response.body);
            if let Transport::Remote(remote) = &self.transport
                && response.status == 404
                && failure.is_unexplained()
            {
                return Err(wrong_listener_error(remote));
            }
            return Err(failure.with_subject(RequestSubject::from_call(&call)));
        }
        if let Some(age) = response.stale_age_seconds {
            report_stale_age(age);
        }
        if response.body.is_empty() {
            return Ok(Value::Null);
        }
        serde_json::from_slice(&response.body).map_err(|_| CliError::InvalidResponse)
    }

    /// Sends a request that is safe to repeat until its outcome is definite, at most [`MAX_ATTEMPTS`] times. This keeps
    /// a leader election from aborting an operation that consists of many requests.
    pub(crate) async fn call_with_retries(&self, call: impl Fn() -> ApiCall) -> Result<Value, CliError> {
        let mut backoff = INITIAL_BACKOFF;
        for _ in 1..MAX_ATTEMPTS {
            match self.call(call()).await {
                Err(CliError::Unavailable(_) | CliError::OutcomeUnknown(_)) => {
                    sleep(backoff).await;
                    backoff *= 2;
                }
                result => return result,
            }
        }
        self.call(call()).await
    }
}

/// Returns the error for a 404 without problem details, which means that the URL is not an operations listener.
fn wrong_listener_error(remote: &RemoteTransport) -> CliError {
    let reason = "this is not an operations listener. It may be the public port; use the address in `operations.listen` \
        of the node's configuration";
    CliError::Unreachable { endpoint: remote.base_url(), reason: reason.to_owned() }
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
