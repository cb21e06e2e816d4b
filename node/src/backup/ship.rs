//! Ships the log between two full backups to the target, in segments.
//!
//! Segments need no confirmation by a quorum: they hold only committed entries, which every later leader has too, and segments may
//! overlap. Without a quorum, this node's disk may be the only copy of the last acknowledged writes.

use raft_store::backup::{LogCopy, LogError};
use raft_store_core::{Freshness, Request};
use woad_backup::{SegmentAbout, pack_segment};
use woad_identity::settings;

use super::copy;
use super::place;
use super::runner::{Failure, Work};
use super::status::wall_ms;

/// The maximum plaintext size of a log segment.
const SEGMENT: usize = 16 * 1024 * 1024;

impl Work {
    pub(super) async fn ship_log(&self) {
        loop {
            tokio::time::sleep(self.ship_every()).await;
            self.ship_unsaved().await;
        }
    }

    /// Ships the entries that are not saved yet, if there is a backup for them to follow. Returns `false` on failure.
    pub(super) async fn ship_unsaved(&self) -> bool {
        let saved = self.board.get().unwrap_or_default();
        if saved.newest.is_none() {
            return true;
        }
        let begun_ms = wall_ms();
        match self.ship(saved.saved_index, saved.saved_ms.unwrap_or_default()).await {
            Ok(false) => {}
            Ok(true) => self.board.change(|status| {
                status.log_fault.clear();
                status.complete_ms = Some(begun_ms);
            }),
            Err(error) => {
                tracing::warn!(%error, place = self.schedule.to, "saving the log failed and will be retried");
                self.board.change(|status| status.log_fault = error.to_string());
                return false;
            }
        }
        true
    }

    async fn is_schedule_current(&self) -> Result<bool, Failure> {
        let request = Request::new("job:backup");
        let current = self.store.view(&request, Freshness::Local, |view| Ok(settings::current(view)?.backup)).await?;
        Ok(current.answer.as_ref() == Some(&self.schedule))
    }

    /// Ships all entries after index `after`. Returns `false` if it stopped early because the schedule changed.
    async fn ship(&self, mut after: u64, mut time_ms: u64) -> Result<bool, Failure> {
        // Checked even if there is nothing to ship, so that a missing disk is reported before it is needed.
        let target = place::ready(&self.schedule).await?;
        loop {
            let piece = match self.source.log(after, SEGMENT).await {
                Ok(Some(piece)) => piece,
                Ok(None) => return Ok(true),
                Err(error @ LogError::Purged(_)) => {
                    let mut behind = None;
                    self.log.send_if_modified(|end| {
                        let before = *end;
                        behind = end.behind_hole(after);
                        *end != before
                    });
                    let Some(end) = behind else { return Err(error.into()) };
                    (after, time_ms) = (end.index, end.ms);
                    self.board.change(|status| (status.saved_index, status.saved_ms) = (after, Some(time_ms)));
                    continue;
                }
                Err(error) => return Err(error.into()),
            };
            // The local state is at least as new as the piece, so no entry goes to a target or recipient that was removed before it.
            if !self.is_schedule_current().await? {
                return Ok(false);
            }
            let keys = place::keys(&self.source)?;
            let about = self.about(&piece, time_ms);
            (after, time_ms) = (about.last_index, about.last_ms);
            let (recipients, random) = (place::recipients(&self.schedule), copy::random()?);
            let pack = move || pack_segment(&keys, &recipients, about, &piece.plain, random);
            let segment = tokio::task::spawn_blocking(pack).await??;
            target.put_segment(&self.cluster, segment).await?;
            self.board.change(|status| {
                if after > status.saved_index {
                    (status.saved_index, status.saved_ms) = (after, Some(time_ms));
                }
            });
        }
    }

    fn about(&self, piece: &LogCopy, before_ms: u64) -> SegmentAbout {
        // Entries without a transaction have no timestamp of their own.
        let (first_ms, last_ms) = piece.times_ms.unwrap_or((before_ms, before_ms));
        SegmentAbout {
            cluster: self.cluster.clone(),
            incarnation: self.source.applied().1,
            node: self.node,
            version: crate::VERSION.to_owned(),
            level: self.control.status().level,
            first_index: piece.first,
            last_index: piece.last,
            term: piece.term,
            first_ms,
            last_ms,
        }
    }
}
