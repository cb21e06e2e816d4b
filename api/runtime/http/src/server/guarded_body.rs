//! A response body that counts as in flight until its last byte has been handed to the connection.

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use axum::body::Body;
use bytes::Bytes;
use hyper::body::{Body as HttpBody, Frame, SizeHint};

/// A body with a guard that must live as long as any of its bytes.
pub(super) struct GuardedBody<T> {
    body: Body,
    guard: Arc<T>,
    /// Called for each chunk that the connection takes. The connection polls for the next chunk only when it has room
    /// for it.
    on_progress: fn(&T),
}

impl<T> GuardedBody<T> {
    pub(super) fn new(body: Body, guard: T, on_progress: fn(&T)) -> Self {
        Self { body, guard: Arc::new(guard), on_progress }
    }
}

/// Bytes that the HTTP library may retain long after it has dropped their body, if the peer opens no window for them or
/// reads a byte a minute.
struct GuardedBytes<T> {
    bytes: Bytes,
    _guard: Arc<T>,
}

impl<T> AsRef<[u8]> for GuardedBytes<T> {
    fn as_ref(&self) -> &[u8] {
        &self.bytes
    }
}

impl<T: Send + Sync + 'static> HttpBody for GuardedBody<T> {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        let polled = Pin::new(&mut self.body).poll_frame(context);
        let guard = &self.guard;
        if matches!(polled, Poll::Ready(Some(Ok(_)))) {
            (self.on_progress)(guard);
        }
        polled.map_ok(|frame| {
            frame.map_data(|bytes| Bytes::from_owner(GuardedBytes { bytes, _guard: Arc::clone(guard) }))
        })
    }

    fn is_end_stream(&self) -> bool {
        self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.body.size_hint()
    }
}

#[cfg(test)]
mod tests {
    use std::io;
    use std::sync::atomic::{AtomicUsize, Ordering};

    use futures::stream;
    use http_body_util::BodyExt as _;

    use super::*;

    #[tokio::test]
    async fn guard_lives_as_long_as_the_last_byte() {
        let guard = Arc::new(());
        let mut guarded = GuardedBody::new(Body::from("answer"), Arc::clone(&guard), |_| {});
        assert_eq!(guarded.size_hint().exact(), Some(6));
        let bytes = guarded.frame().await.unwrap().unwrap().into_data().unwrap();
        drop(guarded);
        let part = bytes.slice(2..4);
        drop(bytes);
        assert_eq!((&part[..], Arc::strong_count(&guard)), (&b"sw"[..], 2));
        drop(part);
        assert_eq!(Arc::strong_count(&guard), 1);
    }

    #[tokio::test]
    async fn progress_is_reported_for_each_chunk() {
        let chunks = stream::iter(["one", "two"].map(Ok::<_, io::Error>));
        let count = |counter: &AtomicUsize| _ = counter.fetch_add(1, Ordering::Relaxed);
        let mut guarded = GuardedBody::new(Body::from_stream(chunks), AtomicUsize::new(0), count);
        for expected_count in [1, 2, 2] {
            guarded.frame().await;
            assert_eq!(guarded.guard.load(Ordering::Relaxed), expected_count);
        }
    }
}
