//! Tests backups by restoring a copy on this machine, next to any node that runs here. `woadctl restore drill` is the
//! name that `backup drill` had in 0.2.

mod check;
mod copy;
mod drill;
mod source;
mod tokens;

use clap::Subcommand;

pub(super) use copy::{CopyOptions, with_restored_copy};
pub(super) use drill::{DrillArgs, run as drill};
pub(super) use source::RestoreSourceArgs;

use super::OperatorContext;
use crate::error::CliError;

#[derive(Subcommand)]
pub(crate) enum RestoreCommand {
    /// Restore the newest backup into a scratch directory, start a node on it, and check that it is complete and works.
    /// Exits with code 1 if not. The copy listens only on loopback, writes no backups, and is removed afterwards.
    Drill(DrillArgs),
}

pub(crate) async fn run(operator: &OperatorContext, command: RestoreCommand) -> Result<(), CliError> {
    match command {
        RestoreCommand::Drill(args) => drill(operator, args).await,
    }
}
