//! Sealed fields: the record holds the ciphertext, and its physical key is the associated data
//! (docs/internals/store.md, rule 22).

use zeroize::Zeroizing;

/// The ciphertext of a field, as stored.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SealedValue(pub Vec<u8>);

/// An error from sealing or opening a field.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SealError {
    /// This node does not hold the cluster key.
    #[error("this node is sealed")]
    NodeSealed,
    /// The ciphertext belongs to another record, or was modified.
    #[error("sealed field cannot be decrypted")]
    InvalidCiphertext,
}

/// Seals and opens fields with the replicated keyring. Each call to `seal` generates a fresh nonce.
pub trait Sealer: Send + Sync {
    /// Seals `plain` for the record at `record`.
    ///
    /// # Errors
    /// [`SealError::NodeSealed`].
    fn seal(&self, record: &[u8], plaintext: &[u8]) -> Result<SealedValue, SealError>;

    /// Decrypts a value that was sealed for the record at `record`.
    ///
    /// # Errors
    /// See [`SealError`].
    fn open(&self, record: &[u8], sealed: &SealedValue) -> Result<Zeroizing<Vec<u8>>, SealError>;
}
