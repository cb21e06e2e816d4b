//! Converts the bytes of a file to UTF-8.

use std::char::decode_utf16;
use std::io::{self, Read};

use zeroize::Zeroizing;

/// The number of bytes needed to detect the encoding: the longest byte order mark.
const DETECTION_BYTES: u64 = 4;
/// The number of UTF-16 bytes that are decoded at a time.
const CHUNK_BYTES: u64 = 8 * 1024;

/// A reader that yields text of any length as UTF-8 without a byte order mark.
///
/// UTF-16 is detected by its byte order mark, or by a zero in one of the first two bytes, since no text starts with a
/// NUL character. Anything else passes through unchanged. Validating it as UTF-8 is left to the caller, which can
/// report the position of an error.
///
/// # Errors
/// `InvalidData` for UTF-32 or damaged UTF-16.
pub struct Utf8Reader<R> {
    inner: R,
    encoding: Option<Encoding>,
    /// The decoded UTF-8. It may be secret.
    decoded: Zeroizing<Vec<u8>>,
    /// The number of decoded bytes already returned.
    consumed: usize,
    /// UTF-16 bytes that have not been decoded yet.
    pending: Zeroizing<Vec<u8>>,
}

#[derive(Clone, Copy)]
enum Encoding {
    Utf8,
    Utf16(fn([u8; 2]) -> u16),
}

impl<R: Read> Utf8Reader<R> {
    /// Creates the reader without reading anything yet.
    pub fn new(inner: R) -> Self {
        Self { inner, encoding: None, decoded: Zeroizing::default(), consumed: 0, pending: Zeroizing::default() }
    }

    fn detect_encoding(&mut self) -> io::Result<Encoding> {
        let mut head = Zeroizing::new(Vec::new());
        self.inner.by_ref().take(DETECTION_BYTES).read_to_end(&mut head)?;
        let (encoding, rest) = match head.as_slice() {
            [0xff, 0xfe, 0, 0] | [0, 0, ..] | [_, 0, 0, 0] => return Err(invalid_data("is UTF-32; save it as UTF-8")),
            [0xef, 0xbb, 0xbf, rest @ ..] => (Encoding::Utf8, rest),
            [0xff, 0xfe, rest @ ..] => (Encoding::Utf16(u16::from_le_bytes), rest),
            [0xfe, 0xff, rest @ ..] => (Encoding::Utf16(u16::from_be_bytes), rest),
            all @ [0, _, ..] => (Encoding::Utf16(u16::from_be_bytes), all),
            all @ [_, 0, ..] => (Encoding::Utf16(u16::from_le_bytes), all),
            all => (Encoding::Utf8, all),
        };
        match encoding {
            Encoding::Utf8 => self.decoded.extend_from_slice(rest),
            Encoding::Utf16(_) => self.pending.extend_from_slice(rest),
        }
        Ok(encoding)
    }

    /// Decodes more UTF-16 into UTF-8. Returns `false` at the end of the input.
    fn decode_utf16_chunk(&mut self, unit: fn([u8; 2]) -> u16) -> io::Result<bool> {
        let is_eof = self.inner.by_ref().take(CHUNK_BYTES).read_to_end(&mut self.pending)? == 0;
        let units = self.pending.as_chunks().0.iter().map(|pair| unit(*pair));
        let mut units = Zeroizing::new(units.collect::<Vec<u16>>());
        // The second half of the surrogate pair is in the next chunk.
        if !is_eof && units.last().is_some_and(|unit| (0xd800..0xdc00).contains(unit)) {
            units.pop();
        }
        for character in decode_utf16(units.iter().copied()) {
            let character = character.map_err(|_| invalid_data("is damaged UTF-16; save it as UTF-8"))?;
            self.decoded.extend_from_slice(character.encode_utf8(&mut [0; 4]).as_bytes());
        }
        self.pending.drain(..units.len() * 2);
        if is_eof && !self.pending.is_empty() {
            return Err(invalid_data("is damaged UTF-16; save it as UTF-8"));
        }
        Ok(!is_eof || !self.decoded.is_empty())
    }
}

fn invalid_data(reason: &'static str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, reason)
}

impl<R: Read> Read for Utf8Reader<R> {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        let encoding = match self.encoding {
            Some(encoding) => encoding,
            None => self.detect_encoding()?,
        };
        self.encoding = Some(encoding);
        loop {
            let mut available = self.decoded.get(self.consumed..).unwrap_or_default();
            if !available.is_empty() {
                let count = available.read(buf)?;
                self.consumed += count;
                return Ok(count);
            }
            self.decoded.clear();
            self.consumed = 0;
            match encoding {
                Encoding::Utf8 => return self.inner.read(buf),
                Encoding::Utf16(unit) => {
                    if !self.decode_utf16_chunk(unit)? {
                        return Ok(0);
                    }
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns one byte at a time, like a slow pipe.
    struct ByteAtATimeReader<'a>(&'a [u8]);

    impl Read for ByteAtATimeReader<'_> {
        fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
            let len = buf.len().min(1);
            self.0.read(&mut buf[..len])
        }
    }

    fn read_all(bytes: &[u8]) -> io::Result<Vec<u8>> {
        let mut in_one_read = Vec::new();
        let mut slowly = Vec::new();
        let read = Utf8Reader::new(bytes).read_to_end(&mut in_one_read);
        assert_eq!(read.is_ok(), Utf8Reader::new(ByteAtATimeReader(bytes)).read_to_end(&mut slowly).is_ok());
        read.map(|_| assert_eq!(in_one_read, slowly))?;
        Ok(in_one_read)
    }

    fn utf16(text: &str, bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(bytes).collect()
    }

    #[test]
    fn text_is_the_same_in_every_encoding() {
        // Longer than one chunk, with surrogate pairs that span a chunk boundary.
        let long = format!("x{}", "\u{1fae0}".repeat(5000));
        for text in ["", "a", "ab", "abc\r\n", "{\"name\": \"Zo\u{eb} \u{1fae0}\"}\n", long.as_str()] {
            let marked = format!("\u{feff}{text}");
            let encoded_texts = [
                text.as_bytes().to_vec(),
                marked.clone().into_bytes(),
                utf16(&marked, u16::to_le_bytes),
                utf16(&marked, u16::to_be_bytes),
                utf16(text, u16::to_le_bytes),
                utf16(text, u16::to_be_bytes),
            ];
            for way in encoded_texts {
                assert!(read_all(&way).unwrap() == text.as_bytes(), "{text:.20} {:x?}", way.iter().take(4));
            }
        }
    }

    #[test]
    fn unknown_encodings_pass_through_unchanged() {
        for bytes in [&b"Zo\xeb"[..], b"\xef\xbb", b"\x89PNG\r\n", b"ab\0"] {
            assert_eq!(read_all(bytes).unwrap(), bytes);
        }
    }

    #[test]
    fn damaged_text_is_rejected_instead_of_truncated() {
        let mut odd_length_text = utf16("\u{feff}abc", u16::to_le_bytes);
        odd_length_text.pop();
        let unpaired_surrogate = [&utf16("\u{feff}abc", u16::to_le_bytes)[..], &[0x00, 0xd8]].concat();
        let utf32: Vec<u8> = "\u{feff}abc".chars().flat_map(|c| u32::from(c).to_le_bytes()).collect();
        for bad in [odd_length_text, unpaired_surrogate, utf32.clone(), utf32[4..].to_vec()] {
            assert_eq!(read_all(&bad).unwrap_err().kind(), io::ErrorKind::InvalidData, "{bad:x?}");
        }
    }
}
