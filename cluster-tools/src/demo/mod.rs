//! `woadctl demo`: starts three nodes on this machine and shows, step by step, what a cluster does (the story).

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

/// What `woadctl demo` is told.
#[derive(Args)]
pub(crate) struct DemoArgs {
    /// End after the story, with exit code 0 only if every step held, and in good time; 3 if this machine was too busy to judge
    /// that.
    #[arg(long)]
    check: bool,
    /// Tell of every request, with its answer and how long it took.
    #[arg(long, short)]
    verbose: bool,
    /// When the story has been told, write what a shell needs to this file, mode 0600. It is removed when the demo ends.
    /// Default: a file in the demo's folder.
    #[arg(long, value_name = "FILE")]
    env_file: Option<PathBuf>,
    /// The node's program. Default: `woad` beside this program.
    #[arg(long, value_name = "PATH")]
    node_binary: Option<PathBuf>,
    /// Leave the folder with data and logs behind.
    #[arg(long)]
    keep: bool,
    /// Ends the nodes of a demo that was killed: started by the demo itself.
    #[arg(long, hide = true, value_name = "FOLDER", exclusive = true)]
    watchdog: Option<PathBuf>,
    #[command(flatten)]
    unused: Unused,
}

/// The options that choose a node, which every other command has: the demo speaks to its own nodes. Declared here so that its
/// help does not show them; clap takes these in the place of the global ones.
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

/// Runs the story, then keeps the nodes running until a signal.
///
/// # Errors
/// The step that failed, and why.
pub(crate) async fn run(args: DemoArgs) -> Result<(), Box<Failed>> {
    if let Some(folder) = &args.watchdog {
        watchdog::watch(folder);
        return Ok(());
    }
    let report = Report::new(args.verbose, args.check);
    let mut world = World::new(&args, &report).map_err(|why| Failed::boxed("preparing", why))?;
    report.say("Three nodes on this machine become a cluster, lose their leader, and then all their data. It takes about 25 seconds.");
    report.line(&format!("Everything they keep is in {}", world.path().display()));
    let staying = Cell::new(false);
    let outcome = tokio::select! {
        outcome = told(&args, &mut world, &report, &staying) => outcome,
        name = told_to_stop() => stopped(name, staying.get()),
    };
    // Print the ends of the nodes' logs before their folder is removed.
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

/// A signal is a failure only before the story has been told to the end.
fn stopped(signal: &'static str, staying: bool) -> Result<(), Box<Failed>> {
    if staying { Ok(()) } else { Err(Failed::boxed("", Fault::Stopped(signal))) }
}

/// Runs the story, then keeps the nodes running and sets `staying`. Returns by itself only after `--check`, or when
/// something is wrong.
async fn told(args: &DemoArgs, world: &mut World, report: &Report, staying: &Cell<bool>) -> Result<(), Box<Failed>> {
    let story = steps::tell(world, report).await?;
    let env_file: &Path = &world.env_file;
    env_file::write(env_file, world, &story).map_err(|why| Failed::boxed("writing the environment file", why))?;
    match &story.unfinished {
        None => report.verdict(),
        Some(failed) => report.say(&format!("\nThe story ends here: {failed}.")),
    }
    if args.check {
        return Ok(());
    }
    world.learn_numbers().await;
    staying.set(true);
    stay::guide(world, &story, env_file, report).await;
    Err(Failed::boxed("staying up", stay::watch(world, report).await))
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
