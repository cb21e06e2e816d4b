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
use woad::node_binary::NodeBinary;
use woad::runtime::{self, NodeControls};
use woad::{cpu, data_dir, dev, exit, log, recover, reference, store};

fn main() -> ExitCode {
    match run_command(&Cli::parse()) {
        Ok(code) => code,
        Err(error) => {
            // If standard error is closed, there is nowhere left to report the error.
            let _ = writeln!(io::stderr(), "woad: {}", exit::format_error(&error));
            exit::code_for(&error)
        }
    }
}

fn run_command(cli: &Cli) -> anyhow::Result<ExitCode> {
    cpu::check()?;
    match &cli.command {
        Some(Command::CheckConfig { .. }) => check_config(cli),
        Some(Command::Dev(args)) => run_dev(args),
        Some(Command::SupportedLevel) => print(&format!("{}\n", raft_store_core::ClusterLevel::SUPPORTED)),
        Some(Command::ConfigReference) => print(&reference::render_configuration()),
        Some(Command::LimitsReference) => print(&reference::render_limits()),
        Some(Command::MetricsReference) => print(&reference::render_metrics()?),
        Some(Command::Completion { shell }) => {
            clap_complete::generate(*shell, &mut Cli::command(), "woad", &mut io::stdout().lock());
            Ok(ExitCode::SUCCESS)
        }
        Some(Command::Man { folder: dir }) => {
            std::fs::create_dir_all(dir).with_context(|| dir.display().to_string())?;
            clap_mangen::generate_to(Cli::command().disable_help_subcommand(true), dir)?;
            Ok(ExitCode::SUCCESS)
        }
        Some(Command::Rejoin { token_file }) => run_rejoin(cli, token_file.as_deref()),
        Some(Command::Recover(command_args)) => run_recover(cli, command_args),
        Some(Command::Restore(command_args)) => run_restore(cli, command_args),
        Some(Command::RestoreDrill) => Ok(woad::restore::run_drill()?),
        Some(Command::Run) | None => run(cli),
    }
}

fn load_config(cli: &Cli) -> anyhow::Result<Config> {
    Ok(config::load(cli.config_file().as_deref(), std::env::vars_os())?)
}

fn check_config(cli: &Cli) -> anyhow::Result<ExitCode> {
    let report = load_config(cli)?.check();
    let mut out = io::stdout().lock();
    for finding in &report.findings {
        writeln!(out, "{finding}")?;
    }
    Ok(if report.has_errors() { ExitCode::FAILURE } else { ExitCode::SUCCESS })
}

fn print(text: &str) -> anyhow::Result<ExitCode> {
    io::stdout().lock().write_all(text.as_bytes())?;
    Ok(ExitCode::SUCCESS)
}

fn run_recover(cli: &Cli, args: &recover::RecoverArgs) -> anyhow::Result<ExitCode> {
    let config = load_config(cli)?;
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
    let outcome = runtime.block_on(recover::run(&config, args));
    runtime.shutdown_background();
    Ok(outcome?)
}

fn run_restore(cli: &Cli, args: &woad::restore::RestoreArgs) -> anyhow::Result<ExitCode> {
    let config = load_config(cli)?;
    dev::ensure_not_dev_dir(&config.node.data_dir)?;
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
    let outcome = runtime.block_on(woad::restore::run(&config, args));
    runtime.shutdown_background();
    Ok(outcome?)
}

fn run_dev(args: &dev::DevArgs) -> anyhow::Result<ExitCode> {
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
fn load_valid_config(cli: &Cli) -> anyhow::Result<Config> {
    let config = load_config(cli)?;
    let report = config.check();
    if report.has_errors() {
        let errors = report.findings.iter().filter(|finding| finding.severity == Severity::Error);
        let errors: Vec<String> = errors.map(ToString::to_string).collect();
        anyhow::bail!("invalid configuration:\n{}", errors.join("\n"));
    }
    dev::ensure_not_dev_dir(&config.node.data_dir)?;
    data_dir::check_writable(&config.node.data_dir)?;
    Ok(config)
}

fn run_rejoin(cli: &Cli, token_file: Option<&Path>) -> anyhow::Result<ExitCode> {
    let config = load_valid_config(cli)?;
    let token = woad::rejoin::read_token(&config, token_file)?;
    let _log_guard = log::init(&config.log)?;
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
    let rejoined = runtime.block_on(woad::rejoin::run(&config, &*store::default_opener(), token));
    runtime.shutdown_background();
    print(&rejoined?.message())
}

fn run(cli: &Cli) -> anyhow::Result<ExitCode> {
    let stop = CancellationToken::new();
    let program = Arc::new(NodeBinary::new(cli.config_file(), stop.clone()));
    let controls = NodeControls { stop, binary: Some(Arc::clone(&program)), ..NodeControls::default() };
    let config = load_valid_config(cli)?;
    let log_guard = log::init(&config.log)?;
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().thread_name("http").build()?;
    let outcome = runtime.block_on(async {
        controls.install_signal_handlers().context("cannot install signal handlers")?;
        runtime::run(config, Arc::from(store::default_opener()), controls).await?;
        anyhow::Ok(ExitCode::SUCCESS)
    });
    keep_until_exit(runtime);
    // A slow disk must not turn a restart into an exit. Acknowledged writes are already flushed, just as after a kill.
    let store_timed_out =
        outcome.as_ref().is_err_and(|error| matches!(error.downcast_ref(), Some(runtime::RunError::StoreStopTimeout)));
    if program.is_restarting() && (outcome.is_ok() || store_timed_out) {
        if store_timed_out {
            tracing::warn!("the store did not stop in time; restarting anyway");
        }
        drop(log_guard);
        return Err(anyhow::Error::new(program.replace_process()).context("the restart failed"));
    }
    outcome.inspect_err(|error| tracing::error!("{}", exit::format_error(error)))
}
