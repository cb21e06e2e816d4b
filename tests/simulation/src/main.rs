//! Deterministic simulation of the store's own logic: one seed decides everything that happens, and the same seed
//! reproduces it.
//!
//! `woad-simulation --seed 7` runs one seed. `woad-simulation run --seeds 1..=500` runs many, each in its own process.
//! See docs/internals/adr/0017.

#![allow(
    clippy::unwrap_used,
    clippy::expect_used,
    clippy::panic,
    clippy::indexing_slicing,
    clippy::print_stdout,
    clippy::print_stderr,
    clippy::cast_possible_truncation,
    reason = "a test program may panic on the first unexpected condition"
)]

mod batch;
mod client;
mod connections;
mod execute;
mod faults;
mod focus;
mod frozen_clock;
mod host_env;
mod model;
mod operation;
mod oracle;
mod raft_safety;
mod report;
mod simulated_cluster;
mod state;
mod sync;
mod tables;

use std::process::ExitCode;

use clap::{Args, Parser, Subcommand};

/// Run Woad's store under a deterministic simulation.
#[derive(Parser)]
struct Cli {
    #[command(subcommand)]
    command: Option<Command>,
    #[command(flatten)]
    single_run: SingleRunArgs,
}

/// Options for a single run in this process.
#[derive(Args, Clone, Debug)]
pub(crate) struct SingleRunArgs {
    /// The random seed, which determines the whole run.
    #[arg(long, default_value_t = 1)]
    pub(crate) seed: u64,
    /// How long to inject faults, in ticks. A tick is one simulated millisecond.
    #[arg(long, default_value_t = 10_000)]
    pub(crate) ticks: u64,
    /// Print every event.
    #[arg(long)]
    pub(crate) trace: bool,
    /// Also print the members' logs.
    #[arg(long)]
    pub(crate) log: bool,
}

#[derive(Subcommand)]
enum Command {
    /// Run many seeds, each in its own process.
    Run(batch::BatchRunArgs),
}

fn main() -> ExitCode {
    let cli = Cli::parse();
    match cli.command {
        Some(Command::Run(run)) => batch::run(&run),
        None => run_single(&cli.single_run),
    }
}

fn run_single(options: &SingleRunArgs) -> ExitCode {
    if let Err(error) = frozen_clock::freeze() {
        eprintln!("warning: this run may not be reproducible: {error:#}");
    }
    if options.log {
        let filter = tracing_subscriber::EnvFilter::from_default_env();
        tracing_subscriber::fmt().with_env_filter(filter).without_time().init();
    }
    let seed = options.seed;
    let ticks = options.ticks;
    // A panic is a test failure. Exit instead of unwinding through the simulator, which is not designed for that.
    std::panic::set_hook(Box::new(move |panic| {
        println!("seed {seed} FAILED: {panic}");
        println!("replay: woad-simulation --seed {seed} --ticks {ticks} --trace");
        std::process::exit(1);
    }));
    let mut simulation = simulated_cluster::SimulatedCluster::new(options.seed, options.trace);
    let result = simulation.run(options.ticks);
    simulation.record_coverage();
    let state = simulation.shared.borrow();
    println!("coverage {}", state.coverage);
    println!("trace {}", state.trace);
    match result {
        Ok(()) => {
            println!("seed {} passed", options.seed);
            ExitCode::SUCCESS
        }
        Err(violation) => {
            println!("seed {} FAILED at tick {}: {violation}", options.seed, state.tick);
            println!("replay: woad-simulation --seed {} --ticks {} --trace", options.seed, options.ticks);
            ExitCode::FAILURE
        }
    }
}
