//! `woadctl backup`: the node seals a backup, and this program stores and manages it.

mod create;
mod extract;
mod extract_warnings;
mod key;
mod list;
mod prune;
pub(super) mod target;
mod verify;

use clap::Subcommand;

use super::Operator;
use super::restore::{DrillArgs, drill};
use crate::failure::Failure;

pub(crate) use create::{Made, make};

#[derive(Subcommand)]
pub(crate) enum Command {
    /// Create a backup of the whole cluster. Any node can do this while the cluster is running. The backup is
    /// encrypted, and the recovery bundle opens it.
    Create(create::CreateArgs),
    /// List the backups at a target, and the latest point in time that can be restored from it.
    List(target::FromArgs),
    /// Read a whole backup and check it against the digest of the state. Exits with code 1 unless it is intact.
    Verify(verify::VerifyArgs),
    /// Extract a deleted group or user from a backup into a file for `woadctl import`. Restores a temporary copy on
    /// this machine to do so.
    Extract(extract::ExtractArgs),
    /// Restore the newest backup into a scratch directory, start a node on it, and check that it is complete and works.
    /// Exits with code 1 if not. The copy listens only on loopback, writes no backups, and is removed afterwards.
    Drill(DrillArgs),
    /// Remove old backups, and the log segments that only they need.
    Prune(prune::PruneArgs),
    /// Print the private keys with which the `age` program can decrypt the parts of a backup.
    Key(target::KeyArgs),
}

pub(crate) async fn run(operator: &Operator, command: Command) -> Result<(), Failure> {
    match command {
        Command::Create(args) => create::run(operator, args).await,
        Command::List(args) => list::run(operator, args).await,
        Command::Verify(args) => verify::run(operator, args).await,
        Command::Extract(args) => extract::run(operator, args).await,
        Command::Drill(args) => drill(operator, args).await,
        Command::Prune(args) => prune::run(operator, args).await,
        Command::Key(args) => key::run(operator, args).await,
    }
}
