//! `woadctl completion` and `woadctl man`: generate shell completion scripts and manual pages.

use std::path::PathBuf;

use clap::Args;
use clap_complete::{Shell, generate};

use crate::cli;
use crate::failure::Failure;
use crate::output::{note, write};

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

pub(super) fn print(args: &CompletionArgs) -> Result<(), Failure> {
    let mut script = Vec::new();
    generate(args.shell, &mut cli::command(), "woadctl", &mut script);
    write(&String::from_utf8_lossy(&script))
}

pub(super) fn manual(args: &ManArgs) -> Result<(), Failure> {
    let failed = |source| Failure::File { path: args.folder.clone(), source };
    std::fs::create_dir_all(&args.folder).map_err(failed)?;
    clap_mangen::generate_to(cli::declared().disable_help_subcommand(true), &args.folder).map_err(failed)?;
    note(&format!("the manual pages are in {}; start with woadctl.1", args.folder.display()));
    Ok(())
}
