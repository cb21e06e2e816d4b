//! `woadctl`: administers a cluster of `woad` nodes, and runs a demo cluster (`woadctl demo`).

mod admin;
mod audit_chain;
mod cli;
mod commands;
mod confirm;
mod connection;
mod demo;
mod error;
mod external_http;
mod import;
mod input;
mod output;
mod password;
mod private_file;
mod realm_export;
mod strict_json;
mod table;
mod timestamp;
mod units;

use std::ffi::OsString;
use std::process::ExitCode;

use crate::cli::{Cli, ParsedCli, PendingCli};
use crate::commands::realm;
use crate::error::CliError;
use crate::output::{OutputFormat, ScreenSettings};

/// The environment variable that holds the default realm.
const REALM_VARIABLE: &str = "WOAD_REALM";

fn main() -> ExitCode {
    let realm = std::env::var_os(REALM_VARIABLE).filter(|realm| !realm.is_empty());
    let argv: Vec<OsString> = std::env::args_os().collect();
    let parsed = match cli::parse_args(argv.clone(), realm.as_deref()) {
        Ok(parsed) => parsed,
        Err(error) if error.use_stderr() && !OutputFormat::from_raw_args(&argv).is_table() => {
            let failure = CliError::Usage(summarise_usage_error(&error));
            OutputFormat::from_raw_args(&argv).print_error(&failure);
            return ExitCode::from(failure.exit_code());
        }
        // Prints the error, or the help that was requested.
        Err(error) => error.exit(),
    };
    let cli = match &parsed {
        ParsedCli::Complete(cli) => cli,
        ParsedCli::MissingRealm(pending) => &pending.cli,
    };
    let format = cli.output;
    let hint = cli.realm_hint.clone();
    ScreenSettings::init(format, cli.color);
    match run(parsed) {
        Ok(()) => ExitCode::SUCCESS,
        // The reader closed the pipe early, which is not an error.
        Err(CliError::File { source, .. }) if source.kind() == std::io::ErrorKind::BrokenPipe => ExitCode::SUCCESS,
        Err(failure) => {
            let failure = match hint.filter(|_| failure.is_kind("no-such-realm")) {
                Some(hint) => {
                    let message = format!("{failure}. {hint}");
                    failure.with_message(message)
                }
                None => failure,
            };
            format.print_error(&failure);
            ExitCode::from(failure.exit_code())
        }
    }
}

/// Returns a command-line error as one line, without the usage text.
fn summarise_usage_error(error: &clap::Error) -> String {
    let text = error.to_string();
    let first = text.split("\n\n").next().unwrap_or_default().trim_start_matches("error: ");
    first.split_whitespace().collect::<Vec<_>>().join(" ")
}

fn run(parsed: ParsedCli) -> Result<(), CliError> {
    // Fails only if a provider is already installed.
    let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build().map_err(CliError::Io)?;
    runtime.block_on(async {
        let cli = match parsed {
            ParsedCli::Complete(cli) => *cli,
            ParsedCli::MissingRealm(pending) => resolve_default_realm(*pending).await?,
        };
        cli::run(cli).await
    })
}

async fn resolve_default_realm(pending: PendingCli) -> Result<Cli, CliError> {
    let realm = realm::find_only_realm(&pending.cli.connection).await?;
    pending.with_realm(&realm).map_err(|error| CliError::Usage(error.to_string()))
}
