//! Verifies that replaying the log from one backup produces the state of the next.

use std::time::Instant;

use data_encoding::HEXLOWER;
use raft_store::recovery::restore::{RestoreSession, RestoreStateKind};
use serde::Serialize;
use woad_backup::{Backup, BackupKeyRing, BackupTarget, IncarnationBackups};

use super::RestoreCommandError;
use super::parse_restore_point::RestorePoint;
use super::plan::ReplayPath;
use super::rebuild_states::load_state;
use crate::store::StoreOptions;

/// The evidence that a state is identical when built in two ways.
#[derive(Clone, Debug, Serialize)]
pub(super) struct ReplayProof {
    /// The older backup.
    pub(super) from: String,
    /// The number of log segments between the two backups.
    #[serde(rename = "segments")]
    pub(super) segment_count: usize,
    /// The digest of the state.
    pub(super) digest: String,
    /// The time that the verification took.
    pub(super) seconds: f64,
}

/// Finds the latest older backup from which the log leads to `to`.
fn find_replay_path<'a>(incarnation: &'a IncarnationBackups, to: &Backup) -> Option<ReplayPath<'a>> {
    let end = to.manifest.metadata.index;
    let older = incarnation.backups.iter().rev().filter(|backup| backup.manifest.metadata.index < end);
    older.into_iter().find_map(|backup| {
        let mut log = incarnation.segments_after(backup.manifest.metadata.index).segments;
        log.last().filter(|last| last.last_index >= end)?;
        log.retain(|segment| segment.first_index <= end);
        Some(ReplayPath { backup, log, gap: None })
    })
}

/// Rebuilds the state of a backup from an older backup and the log, in a temporary directory, and compares it with the
/// digest in the backup's manifest. Returns `None` if no older backup leads to it.
///
/// # Errors
/// [`RestoreCommandError::StateMismatch`] when the states differ, and other errors when something cannot be read.
pub(super) async fn verify_replay(
    options: StoreOptions,
    target: &BackupTarget,
    incarnation: &IncarnationBackups,
    backup: &Backup,
    keys: &BackupKeyRing,
) -> Result<Option<ReplayProof>, RestoreCommandError> {
    let started = Instant::now();
    let Some(path) = find_replay_path(incarnation, backup) else { return Ok(None) };
    let from = path.backup.manifest.verify(keys).map_err(|error| {
        let name = path.backup.manifest.name.clone();
        super::plan::ReplayPlanError::WrongKey { backup: name, error }
    })?;
    let restoring = RestoreSession::begin(options.into())?;
    let end = RestorePoint::Index(backup.manifest.metadata.index);
    let state = load_state(restoring.load(RestoreStateKind::LastKnown)?, target, &path, Some(end), keys).await?;
    let digest = HEXLOWER.encode(&tokio::task::block_in_place(|| state.digest())?);
    drop(state);
    if digest != backup.manifest.sha256.to_string() {
        return Err(RestoreCommandError::StateMismatch { from: from.name.clone(), to: backup.manifest.name.clone() });
    }
    let segment_count = path.log.len();
    let seconds = started.elapsed().as_secs_f64();
    Ok(Some(ReplayProof { from: from.name.clone(), segment_count, digest, seconds }))
}
