//! Selects the backup and the log segments that lead to a restore point.

use std::io::{self, Write};

use woad_backup::{
    Backup, BackupCatalogue, BackupKeyRing, IncarnationBackups, LogGap, LogSegment, SignedDocumentError,
};

use super::parse_restore_point::{RestorePoint, format_utc};

/// The reason why a restore point cannot be reached.
#[derive(Debug, thiserror::Error)]
pub enum ReplayPlanError {
    /// The target has no backups of this cluster.
    #[error("the target has no backups of cluster {requested}, only of: {available}. Use --cluster to choose one")]
    ClusterNotFound {
        /// The requested cluster.
        requested: String,
        /// The clusters that have backups at the target.
        available: String,
    },
    /// The target has no backups at all.
    #[error("the target has no backups")]
    NoBackups,
    /// The target has no complete backup.
    #[error("{0} has no manifest: the backup did not finish, or its manifest was lost. The target has no other backup")]
    IncompleteBackup(String),
    /// A required backup cannot be used.
    #[error("{backup}: {reason}. To restore from the remaining data: --without {backup}")]
    DamagedBackup {
        /// The name of the backup.
        backup: String,
        /// The description of the damage.
        reason: String,
    },
    /// No backup or log segment has the name that was to be excluded.
    #[error("--without: the target has no backup or log segment {0:?}; `woadctl backup list` shows the backups")]
    UnknownName(String),
    /// Part of the log is missing.
    #[error(
        "the log is missing after entry {after_index} and resumes at entry {before_index}. To restore the \
         state before the gap: --until {after_index}"
    )]
    MissingLog {
        /// The last entry before the gap.
        after_index: u64,
        /// The first entry after the gap.
        before_index: u64,
    },
    /// Every backup is newer than the restore point.
    #[error("the oldest backup is from {0}, which is after the restore point")]
    TooEarly(String),
    /// The saved log ends before the restore point.
    #[error("nothing was saved after {last} (log entry {index}): that is the latest point that can be restored")]
    TooLate {
        /// The latest time that can be restored.
        last: String,
        /// The index of the log entry at that time.
        index: u64,
    },
    /// The restore point is in a gap in the saved log.
    #[error(
        "the restore point is in a gap: nothing was saved between {after} (log entry {after_index}) and \
         {before} (log entry {before_index})"
    )]
    InLogGap {
        /// The last time before the gap.
        after: String,
        /// The index of the last entry before the gap.
        after_index: u64,
        /// The first time after the gap.
        before: String,
        /// The index of the first entry after the gap.
        before_index: u64,
    },
    /// The backup was not signed with any of the available keys.
    #[error("{backup} {error}. Use the latest recovery bundle of its cluster")]
    WrongKey {
        /// The name of the backup.
        backup: String,
        /// The verification error.
        error: woad_backup::SignedDocumentError,
    },
}

/// Returns the backups of the given cluster, or by default those of the bundle's cluster.
pub(super) fn find_incarnation<'a>(
    catalogue: &'a BackupCatalogue,
    cluster_id: Option<&str>,
    bundle: &str,
) -> Result<&'a IncarnationBackups, ReplayPlanError> {
    let requested = cluster_id.map_or_else(|| bundle.to_owned(), |id| id.trim().to_ascii_lowercase());
    let available: Vec<&str> = catalogue.incarnations.iter().map(|incarnation| incarnation.cluster.as_str()).collect();
    match catalogue.find_incarnation(&requested) {
        Some(incarnation) => Ok(incarnation),
        None if available.is_empty() => Err(ReplayPlanError::NoBackups),
        None => Err(ReplayPlanError::ClusterNotFound { requested, available: available.join(", ") }),
    }
}

/// Removes the given backups and log segments from the catalogue.
pub(super) fn exclude(catalogue: &mut BackupCatalogue, names: &[String]) -> Result<(), ReplayPlanError> {
    for name in names {
        let mut is_known = false;
        let mut is_other = |other: &String| {
            is_known |= other == name;
            other != name
        };
        for incarnation in &mut catalogue.incarnations {
            incarnation.backups.retain(|backup| is_other(&backup.manifest.name));
            incarnation.damaged.retain(|damaged| is_other(&damaged.name));
            incarnation.segments.retain(|segment| is_other(&segment.name));
        }
        if !is_known {
            return Err(ReplayPlanError::UnknownName(name.clone()));
        }
    }
    Ok(())
}

/// A backup and the log that follows it.
#[derive(Clone, Debug)]
pub(super) struct ReplayPath<'a> {
    pub(super) backup: &'a Backup,
    pub(super) log: Vec<&'a LogSegment>,
    /// The gap at which the log ends, if later entries were saved.
    pub(super) gap: Option<LogGap>,
}

impl<'a> ReplayPath<'a> {
    fn from_backup(incarnation: &'a IncarnationBackups, backup: &'a Backup) -> Self {
        let chain = incarnation.segments_after(backup.manifest.metadata.index);
        Self { backup, log: chain.segments, gap: chain.gap }
    }

    fn end(&self) -> (u64, u64) {
        let metadata = &self.backup.manifest.metadata;
        self.log.last().map_or((metadata.index, metadata.time_ms), |last| (last.last_index, last.last_ms))
    }
}

/// The paths to the restore point and to the last known state.
#[derive(Clone, Debug)]
pub(super) struct ReplayPlan<'a> {
    pub(super) to_restore_point: ReplayPath<'a>,
    pub(super) restore_point: Option<RestorePoint>,
    /// The path from a newer backup. `None` if the log that leads to the restore point also leads to the last state.
    pub(super) to_last_known: Option<ReplayPath<'a>>,
}

/// Returns the error that explains why there is no complete backup.
fn no_backup_error(incarnation: &IncarnationBackups) -> ReplayPlanError {
    match (incarnation.damaged.last(), incarnation.incomplete.last()) {
        (Some(damaged), _) => {
            ReplayPlanError::DamagedBackup { backup: damaged.name.clone(), reason: damaged.reason.clone() }
        }
        (None, Some(incomplete)) => ReplayPlanError::IncompleteBackup(incomplete.name.clone()),
        (None, None) => ReplayPlanError::NoBackups,
    }
}

/// Finds the latest backup from which the log leads to the restore point.
pub(super) fn build_plan<'a>(
    incarnation: &'a IncarnationBackups,
    restore_point: Option<RestorePoint>,
    keys: &BackupKeyRing,
) -> Result<ReplayPlan<'a>, ReplayPlanError> {
    let newest = incarnation.backups.last().ok_or_else(|| no_backup_error(incarnation))?;
    let is_within_target = |index: u64, time_ms: u64| match restore_point {
        None => true,
        Some(RestorePoint::Index(requested)) => index <= requested,
        Some(RestorePoint::Time(requested)) => time_ms <= requested,
    };
    let metadata = |backup: &'a Backup| &backup.manifest.metadata;
    let backup = incarnation
        .backups
        .iter()
        .rev()
        .find(|backup| is_within_target(metadata(backup).index, metadata(backup).time_ms));
    // An older backup would work only if the log since then still exists, so the operator must decide.
    let after = backup.map(|backup| metadata(backup).index);
    let needed = incarnation.damaged.iter().rev().find(|damaged| {
        let is_next =
            after.is_none_or(|after| damaged.index > after) && is_within_target(damaged.index, damaged.time_ms);
        is_next || damaged.index > metadata(newest).index
    });
    if let Some(damaged) = needed {
        return Err(ReplayPlanError::DamagedBackup { backup: damaged.name.clone(), reason: damaged.reason.clone() });
    }
    let Some(backup) = backup else {
        let oldest = incarnation.backups.first().unwrap_or(newest);
        return Err(ReplayPlanError::TooEarly(format_utc(metadata(oldest).time_ms)));
    };
    let point = ReplayPath::from_backup(incarnation, backup);
    let (index, time) = point.end();
    let reached = match restore_point {
        None => point.gap.is_none(),
        Some(RestorePoint::Index(requested)) => requested <= index,
        // A segment's name has a resolution of whole seconds.
        Some(RestorePoint::Time(requested)) => requested / 1000 <= time / 1000,
    };
    if !reached {
        let next = incarnation.backups.iter().map(metadata).find(|next| next.index > index);
        let next = next.map(|next| (next.index, next.time_ms));
        let next = next.into_iter().chain(point.gap.map(|gap| (gap.before_index, gap.before_ms))).min();
        return Err(match (next, restore_point) {
            (Some((before_index, _)), None) => ReplayPlanError::MissingLog { after_index: index, before_index },
            (Some((before_index, before)), _) => ReplayPlanError::InLogGap {
                after: format_utc(time),
                after_index: index,
                before: format_utc(before),
                before_index,
            },
            (None, _) => ReplayPlanError::TooLate { last: format_utc(time), index },
        });
    }
    let is_newer = newest.manifest.metadata.index > backup.manifest.metadata.index;
    let last = is_newer.then(|| ReplayPath::from_backup(incarnation, newest));
    for path in std::iter::once(&point).chain(&last) {
        let manifest = &path.backup.manifest;
        let backup = manifest.name.clone();
        manifest.verify(keys).map_err(|error| match error {
            SignedDocumentError::UnknownKey { .. } => ReplayPlanError::WrongKey { backup, error },
            changed => ReplayPlanError::DamagedBackup { backup, reason: format!("its manifest {changed}") },
        })?;
    }
    Ok(ReplayPlan { to_restore_point: point, restore_point, to_last_known: last })
}

impl ReplayPlan<'_> {
    /// Returns whether the saved log ends within the requested second. Segment names have a resolution of whole
    /// seconds.
    fn ends_within_the_last_second(&self) -> bool {
        matches!(self.restore_point, Some(RestorePoint::Time(requested)) if requested / 1000 == self.to_restore_point.end().1 / 1000)
    }

    /// Writes a summary of what will be read.
    pub(super) fn write_summary(&self, out: &mut impl Write) -> io::Result<()> {
        let metadata = &self.to_restore_point.backup.manifest.metadata;
        writeln!(out, "cluster   {}", metadata.cluster)?;
        writeln!(
            out,
            "backup    {}, as of {}",
            self.to_restore_point.backup.manifest.name,
            format_utc(metadata.time_ms)
        )?;
        let (index, time) = self.to_last_known.as_ref().unwrap_or(&self.to_restore_point).end();
        writeln!(out, "saved     up to {} (log entry {index})", format_utc(time))?;
        if let Some(gap) = self.to_last_known.as_ref().unwrap_or(&self.to_restore_point).gap {
            writeln!(out, "missing   log entries {} to {}", gap.after_index + 1, gap.before_index - 1)?;
        }
        if self.ends_within_the_last_second() {
            let (index, time) = self.to_restore_point.end();
            let formatted_time = format_utc(time);
            writeln!(
                out,
                "last      log entry {index}, at {formatted_time}: any later entries in the same second were not saved"
            )?;
        }
        Ok(())
    }
}

/// Returns the highest log index that each cluster has saved, including in damaged backups.
pub(super) fn saved_indexes(catalogue: &BackupCatalogue) -> Vec<u64> {
    let highest_index = |incarnation: &IncarnationBackups| {
        let backups = incarnation.backups.iter().map(|backup| backup.manifest.metadata.index);
        let damaged = incarnation.damaged.iter().map(|backup| backup.index);
        incarnation.segments.iter().map(|segment| segment.last_index).chain(backups).chain(damaged).max()
    };
    catalogue.incarnations.iter().filter_map(highest_index).collect()
}

#[cfg(test)]
#[path = "plan_test.rs"]
mod tests;
