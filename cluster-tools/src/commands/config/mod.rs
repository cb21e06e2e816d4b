//! `woadctl config`: manages a realm's configuration as code, and converts the configuration of another server.

pub(crate) mod as_code;
pub(crate) mod from_indigo;
mod yaml_limits;

use clap::Subcommand;

use from_indigo::{FILE_FORMATS_HELP, FromIndigoArgs};

#[derive(Subcommand)]
pub(crate) enum ConfigCommand {
    /// Convert INDIGO IAM's configuration into a node configuration, and into commands that create the realm.
    #[command(after_help = FILE_FORMATS_HELP)]
    FromIndigo(FromIndigoArgs),
    #[command(flatten)]
    AsCode(as_code::AsCodeCommand),
}
