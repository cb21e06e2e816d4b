//! Transport to a node's operations socket, with one connection per request.

use std::io;
use std::path::Path;

use bytes::Bytes;
use futures::StreamExt as _;
use http::header::{CONTENT_TYPE, HOST};
use http_body_util::{BodyExt as _, Full, Limited};
use hyper::body::Incoming;
use hyper_util::rt::TokioIo;
use tokio::net::UnixStream;
use tokio::task::JoinHandle;
use tokio::time::timeout;

use super::stream::{IDLE_TIMEOUT, StreamingResponse};
use super::{ApiCall, CONNECT_TIMEOUT, MAX_RESPONSE_BYTES, RESPONSE_TIMEOUT, RawResponse, TransportError, parse_age};
use crate::error::describe_io_error;

/// A response and its connection, which is closed on drop.
struct OpenResponse {
    response: http::Response<Incoming>,
    _connection: AbortOnDrop,
}

struct AbortOnDrop(JoinHandle<hyper::Result<()>>);

impl Drop for AbortOnDrop {
    fn drop(&mut self) {
        self.0.abort();
    }
}

async fn execute(path: &Path, call: &ApiCall) -> Result<OpenResponse, TransportError> {
    let target = path.display().to_string();
    let not_sent = |reason: String| TransportError { target: target.clone(), reason, may_have_been_sent: false };
    let maybe_sent = |reason: String| TransportError { target: target.clone(), reason, may_have_been_sent: true };
    let timed_out = || "the request timed out".to_owned();

    let stream = timeout(CONNECT_TIMEOUT, UnixStream::connect(path)).await.map_err(|_| not_sent(timed_out()))?;
    let stream = stream.map_err(|error| not_sent(describe_connect_error(&error)))?;
    let handshake = hyper::client::conn::http1::handshake(TokioIo::new(stream)).await;
    let (mut sender, connection) = handshake.map_err(|error| not_sent(error.to_string()))?;

    let request = build_request(call).map_err(|error| not_sent(error.to_string()))?;
    // Queue the request before the connection task starts: a request that is queued while the connection closes can
    // hang forever (hyper issue 4122).
    let response = sender.send_request(request);
    let connection = AbortOnDrop(tokio::spawn(connection));
    let response = timeout(call.timeout, response).await.map_err(|_| maybe_sent(timed_out()))?;
    let response = response.map_err(|error| maybe_sent(error.to_string()))?;
    Ok(OpenResponse { response, _connection: connection })
}

pub(super) async fn send(path: &Path, call: &ApiCall) -> Result<RawResponse, TransportError> {
    let to_error =
        |reason: String| TransportError { target: path.display().to_string(), reason, may_have_been_sent: true };
    let open_response = execute(path, call).await?;
    let status = open_response.response.status().as_u16();
    let age = parse_age(open_response.response.headers());
    let body = Limited::new(open_response.response.into_body(), MAX_RESPONSE_BYTES).collect();
    let body = timeout(RESPONSE_TIMEOUT, body).await.map_err(|_| to_error("the request timed out".to_owned()))?;
    let body = body.map_err(|error| to_error(error.to_string()))?;
    Ok(RawResponse { status, body: body.to_bytes(), stale_age_seconds: age })
}

/// Sends a request and streams the response, without an overall timeout.
pub(super) async fn stream(path: &Path, call: &ApiCall) -> Result<StreamingResponse, TransportError> {
    let OpenResponse { response, _connection: connection } = execute(path, call).await?;
    let status = response.status().as_u16();
    let chunks = futures::stream::unfold((response.into_body(), connection), |(mut body, connection)| async {
        let chunk = match timeout(IDLE_TIMEOUT, body.frame()).await {
            Ok(None) => return None,
            Ok(Some(Ok(frame))) => Ok(frame.into_data().unwrap_or_default()),
            Ok(Some(Err(error))) => Err(error.to_string()),
            Err(_) => Err("the node stopped sending data".to_owned()),
        };
        Some((chunk, (body, connection)))
    });
    Ok(StreamingResponse { status, chunks: chunks.boxed() })
}

/// Describes why connecting to the socket failed, and how to fix it.
fn describe_connect_error(error: &io::Error) -> String {
    let reason = match error.kind() {
        io::ErrorKind::NotFound => {
            "the socket does not exist. Check that woad is running here, or pass its --socket or another node's --url"
        }
        io::ErrorKind::ConnectionRefused => "woad has exited and left its socket behind",
        io::ErrorKind::PermissionDenied => "permission denied on the socket; try sudo",
        _ => return format!("cannot connect to the node: {}", describe_io_error(error)),
    };
    format!("cannot connect to the node: {reason}")
}

fn build_request(call: &ApiCall) -> http::Result<http::Request<Full<Bytes>>> {
    // RFC 9112 §3.2 requires a host, although a socket has none.
    let mut request = http::Request::builder().method(call.method.clone()).uri(&call.path).header(HOST, "localhost");
    for (name, value) in call.headers() {
        request = request.header(name, value);
    }
    match &call.body {
        Some(body) => request.header(CONTENT_TYPE, "application/json").body(Full::new(Bytes::from(body.to_string()))),
        None => request.body(Full::new(Bytes::new())),
    }
}
