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
pub(crate) struct BadDer;

/// A DER element.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Element<'a> {
    pub(crate) tag: u8,
    pub(crate) content: &'a [u8],
    /// The whole element: tag, length and content.
    pub(crate) whole: &'a [u8],
}

/// A reader over the unread part of an element's content.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Reader<'a>(&'a [u8]);

impl<'a> Reader<'a> {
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
    pub(crate) fn any(&mut self) -> Result<Element<'a>, BadDer> {
        let (tag, rest) = self.0.split_first().ok_or(BadDer)?;
        let (first, rest) = rest.split_first().ok_or(BadDer)?;
        // None of the formats read here uses multi-byte tags (above 30).
        if tag & 0x1f == 0x1f {
            return Err(BadDer);
        }
        let (length, rest) = match first {
            0..=0x7f => (usize::from(*first), rest),
            0x81..=0x84 => {
                let (digits, rest) = rest.split_at_checked(usize::from(first & 0x7f)).ok_or(BadDer)?;
                (digits.iter().fold(0, |length, digit| length << 8 | usize::from(*digit)), rest)
            }
            // DER has no indefinite length, and nothing needs more than four length bytes.
            _ => return Err(BadDer),
        };
        let (content, rest) = rest.split_at_checked(length).ok_or(BadDer)?;
        let whole = self.0.get(..self.0.len() - rest.len()).ok_or(BadDer)?;
        self.0 = rest;
        Ok(Element { tag: *tag, content, whole })
    }

    /// Reads the next element, which must have the given tag.
    pub(crate) fn expect(&mut self, tag: u8) -> Result<Element<'a>, BadDer> {
        Some(self.any()?).filter(|element| element.tag == tag).ok_or(BadDer)
    }

    /// Reads the next element if it has the given tag.
    pub(crate) fn optional(&mut self, tag: u8) -> Result<Option<Element<'a>>, BadDer> {
        if self.peek() == Some(tag) { self.any().map(Some) } else { Ok(None) }
    }

    /// Reads the next element, which must be a SEQUENCE, and returns a reader for its content.
    pub(crate) fn sequence(&mut self) -> Result<Self, BadDer> {
        self.expect(tag::SEQUENCE).map(|element| Self(element.content))
    }

    /// Fails unless all input has been consumed.
    pub(crate) fn end(self) -> Result<(), BadDer> {
        if self.is_empty() { Ok(()) } else { Err(BadDer) }
    }
}

/// Strips redundant leading zeros from an integer, so that each number has a single representation.
pub(crate) fn integer(mut content: &[u8]) -> &[u8] {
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
    fn elements_are_read_in_turn() {
        let mut reader = Reader::new(b"\x30\x03\x02\x01\x05\x04\x81\x01x");
        let mut inner = reader.sequence().unwrap();
        assert_eq!(inner.expect(tag::INTEGER).unwrap().content, [5]);
        inner.end().unwrap();
        assert!(reader.optional(tag::INTEGER).unwrap().is_none());
        let text = reader.optional(tag::OCTET_STRING).unwrap().unwrap();
        assert_eq!((text.content, text.whole), (&b"x"[..], &b"\x04\x81\x01x"[..]));
        reader.end().unwrap();
    }

    #[test]
    fn what_is_cut_or_endless_is_refused() {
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
            assert!(Reader::new(bad).any().is_err(), "{bad:x?}");
        }
    }

    #[test]
    fn a_number_has_one_form() {
        for (given, kept) in [
            (&b"\x00"[..], &b"\x00"[..]),
            (b"\x00\x00\x05", b"\x05"),
            (b"\x00\x80", b"\x00\x80"),
            (b"\x00\x00\x80", b"\x00\x80"),
            (b"\x80", b"\x80"),
        ] {
            assert_eq!(integer(given), kept);
        }
    }
}
