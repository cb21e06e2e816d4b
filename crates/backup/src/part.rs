//! The content of an object: age(zstd(plain)).

use std::io::{self, BufReader, Read};

use bytes::Bytes;
use bytes::buf::{Buf as _, Reader};

use crate::age::{AgeError, AgeRecipient, Decryptor, Encryptor};
use crate::hash::Sha256;
use crate::key::{BackupKey, BackupKeyRing};
use crate::manifest::BackupPart;

/// The fastest of zstd's standard levels, because backups run while users are signing in.
const ZSTD_LEVEL: i32 = 1;

/// A mismatch between a part and its manifest entry.
#[derive(Debug, thiserror::Error)]
pub enum PartError {
    /// The size differs from the one in the manifest.
    #[error("has {actual} bytes instead of {expected}")]
    SizeMismatch {
        /// The actual size in bytes.
        actual: u64,
        /// The size that was written, in bytes.
        expected: u64,
    },
    /// The hash differs from the one in the manifest.
    #[error("was modified: its hash does not match the manifest")]
    HashMismatch,
    /// The part cannot be decrypted.
    #[error(transparent)]
    Age(#[from] AgeError),
    /// The part cannot be decompressed.
    #[error("cannot be decompressed: {0}")]
    Decompress(io::Error),
}

impl From<io::Error> for PartError {
    fn from(error: io::Error) -> Self {
        match error.get_ref().and_then(|inner| inner.downcast_ref::<AgeError>()) {
            Some(age) => Self::Age(*age),
            None => Self::Decompress(error),
        }
    }
}

/// Compresses and encrypts the data written to it, in memory.
pub(crate) struct PartSealer(zstd::Encoder<'static, Encryptor<Vec<u8>>>);

impl PartSealer {
    pub(crate) fn new(recipients: &[AgeRecipient]) -> io::Result<Self> {
        Ok(Self(zstd::Encoder::new(Encryptor::new(Vec::new(), recipients)?, ZSTD_LEVEL)?))
    }

    /// Returns the number of sealed bytes produced so far. A few hundred kilobytes may still be buffered.
    pub(crate) fn sealed_len(&self) -> usize {
        self.0.get_ref().get_ref().len()
    }

    pub(crate) fn write(&mut self, plaintext: &[u8]) -> io::Result<()> {
        io::Write::write_all(&mut self.0, plaintext)
    }

    pub(crate) fn finish(self) -> io::Result<Bytes> {
        self.0.finish()?.finish().map(Bytes::from)
    }
}

/// Reads the plaintext of a part. It fails unless the plaintext has exactly the size given in the manifest.
pub struct PartReader {
    decoder: zstd::Decoder<'static, BufReader<Decryptor<Reader<Bytes>>>>,
    remaining: u64,
}

/// Opens a part that was read from a target. `part` must come from a verified manifest.
///
/// # Errors
/// When the size or hash does not match the manifest, or none of the keys can decrypt the part.
pub fn open_part(keys: &BackupKeyRing, part: &BackupPart, sealed: Bytes) -> Result<PartReader, PartError> {
    verify_size_and_hash(&sealed, part.sealed_bytes, part.sha256)?;
    PartReader::new(keys, sealed, part.plain_bytes)
}

/// Checks the size and hash of sealed bytes.
pub(crate) fn verify_size_and_hash(sealed: &[u8], bytes: u64, sha256: Sha256) -> Result<(), PartError> {
    let actual = sealed.len() as u64;
    if actual != bytes {
        return Err(PartError::SizeMismatch { actual, expected: bytes });
    }
    if Sha256::digest(sealed) == sha256 { Ok(()) } else { Err(PartError::HashMismatch) }
}

impl PartReader {
    pub(crate) fn new(keys: &BackupKeyRing, sealed: Bytes, plain_bytes: u64) -> Result<Self, PartError> {
        let identities: Vec<_> = keys.all().map(BackupKey::identity).collect();
        let decryptor = Decryptor::new(sealed.reader(), &identities)?;
        Ok(Self { decoder: zstd::Decoder::new(decryptor)?, remaining: plain_bytes })
    }
}

impl Read for PartReader {
    fn read(&mut self, buf: &mut [u8]) -> io::Result<usize> {
        if buf.is_empty() {
            return Ok(0);
        }
        let invalid_data = |message| Err(io::Error::new(io::ErrorKind::InvalidData, message));
        if self.remaining == 0 {
            return if self.decoder.read(&mut [0])? == 0 {
                Ok(0)
            } else {
                invalid_data("it is larger than the manifest specifies")
            };
        }
        let count = self.decoder.by_ref().take(self.remaining).read(buf)?;
        self.remaining -= count as u64;
        if count == 0 { invalid_data("it is smaller than the manifest specifies") } else { Ok(count) }
    }
}
