//! A strict DER (X.690) reader: lengths must be in canonical form, and trailing data is rejected.

/// The input is not the expected DER structure.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("malformed or unexpected DER encoding")]
pub struct DerError;

/// Reads a series of consecutive DER elements.
#[derive(Clone, Copy, Debug)]
pub(crate) struct DerReader<'a>(&'a [u8]);

impl<'a> DerReader<'a> {
    pub(crate) const fn new(bytes: &'a [u8]) -> Self {
        Self(bytes)
    }

    /// Returns the tag of the next element, if there is one.
    pub(crate) fn next_tag(&self) -> Option<u8> {
        self.0.first().copied()
    }

    /// Reads the next element, which must have the given tag, and returns its content.
    pub(crate) fn read_content(&mut self, tag: u8) -> Result<&'a [u8], DerError> {
        self.split_element(tag).map(|(_, content)| content)
    }

    /// Reads the next element, which must have the given tag, and returns it including its tag and length.
    pub(crate) fn read_element(&mut self, tag: u8) -> Result<&'a [u8], DerError> {
        self.split_element(tag).map(|(whole, _)| whole)
    }

    /// Reads the next element, which must be constructed and have the given tag, and returns a reader for its children.
    pub(crate) fn enter(&mut self, tag: u8) -> Result<Self, DerError> {
        self.read_content(tag).map(Self)
    }

    /// Reads the next element if it has the given tag, and returns its content.
    pub(crate) fn read_optional(&mut self, tag: u8) -> Result<Option<&'a [u8]>, DerError> {
        if self.next_tag() == Some(tag) { self.read_content(tag).map(Some) } else { Ok(None) }
    }

    /// Fails unless all input has been consumed.
    pub(crate) const fn expect_end(&self) -> Result<(), DerError> {
        if self.0.is_empty() { Ok(()) } else { Err(DerError) }
    }

    fn split_element(&mut self, tag: u8) -> Result<(&'a [u8], &'a [u8]), DerError> {
        let [actual_tag, first, after @ ..] = self.0 else { return Err(DerError) };
        if *actual_tag != tag {
            return Err(DerError);
        }
        let (length, content) = match *first {
            short @ 0..=0x7f => (usize::from(short), after),
            // Long form, with one to four length bytes. DER does not allow indefinite lengths.
            long @ 0x81..=0x84 => {
                let (length, content) = after.split_at_checked(usize::from(long & 0x7f)).ok_or(DerError)?;
                let number = length.iter().fold(0_usize, |number, byte| number << 8 | usize::from(*byte));
                if length.first() == Some(&0) || number < 0x80 {
                    return Err(DerError);
                }
                (number, content)
            }
            _ => return Err(DerError),
        };
        let (content, rest) = content.split_at_checked(length).ok_or(DerError)?;
        let whole = self.0.get(..self.0.len() - rest.len()).ok_or(DerError)?;
        self.0 = rest;
        Ok((whole, content))
    }
}

#[cfg(test)]
mod tests {
    use super::super::{OCTET_STRING, writer::octet_string};
    use super::*;

    #[test]
    fn written_elements_are_read_back() {
        for length in [0, 1, 127, 128, 255, 256, 70_000] {
            let written = [octet_string(&vec![7; length]), vec![5, 0]].concat();
            let mut reader = DerReader::new(&written);
            assert_eq!(reader.read_content(OCTET_STRING).unwrap().len(), length);
            assert_eq!((reader.expect_end(), reader.read_element(5)), (Err(DerError), Ok(&[5, 0][..])));
            assert_eq!(reader.expect_end(), Ok(()));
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
            assert_eq!(DerReader::new(bad).read_content(OCTET_STRING), Err(DerError), "{bad:x?}");
        }
    }
}
