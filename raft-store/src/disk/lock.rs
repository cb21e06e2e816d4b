//! Prevents two processes from using the same data directory.

use std::fs::{File, OpenOptions};
use std::io;
use std::path::Path;

use rustix::fs::{FlockOperation, flock};

/// An exclusive lock, held while a process uses a data directory.
#[derive(Debug)]
pub(crate) struct DataDirLock {
    /// Closing the file releases the lock.
    _file: File,
}

impl DataDirLock {
    /// Acquires the lock without waiting.
    ///
    /// # Errors
    /// `WouldBlock` when another process holds it.
    pub(crate) fn try_acquire(dir: &Path) -> io::Result<Self> {
        let file =
            OpenOptions::new().create(true).truncate(false).write(true).read(true).open(dir.join("woad.lock"))?;
        flock(&file, FlockOperation::NonBlockingLockExclusive)?;
        Ok(Self { _file: file })
    }
}
