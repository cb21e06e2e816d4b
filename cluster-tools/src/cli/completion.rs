//! `woadctl completion` and `woadctl man`: generate shell completion scripts and manual pages.

use std::path::PathBuf;

use clap::{Args, Command};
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
    #[arg(value_name = "DIR")]
    dir: PathBuf,
}

pub(super) fn print_script(args: &CompletionArgs) -> Result<(), CliError> {
    let mut script = Vec::new();
    generate(args.shell, &mut without_hidden(cli::declared_command()), "woadctl", &mut script);
    write_stdout(&String::from_utf8_lossy(&script))
}

/// Removes the hidden commands, which the completion scripts would otherwise offer.
fn without_hidden(command: Command) -> Command {
    if !command.get_subcommands().any(Command::is_hide_set) {
        return command.mut_subcommands(without_hidden);
    }
    // clap cannot remove a subcommand, so the parent is rebuilt. Its name must be static; the process exits soon.
    let name: &'static str = command.get_name().to_owned().leak();
    let visible = command.get_subcommands().filter(|subcommand| !subcommand.is_hide_set());
    let rebuilt = Command::new(name)
        .about(command.get_about().cloned().unwrap_or_default())
        .args(command.get_arguments().cloned())
        .groups(command.get_groups().cloned())
        .subcommands(visible.cloned().map(without_hidden));
    if command.get_version().is_some() { rebuilt.version(env!("CARGO_PKG_VERSION")) } else { rebuilt }
}

pub(super) fn write_man_pages(args: &ManArgs) -> Result<(), CliError> {
    let file_error = |source| CliError::File { path: args.dir.clone(), source };
    std::fs::create_dir_all(&args.dir).map_err(file_error)?;
    clap_mangen::generate_to(cli::declared_command().disable_help_subcommand(true), &args.dir).map_err(file_error)?;
    print_note(&format!("the manual pages are in {}; start with woadctl.1", args.dir.display()));
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn completion_offers_only_current_names() {
        let mut command = without_hidden(cli::declared_command());
        let exchange = command.find_subcommand("exchange").unwrap();
        assert!(exchange.find_subcommand("create").is_some() && exchange.find_subcommand("permit").is_none());
        let mut script = Vec::new();
        generate(Shell::Bash, &mut command, "woadctl", &mut script);
        let script = String::from_utf8(script).unwrap();
        assert!(script.contains("email-template") && !script.contains("rehearse") && !script.contains("--at-once"));
    }
}
