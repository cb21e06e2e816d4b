//! Full backups: creation, verification and pruning.

use std::sync::Arc;

use raft_store_core::Request;
use tokio::time::Instant;
use woad_backup::stream::Frame;
use woad_backup::{Backup, KeyRing, Policy, Target, Upload, prune, verify};

use super::agenda::{Agenda, Step};
use super::copy::{self, Packed, aside};
use super::log_end::LogEnd;
use super::place;
use super::runner::{Failure, Work};
use super::status::wall_ms;

impl Work {
    pub(super) async fn make_backups(self: Arc<Self>, mut agenda: Agenda<Backup>) {
        let mut log = self.log.subscribe();
        loop {
            let at_once = log.borrow_and_update().is_cut;
            let (at, step) = agenda.next(at_once);
            tokio::select! {
                () = tokio::time::sleep_until(at) => {}
                Ok(()) = log.changed() => continue,
            }
            let (work, begun) = (Arc::clone(&self), Instant::now());
            let fault = match step {
                Step::Make => match aside(async move || work.make_backup().await).await {
                    Ok(backup) => {
                        agenda.made(begun, backup);
                        continue;
                    }
                    Err(error) => {
                        agenda.failed(Instant::now());
                        error.to_string()
                    }
                },
                Step::Check(backup) => match aside(async move || work.check(&backup).await).await {
                    Ok(None) => {
                        agenda.checked();
                        self.board.change(|status| status.backup_fault.clear());
                        continue;
                    }
                    Ok(Some(damage)) => {
                        agenda.failed(Instant::now());
                        damage
                    }
                    Err(error) => {
                        agenda.not_checked(Instant::now());
                        error.to_string()
                    }
                },
            };
            tracing::warn!(error = fault, place = self.schedule.to, "a scheduled backup failed and will be retried");
            self.board.change(|status| status.backup_fault = fault);
        }
    }

    async fn make_backup(&self) -> Result<Backup, Failure> {
        let target = place::ready(&self.schedule).await?;
        let keys = place::keys(&self.source)?;
        self.make_room(&target, &keys).await;
        let begun_ms = wall_ms();
        let state = self.source.state(&Request::new("job:backup")).await?;
        self.fence().await;
        let mut upload = Upload::begin(&target, &self.cluster).await?;
        let mut packed = copy::start(state, keys, place::recipients(&self.schedule));
        let manifest = match write_parts(&mut upload, &mut packed).await {
            Ok(manifest) => manifest,
            Err(error) => {
                upload.give_up().await;
                return Err(error);
            }
        };
        // Writing the manifest commits the backup, and writing the parts may have taken minutes.
        self.fence().await;
        let backup = upload.complete(manifest).await?;
        self.made(&backup, begun_ms);
        Ok(backup)
    }

    /// Reads a backup back to verify it, then prunes older ones. Returns a description of the damage if the backup is
    /// corrupt.
    async fn check(&self, backup: &Backup) -> Result<Option<String>, Failure> {
        let target = place::ready(&self.schedule).await?;
        let keys = place::keys(&self.source)?;
        let name = &backup.manifest.name;
        match verify(&target, backup, &keys, |_, _| ()).await {
            Ok(_) => {}
            Err(error) if error.is_damage() => return Ok(Some(format!("the latest backup cannot be restored: {error}"))),
            Err(error) => return Err(format!("the latest backup cannot be read back: {error}").into()),
        }
        let ms = backup.manifest.about.time_ms;
        self.board.change(|status| status.verified_ms = Some(ms));
        tracing::info!(backup = name, bytes = backup.sealed_bytes, "a scheduled backup was created and verified");
        let removed = self.remove_old(&target, &keys, Some(name)).await;
        removed.map_err(|error| format!("old backups cannot be removed: {error}"))?;
        Ok(None)
    }

    /// Prunes old backups before a new one is created, because a full target could otherwise never take a new one. Does
    /// so only if the latest backup, which is kept, has been verified.
    pub(super) async fn make_room(&self, target: &Target, keys: &KeyRing) {
        if self.is_newest_verified()
            && let Err(error) = self.remove_old(target, keys, None).await
        {
            tracing::warn!(%error, place = self.schedule.to, "failed to remove old backups");
        }
    }

    async fn remove_old(&self, target: &Target, keys: &KeyRing, verified: Option<&str>) -> Result<(), Failure> {
        let keep_for_ms = self.schedule.keep_for_seconds.map(|seconds| seconds.saturating_mul(1000));
        let policy = Policy { keep: Some(self.schedule.keep), keep_for_ms };
        self.fence().await;
        let pruned = prune(target, &self.cluster, policy, keys, verified).await?;
        for removed in &pruned.removed {
            tracing::info!(name = removed.name, why = removed.why, "an old backup was removed");
        }
        for refused in &pruned.refused {
            tracing::info!(name = refused.name, why = refused.why, "an old backup was kept because the backup target did not delete it");
        }
        Ok(())
    }

    fn made(&self, backup: &Backup, begun_ms: u64) {
        let about = &backup.manifest.about;
        self.board.change(|status| {
            status.newest = Some(backup.manifest.name.clone());
            status.newest_ms = Some(about.time_ms);
            // The log before this backup is still shipped, to allow restoring to points between the backups.
            if status.saved_ms.is_none() {
                (status.saved_index, status.saved_ms) = (about.index, Some(about.time_ms));
                status.complete_ms = Some(begun_ms);
            }
        });
        self.log.send_replace(LogEnd { index: about.index, ms: about.time_ms, is_cut: false });
    }
}

/// Writes every part and returns the manifest, which is the last object.
async fn write_parts(upload: &mut Upload, packed: &mut Packed) -> Result<woad_backup::Object, Failure> {
    let mut manifest = None;
    while let Some(frame) = packed.recv().await {
        if let Frame::Object(object, _) = frame?
            && let Some(part) = manifest.replace(object)
        {
            upload.put(part).await?;
        }
    }
    manifest.ok_or_else(|| "nothing was packed".into())
}
