//! The command-line arguments of `woad restore`.

use std::path::PathBuf;

use clap::Args;
use woad_backup::TargetAddress;
use woad_identity::RealmId;

use super::parse_restore_point::{RestorePoint, parse_restore_point};

/// The backup to restore, the restore point, and further options.
#[derive(Clone, Debug, Args)]
#[expect(clippy::struct_excessive_bools, reason = "each is a command-line flag")]
pub struct RestoreArgs {
    /// The backup target: a directory, or `s3://BUCKET/PREFIX`.
    #[arg(long, value_name = "TARGET", value_parser = parse_address)]
    pub(super) from: TargetAddress,
    /// The restore point: a time with its time zone ("2026-12-18 10:00:04+01:00", or ...Z for UTC), or the index of the
    /// last log entry to include. Default: everything that was saved.
    #[arg(long, value_name = "TIME|INDEX", value_parser = parse_restore_point)]
    pub(super) until: Option<RestorePoint>,
    /// The recovery bundle that decrypts the backup. A cluster's latest bundle decrypts all its backups.
    #[arg(long, value_name = "FILE")]
    pub(super) bundle: PathBuf,
    /// Write the new cluster's recovery bundle to this new file, with mode 0600. Default: standard output.
    #[arg(long, value_name = "FILE")]
    pub(super) new_bundle: Option<PathBuf>,
    /// File with the credentials for the object store. Default: the variables `AWS_ACCESS_KEY_ID` and so on.
    #[arg(long, value_name = "FILE")]
    pub(super) credentials: Option<PathBuf>,
    /// The ID of the cluster whose backup to restore. Default: the cluster of the bundle.
    #[arg(long, value_name = "CLUSTER-ID")]
    pub(super) cluster: Option<String>,
    /// Ignore this backup or log segment, for example because it is damaged, and restore from the remaining data. Can
    /// be given more than once.
    #[arg(long, value_name = "NAME")]
    pub(super) without: Vec<String>,
    /// Do not reapply this author's revocations from after the restore point, for example those of a synchronisation
    /// that suspended all users. All other later revocations are reapplied. Can be given more than once.
    #[arg(long = "exclude-author", alias = "leave-out", value_name = "AUTHOR")]
    pub(super) excluded_authors: Vec<String>,
    /// Print every later change that restricted access and is not reapplied. Default: the first 20 of each kind.
    #[arg(long)]
    pub(super) list_all: bool,
    /// Revoke all tokens, including those issued before the restore point.
    #[arg(long, alias = "end-tokens")]
    pub(super) revoke_tokens: bool,
    /// Do not ask for confirmation.
    #[arg(long, short)]
    pub(super) yes: bool,
    /// Restore only this realm, into the running cluster of the node on this machine.
    #[arg(long, value_name = "ID", value_parser = parse_realm, help_heading = "One realm")]
    #[arg(conflicts_with_all = ["new_bundle", "no_schedule", "scrub", "verify_replay", "report"])]
    pub(super) realm: Option<RealmId>,
    /// Move the realm from another cluster, in which it must have been deleted before the last backup. No change is lost,
    /// so nothing is held or disabled.
    #[arg(long = "move", requires = "realm", help_heading = "One realm")]
    #[arg(conflicts_with_all = ["until", "excluded_authors", "revoke_tokens", "without"])]
    pub(super) is_move: bool,
    #[command(flatten)]
    pub(super) copy: CopyArgs,
}

/// Options for restoring a copy.
#[derive(Clone, Debug, Args)]
#[command(next_help_heading = "Copies alongside a running cluster")]
pub(super) struct CopyArgs {
    /// Omit the backup schedule, so that the copy does not write to the original cluster's backup targets.
    #[arg(long)]
    pub(super) no_schedule: bool,
    /// Create a test copy: names, addresses, passwords, keys, secrets, sessions, tokens, free text and the audit log
    /// are replaced or removed. Record counts, IDs, group names and memberships are kept.
    #[arg(long, conflicts_with_all = ["excluded_authors", "revoke_tokens"])]
    pub(super) scrub: bool,
    /// File with a password to give to every user in the test copy. Default: users have no password.
    #[arg(long, value_name = "FILE", requires = "scrub")]
    pub(super) test_password: Option<PathBuf>,
    /// First rebuild the backup's state from an older backup and the log between them, if there are any. Nothing is
    /// restored unless both states are identical byte for byte.
    #[arg(long, alias = "prove")]
    pub(super) verify_replay: bool,
    /// Count the restored records, check their consistency, and write the result as JSON to this new file.
    #[arg(long, value_name = "FILE")]
    pub(super) report: Option<PathBuf>,
}

fn parse_realm(text: &str) -> Result<RealmId, &'static str> {
    RealmId::parse(&text.trim().to_ascii_lowercase())
        .map_err(|_| "a realm ID has only letters, digits and inner hyphens")
}

fn parse_address(text: &str) -> Result<TargetAddress, String> {
    text.parse().map_err(|error: woad_backup::TargetAddressError| error.to_string())
}

#[cfg(test)]
mod tests {
    use clap::Parser;

    use super::*;

    #[derive(Parser)]
    struct TestCli {
        #[command(flatten)]
        restore: RestoreArgs,
    }

    #[test]
    fn old_option_names_are_aliases() {
        for options in ["--leave-out ann --end-tokens --prove", "--exclude-author ann --revoke-tokens --verify-replay"]
        {
            let line = format!("restore --from /backups --bundle bundle.json {options}");
            let args = TestCli::try_parse_from(line.split(' ')).unwrap().restore;
            assert_eq!(args.excluded_authors, ["ann"], "{options}");
            assert!(args.revoke_tokens && args.copy.verify_replay, "{options}");
        }
    }
}
