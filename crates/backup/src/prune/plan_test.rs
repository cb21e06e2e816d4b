use super::*;
use crate::catalogue::{Damaged, Incomplete};
use crate::hash::Sha256;
use crate::manifest::{About, Manifest};

const YEAR: u64 = 365;

/// Builds a backup at log index 10 × `number`, created on the given days by cluster time and by the node's clock.
fn backup(number: u64, cluster_day: u64, node_day: u64) -> Backup {
    let (cluster, version) = ("c".to_owned(), String::new());
    let (index, time_ms) = (number * 10, cluster_day * DAY_MS);
    let manifest = Manifest {
        format: 1,
        name: number.to_string(),
        about: About { cluster, incarnation: 1, node: 1, version, level: 1, index, term: 1, time_ms },
        made_ms: node_day * DAY_MS,
        key: String::new(),
        recipients: Vec::new(),
        sha256: Sha256::of(&[]),
        plain_bytes: 0,
        parts: Vec::new(),
        signature: None,
    };
    Backup { sealed_bytes: 1, manifest }
}

fn segment(first_index: u64, last_index: u64) -> Segment {
    let (cluster, name) = ("c".to_owned(), format!("{first_index}-{last_index}"));
    Segment { cluster, name, first_index, last_index, last_ms: 0, sealed_bytes: 1 }
}

fn daily(days: std::ops::Range<u64>) -> Vec<Backup> {
    days.map(|day| backup(day, day, day)).collect()
}

fn removed(backups: Vec<Backup>, keep: Option<u32>, days: Option<u64>) -> String {
    let life = Life { backups, ..Life::default() };
    let policy = Policy { keep, keep_for_ms: days.map(|days| days * DAY_MS) };
    let plan = plan(&life, policy, None, |_| Ok(()));
    assert_eq!(plan.removals.len() + plan.spared.len(), life.backups.len());
    let mut names: Vec<String> = plan.removals.into_iter().map(|removal| removal.name).collect();
    names.reverse();
    names.join(" ")
}

#[test]
fn what_a_rule_keeps_stays() {
    for (keep, days, gone) in [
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
        assert_eq!(removed(daily(1..7), keep, days), gone, "{keep:?} {days:?}");
    }
    assert_eq!(removed(Vec::new(), Some(1), None), "");
    for keep in [None, Some(1)] {
        assert_eq!(removed(vec![backup(1, 1, 1), backup(2, YEAR, YEAR)], keep, Some(30)), "");
    }
    // A weekly schedule.
    let weekly = (1..9).map(|week| backup(week, week * 7, week * 7)).collect();
    assert_eq!(removed(weekly, None, Some(30)), "1 2 3");
}

#[test]
fn a_clock_that_jumps_removes_nothing() {
    let with = |more: &[Backup]| daily(1..7).into_iter().chain(more.iter().cloned()).collect::<Vec<_>>();
    // The clock is a year ahead for one backup, then for two.
    let ahead = [backup(7, YEAR, YEAR), backup(8, YEAR + 1, YEAR + 1)];
    assert_eq!(removed(with(&ahead[..1]), None, Some(30)), "");
    assert_eq!(removed(with(&ahead), None, Some(30)), "");
    // Two backups soon after the jump. Only the second has the jump in its cluster time.
    let leap = vec![backup(1, 1, 1), backup(2, 1, 1), backup(3, 1, YEAR), backup(4, YEAR, YEAR)];
    assert_eq!(removed(leap, Some(1), Some(30)), "");
    // The clock is corrected: cluster time stands still, but backups still age.
    let after: Vec<Backup> = (8..12).map(|day| backup(day, YEAR, day)).collect();
    let all = [&ahead[..1], &after].concat();
    assert_eq!(removed(with(&all), None, Some(30)), "");
    assert_eq!(removed(with(&all), None, Some(4)), "1 2 3 4 5 6");
}

#[test]
fn what_is_needed_or_not_understood_stays() {
    let damaged = |index, may_be_whole| {
        let (name, why) = (format!("damaged {index}"), "is damaged".to_owned());
        Damaged { name, index, time_ms: 0, why, newer: false, may_be_whole }
    };
    let rest = |name: &str, day| {
        let (name, objects) = (name.to_owned(), vec![name.to_owned()]);
        Incomplete { name, bytes: 1, modified_ms: day * DAY_MS, objects }
    };
    let mut life = Life {
        backups: daily(1..7),
        segments: vec![segment(5, 10), segment(11, 30), segment(31, 45), segment(46, 50), segment(51, 70)],
        incomplete: vec![rest("old", 3), rest("new", 6)],
        damaged: vec![damaged(10, false)],
        modified_ms: 6 * DAY_MS + 1,
        ..Life::default()
    };
    let policy = Policy { keep: Some(2), keep_for_ms: None };
    let names = |life: &Life, verified, forged: &str| {
        let trusted = |backup: &Backup| if backup.manifest.name == forged { Err("forged".into()) } else { Ok(()) };
        let plan = plan(life, policy, verified, trusted);
        let removals: Vec<String> = plan.removals.into_iter().map(|removal| removal.name).collect();
        let segments: Vec<&str> = plan.segments.into_iter().map(|segment| segment.name.as_str()).collect();
        (removals.join(" "), segments.join(" "))
    };
    let of = |removals: &str, segments: &str| (removals.to_owned(), segments.to_owned());
    assert_eq!(names(&life, None, ""), of("4 3 2 1 old", "5-10 11-30 31-45 46-50"));
    // Segments are kept from the oldest kept backup onwards.
    assert_eq!(names(&life, Some("3"), ""), of("4 2 1 old", "5-10 11-30"));
    // A forged backup does not count, however new it is.
    assert_eq!(names(&life, None, "6"), of("3 2 1 old", "5-10 11-30"));
    life.damaged = vec![damaged(10, true)];
    assert_eq!(names(&life, None, ""), of("4 3 2 1 old", "5-10"));
    life.backups.clear();
    life.damaged.clear();
    assert_eq!(names(&life, None, ""), of("old", ""));
}
