//! The data directory of `woad dev`: its store, and a marker file that identifies it.

use std::fs::{self, DirBuilder, OpenOptions};
use std::io::{self, Write as _};
use std::os::unix::fs::{DirBuilderExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};

use tempfile::TempDir;

use super::DevError;

/// The file that marks a `woad dev` directory and holds the settings needed to reuse it.
const MARKER_FILE: &str = "dev.json";

/// The directory in which `woad dev` keeps its data.
pub(super) struct DevDataDir {
    path: PathBuf,
    /// Removes the directory when dropped.
    temporary: Option<TempDir>,
}

/// Prevents a member of a real cluster from running on a `woad dev` directory.
///
/// # Errors
/// When `path` is a `woad dev` directory.
pub fn ensure_not_dev_dir(path: &Path) -> anyhow::Result<()> {
    anyhow::ensure!(
        !path.join(MARKER_FILE).exists(),
        "node.data_dir: {} was created by `woad dev` and cannot be used by a server. Specify another directory",
        path.display()
    );
    Ok(())
}

impl DevDataDir {
    /// Opens the requested directory, or a temporary one. A requested directory must be new, empty, or created by
    /// `woad dev`.
    pub(super) fn open(requested: Option<&Path>) -> Result<Self, DevError> {
        let Some(path) = requested else {
            let temporary = tempfile::Builder::new().prefix("woad-dev-").tempdir();
            let temporary = temporary.map_err(|source| DevError::File { path: std::env::temp_dir(), source })?;
            return Ok(Self { path: temporary.path().to_owned(), temporary: Some(temporary) });
        };
        let file_error = |source| DevError::File { path: path.to_owned(), source };
        // Use an absolute path, because the printed commands may be run from another directory.
        let path = &std::path::absolute(path).map_err(file_error)?;
        DirBuilder::new().mode(0o700).recursive(true).create(path).map_err(file_error)?;
        if !path.join(MARKER_FILE).exists() {
            if matches!(raft_store::inspect_data_dir(path), Ok(raft_store::DataDirState::Member)) {
                return Err(DevError::MemberDirectory(path.to_owned()));
            }
            if fs::read_dir(path).map_err(file_error)?.next().is_some() {
                return Err(DevError::NotEmpty(path.to_owned()));
            }
        }
        Ok(Self { path: path.to_owned(), temporary: None })
    }

    pub(super) fn path(&self) -> &Path {
        &self.path
    }

    /// Returns whether the directory is removed on exit.
    pub(super) const fn is_temporary(&self) -> bool {
        self.temporary.is_some()
    }

    /// Returns the stored settings, if the directory was used before.
    pub(super) fn read_settings(&self) -> Result<Option<Vec<u8>>, DevError> {
        match fs::read(self.path.join(MARKER_FILE)) {
            Ok(bytes) => Ok(Some(bytes)),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(None),
            Err(source) => Err(self.marker_error(source)),
        }
    }

    /// Stores the settings, readable only by the current user. This precedes the creation of the store, so that no
    /// store lacks its marker file.
    pub(super) fn write_settings(&self, bytes: &[u8]) -> Result<(), DevError> {
        let path = self.path.join(MARKER_FILE);
        let temp_path = self.path.join("dev.json.new");
        let write = || {
            let mut file = OpenOptions::new().write(true).create(true).truncate(true).mode(0o600).open(&temp_path)?;
            file.write_all(bytes)?;
            file.sync_all()?;
            fs::rename(&temp_path, path)
        };
        write().map_err(|source| self.marker_error(source))
    }

    /// Wraps an I/O error on the marker file.
    pub(super) fn marker_error(&self, source: io::Error) -> DevError {
        DevError::File { path: self.path.join(MARKER_FILE), source }
    }
}
