//! Decides from the catalogue what to delete and what to keep.

use crate::DAY_MS;
use crate::catalogue::{Backup, IncarnationBackups, LogSegment};

use super::{PruneEntry, RetentionPolicy};

pub(super) struct PrunePlan<'a> {
    pub(super) deletions: Vec<PlannedDeletion>,
    pub(super) segments_to_delete: Vec<&'a LogSegment>,
    pub(super) kept: Vec<PruneEntry>,
}

/// A backup or an incomplete upload that is to be deleted.
pub(super) struct PlannedDeletion {
    pub(super) name: String,
    pub(super) reason: &'static str,
    pub(super) bytes: u64,
    /// The directory of a complete backup, relative to the cluster's directory.
    pub(super) dir: Option<String>,
    /// The objects of an incomplete upload.
    pub(super) objects: Vec<String>,
}

/// Builds the plan. `verify_manifest` verifies a backup's manifest and returns the reason if that fails.
pub(super) fn build_plan<'a>(
    incarnation: &'a IncarnationBackups,
    policy: RetentionPolicy,
    verified: Option<&str>,
    verify_manifest: impl Fn(&Backup) -> Result<(), String>,
) -> PrunePlan<'a> {
    let mut plan = PrunePlan { deletions: Vec::new(), segments_to_delete: Vec::new(), kept: Vec::new() };
    // The lowest log index among the kept backups. The segments after it are still needed.
    let mut needed_after = None;
    let mut keep_log_after =
        |index: u64| needed_after = Some(needed_after.map_or(index, |before: u64| before.min(index)));

    let mut backups = Vec::new();
    for backup in &incarnation.backups {
        match verify_manifest(backup) {
            Ok(()) => backups.push(backup),
            Err(reason) => {
                keep_log_after(backup.manifest.metadata.index);
                plan.kept.push(PruneEntry::new(&backup.manifest.name, format!("its manifest {reason}")));
            }
        }
    }
    let ages = compute_ages(&backups);
    for (newer, (backup, age)) in backups.iter().zip(ages).rev().enumerate() {
        let manifest = &backup.manifest;
        match reason_to_keep(policy, newer, age, verified == Some(manifest.name.as_str())) {
            Some(reason) => {
                keep_log_after(manifest.metadata.index);
                plan.kept.push(PruneEntry::new(&manifest.name, reason));
            }
            None => plan.deletions.push(PlannedDeletion {
                name: manifest.name.clone(),
                reason: "is older than the retention policy allows",
                bytes: backup.sealed_bytes,
                dir: Some(manifest.dir_name()),
                objects: Vec::new(),
            }),
        }
    }
    for damaged in &incarnation.damaged {
        if damaged.may_be_restorable {
            keep_log_after(damaged.index);
        }
        let advice = if damaged.may_be_restorable { "" } else { "; delete it manually if it is no longer needed" };
        plan.kept.push(PruneEntry::new(&damaged.name, format!("{}{advice}", damaged.reason)));
    }
    for upload in &incarnation.incomplete {
        // Both times come from the target's clock, so no node's clock can make an upload in progress look old.
        if incarnation.modified_ms.saturating_sub(upload.modified_ms) > DAY_MS {
            plan.deletions.push(PlannedDeletion {
                name: upload.name.clone(),
                reason: "is an interrupted upload",
                bytes: upload.bytes,
                dir: None,
                objects: upload.objects.clone(),
            });
        } else {
            plan.kept.push(PruneEntry::new(&upload.name, "has no manifest yet and may still be uploading"));
        }
    }
    if let Some(index) = needed_after {
        plan.segments_to_delete = incarnation.segments.iter().filter(|segment| segment.last_index <= index).collect();
    }
    plan
}

/// Returns the reason to keep a backup, if there is one. `newer` is the number of complete backups that are newer.
fn reason_to_keep(policy: RetentionPolicy, newer: usize, age: u64, verified: bool) -> Option<String> {
    let RetentionPolicy { keep, keep_for_ms } = policy;
    match (keep, keep_for_ms) {
        _ if newer == 0 => Some("is the newest complete backup".to_owned()),
        _ if verified => Some("is the most recently verified backup".to_owned()),
        (None, None) => Some("the retention policy keeps all backups".to_owned()),
        (Some(keep), _) if newer < usize::try_from(keep).unwrap_or(usize::MAX) => {
            Some(format!("is among the newest {keep}"))
        }
        (_, Some(max_ms)) if age < max_ms => Some("is within the retention period".to_owned()),
        // A single interval cannot be distinguished from a clock jump.
        (_, Some(_)) if newer == 1 => Some("is one of the newest two".to_owned()),
        _ => None,
    }
}

/// Returns the age of each backup relative to the newest.
///
/// A clock that ran ahead for a while must not make older backups look years old, so the interval between two adjacent
/// backups is capped at twice the median interval or one day, whichever is longer. Intervals are measured by the clock
/// of the node that created the backup. Only if that clock went backwards is the cluster time used, which stands still
/// in that case. The two are not combined: cluster time follows a clock that ran ahead one backup later, so the same
/// jump would be counted twice.
fn compute_ages(backups: &[&Backup]) -> Vec<u64> {
    let interval = |pair: &[&Backup]| match pair {
        [before, after] => {
            let before = &before.manifest;
            let after = &after.manifest;
            let cluster = after.metadata.time_ms.saturating_sub(before.metadata.time_ms);
            after.made_ms.checked_sub(before.made_ms).unwrap_or(cluster)
        }
        _ => 0,
    };
    let intervals: Vec<u64> = backups.windows(2).map(interval).collect();
    let mut sorted = intervals.clone();
    sorted.sort_unstable();
    let median = sorted.get(sorted.len().saturating_sub(1) / 2).copied().unwrap_or_default();
    let max_ms = median.saturating_mul(2).max(DAY_MS);

    let mut age = 0_u64;
    let mut ages = vec![0];
    for interval in intervals.into_iter().rev() {
        age = age.saturating_add(interval.min(max_ms));
        ages.push(age);
    }
    ages.reverse();
    ages
}

#[cfg(test)]
#[path = "plan_test.rs"]
mod tests;
