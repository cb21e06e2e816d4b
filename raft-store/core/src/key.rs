//! Order-preserving key encoding.
//!
//! A tuple is encoded as the concatenation of its parts, and every part is self-delimiting. The encoding of a tuple's
//! leading parts is therefore a prefix of the encoding of the whole tuple.

use crate::abort::AbortError;

/// Terminates a string. Sorts before every escaped or ordinary byte.
const TERMINATOR: u8 = 0x01;
/// Follows a literal NUL inside a string.
const NUL_ESCAPE: u8 = 0xff;

/// Enough for a realm's ID and two UUIDs in text form, so that few keys need a second allocation.
const TYPICAL_KEY_BYTES: usize = 96;

/// Collects the parts of a key.
pub struct KeyWriter(Vec<u8>);

impl Default for KeyWriter {
    fn default() -> Self {
        Self(Vec::with_capacity(TYPICAL_KEY_BYTES))
    }
}

impl KeyWriter {
    /// Appends fixed-width bytes unchanged.
    pub fn write_fixed(&mut self, bytes: &[u8]) {
        self.0.extend_from_slice(bytes);
    }

    /// Appends variable-length bytes, escaped and terminated.
    pub fn write_variable(&mut self, bytes: &[u8]) {
        for part in bytes.split_inclusive(|byte| *byte == 0) {
            self.0.extend_from_slice(part);
            if part.ends_with(&[0]) {
                self.0.push(NUL_ESCAPE);
            }
        }
        self.0.extend_from_slice(&[0, TERMINATOR]);
    }

    /// Returns the encoded key.
    #[must_use]
    pub fn into_bytes(self) -> Vec<u8> {
        self.0
    }
}

/// Reads the parts of an encoded key.
pub struct KeyReader<'a>(&'a [u8]);

impl<'a> KeyReader<'a> {
    /// Creates a reader at the start of `bytes`.
    #[must_use]
    pub const fn new(bytes: &'a [u8]) -> Self {
        Self(bytes)
    }

    /// Reads the next `N` bytes.
    ///
    /// # Errors
    /// When fewer than `N` bytes are left.
    pub fn read_fixed<const N: usize>(&mut self) -> Result<[u8; N], AbortError> {
        let (head, rest) = self.0.split_first_chunk::<N>().ok_or_else(|| AbortError::corrupt("short key"))?;
        self.0 = rest;
        Ok(*head)
    }

    /// Reads the next escaped byte string.
    ///
    /// # Errors
    /// When the string is not terminated.
    pub fn read_variable(&mut self) -> Result<Vec<u8>, AbortError> {
        let mut out = Vec::new();
        loop {
            match self.0 {
                [0, TERMINATOR, rest @ ..] => {
                    self.0 = rest;
                    return Ok(out);
                }
                [0, NUL_ESCAPE, rest @ ..] => {
                    out.push(0);
                    self.0 = rest;
                }
                [0, ..] | [] => return Err(AbortError::corrupt("unterminated key")),
                [byte, rest @ ..] => {
                    out.push(*byte);
                    self.0 = rest;
                }
            }
        }
    }

    /// Returns whether all bytes have been read.
    #[must_use]
    pub const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }
}

/// A typed key. `write` and `read` are inverses, and the encoded bytes sort in the same order as the keys.
pub trait Key: Sized + Clone {
    /// Whether the key begins with a partition key: the ID of something, such as a realm, that owns all keys under it
    /// and is removed together with them. A tuple is partitioned if its first part is.
    const IS_PARTITIONED: bool = false;

    /// Appends this key's bytes.
    fn write(&self, to: &mut KeyWriter);
    /// Reads a key of this type.
    ///
    /// # Errors
    /// When the bytes are not a key of this type.
    fn read(from: &mut KeyReader<'_>) -> Result<Self, AbortError>;

    /// Encodes this key on its own.
    fn to_bytes(&self) -> Vec<u8> {
        let mut writer = KeyWriter::default();
        self.write(&mut writer);
        writer.into_bytes()
    }

    /// Decodes a key that takes up all of `bytes`.
    ///
    /// # Errors
    /// When the bytes are not a key of this type, or bytes are left over.
    fn from_bytes(bytes: &[u8]) -> Result<Self, AbortError> {
        let mut reader = KeyReader::new(bytes);
        let key = Self::read(&mut reader)?;
        if reader.is_empty() { Ok(key) } else { Err(AbortError::corrupt("key has trailing bytes")) }
    }
}

impl Key for String {
    fn write(&self, to: &mut KeyWriter) {
        to.write_variable(self.as_bytes());
    }
    fn read(from: &mut KeyReader<'_>) -> Result<Self, AbortError> {
        Self::from_utf8(from.read_variable()?).map_err(|_| AbortError::corrupt("key is not UTF-8"))
    }
}

impl Key for Vec<u8> {
    fn write(&self, to: &mut KeyWriter) {
        to.write_variable(self);
    }
    fn read(from: &mut KeyReader<'_>) -> Result<Self, AbortError> {
        from.read_variable()
    }
}

impl<const N: usize> Key for [u8; N] {
    fn write(&self, to: &mut KeyWriter) {
        to.write_fixed(self);
    }
    fn read(from: &mut KeyReader<'_>) -> Result<Self, AbortError> {
        from.read_fixed()
    }
}

macro_rules! integers {
    ($($int:ty),*) => {$(
        impl Key for $int {
            fn write(&self, to: &mut KeyWriter) {
                to.write_fixed(&self.to_be_bytes());
            }
            fn read(from: &mut KeyReader<'_>) -> Result<Self, AbortError> {
                Ok(Self::from_be_bytes(from.read_fixed()?))
            }
        }
    )*};
}
integers!(u8, u16, u32, u64);

macro_rules! tuples {
    ($(($($part:ident),*)),*) => {$(
        #[allow(non_snake_case, clippy::unused_unit, unused_variables, reason = "one macro for every arity")]
        impl<$($part: Key),*> Key for ($($part,)*) {
            const IS_PARTITIONED: bool = matches!([$($part::IS_PARTITIONED,)* false], [true, ..]);

            fn write(&self, to: &mut KeyWriter) {
                let ($($part,)*) = self;
                $($part.write(to);)*
            }
            fn read(from: &mut KeyReader<'_>) -> Result<Self, AbortError> {
                Ok(($($part::read(from)?,)*))
            }
        }
    )*};
}
tuples!((), (A), (A, B), (A, B, C), (A, B, C, D), (A, B, C, D, E));

/// Implements [`Key`] for newtypes that wrap a key.
#[macro_export]
macro_rules! key_newtype {
    ($($name:ty),* $(,)?) => {$(
        impl $crate::Key for $name {
            fn write(&self, to: &mut $crate::KeyWriter) {
                $crate::Key::write(&self.0, to);
            }
            fn read(from: &mut $crate::KeyReader<'_>) -> Result<Self, $crate::AbortError> {
                Ok(Self($crate::Key::read(from)?))
            }
        }
    )*};
}
