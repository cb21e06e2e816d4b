//! Decides from the catalogue what to delete and what to keep.

use crate::catalogue::{Backup, Life, Segment};

use super::{Entry, Policy};

const DAY_MS: u64 = 24 * 60 * 60 * 1000;

pub(super) struct Plan<'a> {
    pub(super) removals: Vec<Removal>,
    pub(super) segments: Vec<&'a Segment>,
    pub(super) spared: Vec<Entry>,
}

/// A backup or an incomplete upload that is to be deleted.
pub(super) struct Removal {
    pub(super) name: String,
    pub(super) why: &'static str,
    pub(super) bytes: u64,
    /// The directory of a complete backup, relative to the cluster's directory.
    pub(super) folder: Option<String>,
    /// The objects of an incomplete upload.
    pub(super) objects: Vec<String>,
}

/// Builds the plan. `trusted` verifies a backup's manifest and returns the reason if that fails.
pub(super) fn plan<'a>(
    life: &'a Life,
    policy: Policy,
    verified: Option<&str>,
    trusted: impl Fn(&Backup) -> Result<(), String>,
) -> Plan<'a> {
    let mut plan = Plan { removals: Vec::new(), segments: Vec::new(), spared: Vec::new() };
    // The lowest log index among the kept backups. The segments after it are still needed.
    let mut needed_after = None;
    let mut stays = |index: u64| needed_after = Some(needed_after.map_or(index, |before: u64| before.min(index)));

    let mut backups = Vec::new();
    for backup in &life.backups {
        match trusted(backup) {
            Ok(()) => backups.push(backup),
            Err(why) => {
                stays(backup.manifest.about.index);
                plan.spared.push(Entry::new(&backup.manifest.name, format!("its manifest {why}")));
            }
        }
    }
    let ages = ages(&backups);
    for (newer, (backup, age)) in backups.iter().zip(ages).rev().enumerate() {
        let manifest = &backup.manifest;
        match reason_to_keep(policy, newer, age, verified == Some(manifest.name.as_str())) {
            Some(why) => {
                stays(manifest.about.index);
                plan.spared.push(Entry::new(&manifest.name, why));
            }
            None => plan.removals.push(Removal {
                name: manifest.name.clone(),
                why: "is older than the retention policy allows",
                bytes: backup.sealed_bytes,
                folder: Some(manifest.folder()),
                objects: Vec::new(),
            }),
        }
    }
    for damaged in &life.damaged {
        if damaged.may_be_whole {
            stays(damaged.index);
        }
        let advice = if damaged.may_be_whole { "" } else { "; delete it manually if it is no longer needed" };
        plan.spared.push(Entry::new(&damaged.name, format!("{}{advice}", damaged.why)));
    }
    for rest in &life.incomplete {
        // Both times come from the target's clock, so no node's clock can make an upload in progress look old.
        if life.modified_ms.saturating_sub(rest.modified_ms) > DAY_MS {
            plan.removals.push(Removal {
                name: rest.name.clone(),
                why: "is an interrupted upload",
                bytes: rest.bytes,
                folder: None,
                objects: rest.objects.clone(),
            });
        } else {
            plan.spared.push(Entry::new(&rest.name, "has no manifest yet and may still be uploading"));
        }
    }
    if let Some(index) = needed_after {
        plan.segments = life.segments.iter().filter(|segment| segment.last_index <= index).collect();
    }
    plan
}

/// Returns the reason to keep a backup, if there is one. `newer` is the number of complete backups that are newer.
fn reason_to_keep(policy: Policy, newer: usize, age: u64, verified: bool) -> Option<String> {
    let Policy { keep, keep_for_ms } = policy;
    match (keep, keep_for_ms) {
        _ if newer == 0 => Some("is the newest complete backup".to_owned()),
        _ if verified => Some("is the most recently verified backup".to_owned()),
        (None, None) => Some("the retention policy keeps all backups".to_owned()),
        (Some(keep), _) if newer < usize::try_from(keep).unwrap_or(usize::MAX) => {
            Some(format!("is among the newest {keep}"))
        }
        (_, Some(most)) if age < most => Some("is within the retention period".to_owned()),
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
fn ages(backups: &[&Backup]) -> Vec<u64> {
    let step = |pair: &[&Backup]| match pair {
        [before, after] => {
            let (before, after) = (&before.manifest, &after.manifest);
            let cluster = after.about.time_ms.saturating_sub(before.about.time_ms);
            after.made_ms.checked_sub(before.made_ms).unwrap_or(cluster)
        }
        _ => 0,
    };
    let steps: Vec<u64> = backups.windows(2).map(step).collect();
    let mut sorted = steps.clone();
    sorted.sort_unstable();
    let usual = sorted.get(sorted.len().saturating_sub(1) / 2).copied().unwrap_or_default();
    let most = usual.saturating_mul(2).max(DAY_MS);

    let mut age = 0_u64;
    let mut ages = vec![0];
    for step in steps.into_iter().rev() {
        age = age.saturating_add(step.min(most));
        ages.push(age);
    }
    ages.reverse();
    ages
}

#[cfg(test)]
#[path = "plan_test.rs"]
mod tests;
