//! What an operator says on the command line.

use std::path::PathBuf;

use clap::Args;
use woad_backup::Address;

use super::copy::CopyArgs;
use super::moment::{Moment, moment};

/// Which backup, to which moment, and how.
#[derive(Clone, Debug, Args)]
pub struct RestoreArgs {
    /// Where the backups lie: a folder, or `s3://BUCKET/PREFIX`.
    #[arg(long, value_name = "PLACE", value_parser = address)]
    pub(super) from: Address,
    /// The last moment that counts, with its time zone ("2026-12-18 10:00:04+01:00", or ...Z for UTC), or the index of
    /// the last log entry. Default: everything that was saved.
    #[arg(long, value_name = "TIME|INDEX", value_parser = moment)]
    pub(super) until: Option<Moment>,
    /// The recovery bundle that opens the backup: the newest one of the cluster opens all of its backups.
    #[arg(long, value_name = "FILE")]
    pub(super) bundle: PathBuf,
    /// Write the new cluster's recovery bundle to this new file, mode 0600. Default: to standard output.
    #[arg(long, value_name = "FILE")]
    pub(super) new_bundle: Option<PathBuf>,
    /// File with the keys of the object store. Default: the variables `AWS_ACCESS_KEY_ID` and so on.
    #[arg(long, value_name = "FILE")]
    pub(super) credentials: Option<PathBuf>,
    /// The cluster whose backup is meant, by its id. Default: that of the bundle.
    #[arg(long, value_name = "CLUSTER-ID")]
    pub(super) cluster: Option<String>,
    /// Go by what else is there, as if this backup or piece of the log were not: for one that is damaged. May be given
    /// several times.
    #[arg(long, value_name = "NAME")]
    pub(super) without: Vec<String>,
    /// What took power away after that moment is repeated, but not what this author did: a synchronisation that suspended
    /// everybody, for instance. May be given several times.
    #[arg(long = "leave-out", value_name = "AUTHOR")]
    pub(super) leave_out: Vec<String>,
    /// Print every later change that narrowed access and is not repeated. Default: the first 20 of each kind.
    #[arg(long)]
    pub(super) list_all: bool,
    /// End all tokens, also those that were given before that moment.
    #[arg(long)]
    pub(super) end_tokens: bool,
    /// Don't ask.
    #[arg(long, short)]
    pub(super) yes: bool,
    #[command(flatten)]
    pub(super) copy: CopyArgs,
}

fn address(text: &str) -> Result<Address, String> {
    text.parse().map_err(|error: woad_backup::AddressError| error.to_string())
}
