//! Stores backups as objects in a directory or an object store, and defines their format, encryption and retention.
//! This crate treats their contents as opaque.
//!
//! ```text
//! woad-backups.json                            the target's mark
//! <cluster id>/full/<name>/<section>-0001 …    parts of a backup: age(zstd(plain)), each complete in itself
//! <cluster id>/full/<name>/manifest            written last; without it there is no backup
//! <cluster id>/log/<name>                      a segment of the log
//! ```
//!
//! A backup is created by a [`Packer`] and written by an [`Upload`]. [`Target::catalogue`] lists it, [`verify`] reads
//! all of it back, and [`open_part`] returns its plaintext.

mod age;
mod bundle;
mod catalogue;
mod hash;
mod key;
mod listing;
mod manifest;
mod name;
mod packer;
mod part;
mod prune;
mod segment;
mod signed;
pub mod stream;
mod target;
mod upload;
mod verify;

pub use age::{AgeError, Recipient, RecipientError};
pub use bundle::BundleError;
pub use catalogue::{Backup, Catalogue, Chain, Damaged, Hole, Incomplete, Life, Segment};
pub use hash::Sha256;
pub use key::{BackupKey, CryptoError, KeyRing};
pub use manifest::{About, Manifest, Part, Verified};
pub use packer::{Object, PackError, Packer};
pub use part::{PartError, PartReader, open_part};
pub use prune::{Entry, Policy, Pruned, prune};
pub use segment::{SegmentAbout, SegmentError, SegmentHead, open_segment, pack_segment};
pub use signed::SignedError;
pub use target::{Address, AddressError, Credentials, CredentialsError, Target, TargetError, TargetErrorKind};
pub use upload::{Upload, UploadError};
pub use verify::{VerifyError, verify};

/// Maximum plaintext size of a part or a segment, in bytes.
pub const MAX_PLAIN: u64 = 64 * 1024 * 1024;
