//! `woad`: one node of a cluster.

use std::io::{self, Write as _};
use std::path::Path;
use std::process::ExitCode;
use std::sync::Arc;

use anyhow::Context as _;
use clap::{CommandFactory as _, Parser as _};
use tokio_util::sync::CancellationToken;
use woad::cli::{Cli, Command};
use woad::config::{self, Config, Severity};
use woad::program::Program;
use woad::runtime::{self, Controls};
use woad::{dev, exit, folder, log, processor, recover, reference, store};

fn main() -> ExitCode {
    match command(&Cli::parse()) {
        Ok(code) => code,
        Err(error) => {
            // If standard error is closed, there is nowhere left to report the error.
            let _ = writeln!(io::stderr(), "woad: {}", exit::told(&error));
            exit::code(&error)
        }
    }
}

fn command(cli: &Cli) -> anyhow::Result<ExitCode> {
    processor::check()?;
    match &cli.command {
        Some(Command::CheckConfig { .. }) => check(cli),
        Some(Command::Dev(args)) => dev(args),
        Some(Command::SupportedLevel) => print(&format!("{}\n", raft_store_core::Level::SUPPORTED)),
        Some(Command::ConfigReference) => print(&reference::configuration()),
        Some(Command::MetricsReference) => print(&reference::metrics()?),
        Some(Command::Completion { shell }) => {
            clap_complete::generate(*shell, &mut Cli::command(), "woad", &mut io::stdout().lock());
            Ok(ExitCode::SUCCESS)
        }
        Some(Command::Man { folder }) => {
            std::fs::create_dir_all(folder).with_context(|| folder.display().to_string())?;
            clap_mangen::generate_to(Cli::command().disable_help_subcommand(true), folder)?;
            Ok(ExitCode::SUCCESS)
        }
        Some(Command::Rejoin { token_file }) => rejoin(cli, token_file.as_deref()),
        Some(Command::Recover(wanted)) => recover(cli, wanted),
        Some(Command::Restore(wanted)) => restore(cli, wanted),
        Some(Command::RestoreDrill) => Ok(woad::restore::run_drill()?),
        Some(Command::Run) | None => run(cli),
    }
}

fn load(cli: &Cli) -> anyhow::Result<Config> {
    Ok(config::load(cli.file().as_deref(), std::env::vars_os())?)
}

fn check(cli: &Cli) -> anyhow::Result<ExitCode> {
    let report = load(cli)?.check();
    let mut out = io::stdout().lock();
    for finding in &report.findings {
        writeln!(out, "{finding}")?;
    }
    Ok(if report.failed() { ExitCode::FAILURE } else { ExitCode::SUCCESS })
}

fn print(text: &str) -> anyhow::Result<ExitCode> {
    io::stdout().lock().write_all(text.as_bytes())?;
    Ok(ExitCode::SUCCESS)
}

fn recover(cli: &Cli, wanted: &recover::RecoverArgs) -> anyhow::Result<ExitCode> {
    let config = load(cli)?;
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
    let outcome = runtime.block_on(recover::run(&config, wanted));
    runtime.shutdown_background();
    Ok(outcome?)
}

fn restore(cli: &Cli, wanted: &woad::restore::RestoreArgs) -> anyhow::Result<ExitCode> {
    let config = load(cli)?;
    dev::refuse_folder(&config.node.data_dir)?;
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
    let outcome = runtime.block_on(woad::restore::run(&config, wanted));
    runtime.shutdown_background();
    Ok(outcome?)
}

fn dev(args: &dev::DevArgs) -> anyhow::Result<ExitCode> {
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
    let outcome = runtime.block_on(dev::run(args));
    keep_until_exit(runtime);
    outcome?;
    Ok(ExitCode::SUCCESS)
}

/// Lets a stopped node's remaining tasks end with the process. Waiting for them would delay the exit, and shutting the
/// runtime down would make a task that returns from `block_in_place` panic at its next timer.
fn keep_until_exit(runtime: tokio::runtime::Runtime) {
    std::mem::forget(runtime);
}

/// Loads the configuration and checks that the node can start with it.
fn usable(cli: &Cli) -> anyhow::Result<Config> {
    let config = load(cli)?;
    let report = config.check();
    if report.failed() {
        let errors = report.findings.iter().filter(|finding| finding.severity == Severity::Error);
        let errors: Vec<String> = errors.map(ToString::to_string).collect();
        anyhow::bail!("invalid configuration:\n{}", errors.join("\n"));
    }
    dev::refuse_folder(&config.node.data_dir)?;
    folder::check(&config.node.data_dir)?;
    Ok(config)
}

fn rejoin(cli: &Cli, token_file: Option<&Path>) -> anyhow::Result<ExitCode> {
    let config = usable(cli)?;
    let token = woad::rejoin::token(&config, token_file)?;
    let _rest = log::init(&config.log)?;
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
    let rejoined = runtime.block_on(woad::rejoin::run(&config, &*store::opener(), token));
    runtime.shutdown_background();
    print(&rejoined?.text())
}

fn run(cli: &Cli) -> anyhow::Result<ExitCode> {
    let stop = CancellationToken::new();
    let program = Arc::new(Program::new(cli.file(), stop.clone()));
    let controls = Controls { stop, program: Some(Arc::clone(&program)), ..Controls::default() };
    let config = usable(cli)?;
    let rest = log::init(&config.log)?;
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().thread_name("http").build()?;
    let outcome = runtime.block_on(async {
        controls.on_signals().context("signals")?;
        runtime::run(config, Arc::from(store::opener()), controls).await?;
        anyhow::Ok(ExitCode::SUCCESS)
    });
    keep_until_exit(runtime);
    // A slow disk must not turn a restart into an exit. Acknowledged writes are already flushed, just as after a kill.
    let store_is_late =
        outcome.as_ref().is_err_and(|error| matches!(error.downcast_ref(), Some(runtime::RunError::StoreHangs)));
    if program.restarts() && (outcome.is_ok() || store_is_late) {
        if store_is_late {
            tracing::warn!("the store did not stop in time; restarting anyway");
        }
        drop(rest);
        return Err(anyhow::Error::new(program.replace_process()).context("the restart failed"));
    }
    outcome.inspect_err(|error| tracing::error!("{}", exit::told(error)))
}
