//! Backup targets: a directory or an S3 bucket.

mod address;
mod bucket;
mod client;
mod credentials;
mod directory;
mod error;
mod marker;

use std::io;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;

use crate::catalogue::{Backup, LogSegment};
use crate::manifest::BackupPart;
use bucket::BucketStore;
use credentials::S3Settings;
use directory::DirectoryStore;

pub use address::{TargetAddress, TargetAddressError};
pub use credentials::{CredentialsError, CredentialsFile};
pub(crate) use directory::TEMPORARY_PREFIX;
pub use error::{TargetError, TargetErrorKind};
pub(crate) use marker::MARKER_NAME;

/// Maximum size of a segment: its plaintext, if that is incompressible, plus its header.
const MAX_SEGMENT_BYTES: u64 = crate::MAX_PLAINTEXT_BYTES + 1024 * 1024;

/// How long a response may take, in addition to the transfer time for its bytes.
const BASE_TIMEOUT: Duration = Duration::from_secs(60);
/// The lowest disk or network throughput that is tolerated, in bytes per second.
const MIN_BYTES_PER_SECOND: u64 = 1024 * 1024;

/// A directory or bucket that stores backups. Cheap to clone.
#[derive(Clone, Debug)]
pub struct BackupTarget {
    address: Arc<TargetAddress>,
    store: TargetStore,
    /// The marker that was seen first.
    expected_marker: Arc<OnceLock<String>>,
}

#[derive(Clone, Debug)]
enum TargetStore {
    Directory(DirectoryStore),
    Bucket(BucketStore),
}

/// An object in a target's listing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct StoredObject {
    pub(crate) name: String,
    pub(crate) bytes: u64,
    /// The modification time, by the store's clock.
    pub(crate) modified_ms: u64,
}

impl BackupTarget {
    /// Opens a target without accessing it. For a bucket, reads the credentials from the file or, if none is given,
    /// from the environment (`AWS_ACCESS_KEY_ID` and so on). Credentials are never requested from any service.
    ///
    /// # Errors
    /// When the credentials are missing or invalid.
    pub fn open(address: &TargetAddress, credentials: Option<&CredentialsFile>) -> Result<Self, TargetError> {
        let to_error = |kind| TargetError { location: address.to_string(), kind };
        let store = match address {
            TargetAddress::Folder(path) => TargetStore::Directory(DirectoryStore(path.clone())),
            TargetAddress::Bucket { bucket, prefix } => {
                let settings = credentials.map_or_else(S3Settings::from_environment, CredentialsFile::read);
                let settings = settings.map_err(|error| to_error(error.into()))?;
                TargetStore::Bucket(BucketStore::new(bucket, prefix, settings).map_err(to_error)?)
            }
        };
        Ok(Self { address: Arc::new(address.clone()), store, expected_marker: Arc::default() })
    }

    /// Returns the target's address.
    #[must_use]
    pub fn address(&self) -> &TargetAddress {
        &self.address
    }

    /// Reads a part, for [`crate::open_part`].
    ///
    /// # Errors
    /// When the part is missing, is larger than the manifest specifies, or cannot be read.
    pub async fn read_part(&self, backup: &Backup, part: &BackupPart) -> Result<Bytes, TargetError> {
        let manifest = &backup.manifest;
        let name = format!("{}/{}/{}", manifest.metadata.cluster, manifest.dir_name(), part.name);
        self.get(&name, part.sealed_bytes).await
    }

    /// Reads a segment, for [`crate::open_segment`].
    ///
    /// # Errors
    /// When the segment is missing or cannot be read.
    pub async fn read_segment(&self, segment: &LogSegment) -> Result<Bytes, TargetError> {
        self.get(&segment.object_name(), MAX_SEGMENT_BYTES).await
    }

    /// Writes an object, reads it back, and compares it.
    pub(crate) async fn put(&self, name: &str, bytes: Bytes) -> Result<(), TargetError> {
        let written = match &self.store {
            TargetStore::Directory(dir) => {
                let owned_name = name.to_owned();
                let bytes = bytes.clone();
                run_blocking(dir, transfer_timeout(bytes.len()), move |dir| dir.put(&owned_name, &bytes)).await
            }
            TargetStore::Bucket(bucket) => bucket.put(name, bytes.clone()).await,
        };
        written.map_err(|kind| self.error_at(name, kind))?;
        let matches = match &self.store {
            TargetStore::Directory(dir) => {
                let source_name = name.to_owned();
                run_blocking(dir, transfer_timeout(bytes.len()), move |dir| dir.has_content(&source_name, &bytes)).await
            }
            TargetStore::Bucket(bucket) => bucket.has_content(name, &bytes).await,
        };
        match matches {
            Ok(true) => Ok(()),
            // A store may acknowledge a write without keeping the object.
            Ok(false) | Err(TargetErrorKind::ObjectNotFound) => {
                Err(self.error_at(name, TargetErrorKind::ReadBackMismatch))
            }
            Err(kind) => Err(self.error_at(name, kind)),
        }
    }

    /// Writes an object unless one with this name exists.
    async fn put_if_absent(&self, name: &str, bytes: Bytes) -> Result<(), TargetError> {
        let created = match &self.store {
            TargetStore::Directory(dir) => {
                let owned_name = name.to_owned();
                run_blocking(dir, BASE_TIMEOUT, move |dir| dir.put_if_absent(&owned_name, &bytes)).await
            }
            TargetStore::Bucket(bucket) => bucket.put_if_absent(name, bytes).await,
        };
        created.map_err(|kind| self.error_at(name, kind))
    }

    pub(crate) async fn get(&self, name: &str, max_bytes: u64) -> Result<Bytes, TargetError> {
        let read = match &self.store {
            TargetStore::Directory(dir) => {
                let source_name = name.to_owned();
                run_blocking(dir, transfer_timeout(usize::try_from(max_bytes).unwrap_or_default()), move |dir| {
                    dir.get(&source_name, max_bytes)
                })
                .await
            }
            TargetStore::Bucket(bucket) => bucket.get(name, max_bytes).await,
        };
        read.map_err(|kind| self.error_at(name, kind))
    }

    /// Lists all objects below `prefix`, or all objects if it is empty, in no particular order.
    pub(crate) async fn list(&self, prefix: &str) -> Result<Vec<StoredObject>, TargetError> {
        let listed = match &self.store {
            TargetStore::Directory(dir) => {
                let owned_prefix = prefix.to_owned();
                run_blocking(dir, BASE_TIMEOUT, move |dir| dir.list(&owned_prefix)).await
            }
            TargetStore::Bucket(bucket) => bucket.list(prefix).await,
        };
        listed.map_err(|kind| self.error_at(prefix, kind))
    }

    /// Deletes an object. Succeeds if it does not exist.
    pub(crate) async fn delete(&self, name: &str) -> Result<(), TargetError> {
        let deleted = match &self.store {
            TargetStore::Directory(dir) => {
                let source_name = name.to_owned();
                run_blocking(dir, BASE_TIMEOUT, move |dir| dir.delete(&source_name)).await
            }
            TargetStore::Bucket(bucket) => bucket.delete(name).await,
        };
        match deleted {
            Ok(()) | Err(TargetErrorKind::ObjectNotFound) => Ok(()),
            Err(kind) => Err(self.error_at(name, kind)),
        }
    }

    /// Returns the name of any existing object. Fails if the directory or bucket does not exist.
    pub(crate) async fn find_any_object(&self) -> Result<Option<String>, TargetError> {
        let content = match &self.store {
            TargetStore::Directory(dir) => run_blocking(dir, BASE_TIMEOUT, DirectoryStore::find_any_object).await,
            TargetStore::Bucket(bucket) => bucket.find_any_object().await,
        };
        content.map_err(|kind| self.error_at("", kind))
    }

    pub(crate) fn error_at(&self, name: &str, kind: TargetErrorKind) -> TargetError {
        let location = if name.is_empty() { self.address.to_string() } else { format!("{}/{name}", self.address) };
        TargetError { location, kind }
    }
}

/// Runs `work` on a blocking thread with a timeout. A hanging disk, such as a network mount, blocks that thread but not
/// the caller.
async fn run_blocking<T: Send + 'static>(
    dir: &DirectoryStore,
    timeout: Duration,
    work: impl FnOnce(&DirectoryStore) -> Result<T, TargetErrorKind> + Send + 'static,
) -> Result<T, TargetErrorKind> {
    let dir = dir.clone();
    let result = tokio::time::timeout(timeout, tokio::task::spawn_blocking(move || work(&dir))).await;
    let result = result.map_err(|_| TargetErrorKind::TimedOut(timeout.as_secs()))?;
    result.unwrap_or_else(|error| Err(io::Error::other(error).into()))
}

/// Returns the timeout for transferring this many bytes.
fn transfer_timeout(bytes: usize) -> Duration {
    BASE_TIMEOUT + Duration::from_secs(bytes as u64 / MIN_BYTES_PER_SECOND)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn hanging_disk_times_out() {
        let (hold, matches) = std::sync::mpsc::channel::<()>();
        let block_until_dropped = move |_: &DirectoryStore| Ok(matches.recv().is_ok());
        let response = run_blocking(&DirectoryStore("/".into()), Duration::from_millis(50), block_until_dropped).await;
        assert!(matches!(response, Err(TargetErrorKind::TimedOut(_))));
        drop(hold);
    }
}
