//! Backup targets: a directory or an S3 bucket.

mod address;
mod bucket;
mod client;
mod credentials;
mod error;
mod folder;
mod mark;

use std::io;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;

use crate::catalogue::{Backup, Segment};
use crate::manifest::Part;
use bucket::Bucket;
use credentials::Settings;
use folder::Folder;

pub use address::{Address, AddressError};
pub use credentials::{Credentials, CredentialsError};
pub use error::{TargetError, TargetErrorKind};
pub(crate) use mark::MARK;

/// Maximum size of a segment: its plaintext, if that is incompressible, plus its header.
const MAX_SEGMENT: u64 = crate::MAX_PLAIN + 1024 * 1024;

/// How long a response may take, in addition to the transfer time for its bytes.
const SILENCE: Duration = Duration::from_secs(60);
/// The lowest disk or network throughput that is tolerated, in bytes per second.
const SLOWEST: u64 = 1024 * 1024;

/// A directory or bucket that stores backups. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Target {
    address: Arc<Address>,
    store: Store,
    /// The marker that was seen first.
    expected: Arc<OnceLock<String>>,
}

#[derive(Clone, Debug)]
enum Store {
    Folder(Folder),
    Bucket(Bucket),
}

/// An object in a target's listing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Stored {
    pub(crate) name: String,
    pub(crate) bytes: u64,
    /// The modification time, by the store's clock.
    pub(crate) modified_ms: u64,
}

impl Target {
    /// Opens a target without accessing it. For a bucket, reads the credentials from the file or, if none is given,
    /// from the environment (`AWS_ACCESS_KEY_ID` and so on). Credentials are never requested from any service.
    ///
    /// # Errors
    /// When the credentials are missing or invalid.
    pub fn open(address: &Address, credentials: Option<&Credentials>) -> Result<Self, TargetError> {
        let failed = |kind| TargetError { place: address.to_string(), kind };
        let store = match address {
            Address::Folder(path) => Store::Folder(Folder(path.clone())),
            Address::Bucket { bucket, prefix } => {
                let settings = credentials.map_or_else(Settings::from_environment, Credentials::read);
                let settings = settings.map_err(|error| failed(error.into()))?;
                Store::Bucket(Bucket::new(bucket, prefix, settings).map_err(failed)?)
            }
        };
        Ok(Self { address: Arc::new(address.clone()), store, expected: Arc::default() })
    }

    /// Returns the target's address.
    #[must_use]
    pub fn address(&self) -> &Address {
        &self.address
    }

    /// Reads a part, for [`crate::open_part`].
    ///
    /// # Errors
    /// When the part is missing, is larger than the manifest specifies, or cannot be read.
    pub async fn part(&self, backup: &Backup, part: &Part) -> Result<Bytes, TargetError> {
        let manifest = &backup.manifest;
        let name = format!("{}/{}/{}", manifest.about.cluster, manifest.folder(), part.name);
        self.get(&name, part.sealed_bytes).await
    }

    /// Reads a segment, for [`crate::open_segment`].
    ///
    /// # Errors
    /// When the segment is missing or cannot be read.
    pub async fn segment(&self, segment: &Segment) -> Result<Bytes, TargetError> {
        self.get(&segment.object(), MAX_SEGMENT).await
    }

    /// Writes an object, reads it back, and compares it.
    pub(crate) async fn put(&self, name: &str, bytes: Bytes) -> Result<(), TargetError> {
        let written = match &self.store {
            Store::Folder(folder) => {
                let (to, bytes) = (name.to_owned(), bytes.clone());
                blocking(folder, limit(bytes.len()), move |folder| folder.put(&to, &bytes)).await
            }
            Store::Bucket(bucket) => bucket.put(name, bytes.clone()).await,
        };
        written.map_err(|kind| self.error(name, kind))?;
        let held = match &self.store {
            Store::Folder(folder) => {
                let from = name.to_owned();
                blocking(folder, limit(bytes.len()), move |folder| folder.holds(&from, &bytes)).await
            }
            Store::Bucket(bucket) => bucket.holds(name, &bytes).await,
        };
        match held {
            Ok(true) => Ok(()),
            // A store may acknowledge a write without keeping the object.
            Ok(false) | Err(TargetErrorKind::Missing) => Err(self.error(name, TargetErrorKind::Changed)),
            Err(kind) => Err(self.error(name, kind)),
        }
    }

    /// Writes an object unless one with this name exists.
    async fn create(&self, name: &str, bytes: Bytes) -> Result<(), TargetError> {
        let created = match &self.store {
            Store::Folder(folder) => {
                let to = name.to_owned();
                blocking(folder, SILENCE, move |folder| folder.create(&to, &bytes)).await
            }
            Store::Bucket(bucket) => bucket.create(name, bytes).await,
        };
        created.map_err(|kind| self.error(name, kind))
    }

    pub(crate) async fn get(&self, name: &str, most: u64) -> Result<Bytes, TargetError> {
        let read = match &self.store {
            Store::Folder(folder) => {
                let from = name.to_owned();
                blocking(folder, limit(usize::try_from(most).unwrap_or_default()), move |folder| {
                    folder.get(&from, most)
                })
                .await
            }
            Store::Bucket(bucket) => bucket.get(name, most).await,
        };
        read.map_err(|kind| self.error(name, kind))
    }

    /// Lists all objects below `under`, or all objects if it is empty, in no particular order.
    pub(crate) async fn list(&self, under: &str) -> Result<Vec<Stored>, TargetError> {
        let listed = match &self.store {
            Store::Folder(folder) => {
                let below = under.to_owned();
                blocking(folder, SILENCE, move |folder| folder.list(&below)).await
            }
            Store::Bucket(bucket) => bucket.list(under).await,
        };
        listed.map_err(|kind| self.error(under, kind))
    }

    /// Deletes an object. Succeeds if it does not exist.
    pub(crate) async fn delete(&self, name: &str) -> Result<(), TargetError> {
        let deleted = match &self.store {
            Store::Folder(folder) => {
                let from = name.to_owned();
                blocking(folder, SILENCE, move |folder| folder.delete(&from)).await
            }
            Store::Bucket(bucket) => bucket.delete(name).await,
        };
        match deleted {
            Ok(()) | Err(TargetErrorKind::Missing) => Ok(()),
            Err(kind) => Err(self.error(name, kind)),
        }
    }

    /// Returns the name of any existing object. Fails if the directory or bucket does not exist.
    pub(crate) async fn content(&self) -> Result<Option<String>, TargetError> {
        let content = match &self.store {
            Store::Folder(folder) => blocking(folder, SILENCE, Folder::content).await,
            Store::Bucket(bucket) => bucket.content().await,
        };
        content.map_err(|kind| self.error("", kind))
    }

    pub(crate) fn error(&self, name: &str, kind: TargetErrorKind) -> TargetError {
        let place = if name.is_empty() { self.address.to_string() } else { format!("{}/{name}", self.address) };
        TargetError { place, kind }
    }
}

/// Runs `work` on a blocking thread with a timeout. A hanging disk, such as a network mount, blocks that thread but not
/// the caller.
async fn blocking<T: Send + 'static>(
    folder: &Folder,
    limit: Duration,
    work: impl FnOnce(&Folder) -> Result<T, TargetErrorKind> + Send + 'static,
) -> Result<T, TargetErrorKind> {
    let folder = folder.clone();
    let done = tokio::time::timeout(limit, tokio::task::spawn_blocking(move || work(&folder))).await;
    let done = done.map_err(|_| TargetErrorKind::Silent(limit.as_secs()))?;
    done.unwrap_or_else(|error| Err(io::Error::other(error).into()))
}

/// Returns the timeout for transferring this many bytes.
fn limit(bytes: usize) -> Duration {
    SILENCE + Duration::from_secs(bytes as u64 / SLOWEST)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_disk_that_hangs_is_given_up() {
        let (hold, held) = std::sync::mpsc::channel::<()>();
        let hangs = move |_: &Folder| Ok(held.recv().is_ok());
        let answer = blocking(&Folder("/".into()), Duration::from_millis(50), hangs).await;
        assert!(matches!(answer, Err(TargetErrorKind::Silent(_))));
        drop(hold);
    }
}
