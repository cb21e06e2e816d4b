//! File descriptors: raises the limit as far as the system allows, and reserves a share for Raft and the database.

use std::io;

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// The maximum number of file descriptors that the database uses: its tables (512 by its own limit), logs, and a
/// snapshot in progress.
const STORE: u64 = 640;
/// File descriptors for connections from and to the peers.
const PEERS: u64 = 576;
/// File descriptors for connections of the operations listeners.
const OPERATIONS: u64 = 128;
/// File descriptors for listeners, timers, the runtimes, and files that are read occasionally.
const OWN: u64 = 64;
/// With fewer connections, the HTTPS listeners would be of no practical use.
const LEAST_CONNECTIONS: u64 = 128;
/// The minimum number of file descriptors that the process needs to start.
pub const FEWEST_FILES: u64 = STORE + PEERS + OPERATIONS + OWN + LEAST_CONNECTIONS;
/// The limit to request if the system sets none.
const PLENTY: u64 = 1 << 20;

/// An error in obtaining enough file descriptors.
#[derive(Debug, thiserror::Error)]
pub enum FilesError {
    /// The hard limit is too low.
    #[error(
        "this process may open {0} files, but needs {FEWEST_FILES}: raise its hard limit (`LimitNOFILE=` in a \
         systemd unit, `--ulimit nofile=` for a container, `ulimit -Hn` in a shell)"
    )]
    TooFew(u64),
    /// The system call failed.
    #[error("cannot raise the limit of open files: {0}")]
    System(#[from] io::Error),
}

/// Raises the soft limit to the hard limit, and returns the new limit.
///
/// # Errors
/// When the limit cannot be raised, or the hard limit is too low.
pub fn raise() -> Result<u64, FilesError> {
    let limit = getrlimit(Resource::Nofile);
    let wanted = limit.maximum.unwrap_or(PLENTY);
    if limit.current.is_some_and(|current| current < wanted) {
        let raised = Rlimit { current: Some(wanted), maximum: limit.maximum };
        setrlimit(Resource::Nofile, raised).map_err(io::Error::from)?;
    }
    if wanted < FEWEST_FILES { Err(FilesError::TooFew(wanted)) } else { Ok(wanted) }
}

/// Returns how many of the file descriptors the HTTPS listeners may use for connections.
pub(super) const fn for_https(files: u64) -> u64 {
    files.saturating_sub(FEWEST_FILES - LEAST_CONNECTIONS)
}
