//! `woadctl backup`: the node seals a backup, and this program stores and manages it.

mod create;
mod drill;
mod extract;
mod extract_warnings;
mod key;
mod list;
mod prune;
mod restore_source;
mod restored_copy;
pub(super) mod target;
mod verify;

use clap::Subcommand;

use super::OperatorContext;
use crate::error::CliError;

pub(crate) use create::{CreatedBackup, create_backup};

#[derive(Subcommand)]
pub(crate) enum BackupCommand {
    /// Create a backup of the whole cluster. Any node can do this while the cluster is running. The backup is
    /// encrypted, and the recovery bundle opens it.
    Create(create::CreateBackupArgs),
    /// List the backups at a target, and the latest point in time that can be restored from it.
    List(target::BackupTargetArgs),
    /// Read a whole backup and check it against the digest of the state. Exits with code 1 unless it is intact.
    Verify(verify::VerifyBackupArgs),
    /// Extract a deleted group or user from a backup into a file for `woadctl import`. Restores a temporary copy on
    /// this machine to do so.
    Extract(extract::ExtractBackupArgs),
    /// Restore the newest backup into a scratch directory, start a node on it, and check that it is complete and works.
    /// Exits with code 1 if not. The copy listens only on loopback, writes no backups, and is removed afterwards.
    Drill(drill::DrillArgs),
    /// Remove old backups, and the log segments that only they need.
    Prune(prune::PruneBackupsArgs),
    /// Print the private keys with which the `age` program can decrypt the parts of a backup.
    Key(target::BackupKeyArgs),
}

pub(crate) async fn run(operator: &OperatorContext, command: BackupCommand) -> Result<(), CliError> {
    match command {
        BackupCommand::Create(args) => create::run(operator, args).await,
        BackupCommand::List(args) => list::run(operator, args).await,
        BackupCommand::Verify(args) => verify::run(operator, args).await,
        BackupCommand::Extract(args) => extract::run(operator, args).await,
        BackupCommand::Drill(args) => drill::run(operator, args).await,
        BackupCommand::Prune(args) => prune::run(operator, args).await,
        BackupCommand::Key(args) => key::run(operator, args).await,
    }
}

// `woadctl restore drill` is the name that `backup drill` had in 0.2.
#[derive(Subcommand)]
pub(crate) enum RestoreCommand {
    /// Restore the newest backup into a scratch directory, start a node on it, and check that it is complete and works.
    /// Exits with code 1 if not. The copy listens only on loopback, writes no backups, and is removed afterwards.
    Drill(drill::DrillArgs),
}

pub(crate) async fn run_restore(operator: &OperatorContext, command: RestoreCommand) -> Result<(), CliError> {
    match command {
        RestoreCommand::Drill(args) => drill::run(operator, args).await,
    }
}
