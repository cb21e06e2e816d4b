//! The local file system as a [`Volume`]: checkpoints are read-only databases, and sorted runs are directories of SST
//! files.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use super::engine::{EngineReader, EngineSnapshot, SortedRunWriter, Volume};
use super::io_error;
use super::rocks::{self, Db};
use super::sorted_run::SstRunWriter;

/// The local file system.
#[derive(Debug)]
pub(crate) struct LocalVolume;

/// A database opened read-only.
struct RocksCheckpoint(Db);

impl EngineReader for RocksCheckpoint {
    fn get(&self, family: &str, key: &[u8]) -> io::Result<Option<Vec<u8>>> {
        rocks::get(&self.0, family, key)
    }

    fn open_snapshot<'a>(&'a self, families: [&str; 2]) -> io::Result<Box<dyn EngineSnapshot + 'a>> {
        rocks::open_snapshot(&self.0, families)
    }
}

impl Volume for LocalVolume {
    fn open_checkpoint(&self, path: &Path) -> io::Result<Box<dyn EngineReader>> {
        let options = rocks::checkpoint_options();
        let names = Db::list_cf(&options, path).map_err(io_error)?;
        let db = Db::open_cf_for_read_only(&options, path, names, false).map_err(io_error)?;
        Ok(Box::new(RocksCheckpoint(db)))
    }

    fn create_sorted_run(&self, path: &Path) -> io::Result<Box<dyn SortedRunWriter>> {
        Ok(Box::new(SstRunWriter::create(path)?))
    }

    fn create_dir(&self, dir: &Path) -> io::Result<()> {
        fs::create_dir_all(dir)
    }

    fn list_dir(&self, dir: &Path) -> io::Result<Vec<PathBuf>> {
        fs::read_dir(dir)?.map(|entry| Ok(entry?.path())).collect()
    }

    fn exists(&self, path: &Path) -> bool {
        path.exists()
    }

    fn rename(&self, from: &Path, to: &Path) -> io::Result<()> {
        fs::rename(from, to)?;
        let parent = to.parent().ok_or_else(|| io::Error::other("the directory has no parent"))?;
        fs::File::open(parent)?.sync_all()
    }

    fn remove_dir(&self, dir: &Path) -> io::Result<()> {
        fs::remove_dir_all(dir)
    }
}
