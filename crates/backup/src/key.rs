//! The keys that seal and sign backups.

use std::fmt;
use std::sync::Arc;

use aws_lc_rs::error::{KeyRejected, Unspecified};
use aws_lc_rs::signature::{ED25519, Ed25519KeyPair, KeyPair as _, UnparsedPublicKey};
use zeroize::Zeroizing;

use crate::age::{AgeIdentity, AgeRecipient, derive_key};
use crate::hash::Sha256;

/// The cryptographic library failed. This happens only when memory or randomness is unavailable, or for an invalid
/// recipient key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the cryptographic library failed")]
pub struct CryptoError;

impl From<Unspecified> for CryptoError {
    fn from(_: Unspecified) -> Self {
        Self
    }
}

impl From<KeyRejected> for CryptoError {
    fn from(_: KeyRejected) -> Self {
        Self
    }
}

/// The keys that decrypt backups and sign their manifests.
#[derive(Clone)]
pub struct BackupKey {
    id: String,
    identity: AgeIdentity,
    signer: Arc<Ed25519KeyPair>,
}

impl BackupKey {
    /// Derives the key deterministically from a secret.
    ///
    /// # Errors
    /// [`CryptoError`].
    pub fn from_secret(secret: &[u8; 32]) -> Result<Self, CryptoError> {
        let identity = AgeIdentity::new(derive_key(secret, &[], b"woad backup: age identity")?)?;
        let seed = derive_key(secret, &[], b"woad backup: signature of manifests")?;
        let signer = Ed25519KeyPair::from_seed_unchecked(seed.as_ref())?;
        let public = [identity.recipient().to_string().as_bytes(), signer.public_key().as_ref()].concat();
        let id = Sha256::digest(&public).to_string().chars().take(16).collect();
        Ok(Self { id, identity, signer: Arc::new(signer) })
    }

    /// Returns the 16 hexadecimal digits by which objects refer to the key. The ID is not secret.
    #[must_use]
    pub fn id(&self) -> &str {
        &self.id
    }

    /// Returns the public encryption key.
    #[must_use]
    pub fn recipient(&self) -> AgeRecipient {
        self.identity.recipient()
    }

    /// Returns the secret key as `AGE-SECRET-KEY-1…`, with which the `age` tool can decrypt the parts of a backup. Keep
    /// it secret.
    #[must_use]
    pub fn export_age_identity(&self) -> Zeroizing<String> {
        self.identity.to_secret_string()
    }

    pub(crate) fn identity(&self) -> &AgeIdentity {
        &self.identity
    }

    pub(crate) fn sign(&self, message: &[u8]) -> Result<Vec<u8>, CryptoError> {
        Ok(self.signer.try_sign(message)?.as_ref().to_vec())
    }

    pub(crate) fn has_signed(&self, message: &[u8], signature: &[u8]) -> bool {
        UnparsedPublicKey::new(&ED25519, self.signer.public_key()).verify(message, signature).is_ok()
    }
}

impl fmt::Debug for BackupKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("BackupKey").field("id", &self.id).finish_non_exhaustive()
    }
}

/// The current backup key and the keys that rotations have replaced.
#[derive(Clone, Debug)]
pub struct BackupKeyRing {
    /// The key that seals and signs new objects.
    pub current: BackupKey,
    /// Replaced keys, used only to decrypt and verify the objects written with them.
    pub previous: Vec<BackupKey>,
}

impl BackupKeyRing {
    /// Returns the key with the given ID.
    #[must_use]
    pub fn find(&self, id: &str) -> Option<&BackupKey> {
        self.all().find(|key| key.id == id)
    }

    pub(crate) fn all(&self) -> impl Iterator<Item = &BackupKey> {
        std::iter::once(&self.current).chain(&self.previous)
    }
}
