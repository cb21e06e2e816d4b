use super::*;
use crate::catalogue::{DamagedBackup, IncompleteUpload};
use crate::hash::Sha256;
use crate::manifest::{BackupManifest, BackupMetadata};

const YEAR: u64 = 365;

/// Builds a backup at log index 10 × `number`, created on the given days by cluster time and by the node's clock.
fn backup(number: u64, cluster_day: u64, node_day: u64) -> Backup {
    let cluster = "c".to_owned();
    let version = String::new();
    let index = number * 10;
    let time_ms = cluster_day * DAY_MS;
    let manifest = BackupManifest {
        format: 1,
        name: number.to_string(),
        metadata: BackupMetadata { cluster, incarnation: 1, node: 1, version, level: 1, index, term: 1, time_ms },
        made_ms: node_day * DAY_MS,
        key: String::new(),
        recipients: Vec::new(),
        sha256: Sha256::digest(&[]),
        plain_bytes: 0,
        parts: Vec::new(),
        signature: None,
    };
    Backup { sealed_bytes: 1, manifest }
}

fn segment(first_index: u64, last_index: u64) -> LogSegment {
    let cluster = "c".to_owned();
    let name = format!("{first_index}-{last_index}");
    LogSegment { cluster, name, first_index, last_index, last_ms: 0, sealed_bytes: 1 }
}

fn daily_backups(days: std::ops::Range<u64>) -> Vec<Backup> {
    days.map(|day| backup(day, day, day)).collect()
}

fn deleted_names(backups: Vec<Backup>, keep: Option<u32>, days: Option<u64>) -> String {
    let incarnation = IncarnationBackups { backups, ..IncarnationBackups::default() };
    let policy = RetentionPolicy { keep, keep_for_ms: days.map(|days| days * DAY_MS) };
    let plan = build_plan(&incarnation, policy, None, |_| Ok(()));
    assert_eq!(plan.deletions.len() + plan.kept.len(), incarnation.backups.len());
    let mut names: Vec<String> = plan.deletions.into_iter().map(|removal| removal.name).collect();
    names.reverse();
    names.join(" ")
}

#[test]
fn backups_kept_by_any_rule_are_not_deleted() {
    for (keep, days, deleted) in [
        (None, None, ""),
        (Some(2), None, "1 2 3 4"),
        (Some(0), None, "1 2 3 4 5"),
        (Some(99), None, ""),
        (None, Some(3), "1 2 3"),
        (None, Some(0), "1 2 3 4"),
        (Some(1), Some(0), "1 2 3 4"),
        (Some(5), Some(3), "1"),
        (Some(2), Some(5), "1"),
    ] {
        assert_eq!(deleted_names(daily_backups(1..7), keep, days), deleted, "{keep:?} {days:?}");
    }
    assert_eq!(deleted_names(Vec::new(), Some(1), None), "");
    for keep in [None, Some(1)] {
        assert_eq!(deleted_names(vec![backup(1, 1, 1), backup(2, YEAR, YEAR)], keep, Some(30)), "");
    }
    // A weekly schedule.
    let weekly = (1..9).map(|week| backup(week, week * 7, week * 7)).collect();
    assert_eq!(deleted_names(weekly, None, Some(30)), "1 2 3");
}

#[test]
fn clock_jump_deletes_nothing() {
    let daily_backups_with = |extra_backups: &[Backup]| {
        daily_backups(1..7).into_iter().chain(extra_backups.iter().cloned()).collect::<Vec<_>>()
    };
    // The clock is a year ahead for one backup, then for two.
    let ahead = [backup(7, YEAR, YEAR), backup(8, YEAR + 1, YEAR + 1)];
    assert_eq!(deleted_names(daily_backups_with(&ahead[..1]), None, Some(30)), "");
    assert_eq!(deleted_names(daily_backups_with(&ahead), None, Some(30)), "");
    // Two backups soon after the jump. Only the second has the jump in its cluster time.
    let leap = vec![backup(1, 1, 1), backup(2, 1, 1), backup(3, 1, YEAR), backup(4, YEAR, YEAR)];
    assert_eq!(deleted_names(leap, Some(1), Some(30)), "");
    // The clock is corrected: cluster time stands still, but backups still age.
    let after: Vec<Backup> = (8..12).map(|day| backup(day, YEAR, day)).collect();
    let all_backups = [&ahead[..1], &after].concat();
    assert_eq!(deleted_names(daily_backups_with(&all_backups), None, Some(30)), "");
    assert_eq!(deleted_names(daily_backups_with(&all_backups), None, Some(4)), "1 2 3 4 5 6");
}

#[test]
fn needed_and_unrecognised_objects_are_kept() {
    let damaged_backup = |index| {
        let name = format!("damaged {index}");
        let reason = "is damaged".to_owned();
        DamagedBackup { name, index, time_ms: 0, reason, from_newer_version: false, may_be_restorable: false }
    };
    let incomplete_upload = |name: &str, day| {
        let objects = vec![name.to_owned()];
        let name = name.to_owned();
        IncompleteUpload { name, bytes: 1, modified_ms: day * DAY_MS, objects }
    };
    let mut incarnation = IncarnationBackups {
        backups: daily_backups(1..7),
        segments: vec![segment(5, 10), segment(11, 30), segment(31, 45), segment(46, 50), segment(51, 70)],
        incomplete: vec![incomplete_upload("old", 3), incomplete_upload("new", 6)],
        damaged: vec![damaged_backup(10)],
        modified_ms: 6 * DAY_MS + 1,
        ..IncarnationBackups::default()
    };
    let policy = RetentionPolicy { keep: Some(2), keep_for_ms: None };
    let planned_deletions = |incarnation: &IncarnationBackups, verified, forged: &str| {
        let check_trust = |backup: &Backup| if backup.manifest.name == forged { Err("forged".into()) } else { Ok(()) };
        let plan = build_plan(incarnation, policy, verified, check_trust);
        let removals: Vec<String> = plan.deletions.into_iter().map(|removal| removal.name).collect();
        let segments: Vec<&str> = plan.segments_to_delete.into_iter().map(|segment| segment.name.as_str()).collect();
        (removals.join(" "), segments.join(" "))
    };
    let expected_names = |removals: &str, segments: &str| (removals.to_owned(), segments.to_owned());
    assert_eq!(planned_deletions(&incarnation, None, ""), expected_names("4 3 2 1 old", "5-10 11-30 31-45 46-50"));
    // Segments are kept from the oldest kept backup onwards.
    assert_eq!(planned_deletions(&incarnation, Some("3"), ""), expected_names("4 2 1 old", "5-10 11-30"));
    // A forged backup does not count, however new it is.
    assert_eq!(planned_deletions(&incarnation, None, "6"), expected_names("3 2 1 old", "5-10 11-30"));
    incarnation.damaged = vec![DamagedBackup { may_be_restorable: true, ..damaged_backup(10) }];
    assert_eq!(planned_deletions(&incarnation, None, ""), expected_names("4 3 2 1 old", "5-10"));
    incarnation.backups.clear();
    incarnation.damaged.clear();
    assert_eq!(planned_deletions(&incarnation, None, ""), expected_names("old", ""));
}
