//! The support bundle's file: a compressed tar archive that only its owner can read.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use flate2::Compression;
use flate2::write::GzEncoder;
use tar::{Builder, Header};

use crate::error::CliError;
use crate::private_file;

pub(super) struct BundleArchive {
    path: PathBuf,
    tar: Builder<GzEncoder<File>>,
    /// The top-level directory in the archive.
    root_dir: String,
    mtime: u64,
    is_complete: bool,
}

impl Drop for BundleArchive {
    fn drop(&mut self) {
        if !self.is_complete {
            // An incomplete archive is of no use.
            let _ = fs::remove_file(&self.path);
        }
    }
}

impl BundleArchive {
    /// Creates a new file with mode 0600.
    pub(super) fn create(path: &Path, root_dir: &str, mtime: u64) -> Result<Self, CliError> {
        let file = private_file::create(path).map_err(|source| CliError::File { path: path.to_owned(), source })?;
        let tar = Builder::new(GzEncoder::new(file, Compression::default()));
        Ok(Self { path: path.to_owned(), tar, root_dir: root_dir.to_owned(), mtime, is_complete: false })
    }

    fn add(&mut self, name: &str, content: &str) -> io::Result<()> {
        let mut header = Header::new_gnu();
        header.set_size(content.len() as u64);
        header.set_mode(0o600);
        header.set_mtime(self.mtime);
        self.tar.append_data(&mut header, format!("{}/{name}", self.root_dir), content.as_bytes())
    }

    /// Writes all files, and flushes the archive to disk.
    pub(super) fn write(mut self, readme: &str, files: &[(String, String)]) -> Result<(), CliError> {
        let written = self
            .add("README", readme)
            .and_then(|()| files.iter().try_for_each(|(name, content)| self.add(name, content)))
            .and_then(|()| self.tar.finish())
            .and_then(|()| self.tar.get_mut().try_finish())
            .and_then(|()| self.tar.get_ref().get_ref().sync_all());
        written.map_err(|source| CliError::File { path: self.path.clone(), source })?;
        self.is_complete = true;
        Ok(())
    }
}
