//! Runs many seeds, each in its own process.

use std::collections::VecDeque;
use std::process::{Command, ExitCode, Stdio};
use std::sync::{Arc, Mutex};
use std::time::Instant;

use clap::Args;

use crate::faults::FAULT_KINDS;
use crate::report::Coverage;

/// The seeds to run, and how many to run in parallel.
#[derive(Args, Debug)]
pub(crate) struct BatchRunArgs {
    /// The seeds to run: a range `A..=B`, or a comma-separated list.
    #[arg(long, default_value = "1..=100")]
    seeds: String,
    /// The number of processes to run in parallel.
    #[arg(long, default_value_t = 2)]
    jobs: usize,
    /// How long to inject faults in each run, in ticks.
    #[arg(long, default_value_t = 10_000)]
    ticks: u64,
    /// Stop at the first failure.
    #[arg(long)]
    fail_fast: bool,
}

fn parse_seeds(text: &str) -> VecDeque<u64> {
    if let Some((from, to)) = text.split_once("..=") {
        return (from.parse().expect("a seed must be a number")..=to.parse().expect("a seed must be a number"))
            .collect();
    }
    text.split(',').map(|seed| seed.trim().parse().expect("a seed must be a number")).collect()
}

#[derive(Default)]
struct BatchSummary {
    passed: u64,
    failed_seeds: Vec<u64>,
    coverage: Coverage,
}

/// Runs the seeds. Fails if a seed fails, or if a kind of fault was never activated.
pub(crate) fn run(args: &BatchRunArgs) -> ExitCode {
    let start = Instant::now();
    let queue = Arc::new(Mutex::new(parse_seeds(&args.seeds)));
    let summary = Arc::new(Mutex::new(BatchSummary::default()));
    let program = std::env::current_exe().expect("cannot find the path of this program");
    let workers: Vec<_> = (0..args.jobs)
        .map(|_| {
            let queue = Arc::clone(&queue);
            let summary = Arc::clone(&summary);
            let program = program.clone();
            let ticks = args.ticks;
            let fail_fast = args.fail_fast;
            std::thread::spawn(move || {
                loop {
                    let next = queue.lock().unwrap().pop_front();
                    let Some(seed) = next else { return };
                    let output = Command::new(&program)
                        .args(["--seed", &seed.to_string(), "--ticks", &ticks.to_string()])
                        .stdin(Stdio::null())
                        .output()
                        .expect("cannot start the simulation process");
                    let stdout = String::from_utf8_lossy(&output.stdout).into_owned();
                    let mut summary = summary.lock().unwrap();
                    for line in stdout.lines().filter_map(|line| line.strip_prefix("coverage ")) {
                        for (name, count) in Coverage::parse(line).0 {
                            summary.coverage.add(&name, count);
                        }
                    }
                    if output.status.success() {
                        summary.passed += 1;
                        continue;
                    }
                    summary.failed_seeds.push(seed);
                    let stderr = String::from_utf8_lossy(&output.stderr);
                    print!("{stdout}{stderr}");
                    println!("seed {seed} FAILED ({})", output.status);
                    if fail_fast {
                        queue.lock().unwrap().clear();
                    }
                }
            })
        })
        .collect();
    for worker in workers {
        worker.join().expect("a worker thread panicked");
    }
    let summary = summary.lock().unwrap();
    let missing: Vec<&str> =
        FAULT_KINDS.into_iter().filter(|kind| summary.coverage.0.get(*kind).is_none_or(|count| *count == 0)).collect();
    println!(
        "{} seeds passed, {} failed {:?}, in {:.1} s; {}",
        summary.passed,
        summary.failed_seeds.len(),
        summary.failed_seeds,
        start.elapsed().as_secs_f64(),
        summary.coverage
    );
    if !missing.is_empty() {
        println!("never activated: {missing:?}");
    }
    if summary.failed_seeds.is_empty() && missing.is_empty() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}
