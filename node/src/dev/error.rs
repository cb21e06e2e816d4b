//! Errors of `woad dev`.

use std::io;
use std::path::PathBuf;

use raft_store_core::StoreError;
use woad_http::services::RandomError;
use woad_identity::realms::realm::InvalidIssuerError;
use woad_identity::tokens::keys::KeyError;
use woad_identity::users::user::InvalidUserError;
use woad_identity::{DomainError, InvalidIdError};

use crate::log::LogInitError;
use crate::runtime::RunError;
use crate::store::StoreOpenError;

/// An error that prevents `woad dev` from starting or makes it fail.
#[derive(Debug, thiserror::Error)]
pub enum DevError {
    /// A file or directory operation failed.
    #[error("{}: {source}", path.display())]
    File {
        /// The path of the file or directory.
        path: PathBuf,
        /// The underlying I/O error.
        source: io::Error,
    },
    /// The directory holds the data of a member of a real cluster.
    #[error(
        "--data {}: this directory belongs to a member of a cluster. `woad dev` uses only its own directories: \
         specify one that is new or empty", .0.display()
    )]
    MemberDirectory(PathBuf),
    /// The directory holds unrelated files.
    #[error(
        "--data {}: this directory contains other files. `woad dev` uses only its own directories: specify one \
         that is new or empty",
        .0.display()
    )]
    NotEmpty(PathBuf),
    /// An option differs from the value that the directory was created with.
    #[error(
        "--{option} {requested}: the directory {} was created with {stored}, which cannot be changed. Omit \
         --{option}, or specify another directory",
        path.display()
    )]
    OptionConflict {
        /// The name of the option, without its hyphens.
        option: &'static str,
        /// The requested value.
        requested: String,
        /// The value stored in the directory.
        stored: String,
        /// The path of the directory.
        path: PathBuf,
    },
    /// The user name is invalid.
    #[error("--user {0:?}: {1}")]
    InvalidUser(String, #[source] InvalidUserError),
    /// The environment file exists and was not written by `woad dev`.
    #[error(
        "--env-file {}: this file was not written by `woad dev` and will not be overwritten. Specify another \
         file, or remove this one", .0.display()
    )]
    ForeignFile(PathBuf),
    /// Another program uses the port.
    #[error(
        "port {0} is in use, perhaps by another `woad dev`. Choose another with --port, or any free port with --port 0"
    )]
    PortInUse(u16),
    /// The port cannot be bound.
    #[error("port {port}: {source}")]
    Port {
        /// The port number.
        port: u16,
        /// The underlying I/O error.
        source: io::Error,
    },
    /// The signal handlers cannot be installed.
    #[error("cannot install signal handlers: {0}")]
    Signals(io::Error),
    /// A redirect URI is not allowed.
    #[error(
        "--redirect-uri {0}: must be an https URL without a #fragment, or a URL on http://localhost or \
         http://127.0.0.1, such as http://localhost:3000/cb"
    )]
    InvalidRedirectUri(String),
    /// The realm rejected the value of an option.
    #[error("{0}")]
    Domain(#[from] DomainError),
    /// The store failed to save the realm, user or client.
    #[error("store error: {0}")]
    Store(#[from] StoreError),
    /// The system's random number generator failed.
    #[error(transparent)]
    Randomness(#[from] RandomError),
    /// The signing keys could not be generated.
    #[error("signing keys: {0}")]
    Keys(#[from] KeyError),
    /// The client secret stored in the directory was modified.
    #[error("the secret in dev.json is corrupt: remove the directory and start again")]
    CorruptSecret,
    /// One of the built-in IDs of `woad dev` is invalid.
    #[error(transparent)]
    Id(#[from] InvalidIdError),
    /// The issuer is invalid.
    #[error(transparent)]
    Issuer(#[from] InvalidIssuerError),
    /// A task panicked.
    #[error("a startup task failed: {0}")]
    Task(#[from] tokio::task::JoinError),
    /// Logging could not be initialised.
    #[error(transparent)]
    Log(#[from] LogInitError),
    /// The node failed.
    #[error(transparent)]
    Node(RunError),
}

impl From<RunError> for DevError {
    /// Unwraps errors that `DevOpener` raised, so that they are reported unchanged.
    fn from(error: RunError) -> Self {
        match error {
            RunError::Open(StoreOpenError::Start(source)) => match source.downcast::<Self>() {
                Ok(dev_error) => *dev_error,
                Err(source) => Self::Node(RunError::Open(StoreOpenError::Start(source))),
            },
            other => Self::Node(other),
        }
    }
}
