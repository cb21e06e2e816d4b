//! The support bundle's file: a compressed tar archive that only its owner can read.

use std::fs::{self, File};
use std::io;
use std::path::{Path, PathBuf};

use flate2::Compression;
use flate2::write::GzEncoder;
use tar::{Builder, Header};

use crate::failure::Failure;
use crate::private_file;

pub(super) struct Archive {
    path: PathBuf,
    tar: Builder<GzEncoder<File>>,
    /// The top-level directory in the archive.
    folder: String,
    seconds: u64,
    is_whole: bool,
}

impl Drop for Archive {
    fn drop(&mut self) {
        if !self.is_whole {
            // An incomplete archive is of no use.
            let _ = fs::remove_file(&self.path);
        }
    }
}

impl Archive {
    /// Creates a new file with mode 0600.
    pub(super) fn create(path: &Path, folder: &str, seconds: u64) -> Result<Self, Failure> {
        let file = private_file::create(path).map_err(|source| Failure::File { path: path.to_owned(), source })?;
        let tar = Builder::new(GzEncoder::new(file, Compression::default()));
        Ok(Self { path: path.to_owned(), tar, folder: folder.to_owned(), seconds, is_whole: false })
    }

    fn add(&mut self, name: &str, content: &str) -> io::Result<()> {
        let mut header = Header::new_gnu();
        header.set_size(content.len() as u64);
        header.set_mode(0o600);
        header.set_mtime(self.seconds);
        self.tar.append_data(&mut header, format!("{}/{name}", self.folder), content.as_bytes())
    }

    /// Writes all files, and flushes the archive to disk.
    pub(super) fn write(mut self, readme: &str, files: &[(String, String)]) -> Result<(), Failure> {
        let written = self
            .add("README", readme)
            .and_then(|()| files.iter().try_for_each(|(name, content)| self.add(name, content)))
            .and_then(|()| self.tar.finish())
            .and_then(|()| self.tar.get_mut().try_finish())
            .and_then(|()| self.tar.get_ref().get_ref().sync_all());
        written.map_err(|source| Failure::File { path: self.path.clone(), source })?;
        self.is_whole = true;
        Ok(())
    }
}
