//! `woadctl demo`: starts three nodes on this machine and demonstrates a cluster step by step.

mod browser;
mod certificates;
mod cluster;
mod cpu_usage;
mod dropped_connections;
mod env_file;
mod error;
mod grid;
mod grid_client;
mod html;
mod interactive;
mod load;
mod mail_server;
mod node;
mod oauth;
mod ports;
mod processes;
mod reporter;
mod scim;
mod steps;
mod user_flows;
mod users;
mod verify;
mod watchdog;
mod webhook_receiver;

use std::cell::Cell;
use std::path::{Path, PathBuf};

use clap::Args;
use tokio::signal::unix::{SignalKind, signal};

use cluster::DemoCluster;
use error::DemoError;
pub(crate) use error::DemoStepError;
pub(crate) use ports::{NodePorts, PortReservation};
use reporter::Reporter;
pub(crate) use watchdog::Watchdog;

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
    #[arg(long, hide = true, value_name = "DIR", exclusive = true)]
    watchdog: Option<PathBuf>,
    #[command(flatten)]
    unused: IgnoredConnectionArgs,
}

/// The connection options that every other command has. The demo ignores them, because it talks to its own nodes. They
/// are declared here to hide them from its help: clap uses them instead of the global ones.
#[derive(Args)]
struct IgnoredConnectionArgs {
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
pub(crate) async fn run(args: DemoArgs) -> Result<(), Box<DemoStepError>> {
    if let Some(dir) = &args.watchdog {
        watchdog::run(dir);
        return Ok(());
    }
    let reporter = Reporter::new(args.verbose, args.check);
    let mut cluster = DemoCluster::new(&args, &reporter).map_err(|cause| DemoStepError::boxed("preparing", cause))?;
    reporter.print_line("Three nodes on this machine form a cluster, lose their leader, and then lose all their data.");
    reporter.print_detail(&format!("All their files are in {}", cluster.path().display()));
    let steps_finished = Cell::new(false);
    let outcome = tokio::select! {
        outcome = run_and_keep_alive(&args, &mut cluster, &reporter, &steps_finished) => outcome,
        name = wait_for_shutdown_signal() => signal_outcome(name, steps_finished.get()),
    };
    // Print the last lines of the nodes' logs before their directory is removed.
    if let Err(error) = &outcome
        && (matches!(error.cause, DemoError::NodeExited { .. })
            || (args.check
                && !matches!(
                    error.cause,
                    DemoError::Interrupted(_) | DemoError::AllNodesExited | DemoError::MachineTooBusy { .. }
                )))
    {
        cluster.print_log_tails(&reporter);
    }
    env_file::remove(&cluster.env_file, cluster.path());
    cluster.stop(&reporter).await;
    outcome
}

/// Treats a signal as an error only if it arrives before the last step has finished.
fn signal_outcome(signal: &'static str, steps_finished: bool) -> Result<(), Box<DemoStepError>> {
    if steps_finished { Ok(()) } else { Err(DemoStepError::boxed("", DemoError::Interrupted(signal))) }
}

/// Runs the demo steps, then sets `steps_finished` and keeps the nodes running. Returns only with `--check` or on an
/// error.
async fn run_and_keep_alive(
    args: &DemoArgs,
    cluster: &mut DemoCluster,
    reporter: &Reporter,
    steps_finished: &Cell<bool>,
) -> Result<(), Box<DemoStepError>> {
    let demo = steps::run_all(cluster, reporter).await?;
    let env_file: &Path = &cluster.env_file;
    env_file::write(env_file, cluster, &demo)
        .map_err(|cause| DemoStepError::boxed("writing the environment file", cause))?;
    match &demo.failed_step {
        None => reporter.print_summary(),
        Some(error) => reporter.print_line(&format!("\nThe remaining steps are skipped: {error}.")),
    }
    if args.check {
        return Ok(());
    }
    cluster.refresh_node_ids().await;
    steps_finished.set(true);
    interactive::print_guide(cluster, &demo, env_file, reporter).await;
    Err(DemoStepError::boxed("keeping the nodes running", interactive::watch_nodes(cluster, &demo, reporter).await))
}

/// Waits for SIGINT, SIGTERM or SIGHUP, and returns its name.
pub(crate) async fn wait_for_shutdown_signal() -> &'static str {
    let listen = |kind| signal(kind).ok();
    let mut interrupt = listen(SignalKind::interrupt());
    let mut terminate = listen(SignalKind::terminate());
    let mut hangup = listen(SignalKind::hangup());
    tokio::select! {
        Some(()) = async { interrupt.as_mut()?.recv().await } => "SIGINT",
        Some(()) = async { terminate.as_mut()?.recv().await } => "SIGTERM",
        Some(()) = async { hangup.as_mut()?.recv().await } => "SIGHUP",
        else => std::future::pending().await,
    }
}
