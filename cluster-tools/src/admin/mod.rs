//! The administration API of a node: JSON over its operations socket, or over its operations listener.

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

/// The parameter that asks for `--stale`.
const STALE: &str = "stale";
/// How often [`Admin::insist`] sends a request. After the first retries there is a new leader.
const TRIES: u32 = 6;
/// The pause before its first retry; doubled for each one after it.
const WAIT: Duration = Duration::from_millis(200);
/// How long connecting may take: the node is near.
const CONNECT: Duration = Duration::from_secs(3);
/// How long an answer may take: making a cluster flushes a few files, a change of members waits for up to 10 s.
const ANSWER: Duration = Duration::from_secs(30);
/// Most bytes of an answer. A page of a hundred clients with all their scopes takes a tenth of this.
const MAX_ANSWER: usize = 64 * 1024 * 1024;

/// One request.
pub(crate) struct Call {
    pub(crate) method: Method,
    pub(crate) path: String,
    pub(crate) body: Option<Value>,
    /// If a create request is sent again with the same key, the node creates nothing a second time.
    pub(crate) idempotency_key: Option<String>,
    /// The node changes the object only if it is still at this revision.
    pub(crate) if_revision: Option<u64>,
    /// Whether the node may answer with what it knows, without asking the others.
    can_be_stale: bool,
    /// How long to wait for the response.
    timeout: Duration,
}

impl Call {
    /// A request without a body. `parts` fill in the endpoint's path, in their order.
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

    /// A request with its body.
    pub(crate) fn send<B: Serialize>(endpoint: &Endpoint<B>, parts: &[&str], body: &B) -> Self {
        Self { body: serde_json::to_value(body).ok(), ..Self::ask(endpoint, parts) }
    }

    /// A request whose fields may come from a file. They are not checked here, but by the node.
    pub(crate) fn send_fields<B>(endpoint: &Endpoint<B>, parts: &[&str], fields: Map<String, Value>) -> Self {
        Self { body: Some(fields.into()), ..Self::ask(endpoint, parts) }
    }

    /// A request for something that is no operation of the API, such as a probe.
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

    /// The same for a parameter that may have no value.
    pub(crate) fn perhaps(self, name: &str, value: Option<impl ToString>) -> Self {
        value.into_iter().fold(self, |call, value| call.with(name, &value.to_string()))
    }

    /// Waits longer by the time for which the node may work on this request.
    pub(crate) fn with_extra_time(self, time: Duration) -> Self {
        Self { timeout: self.timeout + time, ..self }
    }

    pub(crate) fn if_revision(self, revision: u64) -> Self {
        Self { if_revision: Some(revision), ..self }
    }

    pub(crate) fn with_key(self, key: String) -> Self {
        Self { idempotency_key: Some(key), ..self }
    }

    /// Its headers, except those that describe the body.
    fn headers(&self) -> impl Iterator<Item = (&'static str, String)> {
        let key = self.idempotency_key.clone().map(|key| ("idempotency-key", key));
        let revision = self.if_revision.map(|revision| ("if-match", format!("\"{revision}\"")));
        key.into_iter().chain(revision)
    }
}

/// How a node's administration API is reached.
pub(crate) struct Admin {
    way: Way,
    /// The node answers with what it knows, without asking the others (`--stale`).
    stale: bool,
}

enum Way {
    /// Through its operations socket.
    Unix(PathBuf),
    /// Through its operations listener.
    Remote(Remote),
}

/// The node's response.
struct Answer {
    status: u16,
    body: Bytes,
    /// How many seconds old the state is that it comes from, if that was asked for.
    age: Option<u64>,
}

/// The answer's `Age` (RFC 9111 §5.1).
fn age(headers: &http::HeaderMap) -> Option<u64> {
    headers.get(AGE)?.to_str().ok()?.parse().ok()
}

/// Why there was no response.
struct NoAnswer {
    place: String,
    why: String,
    /// Whether the node may have got the request.
    sent: bool,
}

impl Admin {
    /// Chosen by the command line: the listener at `--url` if it is given, or else the socket.
    pub(crate) fn new(connection: &Connection) -> Result<Self, Failure> {
        let way = match &connection.url {
            Some(url) => Way::Remote(Remote::new(url, connection)?),
            None => Way::Unix(connection.socket.clone()),
        };
        Ok(Self { way, stale: connection.stale })
    }

    /// Through this operations socket.
    pub(crate) const fn unix(socket: PathBuf) -> Self {
        Self { way: Way::Unix(socket), stale: false }
    }

    /// The socket, if the node is one of this machine.
    pub(crate) fn socket(&self) -> Option<&Path> {
        match &self.way {
            Way::Unix(socket) => Some(socket),
            Way::Remote(_) => None,
        }
    }

    /// Whether the node is one of this machine.
    pub(crate) fn is_local(&self) -> bool {
        self.socket().is_some()
    }

    /// Sends a request and returns the JSON answer, or `null` if the response has no body.
    pub(crate) async fn call(&self, call: Call) -> Result<Value, Failure> {
        if self.stale && !call.can_be_stale {
            return Err(Failure::Usage("--stale can't be had here: what this shows has to be current".to_owned()));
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

    /// Sends a request that may be repeated until there is a clear answer, at most [`TRIES`] times. For work of many
    /// requests, which is not to end because the cluster chooses a leader.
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

/// Another listener than that for operators answers: it has no such page, and says no more.
fn not_for_operators(remote: &Remote) -> Failure {
    let why = "nobody speaks to operators here. This may be the port for people: that for operators is the one in \
               `operations.listen` of the node's configuration";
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
