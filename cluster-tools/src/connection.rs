//! The global options that select a node.

use std::path::PathBuf;

use clap::Args;

/// Which node to speak to. Any member will do.
#[derive(Args)]
#[command(next_help_heading = "Connection")]
pub(crate) struct Connection {
    /// Operations socket of a node on this machine.
    #[arg(
        long,
        global = true,
        // The node's own variable, so that one environment serves both.
        env = "WOAD_OPERATIONS_SOCKET",
        hide_env_values = true,
        value_name = "PATH",
        default_value = "/var/lib/woad/woad.sock"
    )]
    pub(crate) socket: PathBuf,
    /// Operations listener of a node, in place of its socket: https, or http to a loopback address (a tunnel's end).
    /// Needs an operator token.
    #[arg(long, global = true, value_name = "URL")]
    pub(crate) url: Option<String>,
    /// File with the operator token for --url. Without it, the variable `WOAD_OPERATOR_TOKEN`.
    #[arg(long, global = true, value_name = "FILE", requires = "url")]
    pub(crate) token_file: Option<PathBuf>,
    /// PEM file with the authority that signed the certificate at --url. Without it, those of the system.
    #[arg(long, global = true, value_name = "FILE", requires = "url")]
    pub(crate) ca_file: Option<PathBuf>,
    /// Answer with what this node knows, and say how old that is: for when there is no quorum.
    // Shown by the commands that understand it.
    #[arg(long, global = true, hide = true)]
    pub(crate) stale: bool,
}
