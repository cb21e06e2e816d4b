//! Streaming responses.

use std::time::Duration;

use bytes::Bytes;
use futures::stream::{BoxStream, StreamExt as _};

use super::{Admin, Call, Way, unix};
use crate::failure::Failure;

/// The maximum time between two chunks. The node sends as fast as the client reads.
pub(super) const SILENCE: Duration = Duration::from_secs(300);

/// A response body as a stream of chunks.
pub(crate) type Pieces = BoxStream<'static, Result<Bytes, String>>;

/// A response whose body has not been read yet.
pub(super) struct Begun {
    pub(super) status: u16,
    pub(super) pieces: Pieces,
}

impl Admin {
    /// Sends a request whose response is a byte stream instead of JSON.
    pub(crate) async fn stream(&self, call: Call) -> Result<Pieces, Failure> {
        let begun = match &self.way {
            Way::Unix(path) => unix::stream(path, &call).await,
            Way::Remote(remote) => remote.stream(&call).await,
        };
        let mut begun = begun.map_err(|none| Failure::Unreachable { place: none.place, why: none.why })?;
        if begun.status == 200 {
            return Ok(begun.pieces);
        }
        let mut problem = Vec::new();
        while let Some(Ok(piece)) = begun.pieces.next().await {
            problem.extend_from_slice(&piece);
        }
        Err(Failure::of_answer(begun.status, &problem))
    }
}
