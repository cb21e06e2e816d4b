//! Errors of `woadctl demo`.

use std::io;
use std::path::PathBuf;

use super::cpu_usage::CpuUsage;
use crate::error::CliError;

/// The error of a demo step, with the step's name.
#[derive(Debug, thiserror::Error)]
#[error("{}{cause}", format_prefix(step, cause))]
pub(crate) struct DemoStepError {
    /// The name of the step.
    pub(crate) step: &'static str,
    /// The cause of the failure.
    pub(crate) cause: DemoError,
}

fn format_prefix(step: &str, cause: &DemoError) -> String {
    match cause {
        _ if step.is_empty() => String::new(),
        DemoError::MachineTooBusy { .. } => format!("the demo is inconclusive. At “{step}” "),
        _ => format!("the demo failed at “{step}”: "),
    }
}

impl DemoStepError {
    /// Returns 3 if the machine was too busy to tell whether the cluster would have passed, and 1 otherwise.
    pub(crate) const fn exit_code(&self) -> u8 {
        if matches!(self.cause, DemoError::MachineTooBusy { .. }) { 3 } else { 1 }
    }

    pub(crate) fn boxed(step: &'static str, cause: DemoError) -> Box<Self> {
        Box::new(Self { step, cause })
    }
}

/// The cause of a failed demo step.
#[derive(Debug, thiserror::Error)]
pub(crate) enum DemoError {
    /// An operation on one of the demo's files failed.
    #[error("{}: {source}", path.display())]
    File {
        /// The path of the file.
        path: PathBuf,
        /// The I/O error.
        source: io::Error,
    },
    /// The node binary does not exist.
    #[error("{} does not exist: build it (cargo build -p woad), or pass its path with --node-binary", .0.display())]
    BinaryNotFound(PathBuf),
    /// No port is free on all three addresses.
    #[error("no port is free on 127.0.0.1, 127.0.0.2 and 127.0.0.3 (last: {0})")]
    NoFreePort(io::Error),
    /// Generating a key or certificate failed.
    #[error("certificates: {0}")]
    Certificates(#[from] rcgen::Error),
    /// The HTTPS client could not be built.
    #[error("https client: {0}")]
    HttpClient(#[source] reqwest::Error),
    /// A system call that the demo itself needs failed.
    #[error("system error: {0}")]
    Io(#[from] io::Error),
    /// A node exited unexpectedly.
    #[error("node {number} exited unexpectedly ({status}); its log is above")]
    NodeExited {
        /// The node's number.
        number: u8,
        /// The exit status.
        status: String,
    },
    /// A command on a stopped node failed.
    #[error("node {number}, woad {name}: {status}: {stderr}")]
    CommandFailed {
        /// The node's number.
        number: u8,
        /// The name of the command.
        name: &'static str,
        /// The exit status.
        status: String,
        /// The command's standard error output.
        stderr: String,
    },
    /// A condition was not met in time.
    #[error("timed out after {seconds} s waiting for: {condition} (last seen: {last_state})")]
    Timeout {
        /// The condition that was awaited.
        condition: String,
        /// How long the demo waited.
        seconds: u64,
        /// The state that was last observed.
        last_state: String,
    },
    /// The admin API rejected a request or did not respond.
    #[error("node {number}, admin API: {failure}")]
    AdminApi {
        /// The node's number.
        number: u8,
        /// The error of the request.
        failure: Box<CliError>,
    },
    /// An HTTPS request got no response.
    #[error("node {number}, {request}: {reason}")]
    NoResponse {
        /// The node's number.
        number: u8,
        /// A label for the request.
        request: &'static str,
        /// The reason why no response arrived.
        reason: String,
    },
    /// An HTTPS request got an unexpected response.
    #[error("node {number}, {request}: {detail}")]
    UnexpectedResponse {
        /// The node's number.
        number: u8,
        /// A label for the request.
        request: &'static str,
        /// A description of the response, without secrets.
        detail: String,
    },
    /// A token failed verification.
    #[error("a token from node {number} failed verification: {reason}")]
    InvalidToken {
        /// The number of the node that issued the token.
        number: u8,
        /// The reason why verification failed.
        reason: String,
    },
    /// The cluster, or the machine, was too slow.
    #[error("{0}")]
    TargetsMissed(String),
    /// The machine was overloaded, so it is unknown whether the cluster or the machine was too slow.
    #[error("this machine was too busy: {cpu_usage}. Original error: {cause}")]
    MachineTooBusy {
        /// The CPU time that the processes got and waited for.
        cpu_usage: CpuUsage,
        /// The error that would otherwise have failed the step.
        cause: Box<Self>,
    },
    /// A guarantee that the demo checks did not hold.
    #[error("{0}")]
    CheckFailed(String),
    /// The path of the environment file holds a file that no demo wrote.
    #[error("--env-file {}: this file was not written by a demo, and is left untouched. Specify another file, or \
        remove this one", .0.display())]
    ForeignEnvFile(PathBuf),
    /// All nodes exited while the user was trying the cluster.
    #[error("all nodes have exited, so the demo is over")]
    AllNodesExited,
    /// The demo was stopped by a signal.
    #[error("stopped by {0}")]
    Interrupted(&'static str),
}

impl DemoError {
    /// Returns whether a lack of CPU time can cause this error.
    fn is_timing_related(&self) -> bool {
        match self {
            Self::Timeout { .. } | Self::NoResponse { .. } | Self::TargetsMissed(_) => true,
            // Nodes reject requests that they cannot complete in time.
            Self::UnexpectedResponse { detail, .. } => detail.starts_with("503"),
            Self::AdminApi { failure, .. } => {
                matches!(
                    **failure,
                    CliError::Unreachable { .. } | CliError::Unavailable(_) | CliError::OutcomeUnknown(_)
                )
            }
            _ => false,
        }
    }

    /// Wraps a timing-related error in [`Self::MachineTooBusy`] if the processes got too little CPU time, so that it
    /// does not count against the cluster.
    pub(super) fn with_cpu_usage(self, cpu_usage: CpuUsage) -> Self {
        if self.is_timing_related() && cpu_usage.is_starved() {
            Self::MachineTooBusy { cpu_usage, cause: Box::new(self) }
        } else {
            self
        }
    }
}
