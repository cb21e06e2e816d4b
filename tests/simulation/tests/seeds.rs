//! Runs the simulation with fixed seeds, each in its own process.

#![allow(clippy::unwrap_used, missing_docs, reason = "tests")]

use std::process::{Command, Output};

/// Seeds that found a bug in the past, one per line: `seed ticks reason`.
const REGRESSION_SEEDS: &str = include_str!("../seeds.txt");

fn simulate(arguments: &[&str]) -> Output {
    Command::new(env!("CARGO_BIN_EXE_woad-simulation")).args(arguments).output().unwrap()
}

fn stdout_text(output: &Output) -> String {
    String::from_utf8_lossy(&output.stdout).into_owned()
}

#[test]
fn same_seed_produces_an_identical_trace() {
    for seed in ["3", "4"] {
        let run = || simulate(&["--seed", seed, "--ticks", "4000", "--trace"]);
        let (first, second) = std::thread::scope(|scope| {
            let other = scope.spawn(run);
            (run(), other.join().unwrap())
        });
        assert!(first.status.success(), "{}", stdout_text(&first).lines().last().unwrap_or_default());
        if std::env::var_os("WOAD_REQUIRE_ALL").is_some_and(|value| value == "1") {
            assert_eq!(String::from_utf8_lossy(&first.stderr), "", "the run warned that its clock is not frozen");
        }
        assert!(stdout_text(&first).lines().count() > 100, "there is no trace to compare");
        assert!(first.stdout == second.stdout, "two runs of seed {seed} differ");
    }
}

/// Together, these seeds cover every kind of fault. `make chaos` runs 500 seeds.
#[test]
fn fourteen_seeds_pass_and_activate_every_kind_of_fault() {
    let run = simulate(&["run", "--seeds", "1..=14", "--jobs", "2", "--ticks", "10000"]);
    println!("{}", stdout_text(&run));
    assert!(run.status.success(), "{}", stdout_text(&run));
}

#[test]
fn regression_seeds_pass() {
    let lines = REGRESSION_SEEDS.lines().filter(|line| !line.starts_with('#') && !line.is_empty());
    std::thread::scope(|scope| {
        for line in lines {
            scope.spawn(move || {
                let mut fields = line.split_whitespace();
                let seed = fields.next().unwrap();
                let ticks = fields.next().unwrap();
                let run = simulate(&["--seed", seed, "--ticks", ticks]);
                assert!(run.status.success(), "{line}\n{}", stdout_text(&run));
            });
        }
    });
}
