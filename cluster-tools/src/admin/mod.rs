//! Client for a node's admin API: JSON over its operations socket, its operations listener or a realm's URL.

mod api_call;
pub(crate) mod login;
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
use serde_json::Value;
use tokio::time::sleep;

pub(crate) use api_call::ApiCall;
pub(crate) use pagination::Paginator;
pub(crate) use reference::{format_reference, is_id};
pub(crate) use remote::RemoteTransport;
pub(crate) use subject::RequestSubject;

use self::api_call::{RESPONSE_TIMEOUT, STALE_PARAMETER};
use self::login::{LoginFile, LoginTransport};
use crate::connection::ConnectionArgs;
use crate::error::CliError;
use crate::output::report_stale_age;

/// The maximum number of attempts of [`AdminClient::call_with_retries`]. A new leader is elected within the first
/// retries.
const MAX_ATTEMPTS: u32 = 6;
/// The delay before the first retry. It doubles with each further retry.
const INITIAL_BACKOFF: Duration = Duration::from_millis(200);
/// The connection timeout. It is short because the node is nearby.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(3);
/// The maximum size of a response. A page of a hundred clients with all their scopes takes a tenth of this.
const MAX_RESPONSE_BYTES: usize = 64 * 1024 * 1024;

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
    /// A realm's URL, with a saved login.
    Login(Box<LoginTransport>),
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
    /// Creates a client for the listener at `--url` if that option is given, and otherwise for the saved login or the
    /// socket.
    pub(crate) fn new(connection: &ConnectionArgs) -> Result<Self, CliError> {
        let transport = if let Some(url) = &connection.url {
            Transport::Remote(RemoteTransport::new(url, connection)?)
        } else {
            let file = LoginFile::locate().ok().filter(|_| connection.prefers_login);
            match file.map(LoginTransport::open).transpose()?.flatten() {
                Some(login) => Transport::Login(Box::new(login)),
                None => Transport::Unix(connection.socket.clone()),
            }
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
            Transport::Remote(_) | Transport::Login(_) => None,
        }
    }

    /// Returns the realm of the saved login, if this client uses it.
    pub(crate) fn login_realm(&self) -> Option<&str> {
        match &self.transport {
            Transport::Login(login) => Some(login.realm()),
            Transport::Unix(_) | Transport::Remote(_) => None,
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
            Transport::Login(login) => Box::pin(login.send(&call)).await?,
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
