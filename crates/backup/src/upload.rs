//! Writes a backup to a target.

use std::collections::HashMap;

use crate::catalogue::Backup;
use crate::hash::Sha256;
use crate::manifest::BackupManifest;
use crate::name::is_valid_component;
use crate::packer::BackupObject;
use crate::signed_document::SignedDocumentError;
use crate::target::TargetErrorKind::{Busy, TimedOut, Unreachable};
use crate::target::{BackupTarget, TargetError};

/// A backup that is being written. The remains of a failed upload never count as a backup. They are deleted if the
/// target allows it, to free the space.
#[derive(Debug)]
pub struct BackupUpload {
    target: BackupTarget,
    cluster_id: String,
    /// The size and hash of each object that was written and read back. `None` means that the write was started, so the
    /// object may exist.
    written: HashMap<String, Option<(u64, Sha256)>>,
}

/// An error while uploading a backup.
#[derive(Debug, thiserror::Error)]
pub enum UploadError {
    /// The target failed.
    #[error(transparent)]
    Target(#[from] TargetError),
    /// The cluster ID is not a valid directory name.
    #[error("{0:?} is not a valid backup directory name: use lower-case letters, digits and hyphens")]
    InvalidClusterId(String),
    /// The last object is not a valid manifest.
    #[error("the manifest {0}")]
    Manifest(#[from] SignedDocumentError),
    /// The manifest belongs to another cluster.
    #[error("the manifest belongs to cluster {0}")]
    ClusterMismatch(String),
    /// The manifest lists a part that was not written or is no longer at the target.
    #[error(
        "{0} was written, but is now missing or modified; something else is deleting or changing objects at the target"
    )]
    PartMissing(String),
}

impl BackupUpload {
    /// Starts an upload after checking the target's marker. A new, empty target gets a marker.
    ///
    /// # Errors
    /// When the target has a different marker, contains other data, or cannot be reached.
    pub async fn begin(target: &BackupTarget, cluster: &str) -> Result<Self, UploadError> {
        if !is_valid_component(cluster) {
            return Err(UploadError::InvalidClusterId(cluster.to_owned()));
        }
        target.prepare_for_write().await?;
        Ok(Self { target: target.clone(), cluster_id: cluster.to_owned(), written: HashMap::new() })
    }

    /// Writes a part, reads it back, and compares it.
    ///
    /// # Errors
    /// When the part cannot be written or reads back differently. The whole upload is then aborted.
    pub async fn put(&mut self, object: BackupObject) -> Result<(), UploadError> {
        let written = self.write(object).await;
        if written.is_err() {
            self.abort().await;
        }
        written
    }

    async fn write(&mut self, object: BackupObject) -> Result<(), UploadError> {
        let BackupObject { name, bytes } = object;
        self.written.insert(name.clone(), None);
        self.target.put(&format!("{}/{name}", self.cluster_id), bytes.clone()).await?;
        let size_and_hash = move || (bytes.len() as u64, Sha256::digest(&bytes));
        // The task fails only when the runtime shuts down.
        let size_and_hash =
            tokio::task::spawn_blocking(size_and_hash).await.map_err(|_| UploadError::PartMissing(name.clone()))?;
        self.written.insert(name, Some(size_and_hash));
        Ok(())
    }

    /// Deletes the objects written so far, as far as the target allows.
    pub async fn abort(&mut self) {
        let mut names: Vec<String> = std::mem::take(&mut self.written).into_keys().collect();
        // Delete the manifest first: without its parts it would look like a damaged backup.
        names.sort_by_key(|name| !name.ends_with("/manifest"));
        for name in names {
            if self.target.delete(&format!("{}/{name}", self.cluster_id)).await.is_err() {
                // `prune` cleans up the rest.
                return;
            }
        }
    }

    /// Completes the backup by writing its manifest, after checking that every listed part is at the target.
    ///
    /// # Errors
    /// When a part is missing or the target's marker has changed. The whole upload is then aborted.
    pub async fn complete(mut self, manifest: BackupObject) -> Result<Backup, UploadError> {
        let completed = self.publish(manifest).await;
        match &completed {
            // The manifest write may still succeed, and the backup would then need its parts.
            Ok(_) | Err(UploadError::Target(TargetError { kind: TimedOut(_) | Unreachable(_) | Busy(_), .. })) => {}
            Err(_) => self.abort().await,
        }
        completed
    }

    async fn publish(&mut self, manifest: BackupObject) -> Result<Backup, UploadError> {
        let parsed = BackupManifest::parse(&manifest.bytes)?;
        if parsed.metadata.cluster != self.cluster_id {
            return Err(UploadError::ClusterMismatch(parsed.metadata.cluster));
        }
        self.target.prepare_for_write().await?;
        let dir = format!("{}/{}", self.cluster_id, parsed.dir_name());
        let stored = self.target.list(&dir).await?;
        let stored: HashMap<_, _> = stored.iter().map(|object| (object.name.as_str(), object.bytes)).collect();
        for part in &parsed.parts {
            let name = format!("{}/{}", parsed.dir_name(), part.name);
            let written = self.written.get(&name) == Some(&Some((part.sealed_bytes, part.sha256)));
            if !written || stored.get(format!("{dir}/{}", part.name).as_str()) != Some(&part.sealed_bytes) {
                return Err(UploadError::PartMissing(name));
            }
        }
        self.written.insert(manifest.name.clone(), None);
        self.target.put(&format!("{}/{}", self.cluster_id, manifest.name), manifest.bytes).await?;
        Ok(Backup { sealed_bytes: parsed.sealed_bytes(), manifest: parsed })
    }
}

impl BackupTarget {
    /// Writes a segment, reads it back, and compares it. `cluster` is the ID of the cluster that it belongs to.
    ///
    /// # Errors
    /// When the cluster ID is invalid, the target has a different marker or cannot be reached, or the segment cannot be
    /// written or reads back differently.
    pub async fn put_segment(&self, cluster: &str, segment: BackupObject) -> Result<(), UploadError> {
        let mut upload = BackupUpload::begin(self, cluster).await?;
        upload.put(segment).await
    }
}
