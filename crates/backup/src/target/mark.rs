//! The marker that identifies a target, so that an empty mount point or a different disk is not mistaken for it.

use aws_lc_rs::rand;
use data_encoding::HEXLOWER;
use serde::{Deserialize, Serialize};

use super::{Target, TargetError, TargetErrorKind};
use crate::key::CryptoError;

/// The name of the marker object.
pub(crate) const MARK: &str = "woad-backups.json";
const MAX_MARK: u64 = 4096;

#[derive(Serialize, Deserialize)]
struct Mark {
    id: String,
}

impl Target {
    /// Reads the target's marker, if it has one.
    ///
    /// # Errors
    /// When the marker cannot be read.
    pub async fn mark(&self) -> Result<Option<String>, TargetError> {
        let bytes = match self.get(MARK, MAX_MARK).await {
            Err(TargetError { kind: TargetErrorKind::Missing, .. }) => {
                // Distinguish a missing directory from a directory without a marker.
                self.content().await?;
                return Ok(None);
            }
            bytes => bytes?,
        };
        let mark = serde_json::from_slice::<Mark>(&bytes).ok().filter(|mark| !mark.id.is_empty());
        mark.map(|mark| Some(mark.id)).ok_or_else(|| self.error(MARK, TargetErrorKind::BadMark))
    }

    /// Returns the target's marker, creating one if the target is empty. Used for the first backup to a target; the
    /// marker is expected from then on.
    ///
    /// # Errors
    /// When the target has no marker and is not empty.
    pub async fn make_mark(&self) -> Result<String, TargetError> {
        if let Some(id) = self.mark().await? {
            return Ok(self.remember(id));
        }
        if let Some(found) = self.content().await? {
            // Another node may have written the first backup in the meantime.
            let id = self.mark().await?.ok_or_else(|| self.error("", TargetErrorKind::NotEmpty(found)))?;
            return Ok(self.remember(id));
        }
        let mut random = [0; 16];
        let failed = |_| self.error(MARK, std::io::Error::other(CryptoError).into());
        rand::fill(&mut random).map_err(failed)?;
        let text = format!("{{\"id\":\"{}\"}}\n", HEXLOWER.encode(&random));
        self.create(MARK, text.into()).await?;
        // Read the marker back, since another node may have created it first.
        let id = self.mark().await?.ok_or_else(|| self.error(MARK, TargetErrorKind::Changed))?;
        Ok(self.remember(id))
    }

    /// Fails unless the target has the marker `id`, or any marker if `id` is `None`. The marker is expected from then
    /// on.
    ///
    /// # Errors
    /// [`TargetErrorKind::NoMark`] and [`TargetErrorKind::OtherMark`], or when the marker cannot be read.
    pub async fn expect_mark(&self, id: Option<&str>) -> Result<(), TargetError> {
        let found = self.mark().await?.ok_or_else(|| self.error("", TargetErrorKind::NoMark(MARK)))?;
        if let Some(expected) = id.filter(|id| *id != found) {
            return Err(self.error("", TargetErrorKind::OtherMark { found, expected: expected.to_owned() }));
        }
        self.remember(found);
        Ok(())
    }

    /// Fails unless the target still has the marker that was seen first. Must be called before anything is written.
    pub(crate) async fn ready(&self) -> Result<(), TargetError> {
        match self.expected.get() {
            Some(id) => self.expect_mark(Some(id)).await,
            None => self.make_mark().await.map(drop),
        }
    }

    /// Fails if a marker was seen earlier and the target no longer has it.
    pub(crate) async fn unchanged(&self) -> Result<(), TargetError> {
        match self.expected.get() {
            Some(id) => self.expect_mark(Some(id)).await,
            None => Ok(()),
        }
    }

    fn remember(&self, id: String) -> String {
        self.expected.get_or_init(|| id).clone()
    }
}
