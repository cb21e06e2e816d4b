//! Checks that the data directory is writable before anything else starts, because containers often start with a volume
//! that belongs to another user.

use std::io;
use std::path::{Path, PathBuf};

use rustix::fs::{Access, access};

/// The error for a data directory that this process cannot write to.
#[derive(Debug, thiserror::Error)]
#[error("the data directory {} is not writable by user {user}: {source}; make that user its owner, or set another \
    directory in node.data_dir", path.display())]
pub struct UnwritableDirError {
    path: PathBuf,
    user: u32,
    source: io::Error,
}

/// Checks the directory, or its parent if it does not exist yet.
///
/// # Errors
/// When this process cannot write there.
pub fn check_writable(path: &Path) -> Result<(), UnwritableDirError> {
    let dir = if path.exists() { path } else { path.parent().unwrap_or(path) };
    access(dir, Access::WRITE_OK | Access::EXEC_OK).map_err(|error| UnwritableDirError {
        path: path.to_owned(),
        user: rustix::process::geteuid().as_raw(),
        source: error.into(),
    })
}
