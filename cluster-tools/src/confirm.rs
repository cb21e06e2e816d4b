//! Confirmation prompts before irreversible actions.

use std::io::{self, BufRead as _, IsTerminal as _, Write as _};

use clap::Args;

use crate::error::CliError;

/// The option to skip confirmation.
#[derive(Args)]
pub(crate) struct ConfirmationArgs {
    /// Do not ask for confirmation.
    #[arg(long, short)]
    pub(crate) yes: bool,
}

impl ConfirmationArgs {
    /// Prompts the operator, and succeeds only if the operator agrees or `--yes` was given.
    pub(crate) fn confirm(&self, prompt: &str) -> Result<(), CliError> {
        if self.yes {
            return Ok(());
        }
        if !io::stdin().is_terminal() {
            return Err(CliError::Usage(format!("{prompt} No terminal is available to confirm this; pass --yes")));
        }
        let mut stderr = io::stderr().lock();
        let written = write!(stderr, "{prompt} [y/N] ").and_then(|()| stderr.flush());
        written.map_err(CliError::Io)?;
        let mut reply = String::new();
        io::stdin().lock().read_line(&mut reply).map_err(CliError::Io)?;
        if matches!(reply.trim().to_ascii_lowercase().as_str(), "y" | "yes") {
            Ok(())
        } else {
            Err(CliError::NotConfirmed)
        }
    }
}
