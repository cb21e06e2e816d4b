//! `woadctl`: administers a cluster of `woad` nodes, and runs a demo cluster (`woadctl demo`).

mod admin;
mod chain;
mod cli;
mod commands;
mod confirm;
mod connection;
mod demo;
mod export;
mod failure;
mod import;
mod input;
mod moment;
mod output;
mod password;
mod private_file;
mod strict;
mod table;
mod units;
mod web;

use std::ffi::OsString;
use std::process::ExitCode;

use crate::cli::{Cli, Line, Unfinished};
use crate::commands::realm;
use crate::failure::Failure;
use crate::output::{Format, Screen};

/// The environment variable that holds the default realm.
const REALM_VARIABLE: &str = "WOAD_REALM";

fn main() -> ExitCode {
    let realm = std::env::var_os(REALM_VARIABLE).filter(|realm| !realm.is_empty());
    let words: Vec<OsString> = std::env::args_os().collect();
    let line = match cli::read(words.clone(), realm.as_deref()) {
        Ok(line) => line,
        Err(error) if error.use_stderr() && !Format::of_words(&words).is_table() => {
            let failure = Failure::Usage(summary(&error));
            Format::of_words(&words).fail(&failure);
            return ExitCode::from(failure.exit_code());
        }
        // Prints the error, or the help that was requested.
        Err(error) => error.exit(),
    };
    let cli = match &line {
        Line::Whole(cli) => cli,
        Line::WithoutRealm(unfinished) => &unfinished.cli,
    };
    let (format, hint) = (cli.output, cli.realm_hint.clone());
    Screen::open(format, cli.color);
    match run(line) {
        Ok(()) => ExitCode::SUCCESS,
        // The reader closed the pipe early, which is not an error.
        Err(Failure::File { source, .. }) if source.kind() == std::io::ErrorKind::BrokenPipe => ExitCode::SUCCESS,
        Err(failure) => {
            let failure = match hint.filter(|_| failure.is_kind("no-such-realm")) {
                Some(hint) => {
                    let told = format!("{failure}. {hint}");
                    failure.saying(told)
                }
                None => failure,
            };
            format.fail(&failure);
            ExitCode::from(failure.exit_code())
        }
    }
}

/// Returns a command-line error as one line, without the usage text.
fn summary(error: &clap::Error) -> String {
    let text = error.to_string();
    let first = text.split("\n\n").next().unwrap_or_default().trim_start_matches("error: ");
    first.split_whitespace().collect::<Vec<_>>().join(" ")
}

fn run(line: Line) -> Result<(), Failure> {
    // Fails only if a provider is already installed.
    let _ = rustls::crypto::aws_lc_rs::default_provider().install_default();
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build().map_err(Failure::Machine)?;
    runtime.block_on(async {
        let cli = match line {
            Line::Whole(cli) => *cli,
            Line::WithoutRealm(unfinished) => in_only_realm(*unfinished).await?,
        };
        cli::run(cli).await
    })
}

async fn in_only_realm(unfinished: Unfinished) -> Result<Cli, Failure> {
    let realm = realm::only(&unfinished.cli.connection).await?;
    unfinished.with(&realm).map_err(|error| Failure::Usage(error.to_string()))
}
