//! Reads and writes key files, which only their owner may read.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Read, Write};
use std::os::unix::fs::{MetadataExt, OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};

use rustix::fs::{Mode, OFlags};
use rustix::io::Errno;
use zeroize::Zeroizing;

/// The owner may read and write; other users have no access.
const PRIVATE_MODE: u32 = 0o600;
/// The mode bits for group and others, which a private file must not have.
const GROUP_AND_OTHER_BITS: u32 = 0o077;
/// A key file holds a key and a few certificates, so anything larger is the wrong file.
const MAX_BYTES: u64 = 64 * 1024;

/// The reason a key file cannot be used. It names the file, but never its content.
#[derive(Debug, thiserror::Error)]
pub enum KeyFileError {
    /// A file system operation failed.
    #[error("{}: {error}", path.display())]
    Io {
        /// The file's path.
        path: PathBuf,
        /// The underlying error.
        error: io::Error,
    },
    /// Users other than the owner have access to the file.
    #[error("{}: mode {mode:04o} grants access to users other than the owner; it must be 0600 or stricter", path.display())]
    InsecureMode {
        /// The file's path.
        path: PathBuf,
        /// The file's permission bits.
        mode: u32,
    },
    /// The file belongs neither to this process's user nor to root.
    #[error("{}: belongs to user {owner}, who is neither this process's user nor root", path.display())]
    WrongOwner {
        /// The file's path.
        path: PathBuf,
        /// The user ID of the file's owner.
        owner: u32,
    },
    /// The path is not a regular file.
    #[error("{}: not a regular file", path.display())]
    NotAFile {
        /// The file's path.
        path: PathBuf,
    },
    /// The file's content is invalid.
    #[error("{}: {detail}", path.display())]
    Malformed {
        /// The file's path.
        path: PathBuf,
        /// A description of the problem.
        detail: &'static str,
    },
}

impl KeyFileError {
    pub(super) fn malformed(path: &Path, detail: &'static str) -> Self {
        Self::Malformed { path: path.to_owned(), detail }
    }
}

/// Writes a file that only its owner may read. Returns once the file and its directory are synced; a crash leaves
/// either the old or the new content.
pub(super) fn write(path: &Path, content: &[u8]) -> Result<(), KeyFileError> {
    write_atomically(path, content).map_err(|error| KeyFileError::Io { path: path.to_owned(), error })
}

fn write_atomically(path: &Path, content: &[u8]) -> io::Result<()> {
    let mut temporary = path.as_os_str().to_owned();
    temporary.push(".new");
    let temporary = PathBuf::from(temporary);
    match fs::remove_file(&temporary) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
        _ => {}
    }
    let mut file = OpenOptions::new().write(true).create_new(true).mode(PRIVATE_MODE).open(&temporary)?;
    file.set_permissions(fs::Permissions::from_mode(PRIVATE_MODE))?;
    file.write_all(content)?;
    file.sync_all()?;
    fs::rename(&temporary, path)?;
    let dir = path.parent().filter(|dir| !dir.as_os_str().is_empty()).unwrap_or(Path::new("."));
    File::open(dir)?.sync_all()
}

/// Reads a file that only its owner may read. Returns `None` if it does not exist.
pub(super) fn read(path: &Path) -> Result<Option<Zeroizing<Vec<u8>>>, KeyFileError> {
    let to_io_error = |error| KeyFileError::Io { path: path.to_owned(), error };
    // Non-blocking, because opening a pipe would otherwise hang until it has a writer.
    let mut file = match rustix::fs::open(path, OFlags::RDONLY | OFlags::NONBLOCK | OFlags::CLOEXEC, Mode::empty()) {
        Ok(file) => File::from(file),
        Err(Errno::NOENT) => return Ok(None),
        Err(error) => return Err(to_io_error(error.into())),
    };
    // Taken from the open file, so that the file that is checked is the one that is read.
    let metadata = file.metadata().map_err(to_io_error)?;
    if !metadata.is_file() {
        return Err(KeyFileError::NotAFile { path: path.to_owned() });
    }
    let mode = metadata.permissions().mode() & 0o7777;
    if mode & GROUP_AND_OTHER_BITS != 0 {
        return Err(KeyFileError::InsecureMode { path: path.to_owned(), mode });
    }
    let owner = metadata.uid();
    if owner != 0 && owner != rustix::process::geteuid().as_raw() {
        return Err(KeyFileError::WrongOwner { path: path.to_owned(), owner });
    }
    if metadata.len() > MAX_BYTES {
        return Err(KeyFileError::malformed(path, "too large"));
    }
    // Allocated up front, so that no reallocation leaves a copy behind.
    let size = usize::try_from(metadata.len()).unwrap_or_default();
    let mut content = Zeroizing::new(Vec::with_capacity(size + 1));
    Read::by_ref(&mut file).take(MAX_BYTES).read_to_end(&mut content).map_err(to_io_error)?;
    Ok(Some(content))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn file_round_trips_and_is_private() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("key");
        assert!(read(&path).unwrap().is_none());
        write(&path, b"one").unwrap();
        write(&path, b"two").unwrap();
        assert_eq!(fs::metadata(&path).unwrap().permissions().mode() & 0o7777, 0o600);
        assert_eq!(read(&path).unwrap().unwrap().as_slice(), b"two");
        assert_eq!(fs::read_dir(dir.path()).unwrap().count(), 1);
    }

    #[test]
    fn temporary_file_left_by_a_crash_is_ignored() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("key");
        fs::write(dir.path().join("key.new"), b"half").unwrap();
        write(&path, b"whole").unwrap();
        assert_eq!(read(&path).unwrap().unwrap().as_slice(), b"whole");
    }

    #[test]
    fn file_accessible_to_others_is_rejected() {
        let dir = tempfile::tempdir().unwrap();
        let path = dir.path().join("key");
        for mode in [0o644, 0o640, 0o604, 0o620, 0o601] {
            write(&path, b"key").unwrap();
            fs::set_permissions(&path, fs::Permissions::from_mode(mode)).unwrap();
            assert!(
                matches!(read(&path), Err(KeyFileError::InsecureMode { mode: found, .. }) if found == mode),
                "{mode:o}"
            );
        }
        fs::set_permissions(&path, fs::Permissions::from_mode(0o400)).unwrap();
        assert!(read(&path).unwrap().is_some());
    }

    #[test]
    fn directories_and_huge_files_are_rejected() {
        let dir = tempfile::tempdir().unwrap();
        fs::set_permissions(dir.path(), fs::Permissions::from_mode(0o700)).unwrap();
        assert!(matches!(read(dir.path()), Err(KeyFileError::NotAFile { .. })));
        let path = dir.path().join("key");
        write(&path, &vec![b'a'; 70_000]).unwrap();
        assert!(matches!(read(&path), Err(KeyFileError::Malformed { .. })));
    }
}
