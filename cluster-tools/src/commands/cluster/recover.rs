//! `woadctl cluster recover`: runs `woad recover`, which opens the store itself, because no node is running.

use std::ffi::OsString;
use std::os::unix::process::CommandExt as _;
use std::path::PathBuf;
use std::process::Command;

use clap::Args;
use woad_admin_api::cluster::STATUS;

use super::OperatorContext;
use crate::admin::ApiCall;
use crate::error::CliError;

#[derive(Args)]
pub(crate) struct RecoverClusterArgs {
    /// Configuration file of the node. Default: the one that the node uses by default.
    #[arg(long, value_name = "FILE")]
    config: Option<PathBuf>,
    /// Confirm the recovery with the ID of the cluster that lost its quorum. Without it, the surviving node is only
    /// described, and a terminal prompts for the ID.
    #[arg(long, value_name = "CLUSTER-ID")]
    yes: Option<OsString>,
    /// Keep existing tokens, sessions and refresh tokens valid.
    #[arg(long)]
    keep_tokens: bool,
    /// Write the new recovery bundle to this new file, with mode 0600. Default: standard output.
    #[arg(long, value_name = "FILE")]
    bundle: Option<PathBuf>,
    /// Path of the `woad` binary. Default: next to this program, or on the search path.
    #[arg(long, alias = "woad", value_name = "PATH")]
    node_binary: Option<PathBuf>,
}

/// Returns the path of the `woad` binary: the given one, the one next to this program, or the one on the search path.
pub(in crate::commands) fn find_node_binary(explicit_path: Option<PathBuf>) -> PathBuf {
    let find_sibling =
        || std::env::current_exe().ok().map(|woadctl| woadctl.with_file_name("woad")).filter(|path| path.is_file());
    explicit_path.or_else(find_sibling).unwrap_or_else(|| PathBuf::from("woad"))
}

pub(crate) async fn run(operator: &OperatorContext, args: RecoverClusterArgs) -> Result<(), CliError> {
    if operator.call(ApiCall::new(&STATUS, &[])).await.is_ok() {
        let reason =
            "the node is running: stop it first, but only if its quorum is permanently lost (woadctl cluster status)";
        return Err(CliError::Usage(reason.to_owned()));
    }
    let woad = find_node_binary(args.node_binary);
    let mut command = Command::new(&woad);
    command.arg("recover");
    if let Some(config) = args.config {
        command.arg("--config").arg(config);
    }
    if let Some(id) = args.yes {
        command.arg("--yes").arg(id);
    }
    if args.keep_tokens {
        command.arg("--keep-tokens");
    }
    if let Some(bundle) = args.bundle {
        command.arg("--bundle").arg(bundle);
    }
    // `exec` returns only if the program cannot be started.
    Err(CliError::File { path: woad, source: command.exec() })
}
