//! Converts the bytes of a file to UTF-8.

use std::char::decode_utf16;
use std::io::{self, Read};

use zeroize::Zeroizing;

/// The number of bytes needed to detect the encoding: the longest byte order mark.
const HEAD: u64 = 4;
/// The number of UTF-16 bytes that are decoded at a time.
const CHUNK: u64 = 8 * 1024;

/// A reader that yields text of any length as UTF-8 without a byte order mark.
///
/// UTF-16 is detected by its byte order mark, or by a zero in one of the first two bytes, since no text starts with a
/// NUL character. Anything else passes through unchanged. Validating it as UTF-8 is left to the caller, which can
/// report the position of an error.
///
/// # Errors
/// `InvalidData` for UTF-32 or damaged UTF-16.
pub struct Utf8<R> {
    from: R,
    encoding: Option<Encoding>,
    /// The decoded UTF-8. It may be secret.
    made: Zeroizing<Vec<u8>>,
    /// The number of decoded bytes already returned.
    read: usize,
    /// UTF-16 bytes that have not been decoded yet.
    rest: Zeroizing<Vec<u8>>,
}

#[derive(Clone, Copy)]
enum Encoding {
    Utf8,
    Utf16(fn([u8; 2]) -> u16),
}

impl<R: Read> Utf8<R> {
    /// Creates the reader without reading anything yet.
    pub fn new(from: R) -> Self {
        Self { from, encoding: None, made: Zeroizing::default(), read: 0, rest: Zeroizing::default() }
    }

    fn begin(&mut self) -> io::Result<Encoding> {
        let mut head = Zeroizing::new(Vec::new());
        self.from.by_ref().take(HEAD).read_to_end(&mut head)?;
        let (encoding, rest) = match head.as_slice() {
            [0xff, 0xfe, 0, 0] | [0, 0, ..] | [_, 0, 0, 0] => return Err(bad("is UTF-32; save it as UTF-8")),
            [0xef, 0xbb, 0xbf, rest @ ..] => (Encoding::Utf8, rest),
            [0xff, 0xfe, rest @ ..] => (Encoding::Utf16(u16::from_le_bytes), rest),
            [0xfe, 0xff, rest @ ..] => (Encoding::Utf16(u16::from_be_bytes), rest),
            all @ [0, _, ..] => (Encoding::Utf16(u16::from_be_bytes), all),
            all @ [_, 0, ..] => (Encoding::Utf16(u16::from_le_bytes), all),
            all => (Encoding::Utf8, all),
        };
        match encoding {
            Encoding::Utf8 => self.made.extend_from_slice(rest),
            Encoding::Utf16(_) => self.rest.extend_from_slice(rest),
        }
        Ok(encoding)
    }

    /// Decodes more UTF-16 into UTF-8. Returns `false` at the end of the input.
    fn decode(&mut self, unit: fn([u8; 2]) -> u16) -> io::Result<bool> {
        let ended = self.from.by_ref().take(CHUNK).read_to_end(&mut self.rest)? == 0;
        let units = self.rest.as_chunks().0.iter().map(|pair| unit(*pair));
        let mut units = Zeroizing::new(units.collect::<Vec<u16>>());
        // The second half of the surrogate pair is in the next chunk.
        if !ended && units.last().is_some_and(|unit| (0xd800..0xdc00).contains(unit)) {
            units.pop();
        }
        for character in decode_utf16(units.iter().copied()) {
            let character = character.map_err(|_| bad("is damaged UTF-16; save it as UTF-8"))?;
            self.made.extend_from_slice(character.encode_utf8(&mut [0; 4]).as_bytes());
        }
        self.rest.drain(..units.len() * 2);
        if ended && !self.rest.is_empty() {
            return Err(bad("is damaged UTF-16; save it as UTF-8"));
        }
        Ok(!ended || !self.made.is_empty())
    }
}

fn bad(why: &'static str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, why)
}

impl<R: Read> Read for Utf8<R> {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        let encoding = match self.encoding {
            Some(encoding) => encoding,
            None => self.begin()?,
        };
        self.encoding = Some(encoding);
        loop {
            let mut waiting = self.made.get(self.read..).unwrap_or_default();
            if !waiting.is_empty() {
                let count = waiting.read(into)?;
                self.read += count;
                return Ok(count);
            }
            self.made.clear();
            self.read = 0;
            match encoding {
                Encoding::Utf8 => return self.from.read(into),
                Encoding::Utf16(unit) => {
                    if !self.decode(unit)? {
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
    struct Slowly<'a>(&'a [u8]);

    impl Read for Slowly<'_> {
        fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
            let most = into.len().min(1);
            self.0.read(&mut into[..most])
        }
    }

    fn read(bytes: &[u8]) -> io::Result<Vec<u8>> {
        let (mut at_once, mut slowly) = (Vec::new(), Vec::new());
        let read = Utf8::new(bytes).read_to_end(&mut at_once);
        assert_eq!(read.is_ok(), Utf8::new(Slowly(bytes)).read_to_end(&mut slowly).is_ok());
        read.map(|_| assert_eq!(at_once, slowly))?;
        Ok(at_once)
    }

    fn utf16(text: &str, bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(bytes).collect()
    }

    #[test]
    fn a_text_is_the_same_however_it_was_saved() {
        // Longer than one chunk, with surrogate pairs that span a chunk boundary.
        let long = format!("x{}", "\u{1fae0}".repeat(5000));
        for text in ["", "a", "ab", "abc\r\n", "{\"name\": \"Zo\u{eb} \u{1fae0}\"}\n", long.as_str()] {
            let marked = format!("\u{feff}{text}");
            let ways = [
                text.as_bytes().to_vec(),
                marked.clone().into_bytes(),
                utf16(&marked, u16::to_le_bytes),
                utf16(&marked, u16::to_be_bytes),
                utf16(text, u16::to_le_bytes),
                utf16(text, u16::to_be_bytes),
            ];
            for way in ways {
                assert!(read(&way).unwrap() == text.as_bytes(), "{text:.20} {:x?}", way.iter().take(4));
            }
        }
    }

    #[test]
    fn what_is_in_no_known_encoding_passes_as_it_is() {
        for bytes in [&b"Zo\xeb"[..], b"\xef\xbb", b"\x89PNG\r\n", b"ab\0"] {
            assert_eq!(read(bytes).unwrap(), bytes);
        }
    }

    #[test]
    fn damaged_text_is_refused_and_not_shortened() {
        let mut odd = utf16("\u{feff}abc", u16::to_le_bytes);
        odd.pop();
        let half = [&utf16("\u{feff}abc", u16::to_le_bytes)[..], &[0x00, 0xd8]].concat();
        let utf32: Vec<u8> = "\u{feff}abc".chars().flat_map(|c| u32::from(c).to_le_bytes()).collect();
        for bad in [odd, half, utf32.clone(), utf32[4..].to_vec()] {
            assert_eq!(read(&bad).unwrap_err().kind(), io::ErrorKind::InvalidData, "{bad:x?}");
        }
    }
}
