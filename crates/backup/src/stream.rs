//! Streams a backup's objects from a node to `woadctl`: for each object a line of JSON, then its bytes.

use bytes::{Buf as _, Bytes, BytesMut};
use futures::{Stream, StreamExt as _};
use serde::{Deserialize, Serialize};

use crate::packer::Object;

/// Maximum size of an object: a full part that compresses badly, plus its overhead.
const MAX_OBJECT: u64 = crate::MAX_PLAIN + 1024 * 1024;
/// Maximum size of a header line.
const MAX_LINE: usize = 64 * 1024;

/// The JSON line that starts a frame.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Line {
    /// The start of the stream, with the approximate number of records expected.
    Begin(u64),
    /// An object follows. Holds its name, its size in bytes, and the number of records read so far.
    Object(String, u64, u64),
    /// Everything was sent.
    End,
    /// The node cannot continue.
    Failed(String),
}

/// A frame of a backup stream.
#[derive(Debug, PartialEq, Eq)]
pub enum Frame {
    /// The start of the stream, with the approximate number of records to be read.
    Begin(u64),
    /// An object, with the number of records read so far.
    Object(Object, u64),
}

/// An error while reading a backup stream.
#[derive(Debug, thiserror::Error)]
pub enum StreamError {
    /// The stream ended early.
    #[error("the node's response was truncated")]
    Cut,
    /// The data is not a backup stream.
    #[error("the node's response is not a backup stream")]
    Malformed,
    /// The node reported a failure with this message.
    #[error("{0}")]
    Failed(String),
    /// The connection failed.
    #[error("the connection to the node failed: {0}")]
    Connection(String),
}

fn line(line: &Line) -> Bytes {
    // A header contains only strings and numbers, so serialization cannot fail.
    let mut text = serde_json::to_vec(line).unwrap_or_default();
    text.push(b'\n');
    text.into()
}

impl Frame {
    /// Encodes the frame as its header line and its body.
    #[must_use]
    pub fn to_bytes(self) -> [Bytes; 2] {
        match self {
            Self::Begin(expected) => [line(&Line::Begin(expected)), Bytes::new()],
            Self::Object(object, read) => {
                [line(&Line::Object(object.name, object.bytes.len() as u64, read)), object.bytes]
            }
        }
    }

    /// Encodes the end of a stream. An `Err` carries the reason the backup failed.
    #[must_use]
    pub fn end(outcome: Result<(), String>) -> Bytes {
        line(&outcome.map_or_else(Line::Failed, |()| Line::End))
    }
}

/// Reads frames from the chunks of a response body.
pub struct Frames<S> {
    from: S,
    held: BytesMut,
}

impl<S, E> Frames<S>
where
    S: Stream<Item = Result<Bytes, E>> + Unpin,
    E: std::fmt::Display,
{
    /// Creates a reader without reading anything yet.
    pub fn new(from: S) -> Self {
        Self { from, held: BytesMut::new() }
    }

    async fn more(&mut self) -> Result<(), StreamError> {
        match self.from.next().await {
            Some(Ok(piece)) => {
                self.held.extend_from_slice(&piece);
                Ok(())
            }
            Some(Err(error)) => Err(StreamError::Connection(error.to_string())),
            None => Err(StreamError::Cut),
        }
    }

    /// Returns the next frame, or `None` at the end of a complete stream.
    ///
    /// # Errors
    /// See [`StreamError`].
    pub async fn next(&mut self) -> Result<Option<Frame>, StreamError> {
        let end = loop {
            if let Some(end) = self.held.iter().position(|byte| *byte == b'\n') {
                break end;
            }
            if self.held.len() > MAX_LINE {
                return Err(StreamError::Malformed);
            }
            self.more().await?;
        };
        let line = self.held.split_to(end);
        self.held.advance(1);
        match serde_json::from_slice(&line).map_err(|_| StreamError::Malformed)? {
            Line::Begin(expected) => Ok(Some(Frame::Begin(expected))),
            Line::End => Ok(None),
            Line::Failed(why) => Err(StreamError::Failed(why)),
            Line::Object(_, size, _) if size > MAX_OBJECT => Err(StreamError::Malformed),
            Line::Object(name, size, read) => {
                let size = usize::try_from(size).map_err(|_| StreamError::Malformed)?;
                self.held.reserve(size.saturating_sub(self.held.len()));
                while self.held.len() < size {
                    self.more().await?;
                }
                Ok(Some(Frame::Object(Object { name, bytes: self.held.split_to(size).freeze() }, read)))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use futures::stream;

    use super::*;

    fn sent(outcome: Result<(), String>) -> Vec<u8> {
        let object = |name: &str, bytes: &[u8]| Object { name: name.to_owned(), bytes: bytes.to_vec().into() };
        let frames =
            [Frame::Begin(9), Frame::Object(object("a/1", b"one\ntwo"), 5), Frame::Object(object("b", b""), 9)];
        let mut all: Vec<u8> = frames.into_iter().flat_map(Frame::to_bytes).flatten().collect();
        all.extend(Frame::end(outcome));
        all
    }

    async fn read(bytes: &[u8], piece: usize) -> (usize, Result<(), StreamError>) {
        let pieces: Vec<_> = bytes.chunks(piece).map(|piece| Ok::<_, String>(Bytes::copy_from_slice(piece))).collect();
        let mut frames = Frames::new(stream::iter(pieces));
        let mut count = 0;
        loop {
            match frames.next().await {
                Ok(Some(_)) => count += 1,
                Ok(None) => return (count, Ok(())),
                Err(error) => return (count, Err(error)),
            }
        }
    }

    #[tokio::test]
    async fn frames_arrive_in_whatever_pieces_and_a_cut_is_noticed() {
        let all = sent(Ok(()));
        for piece in [1, 3, 1000] {
            assert!(matches!(read(&all, piece).await, (3, Ok(()))));
        }
        for end in 0..all.len() {
            assert!(matches!(read(&all[..end], 7).await, (_, Err(StreamError::Cut))), "{end}");
        }
        let (3, Err(StreamError::Failed(why))) = read(&sent(Err("disk".to_owned())), 4).await else { panic!() };
        assert_eq!(why, "disk");
        assert!(matches!(read(b"<html>\n", 4).await, (0, Err(StreamError::Malformed))));
    }
}
