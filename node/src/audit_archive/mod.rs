//! Transfers the parts of the audit archive to and from the backup target, and deletes the objects that are no longer
//! needed (ADR 86).

mod reader;
mod sweep;
mod transfer;

use std::io;

use raft_store_core::StoreError;

pub(crate) use reader::CachingArchiveReader;
pub(crate) use sweep::sweep;
pub use transfer::read_part;
pub(crate) use transfer::{PartUpload, download};

/// An error while reading or writing the audit archive.
#[derive(Debug, thiserror::Error)]
pub enum ArchiveError {
    /// A part has to be written, but there is no backup schedule.
    #[error("there is no backup target to write to: set one with `woadctl settings update backup.to=TARGET`")]
    NoTarget,
    /// A part is missing, damaged or out of reach.
    #[error("the archived events {first_event} to {last_event} cannot be read: {reason}")]
    Unreadable {
        /// The number of the part's first event.
        first_event: u64,
        /// The number of its last event.
        last_event: u64,
        /// The cause, with the address of the object or of the target.
        reason: String,
    },
    /// A part cannot be written, for this reason.
    #[error("a part cannot be written: {0}")]
    Unwritable(String),
    /// The store failed, or this node is no longer the leader.
    #[error(transparent)]
    Store(#[from] StoreError),
    /// The thread for the transfer failed.
    #[error(transparent)]
    Io(#[from] io::Error),
}
