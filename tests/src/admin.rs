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

use crate::answer::Answer;
use crate::endpoint::PASSWORD_TIMEOUT;

/// Longer than any operation without a password may take: the store times out after 5 s.
const PATIENCE: Duration = Duration::from_secs(15);

/// A client for a node's operations socket.
#[derive(Clone, Debug)]
pub struct Admin {
    socket: PathBuf,
    patience: Duration,
}

/// The number of body bytes that are sent before pausing for an early response.
const FIRST: usize = 64 * 1024;
/// How long to pause for an early response.
const LOOK: Duration = Duration::from_millis(100);

/// Splits a large body in two, with a pause between the parts. The server rejects an oversized body by its
/// `Content-Length` and closes the connection. A client that keeps writing gets a broken pipe, sometimes before it has
/// read the response.
fn in_pieces(mut body: Bytes) -> UnsyncBoxBody<Bytes, Infallible> {
    if body.len() <= FIRST {
        return Full::new(body).boxed_unsync();
    }
    let rest = body.split_off(FIRST);
    let rest = stream::once(async move {
        tokio::time::sleep(LOOK).await;
        rest
    });
    let pieces = stream::once(ready(body)).chain(rest);
    StreamBody::new(pieces.map(|piece| Ok(Frame::data(piece)))).boxed_unsync()
}

impl Admin {
    /// Creates a client for the socket at this path.
    #[must_use]
    pub const fn new(socket: PathBuf) -> Self {
        Self { socket, patience: PATIENCE }
    }

    /// Returns a client whose timeout is long enough for a report that covers all users.
    #[must_use]
    pub fn patient(&self) -> Self {
        Self { patience: 4 * PATIENCE, ..self.clone() }
    }

    /// Sends `body` with the content type `media`. If that is empty, no `Content-Type` header is sent.
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn send(&self, method: &str, path: &str, media: &str, body: Bytes) -> Result<Answer> {
        let has_password = std::str::from_utf8(&body).is_ok_and(|text| text.contains("\"password\":"));
        let time_limit = if has_password { self.patience.max(PASSWORD_TIMEOUT) } else { self.patience };
        tokio::time::timeout(time_limit, self.exchange(method, path, media, body))
            .await
            .with_context(|| format!("no answer in {time_limit:?}: {method} {path}"))?
            .with_context(|| format!("{method} {path} at {}", self.socket.display()))
    }

    async fn exchange(&self, method: &str, path: &str, media: &str, body: Bytes) -> Result<Answer> {
        let stream = UnixStream::connect(&self.socket).await?;
        let (mut sender, connection) = hyper::client::conn::http1::handshake(TokioIo::new(stream)).await?;
        let mut request = Request::builder().method(method).uri(path).header(HOST, "woad");
        if !media.is_empty() {
            request = request.header(CONTENT_TYPE, media);
        }
        if body.len() > FIRST {
            request = request.header(CONTENT_LENGTH, body.len());
        }
        // The request is queued before the connection task starts: a request that is queued while the connection closes
        // can wait forever (hyper issue 4122).
        let response = sender.send_request(request.body(in_pieces(body))?);
        let driver = tokio::spawn(connection);
        let (parts, body) = response.await?.into_parts();
        let body = body.collect().await?.to_bytes();
        driver.abort();
        let body = String::from_utf8_lossy(&body).into_owned();
        Ok(Answer { status: parts.status.as_u16(), headers: parts.headers, body })
    }

    /// Sends a GET request.
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn get(&self, path: &str) -> Result<Answer> {
        self.send("GET", path, "", Bytes::new()).await
    }

    /// Sends a GET request, expects status 200 and returns the JSON body.
    ///
    /// # Errors
    /// When the response has another status or is not JSON.
    pub async fn show(&self, path: &str) -> Result<Value> {
        self.get(path).await?.expect(200)?.json()
    }

    /// Posts a JSON body.
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn post(&self, path: &str, body: &Value) -> Result<Answer> {
        self.send("POST", path, "application/json", Bytes::from(body.to_string())).await
    }

    /// Sends a POST request without a body.
    ///
    /// # Errors
    /// When no response arrives.
    pub async fn order(&self, path: &str) -> Result<Answer> {
        self.send("POST", path, "", Bytes::new()).await
    }
}
