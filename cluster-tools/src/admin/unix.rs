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

use super::stream::{Begun, SILENCE};
use super::{ANSWER, Answer, CONNECT, Call, MAX_ANSWER, NoAnswer, age};
use crate::failure::in_words;

/// A response and its connection, which is closed on drop.
struct Answered {
    response: http::Response<Incoming>,
    _connection: AbortOnDrop,
}

struct AbortOnDrop(JoinHandle<hyper::Result<()>>);

impl Drop for AbortOnDrop {
    fn drop(&mut self) {
        self.0.abort();
    }
}

async fn ask(path: &Path, call: &Call) -> Result<Answered, NoAnswer> {
    let place = path.display().to_string();
    let failed = |sent: bool, why: String| NoAnswer { place: place.clone(), why, sent };
    let late = |sent: bool| failed(sent, "the request timed out".to_owned());

    let stream = timeout(CONNECT, UnixStream::connect(path)).await.map_err(|_| late(false))?;
    let stream = stream.map_err(|error| failed(false, unanswered(&error)))?;
    let handshake = hyper::client::conn::http1::handshake(TokioIo::new(stream)).await;
    let (mut sender, connection) = handshake.map_err(|error| failed(false, error.to_string()))?;

    let request = request(call).map_err(|error| failed(false, error.to_string()))?;
    // Queue the request before the connection task starts: a request that is queued while the connection closes can
    // hang forever (hyper issue 4122).
    let response = sender.send_request(request);
    let connection = AbortOnDrop(tokio::spawn(connection));
    let response = timeout(call.timeout, response).await.map_err(|_| late(true))?;
    let response = response.map_err(|error| failed(true, error.to_string()))?;
    Ok(Answered { response, _connection: connection })
}

pub(super) async fn send(path: &Path, call: &Call) -> Result<Answer, NoAnswer> {
    let failed = |why: String| NoAnswer { place: path.display().to_string(), why, sent: true };
    let answered = ask(path, call).await?;
    let (status, age) = (answered.response.status().as_u16(), age(answered.response.headers()));
    let body = Limited::new(answered.response.into_body(), MAX_ANSWER).collect();
    let body = timeout(ANSWER, body).await.map_err(|_| failed("the request timed out".to_owned()))?;
    let body = body.map_err(|error| failed(error.to_string()))?;
    Ok(Answer { status, body: body.to_bytes(), age })
}

/// Sends a request and streams the response, without an overall timeout.
pub(super) async fn stream(path: &Path, call: &Call) -> Result<Begun, NoAnswer> {
    let Answered { response, _connection: connection } = ask(path, call).await?;
    let status = response.status().as_u16();
    let pieces = futures::stream::unfold((response.into_body(), connection), |(mut body, connection)| async {
        let piece = match timeout(SILENCE, body.frame()).await {
            Ok(None) => return None,
            Ok(Some(Ok(frame))) => Ok(frame.into_data().unwrap_or_default()),
            Ok(Some(Err(error))) => Err(error.to_string()),
            Err(_) => Err("the node stopped sending data".to_owned()),
        };
        Some((piece, (body, connection)))
    });
    Ok(Begun { status, pieces: pieces.boxed() })
}

/// Describes why connecting to the socket failed, and how to fix it.
fn unanswered(error: &io::Error) -> String {
    let why = match error.kind() {
        io::ErrorKind::NotFound => {
            "the socket does not exist. Check that woad is running here, or pass its --socket or another node's --url"
        }
        io::ErrorKind::ConnectionRefused => "woad has exited and left its socket behind",
        io::ErrorKind::PermissionDenied => "permission denied on the socket; try sudo",
        _ => return format!("cannot connect to the node: {}", in_words(error)),
    };
    format!("cannot connect to the node: {why}")
}

fn request(call: &Call) -> http::Result<http::Request<Full<Bytes>>> {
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
