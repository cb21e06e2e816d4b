//! Streaming responses.

use std::time::Duration;

use bytes::Bytes;
use futures::stream::{BoxStream, StreamExt as _};

use super::{AdminClient, ApiCall, Transport, unix};
use crate::error::CliError;

/// The maximum time between two chunks. The node sends as fast as the client reads.
pub(super) const IDLE_TIMEOUT: Duration = Duration::from_secs(300);

/// A response body as a stream of chunks.
pub(crate) type ByteStream = BoxStream<'static, Result<Bytes, String>>;

/// A response whose body has not been read yet.
pub(super) struct StreamingResponse {
    pub(super) status: u16,
    pub(super) chunks: ByteStream,
}

impl AdminClient {
    /// Sends a request whose response is a byte stream instead of JSON.
    pub(crate) async fn stream(&self, call: ApiCall) -> Result<ByteStream, CliError> {
        let response = match &self.transport {
            Transport::Unix(path) => unix::stream(path, &call).await,
            Transport::Remote(remote) => remote.stream(&call).await,
            Transport::Login(_) => return Err(super::login::operator_only_error()),
        };
        let mut response =
            response.map_err(|error| CliError::Unreachable { endpoint: error.target, reason: error.reason })?;
        if response.status == 200 {
            return Ok(response.chunks);
        }
        let mut problem = Vec::new();
        while let Some(Ok(chunk)) = response.chunks.next().await {
            problem.extend_from_slice(&chunk);
        }
        Err(CliError::from_response(response.status, &problem))
    }
}
