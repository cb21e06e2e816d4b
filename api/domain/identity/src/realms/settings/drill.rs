//! Automatic restore drills: when the next one is due, and the result of the last one.

use raft_store_core::{Abort, Chain, Read, Tx, TxDecision};
use serde_json::json;

use super::record::{BackupSchedule, LastDrill, NewestSettings, SettingsVersion};
use crate::access::Caller;
use crate::event;

/// The delay before the next drill after a failed one. The backup target may have been only briefly unavailable.
const AGAIN_MS: u64 = 3_600 * 1000;

/// The status of restore drills, as reported to operators.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Drills {
    /// When the last successful drill ended, cluster time in ms; `None` if no drill has succeeded.
    pub succeeded_ms: Option<u64>,
    /// The reason why the backups are not known to be restorable. Empty if they are, or if no drills are scheduled.
    pub fault: String,
}

/// Returns the schedule and the interval between its drills in ms, or `None` if no drills are scheduled.
fn scheduled(newest: &SettingsVersion) -> Result<Option<(BackupSchedule, u64)>, Abort> {
    let Some(backup) = newest.settings()?.backup else { return Ok(None) };
    let every = backup.drill_every_seconds;
    Ok(every.map(|seconds| (backup, u64::from(seconds) * 1000)))
}

/// Returns the schedule whose latest backup is due for a restore drill now, or `None` if no drill is due.
///
/// # Errors
/// When storage fails.
pub fn drill_due(read: &impl Read) -> Result<Option<BackupSchedule>, Abort> {
    let Some(newest) = super::newest(read)? else { return Ok(None) };
    let Some((backup, every)) = scheduled(&newest.row)? else { return Ok(None) };
    let due = newest.row.drill.is_none_or(|last| {
        let pause = if last.fault.is_empty() { every } else { every.min(AGAIN_MS) };
        read.now().0 >= last.ended_ms.saturating_add(pause)
    });
    Ok(due.then_some(backup))
}

/// Returns the status of the restore drills.
///
/// # Errors
/// When storage fails.
pub fn drills(read: &impl Read) -> Result<Drills, Abort> {
    let Some(newest) = super::newest(read)? else { return Ok(Drills::default()) };
    let last = newest.row.drill.clone().unwrap_or_default();
    let succeeded_ms = Some(last.succeeded_ms).filter(|ms| *ms > 0);
    let Some((_, every)) = scheduled(&newest.row)? else { return Ok(Drills { succeeded_ms, ..Drills::default() }) };
    // A drill that never finishes is as bad as one that fails.
    let since = succeeded_ms.unwrap_or(newest.row.changed_ms);
    let is_late = read.now().0 > since.saturating_add(2 * every);
    let fault = if last.fault.is_empty() && is_late {
        "no restore drill has finished within twice the configured interval".to_owned()
    } else {
        last.fault
    };
    Ok(Drills { succeeded_ms, fault })
}

/// Saves the result of a drill: the backup, if one was found, and the reason why it is unreliable, if it is. This
/// creates no new version of the settings. Nothing is saved if the backup target has changed in the meantime.
///
/// # Errors
/// Only an [`Abort`], which the caller must propagate.
pub fn note_drill(
    tx: &mut Tx<'_>,
    place: &str,
    backup: &str,
    fault: &str,
    caller: &Caller,
) -> Result<TxDecision<()>, Abort> {
    caller.may_operate()?;
    let Some(newest) = super::newest(tx)? else { return Ok(TxDecision::NoWrite(())) };
    if newest.row.settings()?.backup.is_none_or(|backup| backup.to != place) {
        return Ok(TxDecision::NoWrite(()));
    }
    let now = tx.now().0;
    let before = newest.row.drill.as_ref().map_or(0, |last| last.succeeded_ms);
    let succeeded_ms = if fault.is_empty() { now } else { before };
    let drill = LastDrill { ended_ms: now, fault: fault.to_owned(), succeeded_ms };
    let changes = json!({ "restorable": fault.is_empty(), "fault": fault });
    event::record(tx, &Chain::Cluster, "backup.drill", backup, changes, caller)?;
    // Cannot fail with `Taken`: the table has no unique index.
    let _ = tx.put::<NewestSettings>((), SettingsVersion { drill: Some(drill), ..newest.row })?;
    Ok(TxDecision::Commit(()))
}
