//! Rejects a file with a very long line while it is read, before it fills the memory.

use std::io::{self, Read};

/// The maximum length of a line in any text format. LDIF may have a photo on one line.
const MAX_LINE_BYTES: usize = 16 << 20;

/// A reader that fails when a line exceeds [`MAX_LINE_BYTES`].
pub(crate) struct LineLimitReader<R> {
    inner: R,
    line_number: usize,
    /// The number of bytes since the last line end.
    line_bytes: usize,
}

impl<R> LineLimitReader<R> {
    pub(crate) const fn new(inner: R) -> Self {
        Self { inner, line_number: 1, line_bytes: 0 }
    }
}

impl<R: Read> Read for LineLimitReader<R> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let length = self.inner.read(buffer)?;
        for byte in buffer.iter().take(length) {
            self.line_number += usize::from(*byte == b'\n');
            self.line_bytes = if matches!(byte, b'\n' | b'\r') { 0 } else { self.line_bytes + 1 };
            if self.line_bytes > MAX_LINE_BYTES {
                return Err(io::Error::other(format!(
                    "line {} is longer than 16 MiB; the limit in CSV is 1 MiB",
                    self.line_number
                )));
            }
        }
        Ok(length)
    }
}
