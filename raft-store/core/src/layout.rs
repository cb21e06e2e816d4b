//! Physical keys and value headers of [`Keyspace::State`](crate::Keyspace::State).
//!
//! A key consists of one kind byte, a two-byte ID and the typed key. Every guarded value starts with its revision, so
//! that apply can compare revisions without decoding a row.

use crate::abort::AbortError;
use crate::ids::{IndexId, MarkerId, Revision, SetId, TableId, Timestamp};

/// The length of the kind byte and the ID at the start of a key.
pub const KEY_PREFIX_BYTES: usize = 3;

/// The kinds of physical key, in storage order.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u8)]
pub enum KeyKind {
    /// Apply position, membership, cluster clock and level.
    Meta = 0,
    /// A record.
    Row = 1,
    /// An index entry.
    Index = 2,
    /// The epoch of a declared set.
    Epoch = 3,
    /// A not-before marker.
    Marker = 4,
    /// An entry in the expiry index.
    Expiry = 5,
    /// Audit chains.
    Audit = 6,
}

impl KeyKind {
    /// Returns the kind of a physical key.
    #[must_use]
    pub fn from_key(key: &[u8]) -> Option<Self> {
        Some(match key.first()? {
            0 => Self::Meta,
            1 => Self::Row,
            2 => Self::Index,
            3 => Self::Epoch,
            4 => Self::Marker,
            5 => Self::Expiry,
            6 => Self::Audit,
            _ => return None,
        })
    }
}

fn build_key(kind: KeyKind, id: u16, key: &[u8]) -> Vec<u8> {
    let mut out = Vec::with_capacity(3 + key.len());
    out.push(kind as u8);
    out.extend_from_slice(&id.to_be_bytes());
    out.extend_from_slice(key);
    out
}

/// Returns the physical key of a record.
#[must_use]
pub fn row_key(table: TableId, key: &[u8]) -> Vec<u8> {
    build_key(KeyKind::Row, table.0, key)
}

/// Returns the physical key of an index entry.
#[must_use]
pub fn index_key(index: IndexId, key: &[u8]) -> Vec<u8> {
    build_key(KeyKind::Index, index.0, key)
}

/// Returns the physical key of a set's epoch.
#[must_use]
pub fn epoch_key(set: SetId, prefix: &[u8]) -> Vec<u8> {
    build_key(KeyKind::Epoch, set.0, prefix)
}

/// Returns the physical key of a marker.
#[must_use]
pub fn marker_key(marker: MarkerId, key: &[u8]) -> Vec<u8> {
    build_key(KeyKind::Marker, marker.0, key)
}

/// Returns the physical key of a record's entry in the expiry index.
#[must_use]
pub fn expiry_key(expires_at: Timestamp, row: &[u8]) -> Vec<u8> {
    let mut out = vec![KeyKind::Expiry as u8];
    out.extend_from_slice(&expires_at.0.to_be_bytes());
    out.extend_from_slice(row);
    out
}

/// Returns the physical key of a meta record.
#[must_use]
pub fn meta_key(name: &str) -> Vec<u8> {
    let mut out = vec![KeyKind::Meta as u8];
    out.extend_from_slice(name.as_bytes());
    out
}

/// Returns the two-byte table, index, set or marker ID that follows the kind byte.
#[must_use]
pub fn parse_id(key: &[u8]) -> Option<u16> {
    match key {
        [_, high, low, ..] => Some(u16::from_be_bytes([*high, *low])),
        _ => None,
    }
}

/// Returns the typed key's bytes within a physical key.
#[must_use]
pub fn typed_part(key: &[u8]) -> &[u8] {
    key.get(3..).unwrap_or_default()
}

/// The version of a record's frame (not of its fields).
pub const FRAME_VERSION: u8 = 1;
const HEADER_LEN: usize = 8 + 8 + 1;

/// Encodes a record's value: revision, expiry (0 for never), frame version and fields.
#[must_use]
pub fn row_value(revision: Revision, expires: Option<Timestamp>, fields: &[u8]) -> Vec<u8> {
    let mut out = Vec::with_capacity(HEADER_LEN + fields.len());
    out.extend_from_slice(&revision.0.to_be_bytes());
    out.extend_from_slice(&expires.map_or(0, |expires_at| expires_at.0).to_be_bytes());
    out.push(FRAME_VERSION);
    out.extend_from_slice(fields);
    out
}

/// A parsed record value.
pub struct RowValue<'a> {
    /// The revision at which the record was written.
    pub revision: Revision,
    /// When the record expires; `None`: never.
    pub expires_at: Option<Timestamp>,
    /// The encoded fields.
    pub fields: &'a [u8],
}

impl<'a> RowValue<'a> {
    /// Parses a stored value.
    ///
    /// # Errors
    /// When the value is too short or has an unknown frame version.
    pub fn parse(value: &'a [u8]) -> Result<Self, AbortError> {
        let too_short = || AbortError::corrupt("record too short");
        let (revision, rest) = value.split_first_chunk::<8>().ok_or_else(too_short)?;
        let (expires, rest) = rest.split_first_chunk::<8>().ok_or_else(too_short)?;
        let (frame, fields) = rest.split_first().ok_or_else(too_short)?;
        if *frame != FRAME_VERSION {
            return Err(AbortError::corrupt("record has an unknown frame version"));
        }
        let expires = u64::from_be_bytes(*expires);
        Ok(Self {
            revision: Revision(u64::from_be_bytes(*revision)),
            expires_at: (expires != 0).then_some(Timestamp(expires)),
            fields,
        })
    }
}

/// Returns the revision at the start of any guarded value.
#[must_use]
pub fn parse_revision(value: &[u8]) -> Option<Revision> {
    value.first_chunk::<8>().map(|bytes| Revision(u64::from_be_bytes(*bytes)))
}

/// Returns the typed key of the record that an index entry's value points to.
#[must_use]
pub fn parse_index_target(value: &[u8]) -> &[u8] {
    value.get(8..).unwrap_or_default()
}

/// Encodes an index entry's value: the revision and the record's typed key.
#[must_use]
pub fn index_value(revision: Revision, key: &[u8]) -> Vec<u8> {
    let mut out = revision.0.to_be_bytes().to_vec();
    out.extend_from_slice(key);
    out
}
