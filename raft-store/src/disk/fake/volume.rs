//! The directories of the fake disk.

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use bytes::Bytes;

use super::{FakeDisk, FakeSnapshot, Families, FamilyMap, not_found_error};
use crate::disk::engine::{EngineReader, EngineSnapshot, SortedRunWriter, Volume};

/// The content at a path. It always survives crashes.
pub(super) enum FakeFile {
    Directory,
    Checkpoint(Families),
    Run(FamilyMap),
}

/// Removes a finished sorted run and returns it.
pub(super) fn take_run(files: &mut BTreeMap<PathBuf, FakeFile>, path: &Path) -> io::Result<FamilyMap> {
    match files.remove(path) {
        Some(FakeFile::Run(map)) => Ok(map),
        _ => Err(not_found_error(&path.display())),
    }
}

struct FakeCheckpoint(Families);

impl FakeCheckpoint {
    fn map(&self, family: &str) -> io::Result<FamilyMap> {
        self.0.get(family).cloned().ok_or_else(|| not_found_error(&family))
    }
}

impl EngineReader for FakeCheckpoint {
    fn get(&self, family: &str, key: &[u8]) -> io::Result<Option<Vec<u8>>> {
        Ok(self.map(family)?.get(key).map(|value| value.to_vec()))
    }

    fn open_snapshot<'a>(&'a self, [first, second]: [&str; 2]) -> io::Result<Box<dyn EngineSnapshot + 'a>> {
        Ok(Box::new(FakeSnapshot([self.map(first)?, self.map(second)?])))
    }
}

struct FakeSortedRun {
    disk: FakeDisk,
    path: PathBuf,
    pairs: BTreeMap<Bytes, Bytes>,
}

impl SortedRunWriter for FakeSortedRun {
    fn put(&mut self, key: &[u8], value: &[u8]) -> io::Result<()> {
        if self.pairs.last_key_value().is_some_and(|(last, _)| **last >= *key) {
            return Err(io::Error::other("keys out of order"));
        }
        self.pairs.insert(Bytes::copy_from_slice(key), Bytes::copy_from_slice(value));
        Ok(())
    }

    fn finish(&mut self) -> io::Result<()> {
        let map = Arc::new(std::mem::take(&mut self.pairs));
        self.disk.0.lock().files.insert(self.path.clone(), FakeFile::Run(map));
        Ok(())
    }
}

impl Volume for FakeDisk {
    fn open_checkpoint(&self, path: &Path) -> io::Result<Box<dyn EngineReader>> {
        match self.0.lock().files.get(path) {
            Some(FakeFile::Checkpoint(families)) => Ok(Box::new(FakeCheckpoint(families.clone()))),
            _ => Err(not_found_error(&path.display())),
        }
    }

    fn create_sorted_run(&self, path: &Path) -> io::Result<Box<dyn SortedRunWriter>> {
        Ok(Box::new(FakeSortedRun { disk: self.clone(), path: path.to_owned(), pairs: BTreeMap::new() }))
    }

    fn create_dir(&self, dir: &Path) -> io::Result<()> {
        let mut inner = self.0.lock();
        for path in dir.ancestors() {
            inner.files.entry(path.to_owned()).or_insert(FakeFile::Directory);
        }
        Ok(())
    }

    fn list_dir(&self, dir: &Path) -> io::Result<Vec<PathBuf>> {
        let inner = self.0.lock();
        Ok(inner.files.keys().filter(|path| path.parent() == Some(dir)).cloned().collect())
    }

    fn exists(&self, path: &Path) -> bool {
        self.0.lock().files.contains_key(path)
    }

    fn rename(&self, from: &Path, to: &Path) -> io::Result<()> {
        let mut inner = self.0.lock();
        let moved: Vec<PathBuf> = inner.files.keys().filter(|path| path.starts_with(from)).cloned().collect();
        if moved.is_empty() {
            return Err(not_found_error(&from.display()));
        }
        for path in moved {
            let rest = path.strip_prefix(from).map_err(io::Error::other)?;
            let target = if rest.as_os_str().is_empty() { to.to_owned() } else { to.join(rest) };
            if let Some(file) = inner.files.remove(&path) {
                inner.files.insert(target, file);
            }
        }
        Ok(())
    }

    fn remove_dir(&self, dir: &Path) -> io::Result<()> {
        let mut inner = self.0.lock();
        let before = inner.files.len();
        inner.files.retain(|path, _| !path.starts_with(dir));
        if inner.files.len() == before { Err(not_found_error(&dir.display())) } else { Ok(()) }
    }
}
