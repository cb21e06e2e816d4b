//! The content of an object: age(zstd(plain)).

use std::io::{self, BufReader, Read};

use bytes::Bytes;
use bytes::buf::{Buf as _, Reader};

use crate::age::{AgeError, Decryptor, Encryptor, Recipient};
use crate::hash::Sha256;
use crate::key::{BackupKey, KeyRing};
use crate::manifest::Part;

/// The fastest of zstd's standard levels, because backups run while users are signing in.
const LEVEL: i32 = 1;

/// A mismatch between a part and its manifest entry.
#[derive(Debug, thiserror::Error)]
pub enum PartError {
    /// The size differs from the one in the manifest.
    #[error("has {found} bytes instead of {expected}")]
    Size {
        /// The actual size in bytes.
        found: u64,
        /// The size that was written, in bytes.
        expected: u64,
    },
    /// The hash differs from the one in the manifest.
    #[error("was modified: its hash does not match the manifest")]
    Changed,
    /// The part cannot be decrypted.
    #[error(transparent)]
    Age(#[from] AgeError),
    /// The part cannot be decompressed.
    #[error("cannot be decompressed: {0}")]
    Unpack(io::Error),
}

impl From<io::Error> for PartError {
    fn from(error: io::Error) -> Self {
        match error.get_ref().and_then(|inner| inner.downcast_ref::<AgeError>()) {
            Some(age) => Self::Age(*age),
            None => Self::Unpack(error),
        }
    }
}

/// Compresses and encrypts the data written to it, in memory.
pub(crate) struct Sealer(zstd::Encoder<'static, Encryptor<Vec<u8>>>);

impl Sealer {
    pub(crate) fn new(recipients: &[Recipient]) -> io::Result<Self> {
        Ok(Self(zstd::Encoder::new(Encryptor::new(Vec::new(), recipients)?, LEVEL)?))
    }

    /// Returns the number of sealed bytes produced so far. A few hundred kilobytes may still be buffered.
    pub(crate) fn sealed(&self) -> usize {
        self.0.get_ref().get_ref().len()
    }

    pub(crate) fn write(&mut self, plain: &[u8]) -> io::Result<()> {
        io::Write::write_all(&mut self.0, plain)
    }

    pub(crate) fn finish(self) -> io::Result<Bytes> {
        self.0.finish()?.finish().map(Bytes::from)
    }
}

/// Reads the plaintext of a part. It fails unless the plaintext has exactly the size given in the manifest.
pub struct PartReader {
    from: zstd::Decoder<'static, BufReader<Decryptor<Reader<Bytes>>>>,
    left: u64,
}

/// Opens a part that was read from a target. `part` must come from a verified manifest.
///
/// # Errors
/// When the size or hash does not match the manifest, or none of the keys can decrypt the part.
pub fn open_part(keys: &KeyRing, part: &Part, sealed: Bytes) -> Result<PartReader, PartError> {
    check(&sealed, part.sealed_bytes, part.sha256)?;
    PartReader::new(keys, sealed, part.plain_bytes)
}

/// Checks the size and hash of sealed bytes.
pub(crate) fn check(sealed: &[u8], bytes: u64, sha256: Sha256) -> Result<(), PartError> {
    let found = sealed.len() as u64;
    if found != bytes {
        return Err(PartError::Size { found, expected: bytes });
    }
    if Sha256::of(sealed) == sha256 { Ok(()) } else { Err(PartError::Changed) }
}

impl PartReader {
    pub(crate) fn new(keys: &KeyRing, sealed: Bytes, plain_bytes: u64) -> Result<Self, PartError> {
        let identities: Vec<_> = keys.all().map(BackupKey::identity).collect();
        let plain = Decryptor::new(sealed.reader(), &identities)?;
        Ok(Self { from: zstd::Decoder::new(plain)?, left: plain_bytes })
    }
}

impl Read for PartReader {
    fn read(&mut self, into: &mut [u8]) -> io::Result<usize> {
        if into.is_empty() {
            return Ok(0);
        }
        let wrong = |what| Err(io::Error::new(io::ErrorKind::InvalidData, what));
        if self.left == 0 {
            return if self.from.read(&mut [0])? == 0 { Ok(0) } else { wrong("it is larger than the manifest specifies") };
        }
        let count = self.from.by_ref().take(self.left).read(into)?;
        self.left -= count as u64;
        if count == 0 { wrong("it is smaller than the manifest specifies") } else { Ok(count) }
    }
}
