//! Ships the log between two full backups to the target, in segments.
//!
//! Segments need no confirmation by a quorum: they hold only committed entries, which every later leader has too, and
//! segments may overlap. Without a quorum, this node's disk may be the only copy of the last acknowledged writes.

use raft_store::backup::{LogCopy, LogCopyError};
use raft_store_core::{Freshness, StoreRequest};
use woad_backup::{SegmentMetadata, pack_segment};
use woad_identity::cluster_settings;

use super::pack;
use super::runner::{BackupWorker, BoxError};
use super::status::wall_ms;
use super::target;

/// The log target of released versions, which operators' log filters may name.
const LOG_TARGET: &str = "woad::backup::ship";

/// The maximum plaintext size of a log segment.
const MAX_SEGMENT_BYTES: usize = 16 * 1024 * 1024;

impl BackupWorker {
    pub(super) async fn ship_log(&self) {
        loop {
            tokio::time::sleep(self.ship_interval()).await;
            self.ship_unsaved().await;
        }
    }

    /// Ships the entries that are not saved yet, if there is a backup for them to follow. Returns `false` on failure.
    pub(super) async fn ship_unsaved(&self) -> bool {
        let saved = self.status_board.get().unwrap_or_default();
        if saved.newest.is_none() {
            return true;
        }
        let started_ms = wall_ms();
        match self.ship(saved.saved_index, saved.saved_ms.unwrap_or_default()).await {
            Ok(false) => {}
            Ok(true) => self.status_board.update(|status| {
                status.log_error.clear();
                status.complete_ms = Some(started_ms);
            }),
            Err(error) => {
                tracing::warn!(target: LOG_TARGET, %error, place = self.schedule.to, "saving the log failed and will be retried");
                self.status_board.update(|status| status.log_error = error.to_string());
                return false;
            }
        }
        true
    }

    async fn is_schedule_current(&self) -> Result<bool, BoxError> {
        let request = StoreRequest::new("job:backup");
        let current = self
            .store
            .view(&request, Freshness::Local, |view| Ok(cluster_settings::load_current(view)?.backup))
            .await?;
        Ok(current.value.as_ref() == Some(&self.schedule))
    }

    /// Ships all entries after index `after`. Returns `false` if it stopped early because the schedule changed.
    async fn ship(&self, mut after: u64, mut time_ms: u64) -> Result<bool, BoxError> {
        // Checked even if there is nothing to ship, so that a missing disk is reported before it is needed.
        let target = target::open_target(&self.schedule).await?;
        loop {
            let piece = match self.source.copy_log(after, MAX_SEGMENT_BYTES).await {
                Ok(Some(piece)) => piece,
                Ok(None) => return Ok(true),
                Err(error @ LogCopyError::Purged(_)) => {
                    let mut resume_at = None;
                    self.log_end.send_if_modified(|end| {
                        let before = *end;
                        resume_at = end.resume_after_gap(after);
                        *end != before
                    });
                    let Some(end) = resume_at else { return Err(error.into()) };
                    after = end.index;
                    time_ms = end.time_ms;
                    self.status_board.update(|status| {
                        status.saved_index = after;
                        status.saved_ms = Some(time_ms);
                    });
                    continue;
                }
                Err(error) => return Err(error.into()),
            };
            // The local state is at least as new as the piece, so no entry goes to a target or recipient that was
            // removed before it.
            if !self.is_schedule_current().await? {
                return Ok(false);
            }
            let keys = target::key_ring(&self.source)?;
            let metadata = self.segment_metadata(&piece, time_ms);
            after = metadata.last_index;
            time_ms = metadata.last_ms;
            let recipients = target::recipients(&self.schedule);
            let random = pack::random_suffix()?;
            let pack = move || pack_segment(&keys, &recipients, metadata, &piece.plaintext, random);
            let segment = tokio::task::spawn_blocking(pack).await??;
            target.put_segment(&self.cluster, segment).await?;
            self.status_board.update(|status| {
                if after > status.saved_index {
                    status.saved_index = after;
                    status.saved_ms = Some(time_ms);
                }
            });
        }
    }

    fn segment_metadata(&self, piece: &LogCopy, before_ms: u64) -> SegmentMetadata {
        // Entries without a transaction have no timestamp of their own.
        let (first_ms, last_ms) = piece.times_ms.unwrap_or((before_ms, before_ms));
        SegmentMetadata {
            cluster: self.cluster.clone(),
            incarnation: self.source.applied().1,
            node: self.node,
            version: crate::VERSION.to_owned(),
            level: self.control.status().level,
            first_index: piece.first_index,
            last_index: piece.last_index,
            term: piece.term,
            first_ms,
            last_ms,
        }
    }
}
