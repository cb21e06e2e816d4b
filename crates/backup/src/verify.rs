//! Reads a whole backup to confirm that it can be restored.

use std::io::Read as _;

use aws_lc_rs::digest::{Context, SHA256};
use bytes::Bytes;

use crate::catalogue::Backup;
use crate::hash::Sha256;
use crate::key::KeyRing;
use crate::manifest::{Part, Verified};
use crate::part::{PartError, open_part};
use crate::signed::SignedError;
use crate::target::{Target, TargetError, TargetErrorKind};

/// The number of plaintext bytes that are hashed at a time.
const PIECE: usize = 64 * 1024;

/// The reason a backup cannot be restored.
#[derive(Debug, thiserror::Error)]
pub enum VerifyError {
    /// The manifest cannot be verified.
    #[error("{backup}/manifest {error}")]
    Manifest {
        /// The backup's name.
        backup: String,
        /// The underlying error.
        error: SignedError,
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
    Digest {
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
                matches!(kind, TargetErrorKind::Missing | TargetErrorKind::TooLarge { .. })
            }
            Self::Manifest { .. } | Self::Part { .. } | Self::Digest { .. } => true,
        }
    }
}

/// Reads, decrypts and hashes every part. `progress` is called with the sealed bytes processed so far and their total.
///
/// # Errors
/// When the manifest or a part is invalid or unreadable. The error identifies the first such part.
pub async fn verify(
    target: &Target,
    backup: &Backup,
    keys: &KeyRing,
    mut progress: impl FnMut(u64, u64),
) -> Result<Verified, VerifyError> {
    let name = || backup.manifest.name.clone();
    let manifest = backup.manifest.verify(keys).map_err(|error| VerifyError::Manifest { backup: name(), error })?;
    let total = manifest.sealed_bytes();
    let mut state = Context::new(&SHA256);
    let mut done = 0;
    progress(done, total);
    for part in &manifest.parts {
        let sealed = target.part(backup, part).await?;
        let (keys, of) = (keys.clone(), part.clone());
        let hashed = tokio::task::spawn_blocking(move || hash(state, &keys, &of, sealed)).await;
        let hashed = hashed.unwrap_or_else(|error| Err(PartError::Unpack(std::io::Error::other(error))));
        let failed = |error| VerifyError::Part { backup: name(), part: part.name.clone(), error };
        state = hashed.map_err(failed)?;
        done += part.sealed_bytes;
        progress(done, total);
    }
    if Sha256::finish(state) == manifest.sha256 { Ok(manifest) } else { Err(VerifyError::Digest { backup: name() }) }
}

fn hash(mut state: Context, keys: &KeyRing, part: &Part, sealed: Bytes) -> Result<Context, PartError> {
    let mut plain = open_part(keys, part, sealed)?;
    let mut piece = vec![0; PIECE];
    loop {
        match plain.read(&mut piece)? {
            0 => return Ok(state),
            count => state.update(piece.get(..count).unwrap_or_default()),
        }
    }
}
