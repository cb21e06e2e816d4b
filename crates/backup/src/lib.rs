//! Stores backups as objects in a directory or an object store, and defines their format, encryption and retention.
//! This crate treats their contents as opaque.
//!
//! ```text
//! woad-backups.json                            the target's mark
//! <cluster id>/full/<name>/<section>-0001 …    parts of a backup: age(zstd(plain)), each complete in itself
//! <cluster id>/full/<name>/manifest            written last; without it there is no backup
//! <cluster id>/log/<name>                      a segment of the log
//! audit/<cluster id>/<chain>/<name>            a part of the audit archive, which is not in the catalogue
//! ```
//!
//! A backup is created by a [`BackupPacker`] and written by an [`BackupUpload`]. [`BackupTarget::load_catalogue`] lists
//! it, [`verify()`] reads all of it back, and [`open_part`] returns its plaintext.

mod age;
mod audit_archive;
mod catalogue;
mod hash;
mod key;
mod listing;
mod manifest;
mod name;
mod packer;
mod part;
mod prune;
mod recovery_bundle;
mod segment;
mod signed_document;
pub mod stream;
mod target;
mod upload;
mod verify;

pub use age::{AgeError, AgeRecipient, AgeRecipientError};
pub use audit_archive::{ArchiveObject, ArchiveObjectError};
pub use catalogue::{
    Backup, BackupCatalogue, DamagedBackup, IncarnationBackups, IncompleteUpload, LogGap, LogSegment, SegmentChain,
};
pub use hash::Sha256;
pub use key::{BackupKey, BackupKeyRing, CryptoError};
pub use manifest::{BackupManifest, BackupMetadata, BackupPart, VerifiedManifest};
pub use packer::{BackupObject, BackupPacker, PackError};
pub use part::{PartError, PartReader, open_part};
pub use prune::{PruneEntry, PruneReport, RetentionPolicy, prune};
pub use recovery_bundle::BundleError;
pub use segment::{SegmentError, SegmentHeader, SegmentMetadata, open_segment, pack_segment};
pub use signed_document::SignedDocumentError;
pub use target::{
    BackupTarget, CredentialsError, CredentialsFile, TargetAddress, TargetAddressError, TargetError, TargetErrorKind,
};
pub use upload::{BackupUpload, UploadError};
pub use verify::{VerifyError, verify};

/// Maximum plaintext size of a part or a segment, in bytes.
pub const MAX_PLAINTEXT_BYTES: u64 = 64 * 1024 * 1024;

/// One day in milliseconds.
pub const DAY_MS: u64 = 86_400_000;
