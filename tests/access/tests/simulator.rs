//! The access simulator's part of the gate. `make access-search` runs new seeds for much longer.

#![cfg(test)]

use std::path::Path;

use woad_access_simulator::{DEFAULT_STEPS, Script, Statistics, replay, run_seed, shrink};

/// Runs a script, in which a step must fail if and only if its comment gives the error.
fn run_script(name: &str, text: &str) -> Statistics {
    let report = replay(&text.parse().unwrap());
    assert!(report.failure.is_none(), "{name}: {}", report.trace.last().unwrap());
    let lines = text.lines().filter(|line| !line.is_empty() && !line.starts_with('#'));
    for (expected, actual) in lines.zip(&report.trace) {
        assert_eq!(actual, expected, "{name}");
    }
    report.statistics
}

#[test]
fn random_sequences_break_no_rule() {
    let mut totals = Statistics::default();
    for seed in 1..=2 {
        let report = run_seed(seed, DEFAULT_STEPS);
        if let Some(failure) = report.failure {
            panic!("seed {seed}:\n{}", shrink(failure));
        }
        totals.merge(report.statistics);
    }
    assert!(2 * totals.changing_steps > totals.steps, "most steps should change the state: {totals}");
}

#[test]
fn simulator_produces_every_audit_event_of_a_realm() {
    let gaps =
        run_script("tour.txt", concat!(include_str!("../src/setup.txt"), include_str!("../tour.txt"))).list_gaps();
    assert!(
        gaps.is_empty(),
        "add an operation, and a step in tour.txt (docs/internals/access-simulator.md): {gaps:#?}"
    );
}

#[test]
fn faults_that_the_simulator_found_stay_fixed() {
    let entries: Vec<_> = Path::new(env!("CARGO_MANIFEST_DIR")).join("regressions").read_dir().unwrap().collect();
    assert!(!entries.is_empty());
    for path in entries.into_iter().map(|entry| entry.unwrap().path()) {
        run_script(&path.display().to_string(), &std::fs::read_to_string(&path).unwrap());
    }
}

#[test]
fn seed_and_its_printed_script_repeat_the_run() {
    let report = run_seed(5, 40);
    assert_eq!(run_seed(5, 40).trace, report.trace);
    assert_eq!(run_script("seed 5", &report.trace.join("\n")), report.statistics);
}

#[test]
fn invalid_script_is_rejected_with_its_line() {
    for (text, expected) in [
        ("# A comment\n\nsuspend mira", "line 3: a step has the form"),
        ("operator: banish mira", "line 1: `banish mira` matches no operation"),
        ("operator: add mira to cms briefly", "matches no operation"),
        ("clock: suspend mira", "`clock` cannot attempt `suspend <user>`"),
    ] {
        let error = text.parse::<Script>().unwrap_err();
        assert!(error.contains(expected), "{error}");
    }
}
