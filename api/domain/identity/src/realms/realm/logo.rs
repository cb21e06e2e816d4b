//! The logo shown beside a realm's name. It has its own record, because every request reads the realm's record.

use raft_store_core::{AbortError, Read, StoredRecord, Table, TableId, Tx};

use crate::ids::RealmId;
use crate::tables;

/// The maximum size of a logo. Pages show it 64 pixels high, and it is replicated with all other data.
pub const MAX_LOGO_BYTES: usize = 64 * 1024;
/// The maximum width and height in pixels, because browsers decode the whole image.
pub const MAX_LOGO_SIDE: u32 = 2048;
/// The start of a PNG file: its signature, and the length and name of the header chunk.
const PNG_HEADER: &[u8; 16] = b"\x89PNG\r\n\x1a\n\0\0\0\x0dIHDR";
/// The length and name of the last chunk.
const PNG_END: &[u8] = b"\0\0\0\0IEND";

/// An error from validating a logo.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum LogoError {
    /// The file is larger than [`MAX_LOGO_BYTES`].
    #[error("larger than {MAX_LOGO_BYTES} bytes")]
    TooLarge,
    /// The width or height is zero or greater than [`MAX_LOGO_SIDE`].
    #[error("width and height must be 1 to {MAX_LOGO_SIDE} pixels")]
    InvalidDimensions,
    /// The file is not a PNG image.
    #[error("not a PNG image")]
    NotPng,
    /// The end of the file is missing.
    #[error("the PNG file is incomplete")]
    Truncated,
}

/// A logo's record.
#[derive(Clone, PartialEq, Eq, prost::Message)]
pub struct Logo {
    /// The PNG file.
    #[prost(bytes = "vec", tag = "1")]
    pub png: Vec<u8>,
}

impl Logo {
    /// Returns the width and the height in pixels.
    pub(crate) fn dimensions(&self) -> Option<[u32; 2]> {
        read_dimensions(&self.png)
    }
}

fn read_dimensions(png: &[u8]) -> Option<[u32; 2]> {
    let (width, rest) = png.strip_prefix(PNG_HEADER)?.split_first_chunk::<4>()?;
    Some([u32::from_be_bytes(*width), u32::from_be_bytes(*rest.first_chunk::<4>()?)])
}

/// Logos by realm.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Logos;

impl Table for Logos {
    type Key = RealmId;
    type Row = Logo;
    type Indexes = ();
    type Sets = ();
    const ID: TableId = tables::REALM_LOGOS;
    const NAME: &'static str = "realm logos";
}

/// Returns the realm's logo, if it has one. Its revision shows whether it has changed.
///
/// # Errors
/// When storage fails.
pub fn get_logo(read: &dyn Read, realm: &RealmId) -> Result<Option<StoredRecord<Logos>>, AbortError> {
    read.get::<Logos>(realm)
}

/// Sets the logo, or removes it if `png` is empty. Returns whether anything changed.
pub(super) fn set(tx: &mut Tx<'_>, realm: &RealmId, png: &[u8]) -> Result<Result<bool, LogoError>, AbortError> {
    if png.is_empty() {
        return Ok(Ok(tx.delete::<Logos>(realm)?));
    }
    if let Err(error) = validate(png) {
        return Ok(Err(error));
    }
    if get_logo(tx, realm)?.is_some_and(|stored| stored.row.png == png) {
        return Ok(Ok(false));
    }
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<Logos>(realm.clone(), Logo { png: png.to_vec() })?;
    Ok(Ok(true))
}

/// Checks that an image can be used as a logo.
///
/// # Errors
/// See [`LogoError`].
pub fn validate(png: &[u8]) -> Result<(), LogoError> {
    if png.len() > MAX_LOGO_BYTES {
        return Err(LogoError::TooLarge);
    }
    let sides = read_dimensions(png).ok_or(LogoError::NotPng)?;
    if !png.windows(PNG_END.len()).any(|bytes| bytes == PNG_END) {
        return Err(LogoError::Truncated);
    }
    if sides.iter().all(|side| (1..=MAX_LOGO_SIDE).contains(side)) { Ok(()) } else { Err(LogoError::InvalidDimensions) }
}
