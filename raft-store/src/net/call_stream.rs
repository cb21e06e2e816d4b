//! A stream to a peer with one request in flight at a time. Frequent calls (heartbeats, `ReadIndex`) reuse it, because
//! opening a stream costs both ends more than the call itself.

use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Status, Streaming};

/// An open stream on which every request so far has received its response.
pub(crate) struct CallStream<Q, A> {
    requests: mpsc::Sender<Q>,
    responses: Streaming<A>,
}

impl<Q: Send + 'static, A> CallStream<Q, A> {
    /// Opens a stream. `call` receives the stream of requests and returns the stream of responses.
    ///
    /// # Errors
    /// When `call` fails.
    pub(crate) async fn open<E>(
        call: impl AsyncFnOnce(ReceiverStream<Q>) -> Result<Streaming<A>, E>,
    ) -> Result<Self, E> {
        let (requests, receiver) = mpsc::channel(1);
        let responses = call(ReceiverStream::new(receiver)).await?;
        Ok(Self { requests, responses })
    }

    /// Sends a request and returns the response together with the stream. If the response does not arrive or is not
    /// awaited, the stream is dropped, because its next response would belong to the wrong request.
    ///
    /// # Errors
    /// When the stream has ended.
    pub(crate) async fn call(mut self, request: Q) -> Result<(A, Self), Status> {
        let stream_ended = || Status::unavailable("the stream has ended");
        self.requests.send(request).await.map_err(|_| stream_ended())?;
        let response = self.responses.message().await?.ok_or_else(stream_ended)?;
        Ok((response, self))
    }
}
