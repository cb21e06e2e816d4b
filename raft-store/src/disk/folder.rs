//! The local file system as a [`Volume`]: checkpoints are read-only databases, and sorted runs are directories of SST
//! files.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use super::engine::{Frozen, Reader, SortedRun, Volume};
use super::io_error;
use super::rocks::{self, Db};
use super::run::RunFolder;

/// The local file system.
#[derive(Debug)]
pub(crate) struct Folder;

/// A database opened read-only.
struct Checkpoint(Db);

impl Reader for Checkpoint {
    fn get(&self, family: &str, key: &[u8]) -> io::Result<Option<Vec<u8>>> {
        rocks::get(&self.0, family, key)
    }

    fn freeze<'a>(&'a self, families: [&str; 2]) -> io::Result<Box<dyn Frozen + 'a>> {
        rocks::freeze(&self.0, families)
    }
}

impl Volume for Folder {
    fn open_checkpoint(&self, path: &Path) -> io::Result<Box<dyn Reader>> {
        let options = rocks::checkpoint();
        let names = Db::list_cf(&options, path).map_err(io_error)?;
        let db = Db::open_cf_for_read_only(&options, path, names, false).map_err(io_error)?;
        Ok(Box::new(Checkpoint(db)))
    }

    fn sorted_run(&self, path: &Path) -> io::Result<Box<dyn SortedRun>> {
        Ok(Box::new(RunFolder::create(path)?))
    }

    fn create(&self, folder: &Path) -> io::Result<()> {
        fs::create_dir_all(folder)
    }

    fn list(&self, folder: &Path) -> io::Result<Vec<PathBuf>> {
        fs::read_dir(folder)?.map(|entry| Ok(entry?.path())).collect()
    }

    fn exists(&self, path: &Path) -> bool {
        path.exists()
    }

    fn rename(&self, from: &Path, to: &Path) -> io::Result<()> {
        fs::rename(from, to)?;
        let parent = to.parent().ok_or_else(|| io::Error::other("the directory has no parent"))?;
        fs::File::open(parent)?.sync_all()
    }

    fn remove(&self, folder: &Path) -> io::Result<()> {
        fs::remove_dir_all(folder)
    }
}
