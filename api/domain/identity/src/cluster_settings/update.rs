//! Updates the cluster settings.

use raft_store_core::{AbortError, AuditChain, Read, Revision, Tx, TxDecision};
use serde_json::{Value, json};

use super::compare::{SettingDifference, diff};
use super::record::{BackupSchedule, ClusterSettings, LatestSettings, PreviousSettings, SettingsVersion, encode};
use crate::access::Caller;
use crate::domain_error::{ClassifiedError, ErrorClass};
use crate::events::event;
use crate::realms::realm::SettingError;
use crate::{TxResult, fail};

/// The number of versions that are kept, including the latest. It is small enough for the list to stay readable.
pub const KEPT_VERSIONS: u64 = 100;

/// An error from changing the cluster settings.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum SettingsError {
    /// The settings have changed since the expected revision.
    #[error("the settings were changed in the meantime; review them with woadctl settings show")]
    ConcurrentChange,
    /// A setting is invalid.
    #[error(transparent)]
    InvalidSetting(SettingError),
    /// The version does not exist, or is too old to be kept.
    #[error("there is no version {0} of the settings; woadctl settings history lists those that are kept")]
    VersionNotFound(u64),
}

impl ClassifiedError for SettingsError {
    fn kind(&self) -> (ErrorClass, &'static str) {
        match self {
            Self::ConcurrentChange => (ErrorClass::Stale, "changed"),
            Self::InvalidSetting(_) => (ErrorClass::Invalid, "invalid-settings"),
            Self::VersionNotFound(_) => (ErrorClass::NotFound, "no-such-version"),
        }
    }
}

/// Updates the settings. `edit` receives the settings as of this transaction, so that two operators who change
/// different fields concurrently both succeed. Nothing is written if nothing changes.
///
/// # Errors
/// Inner error: see [`SettingsError`]. Nothing is written in that case.
pub fn update(
    tx: &mut Tx<'_>,
    edit: impl FnOnce(&mut ClusterSettings),
    if_revision: Option<Revision>,
    caller: &Caller,
) -> TxResult<(), SettingsError> {
    let Some(newest) = load_for_update(tx, if_revision, caller)? else {
        return fail(SettingsError::ConcurrentChange);
    };
    let mut settings = newest.settings()?;
    edit(&mut settings);
    if let Some(backup) = &mut settings.backup {
        backup.target_id.clear();
    }
    let base = newest.settings.clone();
    write_version(tx, newest, settings, &base, "settings.update", caller)
}

/// Returns the schedule that a change would set if it changes the backup target, so that the nodes can check that
/// target first. Also returns `None` for an invalid schedule, because the update itself reports the error.
///
/// # Errors
/// Only an [`AbortError`], which the caller must propagate.
pub fn find_new_backup_target(
    read: &dyn Read,
    edit: impl FnOnce(&mut ClusterSettings),
    caller: &Caller,
) -> Result<Option<BackupSchedule>, AbortError> {
    caller.require_operator()?;
    let now = super::load_current(read)?;
    let mut planned = now.clone();
    edit(&mut planned);
    let backup_target = |schedule: &BackupSchedule| (schedule.to.clone(), schedule.credentials_file.clone());
    let planned = planned.backup.and_then(|mut schedule| schedule.normalise().is_ok().then_some(schedule));
    Ok(planned.filter(|planned| now.backup.as_ref().map(backup_target) != Some(backup_target(planned))))
}

/// Saves the ID that the first backup left at the target `to`. This creates no new version, because no operator changed
/// anything. Returns whether the schedule now has this mark: `false` if it has another target by now, or already had
/// another mark.
///
/// # Errors
/// Only an [`AbortError`], which the caller must propagate.
pub fn save_backup_mark(
    tx: &mut Tx<'_>,
    to: &str,
    mark: &str,
    caller: &Caller,
) -> Result<TxDecision<bool>, AbortError> {
    caller.require_operator()?;
    let Some(newest) = super::load_latest_version(tx)? else { return Ok(TxDecision::NoWrite(false)) };
    let mut settings = newest.row.settings()?;
    let Some(backup) = settings.backup.as_mut().filter(|backup| backup.to == to) else {
        return Ok(TxDecision::NoWrite(false));
    };
    if !backup.target_id.is_empty() {
        return Ok(TxDecision::NoWrite(backup.target_id == mark));
    }
    mark.clone_into(&mut backup.target_id);
    let bytes = encode(&settings, &newest.row.settings)?;
    let version = newest.row.version.to_string();
    event::record(tx, &AuditChain::Cluster, "settings.note_mark", &version, json!({ "mark": mark }), caller)?;
    // Cannot fail with `DuplicateKeyError`: the table has no unique index.
    let _ = tx.put::<LatestSettings>((), SettingsVersion { settings: bytes, ..newest.row })?;
    Ok(TxDecision::Commit(true))
}

/// Returns the latest version, or an empty one if there is none. Returns `None` if its revision is not the expected
/// one.
pub(super) fn load_for_update(
    tx: &Tx<'_>,
    expected: Option<Revision>,
    caller: &Caller,
) -> Result<Option<SettingsVersion>, AbortError> {
    caller.require_operator()?;
    let (row, revision) = super::load_latest_version(tx)?.map_or_default(|stored| (stored.row, stored.revision));
    Ok(expected.is_none_or(|expected| expected == revision).then_some(row))
}

/// Writes `settings` as the version after `newest`. `base` supplies the fields that this release does not know.
pub(super) fn write_version(
    tx: &mut Tx<'_>,
    mut newest: SettingsVersion,
    mut settings: ClusterSettings,
    base: &[u8],
    event_name: &str,
    caller: &Caller,
) -> TxResult<(), SettingsError> {
    let old = newest.settings()?;
    if let Some(backup) = &mut settings.backup {
        if let Err(error) = backup.normalise() {
            return fail(SettingsError::InvalidSetting(error));
        }
        // An unchanged target keeps its mark. A different target has the mark that was saved when it was in use, or
        // none yet.
        if let Some(before) = old.backup.as_ref().filter(|before| before.to == backup.to) {
            backup.target_id.clone_from(&before.target_id);
        }
    }
    if settings == old {
        return Ok(TxDecision::NoWrite(Ok(())));
    }
    let version = newest.version + 1;
    // Log stores require one type per field, but settings have values of all types.
    let to_text = |value: Value| if value.is_null() || value.is_string() { value } else { value.to_string().into() };
    let changed = diff(&old, &settings).into_iter();
    let changed = changed.map(|SettingDifference { name, old, new }| SettingDifference {
        name,
        old: to_text(old),
        new: to_text(new),
    });
    let changed = json!({ "settings": changed.collect::<Vec<_>>() });
    event::record(tx, &AuditChain::Cluster, event_name, &version.to_string(), changed, caller)?;
    let author = caller.name().to_owned();
    let backup_target = |settings: &ClusterSettings| settings.backup.as_ref().map(|backup| backup.to.clone());
    // The result of a restore drill does not apply to another target.
    let drill = newest.drill.take().filter(|_| backup_target(&old) == backup_target(&settings));
    let row = SettingsVersion { version, changed_ms: tx.now().0, author, settings: encode(&settings, base)?, drill };
    // Neither can fail with `DuplicateKeyError`: the tables have no unique index.
    if newest.version > 0 {
        let _ = tx.put::<PreviousSettings>(newest.version, newest)?;
    }
    let _ = tx.put::<LatestSettings>((), row)?;
    if let Some(oldest) = version.checked_sub(KEPT_VERSIONS).filter(|oldest| *oldest > 0) {
        tx.delete::<PreviousSettings>(&oldest)?;
    }
    Ok(TxDecision::Commit(Ok(())))
}
