//! Log segments, which hold the changes made between two backups.

use std::io::Read as _;

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::MAX_PLAIN;
use crate::age::Recipient;
use crate::catalogue::Segment;
use crate::hash::Sha256;
use crate::key::KeyRing;
use crate::name::{SegmentName, is_word};
use crate::packer::{Object, PackError, all_recipients};
use crate::part::{PartError, PartReader, Sealer, check};
use crate::signed::{self, FORMAT, Kind, SignedError};

/// Identifies the entries in a segment and the node that shipped it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SegmentAbout {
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
pub struct SegmentHead {
    /// The format version.
    pub format: u32,
    /// The entries that the segment contains.
    #[serde(flatten)]
    pub about: SegmentAbout,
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
    Head(#[from] SignedError),
    /// The segment is stored under the name of a different segment.
    #[error("contains entries {first_index} to {last_index} of cluster {cluster}, which does not match its name")]
    Name {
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
/// When `plain` is larger than [`MAX_PLAIN`], and in the other cases of [`PackError`].
pub fn pack_segment(
    keys: &KeyRing,
    recipients: &[Recipient],
    about: SegmentAbout,
    plain: &[u8],
    random: [u8; 8],
) -> Result<Object, PackError> {
    let plain_bytes = plain.len() as u64;
    if plain_bytes > MAX_PLAIN {
        return Err(PackError::Piece(plain_bytes));
    }
    if !is_word(&about.cluster) {
        return Err(PackError::Cluster(about.cluster));
    }
    let SegmentAbout { last_ms, first_index, last_index, .. } = about;
    if plain.is_empty() || first_index > last_index {
        return Err(PackError::Empty);
    }
    let name = SegmentName { last_ms, first_index, last_index }.text(random).ok_or(PackError::Time(last_ms))?;
    let key = &keys.sealing;
    let recipients = all_recipients(key, recipients)?;
    let mut sealer = Sealer::new(&recipients)?;
    sealer.write(plain)?;
    let body = sealer.finish()?;
    let head = SegmentHead {
        format: FORMAT,
        about,
        key: key.id().to_owned(),
        recipients: recipients.iter().skip(1).map(Recipient::to_string).collect(),
        sha256: Sha256::of(plain),
        plain_bytes,
        sealed_sha256: Sha256::of(&body),
        sealed_bytes: body.len() as u64,
    };
    let mut text = signed::write(Kind::Segment, &head, key)?;
    text.extend_from_slice(&body);
    Ok(Object { name: format!("log/{name}"), bytes: text.into() })
}

/// Verifies a segment that was read from a target, and returns its header and plaintext.
///
/// # Errors
/// When the segment was modified, is encrypted for other keys, or does not match its name.
pub fn open_segment(keys: &KeyRing, segment: &Segment, bytes: &Bytes) -> Result<(SegmentHead, Vec<u8>), SegmentError> {
    let (head, signature, body) = signed::read::<SegmentHead>(Kind::Segment, bytes)?;
    signature.verify(keys)?;
    let SegmentAbout { cluster, first_index, last_index, .. } = &head.about;
    if (cluster, *first_index, *last_index) != (&segment.cluster, segment.first_index, segment.last_index) {
        let (first_index, last_index) = (*first_index, *last_index);
        return Err(SegmentError::Name { cluster: cluster.clone(), first_index, last_index });
    }
    check(&body, head.sealed_bytes, head.sealed_sha256)?;
    let mut plain = Vec::new();
    PartReader::new(keys, body, head.plain_bytes)?.read_to_end(&mut plain).map_err(PartError::from)?;
    if Sha256::of(&plain) != head.sha256 {
        return Err(PartError::Changed.into());
    }
    Ok((head, plain))
}
