//! A client for the admin API on a node's operations socket.

use std::convert::Infallible;
use std::path::PathBuf;
use std::time::Duration;

use anyhow::{Context as _, Result};
use bytes::Bytes;
use futures::{StreamExt as _, future::ready, stream};
use http::Request;
use http::header::{CONTENT_LENGTH, CONTENT_TYPE, HOST};
use http_body_util::combinators::UnsyncBoxBody;
use http_body_util::{BodyExt as _, Full, StreamBody};
use hyper::body::Frame;
use hyper_util::rt::TokioIo;
use serde_json::Value;
use tokio::net::UnixStream;

use crate::endpoint::PASSWORD_TIMEOUT;
use crate::response::HttpResponse;

/// Longer than any operation without a password may take: the store times out after 5 s.
const REQUEST_TIMEOUT: Duration = Duration::from_secs(15);

/// A client for a node's operations socket.
#[derive(Clone, Debug)]
pub struct AdminClient {
    socket: PathBuf,
    timeout: Duration,
}

/// The number of body bytes that are sent before pausing for an early response.
const FIRST_CHUNK_BYTES: usize = 64 * 1024;
/// How long to pause for an early response.
const EARLY_RESPONSE_WAIT: Duration = Duration::from_millis(100);

/// Splits a large body in two, with a pause between the parts. The server rejects an oversized body by its
/// `Content-Length` and closes the connection. A client that keeps writing gets a broken pipe, sometimes before it has
/// read the response.
fn split_body(mut body: Bytes) -> UnsyncBoxBody<Bytes, Infallible> {
    if body.len() <= FIRST_CHUNK_BYTES {
        return Full::new(body).boxed_unsync();
    }
    let rest = body.split_off(FIRST_CHUNK_BYTES);
    let rest = stream::once(async move {
        tokio::time::sleep(EARLY_RESPONSE_WAIT).await;
        rest
    });
    let chunks = stream::once(ready(body)).chain(rest);
    StreamBody::new(chunks.map(|chunk| Ok(Frame::data(chunk)))).boxed_unsync()
}

impl AdminClient {
    /// Creates a client for the socket at this path.
    #[must_use]
    pub const fn new(socket: PathBuf) -> Self {
        Self { socket, timeout: REQUEST_TIMEOUT }
    }

    /// Returns a client whose timeout is long enough for a report that covers all users.
    #[must_use]
    pub fn with_long_timeout(&self) -> Self {
        Self { timeout: 4 * REQUEST_TIMEOUT, ..self.clone() }
    }

    /// Sends `body` with the content type `content_type`. If that is empty, no `Content-Type` header is sent.
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn send(&self, method: &str, path: &str, content_type: &str, body: Bytes) -> Result<HttpResponse> {
        let has_password = std::str::from_utf8(&body).is_ok_and(|text| text.contains("\"password\":"));
        let time_limit = if has_password { self.timeout.max(PASSWORD_TIMEOUT) } else { self.timeout };
        tokio::time::timeout(time_limit, self.round_trip(method, path, content_type, body))
            .await
            .with_context(|| format!("no response within {time_limit:?}: {method} {path}"))?
            .with_context(|| format!("{method} {path} at {}", self.socket.display()))
    }

    async fn round_trip(&self, method: &str, path: &str, content_type: &str, body: Bytes) -> Result<HttpResponse> {
        let stream = UnixStream::connect(&self.socket).await?;
        let (mut sender, connection) = hyper::client::conn::http1::handshake(TokioIo::new(stream)).await?;
        let mut request = Request::builder().method(method).uri(path).header(HOST, "woad");
        if !content_type.is_empty() {
            request = request.header(CONTENT_TYPE, content_type);
        }
        if body.len() > FIRST_CHUNK_BYTES {
            request = request.header(CONTENT_LENGTH, body.len());
        }
        // The request is queued before the connection task starts: a request that is queued while the connection closes
        // can wait forever (hyper issue 4122).
        let response = sender.send_request(request.body(split_body(body))?);
        let driver = tokio::spawn(connection);
        let (parts, body) = response.await?.into_parts();
        let body = body.collect().await?.to_bytes();
        driver.abort();
        let body = String::from_utf8_lossy(&body).into_owned();
        Ok(HttpResponse { status: parts.status.as_u16(), headers: parts.headers, body })
    }

    /// Sends a GET request.
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn get(&self, path: &str) -> Result<HttpResponse> {
        self.send("GET", path, "", Bytes::new()).await
    }

    /// Sends a GET request, expects status 200 and returns the JSON body.
    ///
    /// # Errors
    /// When the response has another status or is not JSON.
    pub async fn get_json(&self, path: &str) -> Result<Value> {
        self.get(path).await?.expect_status(200)?.json()
    }

    /// Posts a JSON body.
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn post(&self, path: &str, body: &Value) -> Result<HttpResponse> {
        self.send("POST", path, "application/json", Bytes::from(body.to_string())).await
    }

    /// Sends a POST request without a body.
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn post_empty(&self, path: &str) -> Result<HttpResponse> {
        self.send("POST", path, "", Bytes::new()).await
    }
}
