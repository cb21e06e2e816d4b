//! The access simulator's command line.

use std::num::NonZeroUsize;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode};
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Once, mpsc};
use std::time::{Instant, SystemTime};

use clap::{Args, Parser};
use woad_access_simulator::{DEFAULT_STEPS, Script, SequenceReport, Statistics, replay, run_seed, shrink};
use woad_identity::mutant::{MUTANT_ENV_VAR, Mutant};

/// Searches for faults in Woad's access control. Exits with 1 if it finds one, and with 2 after a usage error.
#[derive(Parser)]
enum Cli {
    /// Run consecutive seeds until the time is up or one fails
    Search {
        #[command(flatten)]
        search: SearchArgs,
        #[command(flatten)]
        report: ReportArgs,
    },
    /// Run one seed, and print each step with its outcome
    Seed {
        /// The seed, as a search printed it
        seed: u64,
        /// The number of random steps
        #[arg(long, default_value_t = DEFAULT_STEPS)]
        steps: usize,
    },
    /// Run a script, and print each step with its outcome
    Replay {
        /// A file with one step per line
        file: PathBuf,
    },
    /// List the operations that a script can contain
    Operations,
    /// Search with each deliberate bug in turn, and exit with 1 unless all are found (needs the feature `mutants`)
    Mutants {
        /// The bugs to search for [default: all]
        #[arg(value_parser = Mutant::ALL.iter().map(|mutant| mutant.name()).collect::<Vec<_>>())]
        names: Vec<String>,
        #[command(flatten)]
        search: SearchArgs,
    },
}

#[derive(Args)]
struct SearchArgs {
    /// The first seed [default: derived from the time, so that each search is new]
    #[arg(long)]
    from: Option<u64>,
    /// The time after which no further sequence starts
    #[arg(long, default_value_t = 1200, value_parser = clap::value_parser!(u64).range(1..))]
    seconds: u64,
    /// The number of random steps in each sequence
    #[arg(long, default_value_t = DEFAULT_STEPS)]
    steps: usize,
}

#[derive(Args)]
struct ReportArgs {
    /// Continue after a failure
    #[arg(long)]
    keep_going: bool,
    /// List the audit events that no step produced, and the operations that never succeeded
    #[arg(long)]
    gaps: bool,
}

fn main() -> ExitCode {
    // Shrinking repeats a panic many times, so only the first is printed.
    let (default_hook, first_panic) = (std::panic::take_hook(), Once::new());
    std::panic::set_hook(Box::new(move |panic| first_panic.call_once(|| default_hook(panic))));
    let is_mutant_known =
        std::env::var_os(MUTANT_ENV_VAR).is_none() || Mutant::ALL.iter().any(|mutant| mutant.is_active());
    let has_passed = match Cli::parse() {
        _ if !is_mutant_known => Err(format!("{MUTANT_ENV_VAR} names no deliberate bug of this build")),
        Cli::Search { search: args, report } => Ok(search(&args, &report)),
        Cli::Seed { seed, steps } => Ok(print_trace(run_seed(seed, steps))),
        Cli::Replay { file } => read_script(&file).map(|script| print_trace(replay(&script))),
        Cli::Operations => {
            Script::templates().for_each(|template| println!("{template}"));
            Ok(true)
        }
        Cli::Mutants { names, search } => search_for_mutants(&names, &search),
    };
    has_passed.map_or_else(
        |error| {
            eprintln!("error: {error}");
            ExitCode::from(2)
        },
        |has_passed| ExitCode::from(u8::from(!has_passed)),
    )
}

fn read_script(file: &Path) -> Result<Script, String> {
    let text = std::fs::read_to_string(file).map_err(|error| error.to_string());
    text.and_then(|text| text.parse()).map_err(|error| format!("{}: {error}", file.display()))
}

fn print_trace(report: SequenceReport) -> bool {
    println!("{}", report.trace.join("\n"));
    report.failure.map(|failure| eprintln!("\n# The failure, shrunk:\n{}", shrink(failure))).is_none()
}

/// Runs seeds on all processors, prints each failure as a shrunk script, and returns whether there was none.
fn search(args: &SearchArgs, options: &ReportArgs) -> bool {
    let first = args.from.unwrap_or_else(|| SystemTime::UNIX_EPOCH.elapsed().map_or(0, |time| time.as_secs() * 1000));
    let (next_seed, has_failed, start) = (&AtomicU64::new(first), &AtomicBool::new(false), Instant::now());
    let (sender, receiver) = mpsc::channel();
    let mut totals = Statistics::default();
    std::thread::scope(|scope| {
        for sender in vec![sender; std::thread::available_parallelism().map_or(1, NonZeroUsize::get)] {
            scope.spawn(move || {
                while start.elapsed().as_secs() < args.seconds
                    && (options.keep_going || !has_failed.load(Ordering::Relaxed))
                {
                    let seed = next_seed.fetch_add(1, Ordering::Relaxed);
                    let report = run_seed(seed, args.steps);
                    let failure =
                        report.failure.filter(|_| !has_failed.swap(true, Ordering::Relaxed) || options.keep_going);
                    let _ = sender.send((seed, report.statistics, failure.map(shrink)));
                }
            });
        }
        for (seed, statistics, failure) in receiver {
            totals.merge(statistics);
            if let Some(failure) = failure {
                println!(
                    "# Seed {seed} failed. To repeat it: make access-search ARGS='seed {seed} --steps {}'",
                    args.steps
                );
                println!("{failure}\n");
            }
        }
    });
    if options.gaps {
        totals.list_gaps().iter().for_each(|gap| println!("# Gap: {gap}"));
    }
    println!("# From seed {first}, in {} s: {totals}", start.elapsed().as_secs());
    !has_failed.load(Ordering::Relaxed)
}

/// Searches in a child process for each bug. A bug is found if the script that fails there passes in this process.
fn search_for_mutants(names: &[String], args: &SearchArgs) -> Result<bool, String> {
    if !cfg!(feature = "mutants") {
        return Err("this build contains no deliberate bugs: run `make access-mutants`".into());
    }
    let program = std::env::current_exe().map_err(|error| error.to_string())?;
    let mut survivors = Vec::new();
    for name in Mutant::ALL
        .iter()
        .map(|mutant| mutant.name())
        .filter(|name| names.is_empty() || names.iter().any(|selected| selected == name))
    {
        let mut child = Command::new(&program);
        child.args(["search", &format!("--seconds={}", args.seconds), &format!("--steps={}", args.steps)]);
        child.args(args.from.map(|seed| format!("--from={seed}"))).env(MUTANT_ENV_VAR, name);
        let output = child.output().map_err(|error| error.to_string())?;
        let text = String::from_utf8_lossy(&output.stdout);
        let problem = match output.status.code() {
            Some(0) => Some("NOT FOUND"),
            Some(1) => replay(&text.parse()?).failure.map(|_| "the script ALSO FAILS without the bug"),
            _ => return Err(format!("{name}: {}", String::from_utf8_lossy(&output.stderr))),
        };
        println!("── {name}: {}\n{text}", problem.unwrap_or("found"));
        survivors.extend(problem.map(|_| name));
    }
    println!("Bugs not found: {}", if survivors.is_empty() { "none".into() } else { survivors.join(", ") });
    Ok(survivors.is_empty())
}
