//! The interface through which the admin API asks the node for backups.

use std::io;

use bytes::Bytes;
use futures::stream::BoxStream;
use raft_store_core::cluster::ClusterControl;
use raft_store_core::store::BoxFuture;
use raft_store_core::{StoreError, StoreRequest};
use woad_admin_api::backup::BackupStatus;
use woad_identity::cluster_settings::BackupSchedule;
use zeroize::Zeroizing;

/// An error that prevents the node from creating a backup.
#[derive(Debug, thiserror::Error)]
pub enum BackupError {
    /// A recipient is invalid.
    #[error("{0}")]
    InvalidRecipient(String),
    /// The node does not have the cluster key.
    #[error("this node is sealed: it cannot encrypt a backup without the cluster key")]
    Sealed,
    /// The store failed.
    #[error(transparent)]
    Store(#[from] StoreError),
}

/// The byte stream of a backup's objects.
pub type BackupStream = BoxStream<'static, io::Result<Bytes>>;

/// Creates backups; implemented by the node.
pub trait BackupService: Send + Sync {
    /// Starts a backup of everything that was acknowledged before this call.
    fn create<'a>(
        &'a self,
        request: &'a StoreRequest,
        recipients: &'a [String],
    ) -> BoxFuture<'a, Result<BackupStream, BackupError>>;
    /// Returns the status of scheduled backups, or `None` if there is no schedule or its status is not known yet.
    fn status(&self) -> Option<BackupStatus>;
    /// Verifies, before a schedule is saved, that all responding nodes can use its backup target and see the same one.
    fn verify_target<'a>(
        &'a self,
        control: &'a dyn ClusterControl,
        schedule: &'a BackupSchedule,
    ) -> BoxFuture<'a, Result<(), String>>;
    /// Returns the secrets that decrypt this cluster's backups, in hexadecimal, starting with the current one.
    fn keys(&self) -> Option<Vec<Zeroizing<String>>>;
}
