//! Cluster-wide settings, which operators change at run time.
//!
//! The settings are replicated, so that every node sees a change at the same log index. Each change creates a version
//! that records its author and time. The last [`KEPT_VERSIONS`] versions are kept, and the settings can be rolled back
//! to any of them.

mod address;
mod change;
mod compare;
mod drill;
mod record;
mod schedule;

#[cfg(test)]
mod drill_test;
#[cfg(test)]
mod tests;

use raft_store_core::{Abort, Read, Stored, View};

pub use change::{KEPT_VERSIONS, SettingsError, new_place, note_mark, roll_back, update};
pub use compare::{Difference, differences};
pub use drill::{Drills, drill_due, drills, note_drill};
pub use record::{BackupSchedule, ClusterSettings, FormerSettings, NewestSettings, SettingsVersion};

/// Returns the settings that are in effect. Reads one key.
///
/// # Errors
/// When storage fails.
pub fn current(read: &impl Read) -> Result<ClusterSettings, Abort> {
    newest(read)?.map_or_else(|| Ok(ClusterSettings::default()), |stored| stored.row.settings())
}

/// Returns the latest version, or `None` if the settings were never changed.
///
/// # Errors
/// When storage fails.
pub fn newest(read: &impl Read) -> Result<Option<Stored<NewestSettings>>, Abort> {
    read.get::<NewestSettings>(&())
}

/// Returns the settings of an earlier version, if it is still kept.
///
/// # Errors
/// When storage fails.
pub fn former(read: &impl Read, version: u64) -> Result<Option<ClusterSettings>, Abort> {
    read.get::<FormerSettings>(&version)?.map(|former| former.row.settings()).transpose()
}

/// Lists the versions that are kept, newest first.
///
/// # Errors
/// When storage fails.
pub fn history(view: &View<'_>) -> Result<Vec<SettingsVersion>, Abort> {
    let limit = usize::try_from(KEPT_VERSIONS).unwrap_or(usize::MAX);
    let former = view.scan::<FormerSettings>(&(), None, limit)?.into_iter().map(|stored| stored.row).rev();
    Ok(newest(view)?.map(|stored| stored.row).into_iter().chain(former).collect())
}
