//! Reads the fuzz input as a sequence of choices, for targets whose inputs have a structure that random bytes would
//! never have.

/// A sequence of choices read from the fuzz input. Once the input is exhausted, every choice is zero.
pub(crate) struct InputScript<'a>(&'a [u8]);

impl<'a> InputScript<'a> {
    pub(crate) const fn new(data: &'a [u8]) -> Self {
        Self(data)
    }

    pub(crate) const fn is_exhausted(&self) -> bool {
        self.0.is_empty()
    }

    pub(crate) fn next_byte(&mut self) -> u8 {
        let Some((first, rest)) = self.0.split_first() else { return 0 };
        self.0 = rest;
        *first
    }

    pub(crate) fn next_below(&mut self, end: u8) -> u8 {
        self.next_byte() % end
    }

    /// Reads a length byte, and then up to `max_length` bytes.
    pub(crate) fn next_bytes(&mut self, max_length: u8) -> &'a [u8] {
        let length = usize::from(self.next_byte()) % (usize::from(max_length) + 1);
        let length = length.min(self.0.len());
        let (bytes, rest) = self.0.split_at(length);
        self.0 = rest;
        bytes
    }
}
