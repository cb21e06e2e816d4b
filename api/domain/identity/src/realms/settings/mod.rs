//! Settings of the whole cluster, which operators change while it runs.
//!
//! They are replicated, so that every node sees a change at the same log index. Each change makes a version, which says
//! who made it and when; the last [`KEPT_VERSIONS`] are kept, and any of them can be made to count again.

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

/// The settings that count now. Reads one key.
///
/// # Errors
/// When storage fails.
pub fn current(read: &impl Read) -> Result<ClusterSettings, Abort> {
    newest(read)?.map_or_else(|| Ok(ClusterSettings::default()), |stored| stored.row.settings())
}

/// The newest version; `None`: nothing was ever set.
///
/// # Errors
/// When storage fails.
pub fn newest(read: &impl Read) -> Result<Option<Stored<NewestSettings>>, Abort> {
    read.get::<NewestSettings>(&())
}

/// The settings of an earlier version, if it is kept.
///
/// # Errors
/// When storage fails.
pub fn former(read: &impl Read, version: u64) -> Result<Option<ClusterSettings>, Abort> {
    read.get::<FormerSettings>(&version)?.map(|former| former.row.settings()).transpose()
}

/// The versions that are kept, the newest first.
///
/// # Errors
/// When storage fails.
pub fn history(view: &View<'_>) -> Result<Vec<SettingsVersion>, Abort> {
    let limit = usize::try_from(KEPT_VERSIONS).unwrap_or(usize::MAX);
    let former = view.scan::<FormerSettings>(&(), None, limit)?.into_iter().map(|stored| stored.row).rev();
    Ok(newest(view)?.map(|stored| stored.row).into_iter().chain(former).collect())
}
