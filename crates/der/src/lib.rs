//! A zero-copy DER (X.690) reader, for attribute certificates, revocation lists with a million entries, and extensions
//! that `x509-parser` leaves unparsed.
//!
//! The `der` crate does not fit, because it rejects the padded lengths that [`DerReader::lenient`] accepts, and tags
//! that it does not know, such as `UniversalString` in a name.

/// Common tags.
#[expect(missing_docs, reason = "the names are those of X.680")]
pub mod tag {
    pub const BOOLEAN: u8 = 0x01;
    pub const INTEGER: u8 = 0x02;
    pub const BIT_STRING: u8 = 0x03;
    pub const OCTET_STRING: u8 = 0x04;
    pub const OBJECT_ID: u8 = 0x06;
    pub const UTC_TIME: u8 = 0x17;
    pub const GENERALIZED_TIME: u8 = 0x18;
    pub const SEQUENCE: u8 = 0x30;
    pub const SET: u8 = 0x31;
    /// Constructed tag `[0]`.
    pub const CONTEXT_0: u8 = 0xa0;
}

/// The input is not the expected DER structure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("malformed or unexpected DER encoding")]
pub struct DerError;

/// One encoded value, split into its tag and content.
#[derive(Clone, Copy, Debug)]
pub struct DerElement<'a> {
    /// The first byte.
    pub tag: u8,
    /// The bytes after the length.
    pub content: &'a [u8],
    /// The whole element: tag, length and content.
    pub encoded: &'a [u8],
}

/// Reads a series of consecutive DER elements.
#[derive(Clone, Copy, Debug)]
pub struct DerReader<'a> {
    rest: &'a [u8],
    is_lenient: bool,
}

#[expect(clippy::missing_errors_doc, reason = "the only error is `DerError`")]
impl<'a> DerReader<'a> {
    /// Creates a reader that requires every length to be in its shortest form.
    #[must_use]
    pub const fn new(bytes: &'a [u8]) -> Self {
        Self { rest: bytes, is_lenient: false }
    }

    /// Creates a reader that also accepts lengths written with more bytes than necessary.
    #[must_use]
    pub const fn lenient(bytes: &'a [u8]) -> Self {
        Self { rest: bytes, is_lenient: true }
    }

    /// Returns whether all input has been consumed.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.rest.is_empty()
    }

    /// Returns the unread bytes.
    #[must_use]
    pub const fn rest(&self) -> &'a [u8] {
        self.rest
    }

    /// Returns the tag of the next element, if there is one.
    #[must_use]
    pub fn next_tag(&self) -> Option<u8> {
        self.rest.first().copied()
    }

    /// Reads the next element, unless it has a multi-byte tag (above 30), which none of the formats uses.
    pub fn read_any(&mut self) -> Result<DerElement<'a>, DerError> {
        self.read_tagged(self.next_tag().filter(|tag| tag & 0x1f != 0x1f).ok_or(DerError)?)
    }

    /// Reads the next element, which must have the given tag.
    pub fn read_tagged(&mut self, tag: u8) -> Result<DerElement<'a>, DerError> {
        let (first, after) = self.rest.strip_prefix(&[tag]).and_then(<[u8]>::split_first).ok_or(DerError)?;
        let (length, after) = match *first {
            short @ 0..=0x7f => (usize::from(short), after),
            // Long form, with one to four length bytes. DER does not allow indefinite lengths.
            long @ 0x81..=0x84 => {
                let (digits, after) = after.split_at_checked(usize::from(long & 0x7f)).ok_or(DerError)?;
                let length = digits.iter().fold(0_usize, |length, digit| length << 8 | usize::from(*digit));
                if !self.is_lenient && (digits.first() == Some(&0) || length < 0x80) {
                    return Err(DerError);
                }
                (length, after)
            }
            _ => return Err(DerError),
        };
        let (content, rest) = after.split_at_checked(length).ok_or(DerError)?;
        let encoded = self.rest.get(..self.rest.len() - rest.len()).ok_or(DerError)?;
        self.rest = rest;
        Ok(DerElement { tag, content, encoded })
    }

    /// Reads the next element, which must have the given tag, and returns its content.
    pub fn read_content(&mut self, tag: u8) -> Result<&'a [u8], DerError> {
        Ok(self.read_tagged(tag)?.content)
    }

    /// Reads the next element, which must have the given tag, and returns it including its tag and length.
    pub fn read_element(&mut self, tag: u8) -> Result<&'a [u8], DerError> {
        Ok(self.read_tagged(tag)?.encoded)
    }

    /// Reads the next element if it has the given tag, and returns its content.
    pub fn read_optional(&mut self, tag: u8) -> Result<Option<&'a [u8]>, DerError> {
        if self.next_tag() == Some(tag) { self.read_content(tag).map(Some) } else { Ok(None) }
    }

    /// Reads the next element, which must have the given tag, and returns an equally strict reader for its children.
    pub fn enter(&mut self, tag: u8) -> Result<Self, DerError> {
        Ok(Self { rest: self.read_content(tag)?, is_lenient: self.is_lenient })
    }

    /// Reads the next element, which must be a SEQUENCE, and returns a reader for its children.
    pub fn read_sequence(&mut self) -> Result<Self, DerError> {
        self.enter(tag::SEQUENCE)
    }

    /// Fails unless all input has been consumed.
    pub const fn expect_end(&self) -> Result<(), DerError> {
        if self.is_empty() { Ok(()) } else { Err(DerError) }
    }
}

/// Strips redundant leading zeros from an integer, so that each number has a single representation.
#[must_use]
pub fn normalise_integer(mut content: &[u8]) -> &[u8] {
    while let [0, rest @ ..] = content {
        if rest.first().is_none_or(|next| *next >= 0x80) {
            break;
        }
        content = rest;
    }
    content
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn elements_are_read_in_order() {
        let mut reader = DerReader::lenient(b"\x30\x03\x02\x01\x05\x04\x81\x01x");
        let mut inner = reader.read_sequence().unwrap();
        assert_eq!(inner.read_content(tag::INTEGER).unwrap(), [5]);
        inner.expect_end().unwrap();
        assert!(reader.read_optional(tag::INTEGER).unwrap().is_none());
        let text = reader.read_any().unwrap();
        assert_eq!((text.content, text.encoded), (&b"x"[..], &b"\x04\x81\x01x"[..]));
        reader.expect_end().unwrap();
    }

    #[test]
    fn truncated_and_indefinite_lengths_are_rejected() {
        for bad in [
            &b""[..],
            b"\x30",
            b"\x30\x01",
            b"\x30\x80\x00\x00",
            b"\x30\x82\x01",
            b"\x30\x84\xff\xff\xff\xff",
            b"\x30\x85\0\0\0\0\0",
            b"\x3f\x81\x01\x00",
        ] {
            assert!(DerReader::lenient(bad).read_any().is_err(), "{bad:x?}");
        }
    }

    #[test]
    fn integers_are_normalized() {
        for (input, expected) in [
            (&b"\x00"[..], &b"\x00"[..]),
            (b"\x00\x00\x05", b"\x05"),
            (b"\x00\x80", b"\x00\x80"),
            (b"\x00\x00\x80", b"\x00\x80"),
            (b"\x80", b"\x80"),
        ] {
            assert_eq!(normalise_integer(input), expected);
        }
    }

    #[test]
    fn non_canonical_and_truncated_elements_are_rejected() {
        for bad in [
            &b""[..],
            b"\x04",
            b"\x04\x01",
            b"\x05\x00",
            b"\x04\x80\x00\x00",
            b"\x04\x81\x01\x07",
            b"\x04\x82\x00\x80",
            b"\x04\x85\x01\x00\x00\x00\x00",
            b"\x04\x84\xff\xff\xff\xff\x00",
        ] {
            assert_eq!(DerReader::new(bad).read_content(tag::OCTET_STRING), Err(DerError), "{bad:x?}");
        }
    }
}
