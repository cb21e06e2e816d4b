//! A response body that counts as in flight until its last byte has been handed to the connection.

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use axum::body::Body;
use bytes::Bytes;
use hyper::body::{Body as HttpBody, Frame, SizeHint};

/// A body with a guard that must live as long as any of its bytes.
pub(super) struct Held<T> {
    body: Body,
    kept: Arc<T>,
    /// Called for each chunk that the connection takes. The connection polls for the next chunk only when it has room
    /// for it.
    goes_on: fn(&T),
}

impl<T> Held<T> {
    pub(super) fn new(body: Body, kept: T, goes_on: fn(&T)) -> Self {
        Self { body, kept: Arc::new(kept), goes_on }
    }
}

/// Bytes that the HTTP library may retain long after it has dropped their body, if the peer opens no window for them or
/// reads a byte a minute.
struct HeldBytes<T> {
    bytes: Bytes,
    _kept: Arc<T>,
}

impl<T> AsRef<[u8]> for HeldBytes<T> {
    fn as_ref(&self) -> &[u8] {
        &self.bytes
    }
}

impl<T: Send + Sync + 'static> HttpBody for Held<T> {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        let polled = Pin::new(&mut self.body).poll_frame(context);
        let kept = &self.kept;
        if matches!(polled, Poll::Ready(Some(Ok(_)))) {
            (self.goes_on)(kept);
        }
        polled.map_ok(|frame| frame.map_data(|bytes| Bytes::from_owner(HeldBytes { bytes, _kept: Arc::clone(kept) })))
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
    async fn what_is_kept_lives_as_long_as_the_last_byte() {
        let kept = Arc::new(());
        let mut held = Held::new(Body::from("answer"), Arc::clone(&kept), |_| {});
        assert_eq!(held.size_hint().exact(), Some(6));
        let bytes = held.frame().await.unwrap().unwrap().into_data().unwrap();
        drop(held);
        let part = bytes.slice(2..4);
        drop(bytes);
        assert_eq!((&part[..], Arc::strong_count(&kept)), (&b"sw"[..], 2));
        drop(part);
        assert_eq!(Arc::strong_count(&kept), 1);
    }

    #[tokio::test]
    async fn a_long_answer_goes_on_with_each_piece_that_is_taken() {
        let pieces = stream::iter(["one", "two"].map(Ok::<_, io::Error>));
        let count = |taken: &AtomicUsize| _ = taken.fetch_add(1, Ordering::Relaxed);
        let mut held = Held::new(Body::from_stream(pieces), AtomicUsize::new(0), count);
        for taken in [1, 2, 2] {
            held.frame().await;
            assert_eq!(held.kept.load(Ordering::Relaxed), taken);
        }
    }
}
