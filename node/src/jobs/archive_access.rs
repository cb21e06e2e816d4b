//! The access of jobs to the audit archive. Every upload requires a response from a quorum.

use std::sync::Arc;
use std::time::Duration;

use raft_store_core::{AuditChain, Read as _, StoreError, View};
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use woad_identity::cluster_settings;
use woad_identity::events::audit::archive::{self, ArchivedPart, OpenedPart, PartContent, UploadedPart};

use super::JobContext;
use crate::audit_archive::{self, ArchiveError, PartUpload};
use crate::leadership::FenceError;

/// The delay before a job tries again after the archive has failed.
pub(super) const ARCHIVE_RETRY_DELAY: Duration = Duration::from_secs(15);
/// The number of parts that the jobs of all realms hold in memory at the same time.
const MAX_PARTS_IN_MEMORY: usize = 8;

struct PartSlots(Arc<Semaphore>);

impl Default for PartSlots {
    fn default() -> Self {
        Self(Arc::new(Semaphore::new(MAX_PARTS_IN_MEMORY)))
    }
}

impl JobContext {
    /// Waits for the turn to work on one part. Realms get their turns in order.
    pub(super) async fn reserve_part_slot(&self) -> Option<OwnedSemaphorePermit> {
        let slots = Arc::clone(&self.services.extension::<PartSlots>().0);
        slots.acquire_owned().await.ok()
    }

    /// Reads and verifies a part.
    pub(super) async fn download_part(&self, part: &OpenedPart) -> Result<PartContent, ArchiveError> {
        let settings = self.read(|view| cluster_settings::load_current(view)).await?;
        audit_archive::download(settings.backup, part).await
    }

    /// Writes a part as a new object at the backup target, once a quorum has confirmed this leader.
    pub(super) async fn upload_part(
        &self,
        chain: &AuditChain,
        row: ArchivedPart,
        content: Arc<PartContent>,
    ) -> Result<UploadedPart, ArchiveError> {
        let read = |view: &View<'_>| Ok((cluster_settings::load_current(view)?.backup, view.now()));
        let (schedule, started_at) =
            self.leadership.confirm(&self.request(), read).await.map_err(|error| match error {
                FenceError::Store(error) => error,
                FenceError::NotLeader => StoreError::Unavailable { retry_after: Duration::ZERO },
            })?;
        let schedule = schedule.ok_or(ArchiveError::NoTarget)?;
        let (cluster, chain) = (self.cluster_id.clone(), chain.clone());
        PartUpload { schedule, cluster, chain, row, content, started_at }.run().await
    }

    /// Saves the reason why this job fails on a chain's archive, or that it no longer does, unless that is known.
    pub(super) async fn report_archive_failure(
        &self,
        chain: &AuditChain,
        message: Option<&str>,
    ) -> Result<(), StoreError> {
        let job = self.job;
        if self.read(|view| archive::load_failure(view, chain, job)).await?.as_deref() != message {
            self.store().transact(&self.request(), |tx| archive::save_failure(tx, chain, job, message)).await?;
        }
        Ok(())
    }
}
