//! Log segments, which hold the changes made between two backups.

use std::io::Read as _;

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::MAX_PLAINTEXT_BYTES;
use crate::age::AgeRecipient;
use crate::catalogue::LogSegment;
use crate::hash::Sha256;
use crate::key::BackupKeyRing;
use crate::name::{SegmentName, is_valid_component};
use crate::packer::{BackupObject, PackError, collect_recipients};
use crate::part::{PartError, PartReader, PartSealer, verify_size_and_hash};
use crate::signed_document::{self, DocumentKind, FORMAT_VERSION, SignedDocumentError};

/// Identifies the entries in a segment and the node that shipped it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SegmentMetadata {
    /// The cluster ID.
    pub cluster: String,
    /// The cluster's incarnation number.
    pub incarnation: u64,
    /// The node that shipped the segment.
    pub node: u64,
    /// The version of that node.
    pub version: String,
    /// The cluster level.
    pub level: u32,
    /// The index of the first entry.
    pub first_index: u64,
    /// The index of the last entry.
    pub last_index: u64,
    /// The term of the last entry.
    pub term: u64,
    /// The cluster time of the first entry, in milliseconds since the Unix epoch.
    pub first_ms: u64,
    /// Cluster time of the last entry.
    pub last_ms: u64,
}

/// The signed first line of a segment.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct SegmentHeader {
    /// The format version.
    pub format: u32,
    /// The entries that the segment contains.
    #[serde(flatten)]
    pub metadata: SegmentMetadata,
    /// The ID of the key that sealed and signed the segment.
    pub key: String,
    /// The recipients that can decrypt the segment in addition to that key.
    pub recipients: Vec<String>,
    /// The hash of the plaintext.
    pub sha256: Sha256,
    /// The size of the plaintext.
    pub plain_bytes: u64,
    /// Hash of the sealed body.
    pub sealed_sha256: Sha256,
    /// The size of the sealed body.
    pub sealed_bytes: u64,
}

/// An error while opening a segment.
#[derive(Debug, thiserror::Error)]
pub enum SegmentError {
    /// The header cannot be verified.
    #[error(transparent)]
    Header(#[from] SignedDocumentError),
    /// The segment is stored under the name of a different segment.
    #[error("contains entries {first_index} to {last_index} of cluster {cluster}, which does not match its name")]
    NameMismatch {
        /// The cluster that the segment belongs to.
        cluster: String,
        /// The index of the segment's first entry.
        first_index: u64,
        /// The index of the segment's last entry.
        last_index: u64,
    },
    /// The body does not match the header.
    #[error(transparent)]
    Body(#[from] PartError),
}

/// Packs a segment into an object. `random` distinguishes two segments that are shipped at the same time.
///
/// # Errors
/// When `plaintext` is larger than [`MAX_PLAINTEXT_BYTES`], and in the other cases of [`PackError`].
pub fn pack_segment(
    keys: &BackupKeyRing,
    recipients: &[AgeRecipient],
    metadata: SegmentMetadata,
    plaintext: &[u8],
    random: [u8; 8],
) -> Result<BackupObject, PackError> {
    let plain_bytes = plaintext.len() as u64;
    if plain_bytes > MAX_PLAINTEXT_BYTES {
        return Err(PackError::InputTooLarge(plain_bytes));
    }
    if !is_valid_component(&metadata.cluster) {
        return Err(PackError::InvalidClusterId(metadata.cluster));
    }
    let SegmentMetadata { last_ms, first_index, last_index, .. } = metadata;
    if plaintext.is_empty() || first_index > last_index {
        return Err(PackError::Empty);
    }
    let name = SegmentName { last_entry_at_ms: last_ms, first_index, last_index }
        .format(random)
        .ok_or(PackError::TimeOutOfRange(last_ms))?;
    let key = &keys.current;
    let recipients = collect_recipients(key, recipients)?;
    let mut sealer = PartSealer::new(&recipients)?;
    sealer.write(plaintext)?;
    let body = sealer.finish()?;
    let header = SegmentHeader {
        format: FORMAT_VERSION,
        metadata,
        key: key.id().to_owned(),
        recipients: recipients.iter().skip(1).map(AgeRecipient::to_string).collect(),
        sha256: Sha256::digest(plaintext),
        plain_bytes,
        sealed_sha256: Sha256::digest(&body),
        sealed_bytes: body.len() as u64,
    };
    let mut text = signed_document::write(DocumentKind::Segment, &header, key)?;
    text.extend_from_slice(&body);
    Ok(BackupObject { name: format!("log/{name}"), bytes: text.into() })
}

/// Verifies a segment that was read from a target, and returns its header and plaintext.
///
/// # Errors
/// When the segment was modified, is encrypted for other keys, or does not match its name.
pub fn open_segment(
    keys: &BackupKeyRing,
    segment: &LogSegment,
    bytes: &Bytes,
) -> Result<(SegmentHeader, Vec<u8>), SegmentError> {
    let (header, signature, body) = signed_document::read::<SegmentHeader>(DocumentKind::Segment, bytes)?;
    signature.verify(keys)?;
    let SegmentMetadata { cluster, first_index, last_index, .. } = &header.metadata;
    if (cluster, *first_index, *last_index) != (&segment.cluster, segment.first_index, segment.last_index) {
        let first_index = *first_index;
        let last_index = *last_index;
        return Err(SegmentError::NameMismatch { cluster: cluster.clone(), first_index, last_index });
    }
    verify_size_and_hash(&body, header.sealed_bytes, header.sealed_sha256)?;
    let mut plaintext = Vec::new();
    PartReader::new(keys, body, header.plain_bytes)?.read_to_end(&mut plaintext).map_err(PartError::from)?;
    if Sha256::digest(&plaintext) != header.sha256 {
        return Err(PartError::HashMismatch.into());
    }
    Ok((header, plaintext))
}
