//! The subset of the age v1 format (<https://c2sp.org/age>) that backups need: X25519 recipients and the encrypted
//! stream. For why it is implemented here, see `docs/internals/adr/0041-backups-use-the-age-format.md`.

mod decryptor;
mod encryptor;
mod header;
mod identity;
mod recipient;

use std::io;

use aws_lc_rs::aead::{CHACHA20_POLY1305, LessSafeKey, Nonce, UnboundKey};
use aws_lc_rs::hkdf::{HKDF_SHA256, Salt};
use zeroize::Zeroizing;

use crate::key::CryptoError;

pub(crate) use decryptor::Decryptor;
pub(crate) use encryptor::Encryptor;
pub(crate) use identity::AgeIdentity;
pub use recipient::{AgeRecipient, AgeRecipientError};

/// The plaintext size of a chunk. Only the last chunk may be smaller.
const CHUNK_BYTES: usize = 64 * 1024;
/// The size of the authentication tag that encryption adds to a chunk.
const TAG_BYTES: usize = 16;

type FileKey = Zeroizing<[u8; 16]>;

/// Whether a chunk is the last one of its file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum ChunkPosition {
    NotLast,
    Last,
}

/// An error while decrypting an age file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum AgeError {
    /// The data does not start with an age header.
    #[error("is not an age file")]
    NotAge,
    /// The first line specifies a different version.
    #[error("is in a newer age format than v1")]
    UnsupportedVersion,
    /// The header is malformed, or its MAC does not match.
    #[error("its age header was modified")]
    InvalidHeader,
    /// None of the keys can decrypt the file.
    #[error("is encrypted for other keys")]
    NoMatchingKey,
    /// A chunk was modified, removed or reordered.
    #[error("was modified, or parts of it are missing or out of order")]
    InvalidChunk,
    /// The file is truncated.
    #[error("is truncated")]
    Truncated,
    /// Data follows the last chunk.
    #[error("has trailing data")]
    TrailingData,
    /// See [`CryptoError`].
    #[error(transparent)]
    Crypto(#[from] CryptoError),
}

impl From<AgeError> for io::Error {
    fn from(error: AgeError) -> Self {
        Self::new(io::ErrorKind::InvalidData, error)
    }
}

/// Derives a 32-byte key with HKDF-SHA-256.
pub(crate) fn derive_key(secret: &[u8], salt: &[u8], info: &[u8]) -> Result<Zeroizing<[u8; 32]>, CryptoError> {
    let mut key = Zeroizing::new([0; 32]);
    Salt::new(HKDF_SHA256, salt).extract(secret).expand(&[info], HKDF_SHA256)?.fill(key.as_mut())?;
    Ok(key)
}

fn new_cipher(key: &[u8; 32]) -> Result<LessSafeKey, CryptoError> {
    Ok(LessSafeKey::new(UnboundKey::new(&CHACHA20_POLY1305, key)?))
}

fn payload_cipher(file_key: &FileKey, nonce: &[u8; 16]) -> Result<LessSafeKey, CryptoError> {
    new_cipher(&*derive_key(file_key.as_ref(), nonce, b"payload")?)
}

/// Returns the nonce for wrapping a file key. It is all zeros, because each wrap key is used only once.
fn key_wrap_nonce() -> Nonce {
    Nonce::assume_unique_for_key([0; 12])
}

/// Builds the nonce of a chunk: an 11-byte counter followed by the last-chunk flag.
fn chunk_nonce(counter: u64, position: ChunkPosition) -> Nonce {
    let mut nonce = [0; 12];
    for (to, from) in nonce.iter_mut().skip(3).zip(counter.to_be_bytes()) {
        *to = from;
    }
    nonce[11] = u8::from(position == ChunkPosition::Last);
    Nonce::assume_unique_for_key(nonce)
}

#[cfg(test)]
mod format_test;
#[cfg(test)]
mod interoperability_test;
