//! Packs plaintext into the objects of a backup.

use std::{fmt, io, mem};

use aws_lc_rs::digest::{Context, SHA256};
use bytes::Bytes;

use crate::MAX_PLAIN;
use crate::age::Recipient;
use crate::hash::Sha256;
use crate::key::{BackupKey, CryptoError, KeyRing};
use crate::manifest::{About, Manifest, Part};
use crate::name::{BackupName, is_word};
use crate::part::Sealer;
use crate::signed::{self, FORMAT, Kind};

/// The sealed size at which a part is closed: small enough to hold in memory and to upload to an object store in one
/// request.
const FULL: usize = 16 * 1024 * 1024;
/// Maximum number of additional recipients. Each costs one public-key operation and 90 bytes per part.
const MAX_RECIPIENTS: usize = 32;

/// An error while packing a backup or a segment.
#[derive(Debug, thiserror::Error)]
pub enum PackError {
    /// The cluster ID is not a valid directory name.
    #[error("{0:?} is not a valid backup directory name: use lower-case letters, digits and hyphens")]
    Cluster(String),
    /// The section name cannot be used in a file name.
    #[error("{0:?} is not a valid section name: use at most 50 lower-case letters, digits and hyphens")]
    Section(String),
    /// The time is outside the range that backup names can represent.
    #[error("backup time {0} ms after the Unix epoch is out of range")]
    Time(u64),
    /// A single write is larger than a part can hold.
    #[error("a write of {0} bytes exceeds the maximum part size of {MAX_PLAIN} bytes")]
    Piece(u64),
    /// Too many recipients.
    #[error("{0} additional recipients were given; the maximum is {MAX_RECIPIENTS}")]
    Recipients(usize),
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
pub struct Object {
    /// The object's name, relative to the cluster's directory.
    pub name: String,
    /// The object's content.
    pub bytes: Bytes,
}

/// Produces a backup's objects one at a time. It holds one part in memory and does no I/O.
pub struct Packer {
    key: BackupKey,
    recipients: Vec<Recipient>,
    manifest: Manifest,
    state: Context,
    open: Option<OpenPart>,
}

struct OpenPart {
    section: String,
    plain: u64,
    to: Sealer,
}

impl Packer {
    /// Starts a backup that is encrypted for the current key of `keys` and for `recipients`. `random` distinguishes two
    /// backups created in the same second.
    ///
    /// # Errors
    /// When the cluster ID or time in `about` cannot be used in a name, or there are too many recipients.
    pub fn new(
        keys: &KeyRing,
        recipients: &[Recipient],
        about: About,
        made_ms: u64,
        random: [u8; 8],
    ) -> Result<Self, PackError> {
        if !is_word(&about.cluster) {
            return Err(PackError::Cluster(about.cluster));
        }
        let name = BackupName { time_ms: about.time_ms, index: about.index }.text(random);
        let name = name.ok_or(PackError::Time(about.time_ms))?;
        let key = keys.sealing.clone();
        let recipients = all_recipients(&key, recipients)?;
        let manifest = Manifest {
            format: FORMAT,
            name,
            about,
            made_ms,
            key: key.id().to_owned(),
            recipients: recipients.iter().skip(1).map(Recipient::to_string).collect(),
            sha256: Sha256::of(&[]),
            plain_bytes: 0,
            parts: Vec::new(),
            signature: None,
        };
        Ok(Self { key, recipients, manifest, state: Context::new(&SHA256), open: None })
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
    /// When `plain` is larger than [`MAX_PLAIN`], or `section` is not valid in an object name.
    pub fn write(&mut self, section: &str, plain: &[u8]) -> Result<Option<Object>, PackError> {
        let size = plain.len() as u64;
        if size > MAX_PLAIN {
            return Err(PackError::Piece(size));
        }
        let fits = |open: &OpenPart| {
            open.section == section && open.to.sealed() < FULL && open.plain.saturating_add(size) <= MAX_PLAIN
        };
        let finished = if self.open.as_ref().is_some_and(fits) { None } else { self.close()? };
        let open = match &mut self.open {
            Some(open) => open,
            none => {
                // The name must still be valid with the part number appended.
                if !is_word(section) || section.len() > 50 {
                    return Err(PackError::Section(section.to_owned()));
                }
                none.insert(OpenPart { section: section.to_owned(), plain: 0, to: Sealer::new(&self.recipients)? })
            }
        };
        open.to.write(plain)?;
        open.plain += size;
        self.state.update(plain);
        Ok(finished)
    }

    /// Finishes the backup and returns the last part and the manifest, in that order.
    ///
    /// # Errors
    /// When nothing was written.
    pub fn finish(mut self) -> Result<Vec<Object>, PackError> {
        let last = self.close()?.ok_or(PackError::Empty)?;
        self.manifest.sha256 = Sha256::finish(self.state);
        let text = signed::write(Kind::Manifest, &self.manifest, &self.key)?;
        let manifest = Object { name: format!("{}/manifest", self.manifest.folder()), bytes: text.into() };
        Ok(vec![last, manifest])
    }

    fn close(&mut self) -> Result<Option<Object>, PackError> {
        let Some(OpenPart { section, plain, to }) = mem::take(&mut self.open) else { return Ok(None) };
        let bytes = to.finish()?;
        let number = self.manifest.parts.iter().filter(|part| part.section == section).count() + 1;
        let part = Part {
            name: format!("{section}-{number:04}"),
            section,
            sealed_bytes: bytes.len() as u64,
            plain_bytes: plain,
            sha256: Sha256::of(&bytes),
        };
        let name = format!("{}/{}", self.manifest.folder(), part.name);
        self.manifest.plain_bytes += plain;
        self.manifest.parts.push(part);
        Ok(Some(Object { name, bytes }))
    }
}

/// Returns the key's own recipient followed by the additional ones, without duplicates.
pub(crate) fn all_recipients(key: &BackupKey, further: &[Recipient]) -> Result<Vec<Recipient>, PackError> {
    let mut all = vec![key.recipient()];
    for recipient in further {
        if !all.contains(recipient) {
            all.push(*recipient);
        }
    }
    if all.len() > MAX_RECIPIENTS + 1 { Err(PackError::Recipients(all.len() - 1)) } else { Ok(all) }
}

impl fmt::Debug for Object {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Object").field("name", &self.name).field("bytes", &self.bytes.len()).finish()
    }
}
