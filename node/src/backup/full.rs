//! Full backups: creation, verification and pruning.

use std::sync::Arc;

use raft_store_core::StoreRequest;
use tokio::time::Instant;
use woad_backup::stream::BackupFrame;
use woad_backup::{Backup, BackupKeyRing, BackupTarget, BackupUpload, RetentionPolicy, prune, verify};

use super::log_end::LogEnd;
use super::pack::{self, FrameReceiver, run_low_priority};
use super::runner::{BackupWorker, BoxError};
use super::status::wall_ms;
use super::target;
use super::timetable::{BackupStep, BackupTimetable, BackupUrgency};
use crate::audit_archive;

impl BackupWorker {
    pub(super) async fn run_full_backups(self: Arc<Self>, mut timetable: BackupTimetable<Backup>) {
        let mut log = self.log_end.subscribe();
        loop {
            let has_gap = log.borrow_and_update().has_gap;
            let urgency = if has_gap { BackupUrgency::Immediate } else { BackupUrgency::Scheduled };
            let (due_at, step) = timetable.next_step(urgency);
            tokio::select! {
                () = tokio::time::sleep_until(due_at) => {}
                Ok(()) = log.changed() => continue,
            }
            let work = Arc::clone(&self);
            let started = Instant::now();
            let message = match step {
                BackupStep::Create => match run_low_priority(async move || work.create_backup().await).await {
                    Ok(backup) => {
                        timetable.record_created(started, backup);
                        continue;
                    }
                    Err(error) => {
                        timetable.record_failure(Instant::now());
                        error.to_string()
                    }
                },
                BackupStep::Verify(backup) => {
                    match run_low_priority(async move || work.verify_and_prune(&backup).await).await {
                        Ok(None) => {
                            timetable.record_verified();
                            self.status_board.update(|status| status.backup_error.clear());
                            continue;
                        }
                        Ok(Some(damage)) => {
                            timetable.record_failure(Instant::now());
                            damage
                        }
                        Err(error) => {
                            timetable.record_verify_error(Instant::now());
                            error.to_string()
                        }
                    }
                }
            };
            tracing::warn!(error = message, place = self.schedule.to, "a scheduled backup failed and will be retried");
            self.status_board.update(|status| status.backup_error = message);
        }
    }

    async fn create_backup(&self) -> Result<Backup, BoxError> {
        let target = target::open_target(&self.schedule).await?;
        let keys = target::key_ring(&self.source)?;
        self.prune_if_verified(&target, &keys).await;
        let started_ms = wall_ms();
        let state = self.source.copy_state(&StoreRequest::new("job:backup")).await?;
        self.fence().await;
        let mut upload = BackupUpload::begin(&target, &self.cluster).await?;
        let mut frames = pack::start(state, keys, target::recipients(&self.schedule));
        let manifest = match write_parts(&mut upload, &mut frames).await {
            Ok(manifest) => manifest,
            Err(error) => {
                upload.abort().await;
                return Err(error);
            }
        };
        // Writing the manifest commits the backup, and writing the parts may have taken minutes.
        self.fence().await;
        let backup = upload.complete(manifest).await?;
        self.record_backup(&backup, started_ms);
        Ok(backup)
    }

    /// Reads a backup back to verify it, then prunes older ones. Returns a description of the damage if the backup is
    /// corrupt.
    async fn verify_and_prune(&self, backup: &Backup) -> Result<Option<String>, BoxError> {
        let target = target::open_target(&self.schedule).await?;
        let keys = target::key_ring(&self.source)?;
        let name = &backup.manifest.name;
        match verify(&target, backup, &keys, |_, _| ()).await {
            Ok(_) => {}
            Err(error) if error.is_damage() => {
                return Ok(Some(format!("the latest backup cannot be restored: {error}")));
            }
            Err(error) => return Err(format!("the latest backup cannot be read back: {error}").into()),
        }
        let ms = backup.manifest.metadata.time_ms;
        self.status_board.update(|status| status.verified_ms = Some(ms));
        tracing::info!(backup = name, bytes = backup.sealed_bytes, "a scheduled backup was created and verified");
        let removed = self.prune_old(&target, &keys, Some(name)).await;
        removed.map_err(|error| format!("old backups cannot be removed: {error}"))?;
        if let Err(error) = audit_archive::sweep(&self.store, &target, &self.cluster).await {
            tracing::warn!(%error, place = self.schedule.to, "failed to remove unused objects of the audit archive");
        }
        Ok(None)
    }

    /// Prunes old backups before a new one is created, because a full target could otherwise never take a new one. Does
    /// so only if the latest backup, which is kept, has been verified.
    pub(super) async fn prune_if_verified(&self, target: &BackupTarget, keys: &BackupKeyRing) {
        if self.is_newest_verified()
            && let Err(error) = self.prune_old(target, keys, None).await
        {
            tracing::warn!(%error, place = self.schedule.to, "failed to remove old backups");
        }
    }

    async fn prune_old(
        &self,
        target: &BackupTarget,
        keys: &BackupKeyRing,
        verified: Option<&str>,
    ) -> Result<(), BoxError> {
        let keep_for_ms = self.schedule.keep_for_seconds.map(|seconds| seconds.saturating_mul(1000));
        let policy = RetentionPolicy { keep: Some(self.schedule.keep), keep_for_ms };
        self.fence().await;
        let pruned = prune(target, &self.cluster, policy, keys, verified).await?;
        for removed in &pruned.removed {
            tracing::info!(name = removed.name, why = removed.reason, "an old backup was removed");
        }
        for retained in &pruned.undeletable {
            tracing::info!(
                name = retained.name,
                why = retained.reason,
                "an old backup was kept because the backup target did not delete it"
            );
        }
        Ok(())
    }

    fn record_backup(&self, backup: &Backup, started_ms: u64) {
        let metadata = &backup.manifest.metadata;
        self.status_board.update(|status| {
            status.newest = Some(backup.manifest.name.clone());
            status.newest_ms = Some(metadata.time_ms);
            // The log before this backup is still shipped, to allow restoring to points between the backups.
            if status.saved_ms.is_none() {
                status.saved_index = metadata.index;
                status.saved_ms = Some(metadata.time_ms);
                status.complete_ms = Some(started_ms);
            }
        });
        self.log_end.send_replace(LogEnd { index: metadata.index, time_ms: metadata.time_ms, has_gap: false });
    }
}

/// Writes every part and returns the manifest, which is the last object.
async fn write_parts(
    upload: &mut BackupUpload,
    frames: &mut FrameReceiver,
) -> Result<woad_backup::BackupObject, BoxError> {
    let mut manifest = None;
    while let Some(frame) = frames.recv().await {
        if let BackupFrame::Object(object, _) = frame?
            && let Some(part) = manifest.replace(object)
        {
            upload.put(part).await?;
        }
    }
    manifest.ok_or_else(|| "the backup produced no objects".into())
}
