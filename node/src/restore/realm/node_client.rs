//! A client for the admin API of the node on this machine. It repeats requests while the node or the leader is away, so
//! every request must be idempotent.

use std::path::PathBuf;
use std::time::{Duration, Instant};

use bytes::Bytes;
use http_body_util::{BodyExt as _, Full};
use hyper::body::Incoming;
use hyper::header::{CONTENT_TYPE, HOST};
use hyper::{Request, Response, StatusCode};
use hyper_util::rt::TokioIo;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;
use tokio::net::UnixStream;
use woad_admin::restore_api::{BodyRequirement, Endpoint};

/// How long a request is repeated. It covers the restart of a node.
const RETRY_PERIOD: Duration = Duration::from_secs(90);
const RETRY_PAUSE: Duration = Duration::from_millis(250);
/// The time limit of one attempt, up to the response's headers.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(30);

/// The failure of a request to the node.
#[derive(Debug, thiserror::Error)]
pub enum NodeError {
    /// The node gave no usable answer.
    #[error(
        "the node at {socket} does not answer: {reason}. --realm needs a running node of the cluster on this machine"
    )]
    Unavailable {
        /// The path of the node's socket.
        socket: String,
        /// The reason for the last failure.
        reason: String,
    },
    /// The node rejected the request.
    #[error("{detail}")]
    Rejected {
        /// The problem's machine-readable kind.
        kind: String,
        /// The problem's description.
        detail: String,
    },
}

impl NodeError {
    pub(super) fn is(&self, expected: &str) -> bool {
        matches!(self, Self::Rejected { kind, .. } if kind == expected)
    }
}

/// A request that can be sent several times.
pub(super) struct NodeRequest {
    method: &'static str,
    path: String,
    body: Bytes,
}

impl NodeRequest {
    pub(super) fn new<B: Serialize>(endpoint: &Endpoint<B>, parameters: &[&str], body: &B) -> Self {
        // The request types contain only strings and numbers, so serialization cannot fail.
        let json = (endpoint.body != BodyRequirement::None).then(|| serde_json::to_vec(body).unwrap_or_default());
        Self {
            method: endpoint.method.name(),
            path: endpoint.build_path(parameters),
            body: json.unwrap_or_default().into(),
        }
    }

    /// Adds a query parameter. Its value must need no encoding.
    pub(super) fn with_query(self, name: &str, value: &str) -> Self {
        let separator = if self.path.contains('?') { '&' } else { '?' };
        Self { path: format!("{}{separator}{name}={value}", self.path), ..self }
    }
}

#[derive(Clone)]
pub(super) struct NodeClient {
    socket: PathBuf,
    retry_period: Duration,
}

impl NodeClient {
    pub(super) const fn new(socket: PathBuf) -> Self {
        Self { socket, retry_period: RETRY_PERIOD }
    }

    /// Returns a client that sends each request only once.
    pub(super) fn without_retries(&self) -> Self {
        Self { socket: self.socket.clone(), retry_period: Duration::ZERO }
    }

    /// Sends a request and parses its JSON response.
    pub(super) async fn call<T: DeserializeOwned>(&self, request: &NodeRequest) -> Result<T, NodeError> {
        self.with_retries(|| async {
            let body = self.send(request).await?.collect().await.map_err(|error| self.unavailable(&error))?;
            serde_json::from_slice(&body.to_bytes()).map_err(|error| self.unavailable(&error))
        })
        .await
    }

    /// Sends a request and returns the body of its response as a stream.
    pub(super) async fn stream(&self, request: &NodeRequest) -> Result<Incoming, NodeError> {
        self.with_retries(|| self.send(request)).await
    }

    pub(super) fn unavailable(&self, reason: &dyn std::fmt::Display) -> NodeError {
        NodeError::Unavailable { socket: self.socket.display().to_string(), reason: reason.to_string() }
    }

    async fn with_retries<T, F>(&self, attempt: impl Fn() -> F) -> Result<T, NodeError>
    where
        F: Future<Output = Result<T, NodeError>>,
    {
        let started = Instant::now();
        loop {
            match attempt().await {
                Err(NodeError::Unavailable { .. }) if started.elapsed() < self.retry_period => {
                    tokio::time::sleep(RETRY_PAUSE).await;
                }
                result => return result,
            }
        }
    }

    async fn send(&self, request: &NodeRequest) -> Result<Incoming, NodeError> {
        let response = tokio::time::timeout(RESPONSE_TIMEOUT, self.exchange(request)).await;
        let response = response.map_err(|error| self.unavailable(&error))?.map_err(|error| self.unavailable(&error))?;
        let status = response.status();
        if status.is_success() {
            return Ok(response.into_body());
        }
        let body = response.into_body().collect().await.map_err(|error| self.unavailable(&error))?.to_bytes();
        let problem: Value = serde_json::from_slice(&body).unwrap_or_default();
        let text = |name: &str| problem.get(name).and_then(Value::as_str);
        let detail = text("detail").map_or_else(|| format!("the node answered {status}"), str::to_owned);
        if [StatusCode::SERVICE_UNAVAILABLE, StatusCode::TOO_MANY_REQUESTS].contains(&status) {
            return Err(self.unavailable(&detail));
        }
        let kind = text("type").and_then(|uri| uri.rsplit([':', '/', '#']).next()).unwrap_or_default().to_owned();
        Err(NodeError::Rejected { kind, detail })
    }

    async fn exchange(&self, request: &NodeRequest) -> anyhow::Result<Response<Incoming>> {
        let stream = UnixStream::connect(&self.socket).await?;
        let (mut sender, connection) = hyper::client::conn::http1::handshake(TokioIo::new(stream)).await?;
        let builder = Request::builder().method(request.method).uri(&request.path).header(HOST, "woad");
        let builder = if request.body.is_empty() { builder } else { builder.header(CONTENT_TYPE, "application/json") };
        // Queued before the connection runs: a request that is queued while the connection closes can hang.
        let response = sender.send_request(builder.body(Full::new(request.body.clone()))?);
        tokio::spawn(connection);
        Ok(response.await?)
    }
}
