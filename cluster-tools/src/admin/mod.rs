//! Client for a node's admin API: JSON over its operations socket or its operations listener.

mod addresses;
mod paged;
mod reference;
mod remote;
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

pub(crate) use paged::Pages;
pub(crate) use reference::{is_id, reference};
pub(crate) use remote::Remote;
pub(crate) use subject::Subject;

use crate::connection::Connection;
use crate::failure::Failure;
use crate::output::tell_age;

/// The query parameter that `--stale` sets.
const STALE: &str = "stale";
/// The maximum number of attempts of [`Admin::insist`]. A new leader is elected within the first retries.
const TRIES: u32 = 6;
/// The delay before the first retry. It doubles with each further retry.
const WAIT: Duration = Duration::from_millis(200);
/// The connection timeout. It is short because the node is nearby.
const CONNECT: Duration = Duration::from_secs(3);
/// The response timeout. Initialising a cluster flushes a few files, and a membership change waits for up to 10 s.
const ANSWER: Duration = Duration::from_secs(30);
/// The maximum size of a response. A page of a hundred clients with all their scopes takes a tenth of this.
const MAX_ANSWER: usize = 64 * 1024 * 1024;

/// A request to the admin API.
pub(crate) struct Call {
    pub(crate) method: Method,
    pub(crate) path: String,
    pub(crate) body: Option<Value>,
    /// If a create request is repeated with the same key, the node does not create a duplicate.
    pub(crate) idempotency_key: Option<String>,
    /// The node changes the object only if it is still at this revision.
    pub(crate) if_revision: Option<u64>,
    /// Whether the node may respond from its local state, without consulting the other nodes.
    can_be_stale: bool,
    /// The time to wait for the response.
    timeout: Duration,
}

impl Call {
    /// Creates a request without a body. `parts` are the path parameters of the endpoint, in order.
    pub(crate) fn ask<B>(endpoint: &Endpoint<B>, parts: &[&str]) -> Self {
        let method = Method::from_bytes(endpoint.method.name().as_bytes()).unwrap_or_default();
        let can_be_stale = endpoint.query.contains(&STALE);
        Self {
            method,
            path: endpoint.at(parts),
            body: None,
            idempotency_key: None,
            if_revision: None,
            can_be_stale,
            timeout: ANSWER,
        }
    }

    /// Creates a request with a JSON body.
    pub(crate) fn send<B: Serialize>(endpoint: &Endpoint<B>, parts: &[&str], body: &B) -> Self {
        Self { body: serde_json::to_value(body).ok(), ..Self::ask(endpoint, parts) }
    }

    /// Creates a request with untyped fields, which may come from a file. Only the node validates them.
    pub(crate) fn send_fields<B>(endpoint: &Endpoint<B>, parts: &[&str], fields: Map<String, Value>) -> Self {
        Self { body: Some(fields.into()), ..Self::ask(endpoint, parts) }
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
            can_be_stale: false,
            timeout: ANSWER,
        }
    }

    /// Adds a query parameter.
    pub(crate) fn with(self, name: &str, value: &str) -> Self {
        let joint = if self.path.contains('?') { '&' } else { '?' };
        let value = utf8_percent_encode(value, NON_ALPHANUMERIC);
        Self { path: format!("{}{joint}{name}={value}", self.path), ..self }
    }

    /// Adds a query parameter if it has a value.
    pub(crate) fn perhaps(self, name: &str, value: Option<impl ToString>) -> Self {
        value.into_iter().fold(self, |call, value| call.with(name, &value.to_string()))
    }

    /// Extends the timeout by the time that the node may spend on this request.
    pub(crate) fn with_extra_time(self, time: Duration) -> Self {
        Self { timeout: self.timeout + time, ..self }
    }

    pub(crate) fn if_revision(self, revision: u64) -> Self {
        Self { if_revision: Some(revision), ..self }
    }

    pub(crate) fn with_key(self, key: String) -> Self {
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
pub(crate) struct Admin {
    way: Way,
    /// Whether the node responds from its local state, without consulting the other nodes (`--stale`).
    stale: bool,
}

enum Way {
    /// The node's operations socket.
    Unix(PathBuf),
    /// The node's operations listener.
    Remote(Remote),
}

/// The node's response.
struct Answer {
    status: u16,
    body: Bytes,
    /// The age in seconds of the state that the response was read from, if a stale read was requested.
    age: Option<u64>,
}

/// Parses the `Age` header of a response (RFC 9111 §5.1).
fn age(headers: &http::HeaderMap) -> Option<u64> {
    headers.get(AGE)?.to_str().ok()?.parse().ok()
}

/// A request that got no response.
struct NoAnswer {
    place: String,
    why: String,
    /// Whether the node may have received the request.
    sent: bool,
}

impl Admin {
    /// Creates a client for the listener at `--url` if that option is given, and otherwise for the socket.
    pub(crate) fn new(connection: &Connection) -> Result<Self, Failure> {
        let way = match &connection.url {
            Some(url) => Way::Remote(Remote::new(url, connection)?),
            None => Way::Unix(connection.socket.clone()),
        };
        Ok(Self { way, stale: connection.stale })
    }

    /// Creates a client for an operations socket.
    pub(crate) const fn unix(socket: PathBuf) -> Self {
        Self { way: Way::Unix(socket), stale: false }
    }

    /// Returns the socket path if the node runs on this machine.
    pub(crate) fn socket(&self) -> Option<&Path> {
        match &self.way {
            Way::Unix(socket) => Some(socket),
            Way::Remote(_) => None,
        }
    }

    /// Returns whether the node runs on this machine.
    pub(crate) fn is_local(&self) -> bool {
        self.socket().is_some()
    }

    /// Sends a request and returns the JSON response, or `null` if the response has no body.
    pub(crate) async fn call(&self, call: Call) -> Result<Value, Failure> {
        if self.stale && !call.can_be_stale {
            return Err(Failure::Usage("--stale is not supported here: this command needs current data".to_owned()));
        }
        let call = if self.stale { call.with(STALE, "true") } else { call };
        let reads = call.method == Method::GET;
        let answered = match &self.way {
            Way::Unix(path) => unix::send(path, &call).await,
            Way::Remote(remote) => remote.send(&call).await,
        };
        let answer = answered.map_err(|none| {
            if none.sent && !reads {
                Failure::Unknown(format!("{}: {}", none.place, none.why))
            } else {
                Failure::Unreachable { place: none.place, why: none.why }
            }
        })?;
        if !(200..300).contains(&answer.status) {
            let failure = Failure::of_answer(answer.status, &answer.body);
            if let Way::Remote(remote) = &self.way
                && answer.status == 404
                && failure.is_silent()
            {
                return Err(not_for_operators(remote));
            }
            return Err(failure.about(Subject::of(&call)));
        }
        if let Some(age) = answer.age {
            tell_age(age);
        }
        if answer.body.is_empty() {
            return Ok(Value::Null);
        }
        serde_json::from_slice(&answer.body).map_err(|_| Failure::Answer)
    }

    /// Sends a request that is safe to repeat until its outcome is definite, at most [`TRIES`] times. This keeps a
    /// leader election from aborting an operation that consists of many requests.
    pub(crate) async fn insist(&self, call: impl Fn() -> Call) -> Result<Value, Failure> {
        let mut wait = WAIT;
        for _ in 1..TRIES {
            match self.call(call()).await {
                Err(Failure::Unavailable(_) | Failure::Unknown(_)) => {
                    sleep(wait).await;
                    wait *= 2;
                }
                clear => return clear,
            }
        }
        self.call(call()).await
    }
}

/// Returns the error for a 404 without problem details, which means that the URL is not an operations listener.
fn not_for_operators(remote: &Remote) -> Failure {
    let why = "this is not an operations listener. It may be the public port; use the address in `operations.listen` \
        of the node's configuration";
    Failure::Unreachable { place: remote.place(), why: why.to_owned() }
}

#[cfg(test)]
mod tests {
    use woad_admin_api::client;

    use super::Call;

    #[test]
    fn a_call_says_what_it_rests_on() {
        let call = Call::ask(&client::LIST, &["vo"]).with_key("k".to_owned()).if_revision(7);
        let headers: Vec<_> = call.headers().collect();
        assert_eq!(headers, [("idempotency-key", "k".to_owned()), ("if-match", "\"7\"".to_owned())]);
        let call = Call::ask(&client::LIST, &["vo"]).with("count", "3").with("after", "a b&");
        assert_eq!((call.headers().count(), call.path.as_str()), (0, "/v1/realms/vo/clients?count=3&after=a%20b%26"));
    }
}
