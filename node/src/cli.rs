//! The command-line interface.

use std::path::{Path, PathBuf};

use clap::{Parser, Subcommand};

use crate::config::DEFAULT_FILE;
use crate::{dev, recover, restore};

/// One node of a Woad cluster. Without a command, runs the node.
#[derive(Debug, Parser)]
#[command(name = "woad", version = crate::VERSION, about)]
pub struct Cli {
    /// Configuration file. Default: /etc/woad/woad.toml if it exists, otherwise only the environment.
    #[arg(long, short, env = "WOAD_CONFIG", global = true, value_name = "FILE")]
    pub config: Option<PathBuf>,
    /// The command to run.
    #[command(subcommand)]
    pub command: Option<Command>,
}

/// The commands of `woad`.
#[derive(Debug, Subcommand)]
pub enum Command {
    /// Run the node until SIGTERM or SIGINT.
    Run,
    /// Run a local development server with test users and a client, and print the client's settings.
    Dev(dev::DevArgs),
    /// Check the configuration, the files it refers to and their modes, and print the findings. Exits with code 1 if
    /// the node would not start.
    CheckConfig {
        /// The file to check, instead of --config.
        file: Option<PathBuf>,
    },
    /// Discard this node's data and join again as a new node. The contents of the data directory are moved aside within
    /// it. Requires a join token (run `woadctl cluster rejoin NODE` on a healthy node). The node must be stopped.
    Rejoin {
        /// File that contains the join token. Default: the configured token, otherwise standard input.
        #[arg(long, value_name = "FILE")]
        token_file: Option<PathBuf>,
    },
    /// Create a new cluster from this stopped node after the quorum is permanently lost. First shows what will be lost.
    /// (Also: woadctl cluster recover)
    Recover(recover::RecoverArgs),
    /// Create a new cluster from a backup, with this stopped node as its first member. First shows the state that will
    /// be restored. The contents of the data directory are moved aside. With --realm, instead restore or move one realm
    /// into this node's running cluster.
    Restore(restore::RestoreArgs),
    /// Run a restore drill for the node that starts this process and passes instructions on standard input.
    #[command(hide = true)]
    RestoreDrill,
    /// Print the highest cluster level that this binary supports. A node checks this before it restarts into the
    /// binary.
    #[command(hide = true)]
    SupportedLevel,
    /// Print the configuration reference (docs/reference/configuration.md).
    ConfigReference,
    /// Print the reference of fixed limits (docs/reference/limits.md).
    LimitsReference,
    /// Print the metrics reference (docs/reference/metrics.md).
    MetricsReference,
    /// Print a shell completion script.
    Completion {
        /// The shell. See its manual for where to install completion scripts.
        #[arg(value_enum)]
        shell: clap_complete::Shell,
    },
    /// Write a man page for each command.
    Man {
        /// The output directory, such as ~/.local/share/man/man1. It is created if it does not exist.
        folder: PathBuf,
    },
}

impl Cli {
    /// Returns the configuration file to read, if any.
    #[must_use]
    pub fn config_file(&self) -> Option<PathBuf> {
        let explicit = match &self.command {
            Some(Command::CheckConfig { file: Some(file) }) => Some(file.clone()),
            _ => self.config.clone(),
        };
        let default = Path::new(DEFAULT_FILE);
        explicit.or_else(|| default.exists().then(|| default.to_owned()))
    }
}
