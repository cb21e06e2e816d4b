//! Runs many seeds, each in its own process.

use std::collections::VecDeque;
use std::process::{Command, ExitCode, Stdio};
use std::sync::{Arc, Mutex};
use std::time::Instant;

use clap::Args;

use crate::faults::KINDS;
use crate::report::Coverage;

/// The seeds to run, and how many to run in parallel.
#[derive(Args, Debug)]
pub(crate) struct Run {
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

fn seeds(text: &str) -> VecDeque<u64> {
    if let Some((from, to)) = text.split_once("..=") {
        return (from.parse().expect("a seed must be a number")..=to.parse().expect("a seed must be a number")).collect();
    }
    text.split(',').map(|seed| seed.trim().parse().expect("a seed must be a number")).collect()
}

#[derive(Default)]
struct Sum {
    passed: u64,
    failed: Vec<u64>,
    coverage: Coverage,
}

/// Runs the seeds. Fails if a seed fails, or if a kind of fault was never activated.
pub(crate) fn run(run: &Run) -> ExitCode {
    let began = Instant::now();
    let queue = Arc::new(Mutex::new(seeds(&run.seeds)));
    let sum = Arc::new(Mutex::new(Sum::default()));
    let program = std::env::current_exe().expect("cannot find the path of this program");
    let workers: Vec<_> = (0..run.jobs)
        .map(|_| {
            let (queue, sum, program) = (Arc::clone(&queue), Arc::clone(&sum), program.clone());
            let (ticks, fail_fast) = (run.ticks, run.fail_fast);
            std::thread::spawn(move || {
                loop {
                    let next = queue.lock().unwrap().pop_front();
                    let Some(seed) = next else { return };
                    let ended = Command::new(&program)
                        .args(["--seed", &seed.to_string(), "--ticks", &ticks.to_string()])
                        .stdin(Stdio::null())
                        .output()
                        .expect("cannot start the simulation process");
                    let out = String::from_utf8_lossy(&ended.stdout).into_owned();
                    let mut sum = sum.lock().unwrap();
                    for line in out.lines().filter_map(|line| line.strip_prefix("coverage ")) {
                        for (what, times) in Coverage::parse(line).0 {
                            sum.coverage.add(&what, times);
                        }
                    }
                    if ended.status.success() {
                        sum.passed += 1;
                        continue;
                    }
                    sum.failed.push(seed);
                    let words = String::from_utf8_lossy(&ended.stderr);
                    print!("{out}{words}");
                    println!("seed {seed} FAILED ({})", ended.status);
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
    let sum = sum.lock().unwrap();
    let missing: Vec<&str> =
        KINDS.into_iter().filter(|kind| sum.coverage.0.get(*kind).is_none_or(|times| *times == 0)).collect();
    println!(
        "{} seeds passed, {} failed {:?}, in {:.1} s; {}",
        sum.passed,
        sum.failed.len(),
        sum.failed,
        began.elapsed().as_secs_f64(),
        sum.coverage
    );
    if !missing.is_empty() {
        println!("never activated: {missing:?}");
    }
    if sum.failed.is_empty() && missing.is_empty() { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}
