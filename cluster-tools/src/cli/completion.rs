//! `woadctl completion` and `woadctl man`: generate shell completion scripts and manual pages.

use std::path::PathBuf;

use clap::Args;
use clap_complete::{Shell, generate};

use crate::cli;
use crate::error::CliError;
use crate::output::{print_note, write_stdout};

#[derive(Args)]
pub(crate) struct CompletionArgs {
    /// Shell to generate the script for. See its manual for where to install the script.
    #[arg(value_enum)]
    shell: Shell,
}

#[derive(Args)]
pub(crate) struct ManArgs {
    /// Output directory, such as ~/.local/share/man/man1. Created if it does not exist.
    #[arg(value_name = "FOLDER")]
    folder: PathBuf,
}

pub(super) fn print_script(args: &CompletionArgs) -> Result<(), CliError> {
    let mut script = Vec::new();
    generate(args.shell, &mut cli::build_command(), "woadctl", &mut script);
    write_stdout(&String::from_utf8_lossy(&script))
}

pub(super) fn write_man_pages(args: &ManArgs) -> Result<(), CliError> {
    let file_error = |source| CliError::File { path: args.folder.clone(), source };
    std::fs::create_dir_all(&args.folder).map_err(file_error)?;
    clap_mangen::generate_to(cli::declared_command().disable_help_subcommand(true), &args.folder).map_err(file_error)?;
    print_note(&format!("the manual pages are in {}; start with woadctl.1", args.folder.display()));
    Ok(())
}
