//! Selects the backup and the log segments that lead to a restore point.

use std::io::{self, Write};

use woad_backup::{Backup, Catalogue, Hole, KeyRing, Life, Segment, SignedError};

use super::moment::{Moment, utc};

/// The reason why a restore point cannot be reached.
#[derive(Debug, thiserror::Error)]
pub enum NoPlan {
    /// The target has no backups of this cluster.
    #[error("there are no backups of cluster {wanted} here, only of: {known}. Use --cluster to choose one")]
    OtherCluster {
        /// The requested cluster.
        wanted: String,
        /// The clusters that have backups at the target.
        known: String,
    },
    /// The target has no backups at all.
    #[error("there are no backups here")]
    Nothing,
    /// The target has no complete backup.
    #[error("{0} has no manifest: it was not finished, or the manifest is lost. There is no other backup here")]
    Unfinished(String),
    /// A required backup cannot be used.
    #[error("{backup}: {why}. To restore from the remaining data: --without {backup}")]
    Damaged {
        /// The name of the backup.
        backup: String,
        /// The description of the damage.
        why: String,
    },
    /// No backup or log segment has the name that was to be excluded.
    #[error("--without: there is no backup or log segment {0:?} here; `woadctl backup list` shows the backups")]
    Unknown(String),
    /// Part of the log is missing.
    #[error(
        "the log is missing after entry {after_index} and resumes at entry {before_index}. To restore the \
         state before the gap: --until {after_index}"
    )]
    LostLog {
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
    Hole {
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
    Key {
        /// The name of the backup.
        backup: String,
        /// The verification error.
        error: woad_backup::SignedError,
    },
}

/// Returns the backups of the given cluster, or by default those of the bundle's cluster.
pub(super) fn life<'a>(catalogue: &'a Catalogue, named: Option<&str>, bundle: &str) -> Result<&'a Life, NoPlan> {
    let wanted = named.map_or_else(|| bundle.to_owned(), |id| id.trim().to_ascii_lowercase());
    let known: Vec<&str> = catalogue.lives.iter().map(|life| life.cluster.as_str()).collect();
    match catalogue.life(&wanted) {
        Some(life) => Ok(life),
        None if known.is_empty() => Err(NoPlan::Nothing),
        None => Err(NoPlan::OtherCluster { wanted, known: known.join(", ") }),
    }
}

/// Removes the given backups and log segments from the catalogue.
pub(super) fn leave_out(catalogue: &mut Catalogue, names: &[String]) -> Result<(), NoPlan> {
    for name in names {
        let mut found = false;
        let mut is_other = |other: &String| {
            found |= other == name;
            other != name
        };
        for life in &mut catalogue.lives {
            life.backups.retain(|backup| is_other(&backup.manifest.name));
            life.damaged.retain(|damaged| is_other(&damaged.name));
            life.segments.retain(|segment| is_other(&segment.name));
        }
        if !found {
            return Err(NoPlan::Unknown(name.clone()));
        }
    }
    Ok(())
}

/// A backup and the log that follows it.
#[derive(Clone, Debug)]
pub(super) struct Leg<'a> {
    pub(super) backup: &'a Backup,
    pub(super) log: Vec<&'a Segment>,
    /// The gap at which the log ends, if later entries were saved.
    pub(super) hole: Option<Hole>,
}

impl<'a> Leg<'a> {
    fn of(life: &'a Life, backup: &'a Backup) -> Self {
        let chain = life.chain(backup.manifest.about.index);
        Self { backup, log: chain.segments, hole: chain.hole }
    }

    fn end(&self) -> (u64, u64) {
        let about = &self.backup.manifest.about;
        self.log.last().map_or((about.index, about.time_ms), |last| (last.last_index, last.last_ms))
    }
}

/// The paths to the restore point and to the last known state.
#[derive(Clone, Debug)]
pub(super) struct Plan<'a> {
    pub(super) point: Leg<'a>,
    pub(super) until: Option<Moment>,
    /// The path from a newer backup. `None` if the log that leads to the restore point also leads to the last state.
    pub(super) last: Option<Leg<'a>>,
}

/// Returns the error that explains why there is no complete backup.
fn nothing(life: &Life) -> NoPlan {
    match (life.damaged.last(), life.incomplete.last()) {
        (Some(damaged), _) => NoPlan::Damaged { backup: damaged.name.clone(), why: damaged.why.clone() },
        (None, Some(rest)) => NoPlan::Unfinished(rest.name.clone()),
        (None, None) => NoPlan::Nothing,
    }
}

/// Finds the latest backup from which the log leads to the restore point.
pub(super) fn plan<'a>(life: &'a Life, until: Option<Moment>, keys: &KeyRing) -> Result<Plan<'a>, NoPlan> {
    let newest = life.backups.last().ok_or_else(|| nothing(life))?;
    let before = |index: u64, time_ms: u64| match until {
        None => true,
        Some(Moment::Index(wanted)) => index <= wanted,
        Some(Moment::Time(wanted)) => time_ms <= wanted,
    };
    let about = |backup: &'a Backup| &backup.manifest.about;
    let backup = life.backups.iter().rev().find(|backup| before(about(backup).index, about(backup).time_ms));
    // An older backup would work only if the log since then still exists, so the operator must decide.
    let after = backup.map(|backup| about(backup).index);
    let needed = life.damaged.iter().rev().find(|damaged| {
        let is_next = after.is_none_or(|after| damaged.index > after) && before(damaged.index, damaged.time_ms);
        is_next || damaged.index > about(newest).index
    });
    if let Some(damaged) = needed {
        return Err(NoPlan::Damaged { backup: damaged.name.clone(), why: damaged.why.clone() });
    }
    let Some(backup) = backup else {
        let oldest = life.backups.first().unwrap_or(newest);
        return Err(NoPlan::TooEarly(utc(about(oldest).time_ms)));
    };
    let point = Leg::of(life, backup);
    let (index, time) = point.end();
    let reached = match until {
        None => point.hole.is_none(),
        Some(Moment::Index(wanted)) => wanted <= index,
        // A segment's name has a resolution of whole seconds.
        Some(Moment::Time(wanted)) => wanted / 1000 <= time / 1000,
    };
    if !reached {
        let next = life.backups.iter().map(about).find(|next| next.index > index);
        let next = next.map(|next| (next.index, next.time_ms));
        let next = next.into_iter().chain(point.hole.map(|hole| (hole.before_index, hole.before_ms))).min();
        return Err(match (next, until) {
            (Some((before_index, _)), None) => NoPlan::LostLog { after_index: index, before_index },
            (Some((before_index, before)), _) => {
                NoPlan::Hole { after: utc(time), after_index: index, before: utc(before), before_index }
            }
            (None, _) => NoPlan::TooLate { last: utc(time), index },
        });
    }
    let is_newer = newest.manifest.about.index > backup.manifest.about.index;
    let last = is_newer.then(|| Leg::of(life, newest));
    for leg in std::iter::once(&point).chain(&last) {
        let manifest = &leg.backup.manifest;
        let backup = manifest.name.clone();
        manifest.verify(keys).map_err(|error| match error {
            SignedError::OtherKey { .. } => NoPlan::Key { backup, error },
            changed => NoPlan::Damaged { backup, why: format!("its manifest {changed}") },
        })?;
    }
    Ok(Plan { point, until, last })
}

impl Plan<'_> {
    /// Returns whether the saved log ends within the requested second. Segment names have a resolution of whole
    /// seconds.
    fn ends_within_the_last_second(&self) -> bool {
        matches!(self.until, Some(Moment::Time(wanted)) if wanted / 1000 == self.point.end().1 / 1000)
    }

    /// Writes a summary of what will be read.
    pub(super) fn tell(&self, out: &mut impl Write) -> io::Result<()> {
        let about = &self.point.backup.manifest.about;
        writeln!(out, "cluster   {}", about.cluster)?;
        writeln!(out, "backup    {}, as of {}", self.point.backup.manifest.name, utc(about.time_ms))?;
        let (index, time) = self.last.as_ref().unwrap_or(&self.point).end();
        writeln!(out, "saved     up to {} (log entry {index})", utc(time))?;
        if let Some(hole) = self.last.as_ref().unwrap_or(&self.point).hole {
            writeln!(out, "missing   log entries {} to {}", hole.after_index + 1, hole.before_index - 1)?;
        }
        if self.ends_within_the_last_second() {
            let (index, time) = self.point.end();
            let at = utc(time);
            writeln!(
                out,
                "last      log entry {index}, at {at}: any later entries in the same second were not saved"
            )?;
        }
        Ok(())
    }
}

/// Returns the highest log index that each cluster has saved, including in damaged backups.
pub(super) fn saved_indexes(catalogue: &Catalogue) -> Vec<u64> {
    let highest = |life: &Life| {
        let backups = life.backups.iter().map(|backup| backup.manifest.about.index);
        let damaged = life.damaged.iter().map(|backup| backup.index);
        life.segments.iter().map(|segment| segment.last_index).chain(backups).chain(damaged).max()
    };
    catalogue.lives.iter().filter_map(highest).collect()
}

#[cfg(test)]
#[path = "plan_test.rs"]
mod tests;
