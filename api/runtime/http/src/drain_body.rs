//! Drains the part of a request body that the handler left unread, within limits.
//!
//! A handler that rejects a request based on its headers (401, 403, 413, 415) does not read the body. If the connection
//! were then closed, a client that is still sending would see it break and never read the error (RFC 9112 §9.6). In
//! HTTP/2 the stream would be reset after the response. RFC 9113 §8.1 requires clients to keep the response, but curl
//! 7.88 and others drop it.

use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll};

use axum::body::Body;
use axum::extract::Request;
use bytes::Bytes;
use http::StatusCode;
use http::header::{CONTENT_LENGTH, EXPECT};
use http_body_util::{BodyExt as _, Limited};
use hyper::body::{Body as HttpBody, Frame, SizeHint};

use crate::limits::{DRAIN_TIMEOUT, MAX_DRAIN_BYTES};

/// Receives the rest of a request body when the handler drops it.
pub(crate) struct BodyDrain {
    rest: Arc<Mutex<Option<Body>>>,
    has_declared_length: bool,
}

impl BodyDrain {
    /// Wraps a request's body to capture any unread rest. Returns `None` if there is nothing to drain: there is no
    /// body, its declared length exceeds the drain limit, or the client is waiting for `100 Continue`.
    pub(crate) fn watch(request: Request) -> (Request, Option<Self>) {
        let headers = request.headers();
        let content_length = headers.get(CONTENT_LENGTH).and_then(|value| value.to_str().ok());
        let too_large =
            content_length.is_some_and(|text| text.parse().is_ok_and(|length: u64| length > MAX_DRAIN_BYTES));
        let expects_continue = headers.contains_key(EXPECT);
        if request.body().is_end_stream() || too_large || expects_continue {
            return (request, None);
        }
        let slot = Arc::new(Mutex::new(None));
        let drain = Self { rest: Arc::clone(&slot), has_declared_length: content_length.is_some() };
        (request.map(|body| Body::new(WatchedBody { body, ended: false, slot })), Some(drain))
    }

    /// Drains the rest of the body in the background. A body that was rejected as too large is drained only if its
    /// declared length shows that it ends within the drain limit.
    pub(crate) fn drain(self, status: StatusCode) {
        let rest = self.rest.lock().unwrap_or_else(PoisonError::into_inner).take();
        if let Some(body) = rest.filter(|_| self.has_declared_length || status != StatusCode::PAYLOAD_TOO_LARGE) {
            tokio::spawn(tokio::time::timeout(DRAIN_TIMEOUT, discard_body(body)));
        }
    }
}

async fn discard_body(body: Body) {
    let limit = usize::try_from(MAX_DRAIN_BYTES).unwrap_or(usize::MAX);
    let mut body = Limited::new(body, limit);
    while let Some(Ok(_)) = body.frame().await {}
}

/// A body that puts its unread rest into the slot when it is dropped.
struct WatchedBody {
    body: Body,
    ended: bool,
    slot: Arc<Mutex<Option<Body>>>,
}

impl HttpBody for WatchedBody {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        let polled = Pin::new(&mut self.body).poll_frame(context);
        self.ended |= matches!(polled, Poll::Ready(None | Some(Err(_))));
        polled
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}

impl Drop for WatchedBody {
    fn drop(&mut self) {
        if !self.ended && !self.body.is_end_stream() {
            let body = std::mem::take(&mut self.body);
            *self.slot.lock().unwrap_or_else(PoisonError::into_inner) = Some(body);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicUsize, Ordering};

    use futures::stream;
    use http::Method;

    use super::*;

    const CHUNK: usize = 1_000;

    /// Returns a body of many chunks, and a counter of the chunks read.
    fn chunks(count: usize) -> (Body, Arc<AtomicUsize>) {
        let read = Arc::new(AtomicUsize::new(0));
        let counted = Arc::clone(&read);
        let chunks = stream::iter((0..count).map(move |_| {
            counted.fetch_add(1, Ordering::Relaxed);
            Ok::<_, std::io::Error>(Bytes::from(vec![0; CHUNK]))
        }));
        (Body::from_stream(chunks), read)
    }

    /// Drops a request unread, responds with this status, and returns how many chunks were drained.
    async fn count_drained_chunks(count: usize, status: StatusCode, header: Option<(&str, &str)>) -> usize {
        let (body, read) = chunks(count);
        let mut request = http::Request::builder().method(Method::POST);
        if let Some((name, value)) = header {
            request = request.header(name, value);
        }
        let (request, drain) = BodyDrain::watch(request.body(body).unwrap());
        drop(request);
        if let Some(drain) = drain {
            drain.drain(status);
        }
        // The drain task waits for nothing, so it finishes once it has been scheduled often enough.
        for _ in 0..100 {
            tokio::task::yield_now().await;
        }
        read.load(Ordering::Relaxed)
    }

    #[tokio::test]
    async fn unread_body_is_drained_up_to_a_limit() {
        let beyond = usize::try_from(MAX_DRAIN_BYTES).unwrap() / CHUNK + 100;
        assert_eq!(count_drained_chunks(20, StatusCode::UNAUTHORIZED, None).await, 20);
        let read = count_drained_chunks(beyond, StatusCode::UNAUTHORIZED, None).await;
        assert!(read < beyond, "{read} of {beyond} chunks");
        assert_eq!(count_drained_chunks(20, StatusCode::PAYLOAD_TOO_LARGE, None).await, 0);
        let declared = Some(("content-length", "20000"));
        assert_eq!(count_drained_chunks(20, StatusCode::PAYLOAD_TOO_LARGE, declared).await, 20);
        assert_eq!(count_drained_chunks(20, StatusCode::UNAUTHORIZED, Some(("expect", "100-continue"))).await, 0);
        assert_eq!(count_drained_chunks(20, StatusCode::UNAUTHORIZED, Some(("content-length", "2000000"))).await, 0);
    }

    #[tokio::test]
    async fn watched_body_reaches_its_reader_unchanged() {
        let (body, read) = chunks(7);
        let (request, drain) = BodyDrain::watch(Request::new(body));
        assert_eq!(request.into_body().collect().await.unwrap().to_bytes().len(), 7 * CHUNK);
        drain.unwrap().drain(StatusCode::OK);
        assert_eq!(read.load(Ordering::Relaxed), 7);
    }
}
