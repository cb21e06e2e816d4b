//! Verifies that replaying the log from one backup produces the state of the next.

use std::time::Instant;

use data_encoding::HEXLOWER;
use raft_store::recovery::restore::{Restoring, StateOf};
use serde::Serialize;
use woad_backup::{Backup, KeyRing, Life, Target};

use super::Failure;
use super::build::read;
use super::moment::Moment;
use super::plan::Leg;
use crate::store::Options;

/// The evidence that a state is identical when built in two ways.
#[derive(Clone, Debug, Serialize)]
pub(super) struct Proven {
    /// The older backup.
    pub(super) from: String,
    /// The number of log segments between the two backups.
    pub(super) segments: usize,
    /// The digest of the state.
    pub(super) digest: String,
    /// The time that the verification took.
    pub(super) seconds: f64,
}

/// Finds the latest older backup from which the log leads to `to`.
fn way<'a>(life: &'a Life, to: &Backup) -> Option<Leg<'a>> {
    let end = to.manifest.about.index;
    let older = life.backups.iter().rev().filter(|backup| backup.manifest.about.index < end);
    older.into_iter().find_map(|backup| {
        let mut log = life.chain(backup.manifest.about.index).segments;
        log.last().filter(|last| last.last_index >= end)?;
        log.retain(|segment| segment.first_index <= end);
        Some(Leg { backup, log, hole: None })
    })
}

/// Rebuilds the state of a backup from an older backup and the log, in a temporary directory, and compares it with the
/// digest in the backup's manifest. Returns `None` if no older backup leads to it.
///
/// # Errors
/// [`Failure::Differs`] when the states differ, and other errors when something cannot be read.
pub(super) async fn prove(
    options: Options,
    target: &Target,
    (life, backup): (&Life, &Backup),
    keys: &KeyRing,
) -> Result<Option<Proven>, Failure> {
    let begun = Instant::now();
    let Some(leg) = way(life, backup) else { return Ok(None) };
    let from = leg.backup.manifest.verify(keys).map_err(|error| {
        let name = leg.backup.manifest.name.clone();
        super::plan::NoPlan::Key { backup: name, error }
    })?;
    let restoring = Restoring::begin(options.into())?;
    let end = Moment::Index(backup.manifest.about.index);
    let state = read(restoring.load(StateOf::Last)?, target, &leg, Some(end), keys).await?;
    let digest = HEXLOWER.encode(&tokio::task::block_in_place(|| state.digest())?);
    drop(state);
    if digest != backup.manifest.sha256.to_string() {
        return Err(Failure::Differs { from: from.name.clone(), to: backup.manifest.name.clone() });
    }
    let (segments, seconds) = (leg.log.len(), begun.elapsed().as_secs_f64());
    Ok(Some(Proven { from: from.name.clone(), segments, digest, seconds }))
}
