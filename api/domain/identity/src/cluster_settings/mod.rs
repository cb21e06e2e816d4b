//! Cluster-wide settings, which operators change at run time.
//!
//! The settings are replicated, so that every node sees a change at the same log index. Each change creates a version
//! that records its author and time. The last [`KEPT_VERSIONS`] versions are kept, and the settings can be rolled back
//! to any of them.

mod backup_schedule;
mod backup_target;
mod compare;
mod drill;
mod record;
mod roll_back;
mod update;

#[cfg(test)]
mod drill_test;
#[cfg(test)]
mod tests;

use raft_store_core::{AbortError, Read, StoredRecord, View};

pub use compare::{SettingDifference, diff};
pub use drill::{DrillStatus, find_due_drill, load_drill_status, save_drill_result};
pub use record::{BackupSchedule, ClusterSettings, LatestSettings, PreviousSettings, SettingsVersion};
pub use roll_back::roll_back;
pub use update::{KEPT_VERSIONS, SettingsError, find_new_backup_target, save_backup_mark, update};

/// Returns the settings that are in effect. Reads one key.
///
/// # Errors
/// When storage fails.
pub fn load_current(read: &dyn Read) -> Result<ClusterSettings, AbortError> {
    load_latest_version(read)?.map_or_else(|| Ok(ClusterSettings::default()), |stored| stored.row.settings())
}

/// Returns the latest version, or `None` if the settings were never changed.
///
/// # Errors
/// When storage fails.
pub fn load_latest_version(read: &dyn Read) -> Result<Option<StoredRecord<LatestSettings>>, AbortError> {
    read.get::<LatestSettings>(&())
}

/// Returns the settings of an earlier version, if it is still kept.
///
/// # Errors
/// When storage fails.
pub fn load_earlier_version(read: &dyn Read, version: u64) -> Result<Option<ClusterSettings>, AbortError> {
    read.get::<PreviousSettings>(&version)?.map(|former| former.row.settings()).transpose()
}

/// Lists the versions that are kept, newest first.
///
/// # Errors
/// When storage fails.
pub fn list_versions(view: &View<'_>) -> Result<Vec<SettingsVersion>, AbortError> {
    let limit = usize::try_from(KEPT_VERSIONS).unwrap_or(usize::MAX);
    let former = view.scan::<PreviousSettings>(&(), None, limit)?.into_iter().map(|stored| stored.row).rev();
    Ok(load_latest_version(view)?.map(|stored| stored.row).into_iter().chain(former).collect())
}
