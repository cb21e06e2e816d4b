//! Reads text files in the encodings that users save them in. Editors and shells on Windows may add a byte order mark
//! or write UTF-16. This crate returns UTF-8 without the mark, so that neither ends up in a password, a name or a key.

pub mod address_list;
mod utf8_reader;

use std::fmt;
use std::io::{self, Read};

use zeroize::Zeroizing;

pub use utf8_reader::Utf8Reader;

/// The byte order mark that some editors write at the start of UTF-8. It is not part of the text.
pub const BYTE_ORDER_MARK: &[u8] = b"\xef\xbb\xbf";

/// Reads a whole text through [`Utf8Reader`]. The text may be secret, and is never truncated.
///
/// # Errors
/// When reading fails or the text is larger than `limit` bytes, and in the cases listed for [`Utf8Reader`].
pub fn read(reader: impl Read, limit: u64) -> io::Result<Zeroizing<Vec<u8>>> {
    let mut bytes = Zeroizing::new(Vec::new());
    Utf8Reader::new(reader).take(limit.saturating_add(1)).read_to_end(&mut bytes)?;
    if bytes.len() as u64 > limit {
        return Err(io::Error::new(io::ErrorKind::FileTooLarge, format!("is larger than {}", ByteSize(limit))));
    }
    Ok(bytes)
}

/// Interprets the bytes as UTF-8.
///
/// # Errors
/// [`NotUtf8Error`], with the number of the offending line.
pub fn decode_utf8(bytes: &[u8]) -> Result<&str, NotUtf8Error> {
    std::str::from_utf8(bytes).map_err(|error| {
        let before = bytes.get(..error.valid_up_to()).unwrap_or_default();
        NotUtf8Error { line: before.split(|byte| *byte == b'\n').count() }
    })
}

/// The text is not UTF-8. Most often it is in a legacy Windows encoding, which the file does not identify.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NotUtf8Error {
    /// The first line with invalid bytes, starting at 1.
    pub line: usize,
}

impl fmt::Display for NotUtf8Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "is not UTF-8 (line {}); save it as UTF-8", self.line)
    }
}

impl std::error::Error for NotUtf8Error {}

/// Displays a byte count in a readable unit.
struct ByteSize(u64);

impl fmt::Display for ByteSize {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.0 {
            bytes if bytes >= 1 << 20 && bytes.is_multiple_of(1 << 20) => write!(f, "{} MiB", bytes >> 20),
            bytes if bytes >= 1 << 10 && bytes.is_multiple_of(1 << 10) => write!(f, "{} KiB", bytes >> 10),
            bytes => write!(f, "{bytes} bytes"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn text_is_read_completely_or_not_at_all() {
        assert_eq!(read(&b"12345"[..], 5).unwrap().as_slice(), b"12345");
        // The byte order mark is not part of the text and does not count towards the limit.
        assert_eq!(read(&b"\xef\xbb\xbf12345"[..], 5).unwrap().as_slice(), b"12345");
        for (limit, message) in
            [(5, "is larger than 5 bytes"), (1024, "is larger than 1 KiB"), (1 << 20, "is larger than 1 MiB")]
        {
            assert_eq!(read(io::repeat(b'x'), limit).unwrap_err().to_string(), message);
        }
    }

    #[test]
    fn invalid_utf8_is_reported_with_its_line() {
        assert_eq!(decode_utf8("Zo\u{eb}".as_bytes()), Ok("Zo\u{eb}"));
        let error = decode_utf8(b"Ann\nZo\xeb\n").unwrap_err();
        assert_eq!(error, NotUtf8Error { line: 2 });
        assert_eq!(error.to_string(), "is not UTF-8 (line 2); save it as UTF-8");
    }
}
