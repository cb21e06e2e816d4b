//! Automatic restore drills: when the next one is due, and the result of the last one.

use raft_store_core::{AbortError, AuditChain, Read, Tx, TxDecision};
use serde_json::json;

use super::record::{BackupSchedule, LastDrill, LatestSettings, SettingsVersion};
use crate::access::Caller;
use crate::events::event;

/// The delay before the next drill after a failed one. The backup target may have been only briefly unavailable.
const RETRY_DELAY_MS: u64 = 3_600 * 1000;

/// The status of restore drills, as reported to operators.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct DrillStatus {
    /// When the last successful drill ended, cluster time in ms; `None` if no drill has succeeded.
    pub succeeded_ms: Option<u64>,
    /// The reason why the backups are not known to be restorable. Empty if they are, or if no drills are scheduled.
    pub failure: String,
}

/// Returns the schedule and the interval between its drills in ms, or `None` if no drills are scheduled.
fn drill_schedule(newest: &SettingsVersion) -> Result<Option<(BackupSchedule, u64)>, AbortError> {
    let Some(backup) = newest.settings()?.backup else { return Ok(None) };
    let interval = backup.drill_every_seconds;
    Ok(interval.map(|seconds| (backup, u64::from(seconds) * 1000)))
}

/// Returns the schedule whose latest backup is due for a restore drill now, or `None` if no drill is due.
///
/// # Errors
/// When storage fails.
pub fn find_due_drill(read: &dyn Read) -> Result<Option<BackupSchedule>, AbortError> {
    let Some(newest) = super::load_latest_version(read)? else { return Ok(None) };
    let Some((backup, interval)) = drill_schedule(&newest.row)? else { return Ok(None) };
    let is_due = newest.row.drill.is_none_or(|last| {
        let delay = if last.failure.is_empty() { interval } else { interval.min(RETRY_DELAY_MS) };
        read.now().0 >= last.ended_ms.saturating_add(delay)
    });
    Ok(is_due.then_some(backup))
}

/// Returns the status of the restore drills.
///
/// # Errors
/// When storage fails.
pub fn load_drill_status(read: &dyn Read) -> Result<DrillStatus, AbortError> {
    let Some(newest) = super::load_latest_version(read)? else { return Ok(DrillStatus::default()) };
    let last = newest.row.drill.clone().unwrap_or_default();
    let succeeded_ms = Some(last.succeeded_ms).filter(|ms| *ms > 0);
    let Some((_, interval)) = drill_schedule(&newest.row)? else {
        return Ok(DrillStatus { succeeded_ms, ..DrillStatus::default() });
    };
    // A drill that never finishes is as bad as one that fails.
    let since = succeeded_ms.unwrap_or(newest.row.changed_ms);
    let is_late = read.now().0 > since.saturating_add(2 * interval);
    let failure = if last.failure.is_empty() && is_late {
        "no restore drill has finished within twice the configured interval".to_owned()
    } else {
        last.failure
    };
    Ok(DrillStatus { succeeded_ms, failure })
}

/// Saves the result of a drill: the backup, if one was found, and the reason why it is unreliable, if it is. This
/// creates no new version of the settings. Nothing is saved if the backup target has changed in the meantime.
///
/// # Errors
/// Only an [`AbortError`], which the caller must propagate.
pub fn save_drill_result(
    tx: &mut Tx<'_>,
    target: &str,
    backup: &str,
    failure: &str,
    caller: &Caller,
) -> Result<TxDecision<()>, AbortError> {
    caller.require_operator()?;
    let Some(newest) = super::load_latest_version(tx)? else { return Ok(TxDecision::NoWrite(())) };
    if newest.row.settings()?.backup.is_none_or(|backup| backup.to != target) {
        return Ok(TxDecision::NoWrite(()));
    }
    let now = tx.now().0;
    let before = newest.row.drill.as_ref().map_or(0, |last| last.succeeded_ms);
    let succeeded_ms = if failure.is_empty() { now } else { before };
    let drill = LastDrill { ended_ms: now, failure: failure.to_owned(), succeeded_ms };
    let changes = json!({ "restorable": failure.is_empty(), "fault": failure });
    event::record(tx, &AuditChain::Cluster, "backup.drill", backup, changes, caller)?;
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<LatestSettings>((), SettingsVersion { drill: Some(drill), ..newest.row })?;
    Ok(TxDecision::Commit(()))
}
