//! Reads a whole backup to confirm that it can be restored.

use std::io::Read as _;

use aws_lc_rs::digest::{Context, SHA256};
use bytes::Bytes;

use crate::catalogue::Backup;
use crate::hash::Sha256;
use crate::key::BackupKeyRing;
use crate::manifest::{BackupPart, VerifiedManifest};
use crate::part::{PartError, open_part};
use crate::signed_document::SignedDocumentError;
use crate::target::{BackupTarget, TargetError, TargetErrorKind};

/// The number of plaintext bytes that are hashed at a time.
const HASH_CHUNK_BYTES: usize = 64 * 1024;

/// The reason a backup cannot be restored.
#[derive(Debug, thiserror::Error)]
pub enum VerifyError {
    /// The manifest cannot be verified.
    #[error("{backup}/manifest {error}")]
    Manifest {
        /// The backup's name.
        backup: String,
        /// The underlying error.
        error: SignedDocumentError,
    },
    /// A part is missing or cannot be read.
    #[error(transparent)]
    Target(#[from] TargetError),
    /// A part is damaged.
    #[error("{backup}/{part} {error}")]
    Part {
        /// The backup's name.
        backup: String,
        /// The part's name.
        part: String,
        /// The underlying error.
        error: PartError,
    },
    /// Every part matches the manifest, but the hash of their combined plaintext does not.
    #[error("{backup}: the combined digest of its parts does not match the manifest")]
    DigestMismatch {
        /// The backup's name.
        backup: String,
    },
}

impl VerifyError {
    /// Returns whether the backup itself is damaged. Otherwise it may be intact but could not be read.
    #[must_use]
    pub const fn is_damage(&self) -> bool {
        match self {
            Self::Target(TargetError { kind, .. }) => {
                matches!(kind, TargetErrorKind::ObjectNotFound | TargetErrorKind::TooLarge { .. })
            }
            Self::Manifest { .. } | Self::Part { .. } | Self::DigestMismatch { .. } => true,
        }
    }
}

/// Reads, decrypts and hashes every part. `progress` is called with the sealed bytes processed so far and their total.
///
/// # Errors
/// When the manifest or a part is invalid or unreadable. The error identifies the first such part.
pub async fn verify(
    target: &BackupTarget,
    backup: &Backup,
    keys: &BackupKeyRing,
    mut progress: impl FnMut(u64, u64),
) -> Result<VerifiedManifest, VerifyError> {
    let backup_name = || backup.manifest.name.clone();
    let manifest =
        backup.manifest.verify(keys).map_err(|error| VerifyError::Manifest { backup: backup_name(), error })?;
    let total = manifest.sealed_bytes();
    let mut hasher = Context::new(&SHA256);
    let mut bytes_done = 0;
    progress(bytes_done, total);
    for part in &manifest.parts {
        let sealed = target.read_part(backup, part).await?;
        let keys = keys.clone();
        let owned_part = part.clone();
        let hashed = tokio::task::spawn_blocking(move || hash_part(hasher, &keys, &owned_part, sealed)).await;
        let hashed = hashed.unwrap_or_else(|error| Err(PartError::Decompress(std::io::Error::other(error))));
        let to_error = |error| VerifyError::Part { backup: backup_name(), part: part.name.clone(), error };
        hasher = hashed.map_err(to_error)?;
        bytes_done += part.sealed_bytes;
        progress(bytes_done, total);
    }
    if Sha256::finish(hasher) == manifest.sha256 {
        Ok(manifest)
    } else {
        Err(VerifyError::DigestMismatch { backup: backup_name() })
    }
}

fn hash_part(
    mut hasher: Context,
    keys: &BackupKeyRing,
    part: &BackupPart,
    sealed: Bytes,
) -> Result<Context, PartError> {
    let mut part_reader = open_part(keys, part, sealed)?;
    let mut chunk = vec![0; HASH_CHUNK_BYTES];
    loop {
        match part_reader.read(&mut chunk)? {
            0 => return Ok(hasher),
            count => hasher.update(chunk.get(..count).unwrap_or_default()),
        }
    }
}
