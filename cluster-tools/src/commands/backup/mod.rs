//! `woadctl backup …`: the node seals a backup, this program writes it and looks after it.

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
    /// Make a backup of the whole cluster, as it is now. Any node makes it while the cluster goes on; it is sealed, and
    /// the recovery bundle opens it.
    Create(create::CreateArgs),
    /// Show the backups of a place, and up to which second the cluster can be restored from it.
    List(target::FromArgs),
    /// Read a backup completely and compare it with the digest of the state. Exit code 1 unless it is whole.
    Verify(verify::VerifyArgs),
    /// Write a deleted group or person from a backup to a file that `woadctl import` takes. Restores a copy for it on this
    /// machine, which is removed again.
    Extract(extract::ExtractArgs),
    /// Restore the newest backup into a scratch folder, start a node with it, and check that everything is there and works.
    /// Exit code 1 unless it is. The copy is reached on loopback only, writes to no backup, and is removed again.
    Drill(DrillArgs),
    /// Remove backups that are old enough, and the log that only they need.
    Prune(prune::PruneArgs),
    /// Print the private keys with which the program `age` opens the parts of a backup.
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
