//! Errors of backup targets.

use std::io;

use super::CredentialsError;

/// An error at a backup target.
#[derive(Debug, thiserror::Error)]
#[error("{location}: {kind}")]
pub struct TargetError {
    /// The address of the target or of one of its objects.
    pub location: String,
    /// The kind of error.
    pub kind: TargetErrorKind,
}

/// The kinds of error that can occur at a backup target.
#[derive(Debug, thiserror::Error)]
#[non_exhaustive]
pub enum TargetErrorKind {
    /// The directory does not exist.
    #[error("the directory does not exist; create it, or mount the volume that belongs there")]
    DirectoryNotFound,
    /// The object does not exist.
    #[error("is missing")]
    ObjectNotFound,
    /// The disk is full or the quota is exhausted.
    #[error("no space is left")]
    StorageFull,
    /// The object exceeds the size limit for its kind.
    #[error("has {bytes} bytes, but the limit for such an object is {limit}")]
    TooLarge {
        /// The object's size in bytes.
        bytes: u64,
        /// The limit in bytes.
        limit: u64,
    },
    /// The write succeeded, but reading the object back returned different data.
    #[error("was written, but reads back differently")]
    ReadBackMismatch,
    /// The target has no marker.
    #[error("does not contain {0}, which the first backup wrote there; is the right disk mounted?")]
    MarkerNotFound(&'static str),
    /// The target's marker differs from the one seen earlier.
    #[error("is not the target of the earlier backups: its marker is {found}, but theirs is {expected}")]
    MarkerMismatch {
        /// The marker that was found.
        found: String,
        /// The marker that was expected.
        expected: String,
    },
    /// The marker cannot be parsed.
    #[error("is damaged; it should contain {{\"id\": \"…\"}}")]
    InvalidMarker,
    /// The target has no marker and is not empty. The first backup requires an empty target.
    #[error(
        "contains other data ({0}) and no backup marker; specify an empty target, or a new directory inside this one"
    )]
    NotEmpty(String),
    /// An I/O operation failed.
    #[error("{0}")]
    Io(io::Error),
    /// The object store's credentials are missing or invalid.
    #[error(transparent)]
    Credentials(#[from] CredentialsError),
    /// The bucket does not exist.
    #[error("the bucket does not exist; create it first")]
    BucketNotFound,
    /// The object store rejected the request.
    #[error("the object store rejected the request: {0}")]
    Rejected(String),
    /// The object store is overloaded or had an internal error.
    #[error("the object store is temporarily unavailable: {0}")]
    Busy(String),
    /// The connection failed, or the response was not understood.
    #[error("the object store cannot be reached: {0}")]
    Unreachable(String),
    /// The operation timed out after this many seconds.
    #[error("did not respond within {0} s")]
    TimedOut(u64),
}

impl TargetErrorKind {
    /// Returns whether the target responded but denied the operation.
    pub(crate) fn is_denied(&self) -> bool {
        match self {
            Self::Rejected(_) => true,
            Self::Io(error) => {
                matches!(error.kind(), io::ErrorKind::PermissionDenied | io::ErrorKind::ReadOnlyFilesystem)
            }
            _ => false,
        }
    }
}

impl From<io::Error> for TargetErrorKind {
    fn from(error: io::Error) -> Self {
        match error.kind() {
            io::ErrorKind::NotFound => Self::ObjectNotFound,
            io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => Self::StorageFull,
            _ => Self::Io(error),
        }
    }
}
