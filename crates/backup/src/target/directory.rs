//! Stores objects as files in a directory.

use std::fs::{self, DirBuilder, File, Metadata, OpenOptions};
use std::io::{self, Read as _, Write as _};
use std::os::unix::fs::{DirBuilderExt as _, MetadataExt as _, OpenOptionsExt as _, chown, fchown};
use std::path::{Path, PathBuf};
use std::time::UNIX_EPOCH;

use aws_lc_rs::rand;
use bytes::Bytes;
use data_encoding::HEXLOWER;

use super::{StoredObject, TargetErrorKind};
use crate::name::is_valid_component;

/// The name prefix of unfinished files.
pub(crate) const TEMPORARY_PREFIX: &str = ".unfinished-";
/// The depth of the deepest path, `<cluster>/full/<name>/<part>`.
const MAX_DEPTH: usize = 4;
/// The number of bytes that are compared at a time.
const COMPARE_CHUNK_BYTES: u64 = 64 * 1024;

/// A directory that stores objects. The directory itself is never created here, because its absence may mean that a
/// disk is not mounted.
#[derive(Clone, Debug)]
pub(super) struct DirectoryStore(pub(super) PathBuf);

impl DirectoryStore {
    /// Writes a file atomically. Returns once the file and its directory entry are on disk; a crash never leaves a
    /// partial file under this name.
    pub(super) fn put(&self, name: &str, bytes: &[u8]) -> Result<(), TargetErrorKind> {
        self.write_atomically(name, bytes, |from, to| fs::rename(from, to))
    }

    /// Writes a file unless one with this name exists.
    pub(super) fn put_if_absent(&self, name: &str, bytes: &[u8]) -> Result<(), TargetErrorKind> {
        self.write_atomically(name, bytes, |from, to| match fs::hard_link(from, to) {
            Err(error) if error.kind() == io::ErrorKind::AlreadyExists => fs::remove_file(from),
            // Some file systems do not support hard links.
            Err(_) => fs::rename(from, to),
            Ok(()) => fs::remove_file(from),
        })
    }

    fn write_atomically(
        &self,
        name: &str,
        bytes: &[u8],
        publish: impl FnOnce(&Path, &Path) -> io::Result<()>,
    ) -> Result<(), TargetErrorKind> {
        // New files get the directory's owner, so that the service can read a backup that was run as root.
        let owner = self.require_dir()?;
        let path = self.0.join(name);
        let dir = path.parent().unwrap_or(&self.0);
        self.create_dirs(dir, &owner)?;
        let mut random = [0; 8];
        rand::fill(&mut random).map_err(|_| io::Error::other("random number generation failed"))?;
        let temporary = dir.join(format!("{TEMPORARY_PREFIX}{}", HEXLOWER.encode(&random)));
        let written = write_new_file(&temporary, bytes, &owner).and_then(|()| publish(&temporary, &path));
        if written.is_err() {
            // If this fails, `prune` finds the leftover file.
            let _ = fs::remove_file(&temporary);
        }
        written?;
        Ok(sync_dir(dir)?)
    }

    fn create_dirs(&self, dir: &Path, owner: &Metadata) -> io::Result<()> {
        let mut current = self.0.clone();
        for component in dir.strip_prefix(&self.0).unwrap_or(Path::new("")) {
            let parent = current.clone();
            current.push(component);
            match DirBuilder::new().mode(0o700).create(&current) {
                Ok(()) => {
                    if fs::metadata(&current)?.uid() != owner.uid() {
                        let _ = chown(&current, Some(owner.uid()), Some(owner.gid()));
                    }
                    sync_dir(&parent)?;
                }
                Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {}
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }

    pub(super) fn get(&self, name: &str, limit: u64) -> Result<Bytes, TargetErrorKind> {
        let file = File::open(self.0.join(name))?;
        let size = file.metadata()?.len();
        if size > limit {
            return Err(TargetErrorKind::TooLarge { bytes: size, limit });
        }
        let mut bytes = Vec::with_capacity(usize::try_from(size).unwrap_or_default());
        file.take(limit).read_to_end(&mut bytes)?;
        Ok(bytes.into())
    }

    /// Returns whether the file has exactly this content.
    pub(super) fn has_content(&self, name: &str, mut bytes: &[u8]) -> Result<bool, TargetErrorKind> {
        let file = File::open(self.0.join(name))?;
        let mut chunk = Vec::new();
        loop {
            chunk.clear();
            if (&file).take(COMPARE_CHUNK_BYTES).read_to_end(&mut chunk)? == 0 {
                return Ok(bytes.is_empty());
            }
            let Some(rest) = bytes.strip_prefix(chunk.as_slice()) else { return Ok(false) };
            bytes = rest;
        }
    }

    /// Lists all files below `prefix`. Symbolic links are not followed, because they may lead out of the directory or
    /// form a loop.
    pub(super) fn list(&self, prefix: &str) -> Result<Vec<StoredObject>, TargetErrorKind> {
        self.require_dir()?;
        let mut listing = Vec::new();
        let mut dirs = vec![prefix.to_owned()];
        while let Some(dir) = dirs.pop() {
            let entries = match fs::read_dir(self.0.join(&dir)) {
                // Skip directories that cannot hold backups, such as lost+found.
                Err(error)
                    if error.kind() == io::ErrorKind::PermissionDenied
                        && !is_valid_component(first_component(&dir)) =>
                {
                    continue;
                }
                Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
                Err(error) => return Err(io::Error::new(error.kind(), format!("{dir}: {error}")).into()),
                entries => entries?,
            };
            for entry in entries {
                let entry = entry?;
                let Ok(file) = entry.file_name().into_string() else { continue };
                let name = if dir.is_empty() { file } else { format!("{dir}/{file}") };
                let metadata = match entry.metadata() {
                    // The entry was deleted in the meantime.
                    Err(error) if error.kind() == io::ErrorKind::NotFound => continue,
                    metadata => metadata?,
                };
                if metadata.is_file() {
                    let modified = metadata.modified()?.duration_since(UNIX_EPOCH).unwrap_or_default();
                    let modified_ms = u64::try_from(modified.as_millis()).unwrap_or(u64::MAX);
                    listing.push(StoredObject { name, bytes: metadata.len(), modified_ms });
                } else if metadata.is_dir() && name.split('/').count() < MAX_DEPTH {
                    dirs.push(name);
                }
            }
        }
        Ok(listing)
    }

    /// Returns the name of any entry in the directory, ignoring hidden entries and `lost+found`.
    pub(super) fn find_any_object(&self) -> Result<Option<String>, TargetErrorKind> {
        self.require_dir()?;
        for entry in fs::read_dir(&self.0)? {
            let name = entry?.file_name().to_string_lossy().into_owned();
            if !name.starts_with('.') && name != "lost+found" {
                return Ok(Some(name));
            }
        }
        Ok(None)
    }

    pub(super) fn delete(&self, name: &str) -> Result<(), TargetErrorKind> {
        let path = self.0.join(name);
        let removed = fs::remove_file(&path);
        if let Some(dir) = path.parent().filter(|_| name.split('/').count() == MAX_DEPTH) {
            // Remove a backup's directory with its last part, even if that part was never written.
            let _ = fs::remove_dir(dir);
        }
        Ok(removed?)
    }

    fn require_dir(&self) -> Result<Metadata, TargetErrorKind> {
        match fs::metadata(&self.0) {
            Ok(metadata) if metadata.is_dir() => Ok(metadata),
            Ok(_) => Err(io::Error::from(io::ErrorKind::NotADirectory).into()),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Err(TargetErrorKind::DirectoryNotFound),
            Err(error) => Err(error.into()),
        }
    }
}

/// Returns the first component of an object name.
fn first_component(name: &str) -> &str {
    name.split('/').next().unwrap_or_default()
}

fn write_new_file(path: &Path, bytes: &[u8], owner: &Metadata) -> io::Result<()> {
    let mut file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(path)?;
    if file.metadata()?.uid() != owner.uid() {
        // Only root may change the owner, and only for root is it necessary.
        let _ = fchown(&file, Some(owner.uid()), Some(owner.gid()));
    }
    file.write_all(bytes)?;
    file.sync_all()
}

fn sync_dir(dir: &Path) -> io::Result<()> {
    match File::open(dir)?.sync_all() {
        // Some network file systems cannot sync a directory; they write directory entries immediately.
        Err(error) if matches!(error.kind(), io::ErrorKind::InvalidInput | io::ErrorKind::Unsupported) => Ok(()),
        synced => synced,
    }
}
