//! Packs plaintext into the objects of a backup.

use std::{fmt, io, mem};

use aws_lc_rs::digest::{Context, SHA256};
use bytes::Bytes;

use crate::MAX_PLAINTEXT_BYTES;
use crate::age::AgeRecipient;
use crate::hash::Sha256;
use crate::key::{BackupKey, BackupKeyRing, CryptoError};
use crate::manifest::{BackupManifest, BackupMetadata, BackupPart};
use crate::name::{BackupName, is_valid_component};
use crate::part::PartSealer;
use crate::signed_document::{self, DocumentKind, FORMAT_VERSION};

/// The sealed size at which a part is closed: small enough to hold in memory and to upload to an object store in one
/// request.
const TARGET_PART_BYTES: usize = 16 * 1024 * 1024;
/// Maximum number of additional recipients. Each costs one public-key operation and 90 bytes per part.
const MAX_RECIPIENTS: usize = 32;

/// An error while packing a backup or a segment.
#[derive(Debug, thiserror::Error)]
pub enum PackError {
    /// The cluster ID is not a valid directory name.
    #[error("{0:?} is not a valid backup directory name: use lower-case letters, digits and hyphens")]
    InvalidClusterId(String),
    /// The section name cannot be used in a file name.
    #[error("{0:?} is not a valid section name: use at most 50 lower-case letters, digits and hyphens")]
    InvalidSectionName(String),
    /// The time is outside the range that backup names can represent.
    #[error("backup time {0} ms after the Unix epoch is out of range")]
    TimeOutOfRange(u64),
    /// A single write is larger than a part can hold.
    #[error("a write of {0} bytes exceeds the maximum part size of {MAX_PLAINTEXT_BYTES} bytes")]
    InputTooLarge(u64),
    /// The number of additional recipients exceeds the maximum.
    #[error("{0} additional recipients were given; the maximum is {MAX_RECIPIENTS}")]
    TooManyRecipients(usize),
    /// Nothing was written.
    #[error("there is nothing to back up")]
    Empty,
    /// See [`CryptoError`].
    #[error(transparent)]
    Crypto(#[from] CryptoError),
    /// Compression or encryption failed.
    #[error("sealing failed: {0}")]
    Seal(#[from] io::Error),
}

/// An object to be written to a target.
#[derive(Clone, PartialEq, Eq)]
pub struct BackupObject {
    /// The object's name, relative to the cluster's directory.
    pub name: String,
    /// The object's content.
    pub bytes: Bytes,
}

/// Produces a backup's objects one at a time. It holds one part in memory and does no I/O.
pub struct BackupPacker {
    key: BackupKey,
    recipients: Vec<AgeRecipient>,
    manifest: BackupManifest,
    plaintext_hash: Context,
    open_part: Option<OpenPart>,
}

struct OpenPart {
    section: String,
    plain_bytes: u64,
    sealer: PartSealer,
}

impl BackupPacker {
    /// Starts a backup that is encrypted for the current key of `keys` and for `recipients`. `random` distinguishes two
    /// backups created in the same second.
    ///
    /// # Errors
    /// When the cluster ID or time in `metadata` cannot be used in a name, or there are too many recipients.
    pub fn new(
        keys: &BackupKeyRing,
        recipients: &[AgeRecipient],
        metadata: BackupMetadata,
        made_ms: u64,
        random: [u8; 8],
    ) -> Result<Self, PackError> {
        if !is_valid_component(&metadata.cluster) {
            return Err(PackError::InvalidClusterId(metadata.cluster));
        }
        let name = BackupName { time_ms: metadata.time_ms, index: metadata.index }.format(random);
        let name = name.ok_or(PackError::TimeOutOfRange(metadata.time_ms))?;
        let key = keys.current.clone();
        let recipients = collect_recipients(&key, recipients)?;
        let manifest = BackupManifest {
            format: FORMAT_VERSION,
            name,
            metadata,
            made_ms,
            key: key.id().to_owned(),
            recipients: recipients.iter().skip(1).map(AgeRecipient::to_string).collect(),
            sha256: Sha256::digest(&[]),
            plain_bytes: 0,
            parts: Vec::new(),
            signature: None,
        };
        Ok(Self { key, recipients, manifest, plaintext_hash: Context::new(&SHA256), open_part: None })
    }

    /// Returns the backup's name.
    #[must_use]
    pub fn name(&self) -> &str {
        &self.manifest.name
    }

    /// Appends bytes to a section. If they start a new part, returns the previous part. The bytes of one call are never
    /// split across two parts.
    ///
    /// # Errors
    /// When `plaintext` is larger than [`MAX_PLAINTEXT_BYTES`], or `section` is not valid in an object name.
    pub fn write(&mut self, section: &str, plaintext: &[u8]) -> Result<Option<BackupObject>, PackError> {
        let size = plaintext.len() as u64;
        if size > MAX_PLAINTEXT_BYTES {
            return Err(PackError::InputTooLarge(size));
        }
        let has_room = |open: &OpenPart| {
            open.section == section
                && open.sealer.sealed_len() < TARGET_PART_BYTES
                && open.plain_bytes.saturating_add(size) <= MAX_PLAINTEXT_BYTES
        };
        let finished = if self.open_part.as_ref().is_some_and(has_room) { None } else { self.close_part()? };
        let open = match &mut self.open_part {
            Some(open) => open,
            none => {
                // The name must still be valid with the part number appended.
                if !is_valid_component(section) || section.len() > 50 {
                    return Err(PackError::InvalidSectionName(section.to_owned()));
                }
                none.insert(OpenPart {
                    section: section.to_owned(),
                    plain_bytes: 0,
                    sealer: PartSealer::new(&self.recipients)?,
                })
            }
        };
        open.sealer.write(plaintext)?;
        open.plain_bytes += size;
        self.plaintext_hash.update(plaintext);
        Ok(finished)
    }

    /// Finishes the backup and returns the last part and the manifest, in that order.
    ///
    /// # Errors
    /// When nothing was written.
    pub fn finish(mut self) -> Result<Vec<BackupObject>, PackError> {
        let last = self.close_part()?.ok_or(PackError::Empty)?;
        self.manifest.sha256 = Sha256::finish(self.plaintext_hash);
        let text = signed_document::write(DocumentKind::Manifest, &self.manifest, &self.key)?;
        let manifest = BackupObject { name: format!("{}/manifest", self.manifest.dir_name()), bytes: text.into() };
        Ok(vec![last, manifest])
    }

    fn close_part(&mut self) -> Result<Option<BackupObject>, PackError> {
        let Some(OpenPart { section, plain_bytes: plaintext_size, sealer }) = mem::take(&mut self.open_part) else {
            return Ok(None);
        };
        let bytes = sealer.finish()?;
        let number = self.manifest.parts.iter().filter(|part| part.section == section).count() + 1;
        let part = BackupPart {
            name: format!("{section}-{number:04}"),
            section,
            sealed_bytes: bytes.len() as u64,
            plain_bytes: plaintext_size,
            sha256: Sha256::digest(&bytes),
        };
        let name = format!("{}/{}", self.manifest.dir_name(), part.name);
        self.manifest.plain_bytes += plaintext_size;
        self.manifest.parts.push(part);
        Ok(Some(BackupObject { name, bytes }))
    }
}

/// Returns the key's own recipient followed by the additional ones, without duplicates.
pub(crate) fn collect_recipients(key: &BackupKey, additional: &[AgeRecipient]) -> Result<Vec<AgeRecipient>, PackError> {
    let mut recipients = vec![key.recipient()];
    for recipient in additional {
        if !recipients.contains(recipient) {
            recipients.push(*recipient);
        }
    }
    if recipients.len() > MAX_RECIPIENTS + 1 {
        Err(PackError::TooManyRecipients(recipients.len() - 1))
    } else {
        Ok(recipients)
    }
}

impl fmt::Debug for BackupObject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("BackupObject").field("name", &self.name).field("bytes", &self.bytes.len()).finish()
    }
}
