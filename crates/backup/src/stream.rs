//! Streams a backup's objects from a node to `woadctl`: for each object a line of JSON, then its bytes.

use bytes::{Buf as _, Bytes, BytesMut};
use futures::{Stream, StreamExt as _};
use serde::{Deserialize, Serialize};

use crate::packer::BackupObject;

/// Maximum size of an object: a full part that compresses badly, plus its overhead.
const MAX_OBJECT_BYTES: u64 = crate::MAX_PLAINTEXT_BYTES + 1024 * 1024;
/// Maximum size of a header line.
const MAX_LINE_BYTES: usize = 64 * 1024;

/// The JSON line that starts a frame.
#[derive(Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum FrameHeader {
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
pub enum BackupFrame {
    /// The start of the stream, with the approximate number of records to be read.
    Begin(u64),
    /// An object, with the number of records read so far.
    Object(BackupObject, u64),
}

/// An error while reading a backup stream.
#[derive(Debug, thiserror::Error)]
pub enum StreamError {
    /// The stream ended early.
    #[error("the node's response was truncated")]
    Truncated,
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

fn encode_header(line: &FrameHeader) -> Bytes {
    // A header contains only strings and numbers, so serialization cannot fail.
    let mut text = serde_json::to_vec(line).unwrap_or_default();
    text.push(b'\n');
    text.into()
}

impl BackupFrame {
    /// Encodes the frame as its header line and its body.
    #[must_use]
    pub fn to_bytes(self) -> [Bytes; 2] {
        match self {
            Self::Begin(expected) => [encode_header(&FrameHeader::Begin(expected)), Bytes::new()],
            Self::Object(object, records_read) => [
                encode_header(&FrameHeader::Object(object.name, object.bytes.len() as u64, records_read)),
                object.bytes,
            ],
        }
    }

    /// Encodes the end of a stream. An `Err` carries the reason the backup failed.
    #[must_use]
    pub fn encode_end(outcome: Result<(), String>) -> Bytes {
        encode_header(&outcome.map_or_else(FrameHeader::Failed, |()| FrameHeader::End))
    }
}

/// Reads frames from the chunks of a response body.
pub struct FrameReader<S> {
    stream: S,
    buffer: BytesMut,
}

impl<S, E> FrameReader<S>
where
    S: Stream<Item = Result<Bytes, E>> + Unpin,
    E: std::fmt::Display,
{
    /// Creates a reader without reading anything yet.
    pub fn new(stream: S) -> Self {
        Self { stream, buffer: BytesMut::new() }
    }

    async fn fill_buffer(&mut self) -> Result<(), StreamError> {
        match self.stream.next().await {
            Some(Ok(chunk)) => {
                self.buffer.extend_from_slice(&chunk);
                Ok(())
            }
            Some(Err(error)) => Err(StreamError::Connection(error.to_string())),
            None => Err(StreamError::Truncated),
        }
    }

    /// Returns the next frame, or `None` at the end of a complete stream.
    ///
    /// # Errors
    /// See [`StreamError`].
    pub async fn next(&mut self) -> Result<Option<BackupFrame>, StreamError> {
        let end = loop {
            if let Some(end) = self.buffer.iter().position(|byte| *byte == b'\n') {
                break end;
            }
            if self.buffer.len() > MAX_LINE_BYTES {
                return Err(StreamError::Malformed);
            }
            self.fill_buffer().await?;
        };
        let line = self.buffer.split_to(end);
        self.buffer.advance(1);
        match serde_json::from_slice(&line).map_err(|_| StreamError::Malformed)? {
            FrameHeader::Begin(expected) => Ok(Some(BackupFrame::Begin(expected))),
            FrameHeader::End => Ok(None),
            FrameHeader::Failed(reason) => Err(StreamError::Failed(reason)),
            FrameHeader::Object(_, size, _) if size > MAX_OBJECT_BYTES => Err(StreamError::Malformed),
            FrameHeader::Object(name, size, records_read) => {
                let size = usize::try_from(size).map_err(|_| StreamError::Malformed)?;
                self.buffer.reserve(size.saturating_sub(self.buffer.len()));
                while self.buffer.len() < size {
                    self.fill_buffer().await?;
                }
                Ok(Some(BackupFrame::Object(
                    BackupObject { name, bytes: self.buffer.split_to(size).freeze() },
                    records_read,
                )))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use futures::stream;

    use super::*;

    fn encode_stream(outcome: Result<(), String>) -> Vec<u8> {
        let object = |name: &str, bytes: &[u8]| BackupObject { name: name.to_owned(), bytes: bytes.to_vec().into() };
        let frames = [
            BackupFrame::Begin(9),
            BackupFrame::Object(object("a/1", b"one\ntwo"), 5),
            BackupFrame::Object(object("b", b""), 9),
        ];
        let mut encoded: Vec<u8> = frames.into_iter().flat_map(BackupFrame::to_bytes).flatten().collect();
        encoded.extend(BackupFrame::encode_end(outcome));
        encoded
    }

    async fn read_frames(bytes: &[u8], chunk: usize) -> (usize, Result<(), StreamError>) {
        let chunks: Vec<_> = bytes.chunks(chunk).map(|chunk| Ok::<_, String>(Bytes::copy_from_slice(chunk))).collect();
        let mut frames = FrameReader::new(stream::iter(chunks));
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
    async fn frames_are_read_from_any_chunking_and_truncation_is_detected() {
        let encoded = encode_stream(Ok(()));
        for chunk in [1, 3, 1000] {
            assert!(matches!(read_frames(&encoded, chunk).await, (3, Ok(()))));
        }
        for end in 0..encoded.len() {
            assert!(matches!(read_frames(&encoded[..end], 7).await, (_, Err(StreamError::Truncated))), "{end}");
        }
        let (3, Err(StreamError::Failed(reason))) = read_frames(&encode_stream(Err("disk".to_owned())), 4).await else {
            panic!()
        };
        assert_eq!(reason, "disk");
        assert!(matches!(read_frames(b"<html>\n", 4).await, (0, Err(StreamError::Malformed))));
    }
}
