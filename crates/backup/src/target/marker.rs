//! The marker that identifies a target, so that an empty mount point or a different disk is not mistaken for it.

use aws_lc_rs::rand;
use data_encoding::HEXLOWER;
use serde::{Deserialize, Serialize};

use super::{BackupTarget, TargetError, TargetErrorKind};
use crate::key::CryptoError;

/// The name of the marker object.
pub(crate) const MARKER_NAME: &str = "woad-backups.json";
const MAX_MARKER_BYTES: u64 = 4096;

#[derive(Serialize, Deserialize)]
struct TargetMarker {
    id: String,
}

impl BackupTarget {
    /// Reads the target's marker, if it has one.
    ///
    /// # Errors
    /// When the marker cannot be read.
    pub async fn read_marker(&self) -> Result<Option<String>, TargetError> {
        let bytes = match self.get(MARKER_NAME, MAX_MARKER_BYTES).await {
            Err(TargetError { kind: TargetErrorKind::ObjectNotFound, .. }) => {
                // Distinguish a missing directory from a directory without a marker.
                self.find_any_object().await?;
                return Ok(None);
            }
            bytes => bytes?,
        };
        let marker = serde_json::from_slice::<TargetMarker>(&bytes).ok().filter(|marker| !marker.id.is_empty());
        marker.map(|marker| Some(marker.id)).ok_or_else(|| self.error_at(MARKER_NAME, TargetErrorKind::InvalidMarker))
    }

    /// Returns the target's marker, creating one if the target is empty. Used for the first backup to a target; the
    /// marker is expected from then on.
    ///
    /// # Errors
    /// When the target has no marker and is not empty.
    pub async fn ensure_marker(&self) -> Result<String, TargetError> {
        if let Some(id) = self.read_marker().await? {
            return Ok(self.remember_marker(id));
        }
        if let Some(object) = self.find_any_object().await? {
            // Another node may have written the first backup in the meantime.
            let id = self.read_marker().await?.ok_or_else(|| self.error_at("", TargetErrorKind::NotEmpty(object)))?;
            return Ok(self.remember_marker(id));
        }
        let mut random = [0; 16];
        let to_error = |_| self.error_at(MARKER_NAME, std::io::Error::other(CryptoError).into());
        rand::fill(&mut random).map_err(to_error)?;
        let text = format!("{{\"id\":\"{}\"}}\n", HEXLOWER.encode(&random));
        self.put_if_absent(MARKER_NAME, text.into()).await?;
        // Read the marker back, since another node may have created it first.
        let id =
            self.read_marker().await?.ok_or_else(|| self.error_at(MARKER_NAME, TargetErrorKind::ReadBackMismatch))?;
        Ok(self.remember_marker(id))
    }

    /// Fails unless the target has the marker `id`, or any marker if `id` is `None`. The marker is expected from then
    /// on.
    ///
    /// # Errors
    /// [`TargetErrorKind::MarkerNotFound`] and [`TargetErrorKind::MarkerMismatch`], or when the marker cannot be read.
    pub async fn expect_marker(&self, id: Option<&str>) -> Result<(), TargetError> {
        let marker =
            self.read_marker().await?.ok_or_else(|| self.error_at("", TargetErrorKind::MarkerNotFound(MARKER_NAME)))?;
        if let Some(expected) = id.filter(|id| *id != marker) {
            return Err(
                self.error_at("", TargetErrorKind::MarkerMismatch { found: marker, expected: expected.to_owned() })
            );
        }
        self.remember_marker(marker);
        Ok(())
    }

    /// Fails unless the target still has the marker that was seen first. Must be called before anything is written.
    pub(crate) async fn prepare_for_write(&self) -> Result<(), TargetError> {
        match self.expected_marker.get() {
            Some(id) => self.expect_marker(Some(id)).await,
            None => self.ensure_marker().await.map(drop),
        }
    }

    /// Fails if a marker was seen earlier and the target no longer has it.
    pub(crate) async fn verify_marker_unchanged(&self) -> Result<(), TargetError> {
        match self.expected_marker.get() {
            Some(id) => self.expect_marker(Some(id)).await,
            None => Ok(()),
        }
    }

    fn remember_marker(&self, id: String) -> String {
        self.expected_marker.get_or_init(|| id).clone()
    }
}
