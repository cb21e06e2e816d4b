//! Checks that the data directory is writable before anything else starts, because containers often start with a volume
//! that belongs to another user.

use std::io;
use std::path::{Path, PathBuf};

use rustix::fs::{Access, access};

/// The error for a data directory that this process cannot write to.
#[derive(Debug, thiserror::Error)]
#[error("the data directory {} is not writable by user {user}: {source}; make that user its owner, or set another \
    directory in node.data_dir", path.display())]
pub struct Unwritable {
    path: PathBuf,
    user: u32,
    source: io::Error,
}

/// Checks the directory, or its parent if it does not exist yet.
///
/// # Errors
/// When this process cannot write there.
pub fn check(path: &Path) -> Result<(), Unwritable> {
    let looked_at = if path.exists() { path } else { path.parent().unwrap_or(path) };
    access(looked_at, Access::WRITE_OK | Access::EXEC_OK).map_err(|error| Unwritable {
        path: path.to_owned(),
        user: rustix::process::geteuid().as_raw(),
        source: error.into(),
    })
}
