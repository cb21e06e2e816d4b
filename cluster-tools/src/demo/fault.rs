//! Errors of `woadctl demo`.

use std::io;
use std::path::PathBuf;

use super::processor::Share;
use crate::failure::Failure;

/// The error of a demo step, with the step's name.
#[derive(Debug, thiserror::Error)]
#[error("{}{why}", begin(step, why))]
pub(crate) struct Failed {
    /// The name of the step.
    pub(crate) step: &'static str,
    /// The cause of the failure.
    pub(crate) why: Fault,
}

fn begin(step: &str, why: &Fault) -> String {
    match why {
        _ if step.is_empty() => String::new(),
        Fault::TooBusy { .. } => format!("the demo is inconclusive. At “{step}” "),
        _ => format!("the demo failed at “{step}”: "),
    }
}

impl Failed {
    /// Returns 3 if the machine was too busy to tell whether the cluster would have passed, and 1 otherwise.
    pub(crate) const fn exit_code(&self) -> u8 {
        if matches!(self.why, Fault::TooBusy { .. }) { 3 } else { 1 }
    }

    pub(crate) fn boxed(step: &'static str, why: Fault) -> Box<Self> {
        Box::new(Self { step, why })
    }
}

/// The cause of a failed demo step.
#[derive(Debug, thiserror::Error)]
pub(crate) enum Fault {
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
    NoBinary(PathBuf),
    /// No port is free on all three addresses.
    #[error("no port is free on 127.0.0.1, 127.0.0.2 and 127.0.0.3 (last: {0})")]
    NoPort(io::Error),
    /// Generating a key or certificate failed.
    #[error("certificates: {0}")]
    Certificates(#[from] rcgen::Error),
    /// The HTTPS client could not be built.
    #[error("https client: {0}")]
    Client(#[source] reqwest::Error),
    /// A system call that the demo itself needs failed.
    #[error("system error: {0}")]
    Machine(#[from] io::Error),
    /// A node exited unexpectedly.
    #[error("node {number} exited unexpectedly ({status}); its log is above")]
    Ended {
        /// The node's number.
        number: u8,
        /// The exit status.
        status: String,
    },
    /// A command on a stopped node failed.
    #[error("node {number}, woad {name}: {status}: {words}")]
    Command {
        /// The node's number.
        number: u8,
        /// The name of the command.
        name: &'static str,
        /// The exit status.
        status: String,
        /// The command's standard error output.
        words: String,
    },
    /// A condition was not met in time.
    #[error("timed out after {seconds} s waiting for: {what} (last seen: {seen})")]
    Late {
        /// The condition that was awaited.
        what: String,
        /// How long the demo waited.
        seconds: u64,
        /// The state that was last observed.
        seen: String,
    },
    /// The admin API rejected a request or did not respond.
    #[error("node {number}, admin API: {failure}")]
    Admin {
        /// The node's number.
        number: u8,
        /// The error of the request.
        failure: Box<Failure>,
    },
    /// An HTTPS request got no response.
    #[error("node {number}, {what}: {why}")]
    NoAnswer {
        /// The node's number.
        number: u8,
        /// A label for the request.
        what: &'static str,
        /// The reason why no response arrived.
        why: String,
    },
    /// An HTTPS request got an unexpected response.
    #[error("node {number}, {what}: {seen}")]
    Answer {
        /// The node's number.
        number: u8,
        /// A label for the request.
        what: &'static str,
        /// A description of the response, without secrets.
        seen: String,
    },
    /// A token failed verification.
    #[error("a token from node {number} failed verification: {why}")]
    Token {
        /// The number of the node that issued the token.
        number: u8,
        /// The reason why verification failed.
        why: String,
    },
    /// The cluster, or the machine, was too slow.
    #[error("{0}")]
    Short(String),
    /// The machine was overloaded, so it is unknown whether the cluster or the machine was too slow.
    #[error("this machine was too busy: {share}. Original error: {seen}")]
    TooBusy {
        /// The CPU time that the processes got and waited for.
        share: Share,
        /// The error that would otherwise have failed the step.
        seen: Box<Self>,
    },
    /// A guarantee that the demo checks did not hold.
    #[error("{0}")]
    NotHeld(String),
    /// The path of the environment file holds a file that no demo wrote.
    #[error("--env-file {}: this file was not written by a demo, and is left untouched. Specify another file, or \
        remove this one", .0.display())]
    ForeignFile(PathBuf),
    /// All nodes exited while the user was trying the cluster.
    #[error("all nodes have exited, so the demo is over")]
    NoneLeft,
    /// The demo was stopped by a signal.
    #[error("stopped by {0}")]
    Stopped(&'static str),
}

impl Fault {
    /// Returns whether a lack of CPU time can cause this error.
    fn is_of_time(&self) -> bool {
        match self {
            Self::Late { .. } | Self::NoAnswer { .. } | Self::Short(_) => true,
            // Nodes reject requests that they cannot complete in time.
            Self::Answer { seen, .. } => seen.starts_with("503"),
            Self::Admin { failure, .. } => {
                matches!(**failure, Failure::Unreachable { .. } | Failure::Unavailable(_) | Failure::Unknown(_))
            }
            _ => false,
        }
    }

    /// Wraps a timing-related error in [`Self::TooBusy`] if the processes got too little CPU time, so that it does not
    /// count against the cluster.
    pub(super) fn with(self, share: Share) -> Self {
        if self.is_of_time() && share.is_too_small() { Self::TooBusy { share, seen: Box::new(self) } } else { self }
    }
}
