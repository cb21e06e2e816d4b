//! `woadctl demo`: starts three nodes on this machine and demonstrates a cluster step by step.

mod browser;
mod certificates;
mod env_file;
mod fault;
mod grid;
mod grid_client;
mod html;
mod load;
mod oauth;
mod people;
mod person;
mod ports;
mod processes;
mod processor;
mod report;
mod scim;
mod site;
mod stay;
mod steps;
mod turned_away;
mod verify;
mod watchdog;
mod world;

use std::cell::Cell;
use std::path::{Path, PathBuf};

use clap::Args;
use tokio::signal::unix::{SignalKind, signal};

pub(crate) use fault::Failed;
use fault::Fault;
pub(crate) use ports::{PortReservation, Ports};
use report::Report;
pub(crate) use watchdog::Watchdog;
use world::World;

/// Arguments of `woadctl demo`.
#[derive(Args)]
pub(crate) struct DemoArgs {
    /// Exit after the last step. The exit code is 0 only if every step passed in time, and 3 if this machine was too
    /// busy to tell.
    #[arg(long)]
    check: bool,
    /// Print every request with its response and duration.
    #[arg(long, short)]
    verbose: bool,
    /// After the last step, write the demo's shell variables to this file, mode 0600. The file is removed when the demo
    /// exits. Default: a file in the demo's directory.
    #[arg(long, value_name = "FILE")]
    env_file: Option<PathBuf>,
    /// Path of the node binary. Default: `woad` in the same directory as this program.
    #[arg(long, value_name = "PATH")]
    node_binary: Option<PathBuf>,
    /// Keep the directory with the data and logs after the demo exits.
    #[arg(long)]
    keep: bool,
    /// Run as the watchdog that stops the nodes if the demo is killed. Used only by the demo itself.
    #[arg(long, hide = true, value_name = "FOLDER", exclusive = true)]
    watchdog: Option<PathBuf>,
    #[command(flatten)]
    unused: Unused,
}

/// The connection options that every other command has. The demo ignores them, because it talks to its own nodes. They
/// are declared here to hide them from its help: clap uses them instead of the global ones.
#[derive(Args)]
struct Unused {
    #[arg(long, hide = true)]
    socket: Option<PathBuf>,
    #[arg(long, hide = true)]
    url: Option<String>,
    #[arg(long, hide = true)]
    token_file: Option<PathBuf>,
    #[arg(long, hide = true)]
    ca_file: Option<PathBuf>,
}

/// Runs the demo steps, then keeps the nodes running until a signal arrives.
///
/// # Errors
/// The step that failed, with the cause.
pub(crate) async fn run(args: DemoArgs) -> Result<(), Box<Failed>> {
    if let Some(folder) = &args.watchdog {
        watchdog::watch(folder);
        return Ok(());
    }
    let report = Report::new(args.verbose, args.check);
    let mut world = World::new(&args, &report).map_err(|why| Failed::boxed("preparing", why))?;
    report.say("Three nodes on this machine form a cluster, lose their leader, and then lose all their data. This \
        takes about 25 seconds.");
    report.line(&format!("All their files are in {}", world.path().display()));
    let staying = Cell::new(false);
    let outcome = tokio::select! {
        outcome = told(&args, &mut world, &report, &staying) => outcome,
        name = told_to_stop() => stopped(name, staying.get()),
    };
    // Print the last lines of the nodes' logs before their directory is removed.
    if let Err(failed) = &outcome
        && (matches!(failed.why, Fault::Ended { .. })
            || (args.check && !matches!(failed.why, Fault::Stopped(_) | Fault::NoneLeft | Fault::TooBusy { .. })))
    {
        world.last_words(&report);
    }
    env_file::remove(&world.env_file, world.path());
    world.stop(&report).await;
    outcome
}

/// Treats a signal as an error only if it arrives before the last step has finished.
fn stopped(signal: &'static str, staying: bool) -> Result<(), Box<Failed>> {
    if staying { Ok(()) } else { Err(Failed::boxed("", Fault::Stopped(signal))) }
}

/// Runs the demo steps, then sets `staying` and keeps the nodes running. Returns only with `--check` or on an error.
async fn told(args: &DemoArgs, world: &mut World, report: &Report, staying: &Cell<bool>) -> Result<(), Box<Failed>> {
    let story = steps::tell(world, report).await?;
    let env_file: &Path = &world.env_file;
    env_file::write(env_file, world, &story).map_err(|why| Failed::boxed("writing the environment file", why))?;
    match &story.unfinished {
        None => report.verdict(),
        Some(failed) => report.say(&format!("\nThe remaining steps are skipped: {failed}.")),
    }
    if args.check {
        return Ok(());
    }
    world.learn_numbers().await;
    staying.set(true);
    stay::guide(world, &story, env_file, report).await;
    Err(Failed::boxed("keeping the nodes running", stay::watch(world, report).await))
}

/// Waits for SIGINT, SIGTERM or SIGHUP, and returns its name.
pub(crate) async fn told_to_stop() -> &'static str {
    let listen = |kind| signal(kind).ok();
    let (mut interrupt, mut terminate, mut hangup) =
        (listen(SignalKind::interrupt()), listen(SignalKind::terminate()), listen(SignalKind::hangup()));
    tokio::select! {
        Some(()) = async { interrupt.as_mut()?.recv().await } => "SIGINT",
        Some(()) = async { terminate.as_mut()?.recv().await } => "SIGTERM",
        Some(()) = async { hangup.as_mut()?.recv().await } => "SIGHUP",
        else => std::future::pending().await,
    }
}
