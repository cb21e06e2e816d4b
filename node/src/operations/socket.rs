//! The Unix socket of the operations listener.

use std::fs::{self, DirBuilder, Permissions};
use std::io;
use std::os::unix::ffi::OsStrExt as _;
use std::os::unix::fs::{DirBuilderExt as _, FileTypeExt as _, PermissionsExt as _};
use std::os::unix::net::{UnixListener, UnixStream};
use std::path::{Path, PathBuf};

/// The size of `sun_path` on Linux, without its terminating zero.
const MAX_PATH: usize = 107;

/// An error in opening the socket.
#[derive(Debug, thiserror::Error)]
pub enum SocketError {
    /// The path is longer than the kernel allows.
    #[error("{} is longer than the {MAX_PATH} bytes allowed for a socket path", .0.display())]
    TooLong(PathBuf),
    /// The path has no file name.
    #[error("{} is not the path of a file", .0.display())]
    NotAFile(PathBuf),
    /// Another process is listening on the socket.
    #[error("{} is in use by another running process", .0.display())]
    InUse(PathBuf),
    /// The path exists and is not a socket, so it must not be removed.
    #[error("{} exists and is not a socket", .0.display())]
    NotASocket(PathBuf),
    /// A system call failed.
    #[error("{}: {source}", path.display())]
    Io {
        /// The path of the socket.
        path: PathBuf,
        /// The underlying I/O error.
        source: io::Error,
    },
}

/// A guard that removes the socket file when dropped.
#[derive(Debug)]
pub struct SocketGuard {
    path: PathBuf,
}

impl Drop for SocketGuard {
    fn drop(&mut self) {
        // No process listens on it any more. If this fails, the next start replaces it.
        let _ = fs::remove_file(&self.path);
    }
}

/// Checks that both `path` and the temporary path used during creation are valid socket paths.
///
/// # Errors
/// [`SocketError::TooLong`] or [`SocketError::NotAFile`].
pub fn validate_path(path: &Path) -> Result<(), SocketError> {
    let staging_path = staging_dir(path)?.join("s");
    if path.as_os_str().as_bytes().len().max(staging_path.as_os_str().as_bytes().len()) > MAX_PATH {
        return Err(SocketError::TooLong(path.to_owned()));
    }
    Ok(())
}

/// Opens the socket with mode 0600. An existing socket is replaced only if no process is listening on it.
///
/// The socket is bound in a directory that only the current user may enter, and then renamed into place, so that it is
/// never reachable at its path before its mode is set.
///
/// # Errors
/// When the path is invalid or in use, or a system call fails.
pub fn bind(path: &Path) -> Result<(UnixListener, SocketGuard), SocketError> {
    validate_path(path)?;
    ensure_unused(path)?;
    let dir = staging_dir(path)?;
    let bound = bind_within(&dir, path);
    let _ = fs::remove_dir(&dir);
    let listener = bound.map_err(|source| SocketError::Io { path: path.to_owned(), source })?;
    Ok((listener, SocketGuard { path: path.to_owned() }))
}

fn bind_within(dir: &Path, path: &Path) -> io::Result<UnixListener> {
    // Remove the leftovers of a killed process that had the same process ID.
    let _ = fs::remove_file(dir.join("s"));
    let _ = fs::remove_dir(dir);
    DirBuilder::new().mode(0o700).create(dir)?;
    let inner = dir.join("s");
    let listener = UnixListener::bind(&inner)?;
    fs::set_permissions(&inner, Permissions::from_mode(0o600))?;
    listener.set_nonblocking(true)?;
    fs::rename(&inner, path)?;
    Ok(listener)
}

fn staging_dir(path: &Path) -> Result<PathBuf, SocketError> {
    if path.file_name().is_none() {
        return Err(SocketError::NotAFile(path.to_owned()));
    }
    Ok(path.with_file_name(format!(".w{}", std::process::id())))
}

fn ensure_unused(path: &Path) -> Result<(), SocketError> {
    let kind = match fs::symlink_metadata(path) {
        Ok(meta) => meta.file_type(),
        Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(()),
        Err(source) => return Err(SocketError::Io { path: path.to_owned(), source }),
    };
    if !kind.is_socket() {
        return Err(SocketError::NotASocket(path.to_owned()));
    }
    match UnixStream::connect(path) {
        Err(error) if error.kind() == io::ErrorKind::ConnectionRefused => Ok(()),
        Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(()),
        Ok(_) => Err(SocketError::InUse(path.to_owned())),
        Err(source) => Err(SocketError::Io { path: path.to_owned(), source }),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn socket_is_private_and_removed_on_drop() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("woad.sock");
        let (listener, socket) = bind(&path).unwrap();
        assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o777, 0o600);
        UnixStream::connect(&path).unwrap();
        drop((listener, socket));
        assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 0);
    }

    #[test]
    fn stale_socket_is_replaced_but_a_live_one_is_not() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("woad.sock");
        drop(UnixListener::bind(&path).unwrap());
        assert!(path.exists());
        let first = bind(&path).unwrap();
        assert!(matches!(bind(&path), Err(SocketError::InUse(_))));
        UnixStream::connect(&path).unwrap();
        drop(first);
    }

    #[test]
    fn regular_file_at_the_socket_path_is_kept() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("woad.sock");
        fs::write(&path, "mine").unwrap();
        assert!(matches!(bind(&path), Err(SocketError::NotASocket(_))));
        assert_eq!(fs::read(&path).unwrap(), b"mine");
    }

    #[test]
    fn path_that_the_kernel_would_truncate_is_rejected() {
        let long = PathBuf::from("/").join("x".repeat(107));
        assert!(matches!(validate_path(&long), Err(SocketError::TooLong(_))));
        assert!(matches!(validate_path(Path::new("/")), Err(SocketError::NotAFile(_))));
    }
}
