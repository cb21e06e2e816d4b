//! File descriptors: raises the limit as far as the system allows, and reserves a share for Raft and the database.

use std::io;

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// The maximum number of file descriptors that the database uses: its tables (512 by its own limit), logs, and a
/// snapshot in progress.
const STORE_FILES: u64 = 640;
/// File descriptors for connections from and to the peers.
const PEER_FILES: u64 = 576;
/// File descriptors for connections of the operations listeners.
const OPERATIONS_FILES: u64 = 128;
/// File descriptors for listeners, timers, the runtimes, and files that are read occasionally.
const MISC_FILES: u64 = 64;
/// With fewer connections, the HTTPS listeners would be of no practical use.
const MIN_HTTPS_CONNECTIONS: u64 = 128;
/// The minimum number of file descriptors that the process needs to start.
pub const MIN_OPEN_FILES: u64 = STORE_FILES + PEER_FILES + OPERATIONS_FILES + MISC_FILES + MIN_HTTPS_CONNECTIONS;
/// The limit to request if the system sets none.
const FALLBACK_LIMIT: u64 = 1 << 20;

/// An error in obtaining enough file descriptors.
#[derive(Debug, thiserror::Error)]
pub enum OpenFileLimitError {
    /// The hard limit is too low.
    #[error(
        "this process may open {0} files, but needs {MIN_OPEN_FILES}: raise its hard limit (`LimitNOFILE=` in a \
         systemd unit, `--ulimit nofile=` for a container, `ulimit -Hn` in a shell)"
    )]
    TooLow(u64),
    /// The system call failed.
    #[error("cannot raise the limit of open files: {0}")]
    System(#[from] io::Error),
}

/// Raises the soft limit to the hard limit, and returns the new limit.
///
/// # Errors
/// When the limit cannot be raised, or the hard limit is too low.
pub fn raise_limit() -> Result<u64, OpenFileLimitError> {
    let limit = getrlimit(Resource::Nofile);
    let target = limit.maximum.unwrap_or(FALLBACK_LIMIT);
    if limit.current.is_some_and(|current| current < target) {
        let raised = Rlimit { current: Some(target), maximum: limit.maximum };
        setrlimit(Resource::Nofile, raised).map_err(io::Error::from)?;
    }
    if target < MIN_OPEN_FILES { Err(OpenFileLimitError::TooLow(target)) } else { Ok(target) }
}

/// Returns how many of the file descriptors the HTTPS listeners may use for connections.
pub(super) const fn https_share(files: u64) -> u64 {
    files.saturating_sub(MIN_OPEN_FILES - MIN_HTTPS_CONNECTIONS)
}
