//! A zero-copy DER reader, for revocation lists with a million entries and for extensions that `x509-parser` leaves
//! unparsed.

/// The tags that this crate reads.
pub(crate) mod tag {
    pub(crate) const BOOLEAN: u8 = 0x01;
    pub(crate) const INTEGER: u8 = 0x02;
    pub(crate) const BIT_STRING: u8 = 0x03;
    pub(crate) const OCTET_STRING: u8 = 0x04;
    pub(crate) const OBJECT_ID: u8 = 0x06;
    pub(crate) const UTC_TIME: u8 = 0x17;
    pub(crate) const GENERALIZED_TIME: u8 = 0x18;
    pub(crate) const SEQUENCE: u8 = 0x30;
    /// Constructed tag `[0]`.
    pub(crate) const CONTEXT_0: u8 = 0xa0;
}

/// The input is not DER, or has a different element than the format requires.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct DerError;

/// A DER element.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DerElement<'a> {
    pub(crate) tag: u8,
    pub(crate) content: &'a [u8],
    /// The whole element: tag, length and content.
    pub(crate) encoded: &'a [u8],
}

/// A reader over the unread part of an element's content.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DerReader<'a>(&'a [u8]);

impl<'a> DerReader<'a> {
    pub(crate) fn new(bytes: &'a [u8]) -> Self {
        Self(bytes)
    }

    pub(crate) fn is_empty(self) -> bool {
        self.0.is_empty()
    }

    /// Returns the unread bytes.
    pub(crate) fn rest(self) -> &'a [u8] {
        self.0
    }

    /// Returns the tag of the next element.
    pub(crate) fn peek(self) -> Option<u8> {
        self.0.first().copied()
    }

    /// Reads the next element.
    pub(crate) fn read_any(&mut self) -> Result<DerElement<'a>, DerError> {
        let (tag, rest) = self.0.split_first().ok_or(DerError)?;
        let (first, rest) = rest.split_first().ok_or(DerError)?;
        // None of the formats read here uses multi-byte tags (above 30).
        if tag & 0x1f == 0x1f {
            return Err(DerError);
        }
        let (length, rest) = match first {
            0..=0x7f => (usize::from(*first), rest),
            0x81..=0x84 => {
                let (digits, rest) = rest.split_at_checked(usize::from(first & 0x7f)).ok_or(DerError)?;
                (digits.iter().fold(0, |length, digit| length << 8 | usize::from(*digit)), rest)
            }
            // DER has no indefinite length, and nothing needs more than four length bytes.
            _ => return Err(DerError),
        };
        let (content, rest) = rest.split_at_checked(length).ok_or(DerError)?;
        let encoded = self.0.get(..self.0.len() - rest.len()).ok_or(DerError)?;
        self.0 = rest;
        Ok(DerElement { tag: *tag, content, encoded })
    }

    /// Reads the next element, which must have the given tag.
    pub(crate) fn read_tagged(&mut self, tag: u8) -> Result<DerElement<'a>, DerError> {
        Some(self.read_any()?).filter(|element| element.tag == tag).ok_or(DerError)
    }

    /// Reads the next element if it has the given tag.
    pub(crate) fn read_optional(&mut self, tag: u8) -> Result<Option<DerElement<'a>>, DerError> {
        if self.peek() == Some(tag) { self.read_any().map(Some) } else { Ok(None) }
    }

    /// Reads the next element, which must be a SEQUENCE, and returns a reader for its content.
    pub(crate) fn read_sequence(&mut self) -> Result<Self, DerError> {
        self.read_tagged(tag::SEQUENCE).map(|element| Self(element.content))
    }

    /// Fails unless all input has been consumed.
    pub(crate) fn expect_end(self) -> Result<(), DerError> {
        if self.is_empty() { Ok(()) } else { Err(DerError) }
    }
}

/// Strips redundant leading zeros from an integer, so that each number has a single representation.
pub(crate) fn normalize_integer(mut content: &[u8]) -> &[u8] {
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
        let mut reader = DerReader::new(b"\x30\x03\x02\x01\x05\x04\x81\x01x");
        let mut inner = reader.read_sequence().unwrap();
        assert_eq!(inner.read_tagged(tag::INTEGER).unwrap().content, [5]);
        inner.expect_end().unwrap();
        assert!(reader.read_optional(tag::INTEGER).unwrap().is_none());
        let text = reader.read_optional(tag::OCTET_STRING).unwrap().unwrap();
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
            assert!(DerReader::new(bad).read_any().is_err(), "{bad:x?}");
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
            assert_eq!(normalize_integer(input), expected);
        }
    }
}
