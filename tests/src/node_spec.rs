//! The addresses and launch settings of a node.

use std::ffi::OsString;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use anyhow::{Result, ensure};
use tokio::process::Command;

use crate::ports;
use crate::program::find_program;

/// The specification of a node, which runs on loopback or in a network namespace and on a disk that the test created.
#[derive(Clone, Debug)]
pub struct NodeSpec {
    /// The address of the HTTPS listener.
    pub https: SocketAddr,
    /// Whether that listener uses plain HTTP, which [`Node::https`](crate::Node::https) does not support.
    pub plain_http: bool,
    /// The address of the peer listener.
    pub peer: SocketAddr,
    /// The address that other nodes connect to, if it differs from that of the peer listener.
    pub peer_advertise: Option<SocketAddr>,
    /// The data directory. `None` uses `data` in the node's own directory.
    pub data_dir: Option<PathBuf>,
    /// The program to run instead of the one under test, such as that of an earlier release.
    pub binary: Option<PathBuf>,
    /// A wrapper command with its arguments that starts the node's program, such as `nsenter`. It must `exec` that
    /// program, so that signals reach it.
    pub wrapper: Vec<OsString>,
    /// Environment variables to set in addition to the inherited ones.
    pub environment: Vec<(String, String)>,
    /// Additional lines for the `[node]` section of the configuration.
    pub node_settings: String,
    /// Additional sections of the configuration.
    pub config_sections: String,
}

/// Builds a command that runs a program through a wrapper that `exec`s it, such as `taskset -c 0`.
#[must_use]
pub fn wrap_command(wrapper: &[OsString], program: &Path) -> Command {
    let Some((first, rest)) = wrapper.split_first() else { return Command::new(program) };
    let mut command = Command::new(first);
    command.args(rest).arg(program);
    command
}

impl NodeSpec {
    /// Creates a specification with these addresses and default settings.
    #[must_use]
    pub fn new(https: SocketAddr, peer: SocketAddr) -> Self {
        let wrapper = Vec::new();
        let environment = Vec::new();
        let node_settings = String::new();
        let sections = String::new();
        Self {
            https,
            plain_http: false,
            peer,
            peer_advertise: None,
            data_dir: None,
            binary: None,
            wrapper,
            environment,
            node_settings,
            config_sections: sections,
        }
    }

    /// Creates a specification with unused loopback ports.
    ///
    /// # Errors
    /// When no free port is found.
    pub fn loopback() -> Result<Self> {
        Ok(Self::new(ports::free()?, ports::free()?))
    }

    /// Builds the command that starts the node's program.
    ///
    /// # Errors
    /// When the program was not built.
    pub(crate) fn command(&self) -> Result<Command> {
        let program = self.binary.clone().map_or_else(|| find_program("woad"), Ok)?;
        let mut command = wrap_command(&self.wrapper, &program);
        command.envs(self.environment.iter().map(|(name, value)| (name, value)));
        Ok(command)
    }

    /// Checks that no two nodes have the same HTTPS address or the same peer address.
    pub(crate) fn ensure_distinct_addresses(specs: &[Self]) -> Result<()> {
        for (index, spec) in specs.iter().enumerate() {
            let is_duplicate =
                specs.iter().skip(index + 1).any(|other| other.https == spec.https || other.peer == spec.peer);
            ensure!(!is_duplicate, "two nodes at {} or {}", spec.https, spec.peer);
        }
        Ok(())
    }
}
