//! The global options that select a node.

use std::path::PathBuf;

use clap::Args;

/// The node to connect to. Any member of the cluster works.
#[derive(Args)]
#[command(next_help_heading = "Connection")]
pub(crate) struct ConnectionArgs {
    /// Operations socket of a node on this machine.
    #[arg(
        long,
        global = true,
        // The same variable as the node's, so that one environment serves both.
        env = "WOAD_OPERATIONS_SOCKET",
        hide_env_values = true,
        value_name = "PATH",
        default_value = "/var/lib/woad/woad.sock"
    )]
    pub(crate) socket: PathBuf,
    /// Whether a saved login takes precedence over the socket, because no socket was specified.
    #[arg(skip)]
    pub(crate) prefers_login: bool,
    /// URL of a node's operations listener, instead of its socket: https, or http to a loopback address (such as a
    /// tunnel). Requires an operator token. For `login`, the URL of the realm.
    #[arg(long, global = true, value_name = "URL")]
    pub(crate) url: Option<String>,
    /// File with the operator token for --url. Default: the variable `WOAD_OPERATOR_TOKEN`.
    #[arg(long, global = true, value_name = "FILE", requires = "url")]
    pub(crate) token_file: Option<PathBuf>,
    /// PEM file with the CA that signed the server certificate at --url. Default: the system's trusted CAs.
    #[arg(long, global = true, value_name = "FILE", requires = "url")]
    pub(crate) ca_file: Option<PathBuf>,
    /// Read from this node's local state and report its age. Use this when the cluster has no quorum.
    // Shown only in the help of commands that support it.
    #[arg(long, global = true, hide = true)]
    pub(crate) stale: bool,
}
