//! The storage engine interface (docs/internals/store.md, rule 16). It is implemented by RocksDB and, in the
//! simulation, by an in-memory disk that loses unsynced writes.
//!
//! An engine holds named ordered maps, the *column families*. Batches are atomic. A write is readable immediately and
//! durable after the next sync, and a crash leaves a prefix of the batches. Creating and dropping a column family is
//! durable.

use std::cell::Cell;
use std::fmt;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// A key and value as returned by an engine.
pub(crate) type RawPair = (Box<[u8]>, Box<[u8]>);
/// An iterator over key-value pairs in ascending order.
pub(crate) type PairIter<'a> = Box<dyn Iterator<Item = io::Result<RawPair>> + 'a>;

/// Selects one of the two column families that a snapshot or batch was opened over. The families are looked up once,
/// not for every key.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum FamilySlot {
    First,
    Second,
}

/// Read access to column families.
pub(crate) trait EngineReader: Send + Sync {
    /// Returns the value at `key`.
    fn get(&self, family: &str, key: &[u8]) -> io::Result<Option<Vec<u8>>>;
    /// Opens a consistent snapshot of two column families.
    fn open_snapshot<'a>(&'a self, families: [&str; 2]) -> io::Result<Box<dyn EngineSnapshot + 'a>>;
}

/// A consistent snapshot, in which later writes are not visible.
pub(crate) trait EngineSnapshot: Send + Sync {
    /// Returns the value at `key`.
    fn get(&self, slot: FamilySlot, key: &[u8]) -> io::Result<Option<Vec<u8>>>;
    /// Iterates over the pairs with `from <= key < to` in ascending order; to the end if `to` is `None`.
    fn scan<'a>(&'a self, slot: FamilySlot, from: &[u8], to: Option<&[u8]>) -> PairIter<'a>;
    /// Iterates over the pairs with `from <= key < to` in ascending order. Each call of the iterator adds the number of
    /// deleted keys that it stepped over to `tombstones`.
    fn scan_counting<'a>(
        &'a self,
        slot: FamilySlot,
        from: &'a [u8],
        to: &[u8],
        tombstones: &'a Cell<u64>,
    ) -> PairIter<'a>;
    /// Iterates over all pairs in ascending order to detect corruption: checksums are verified and no cache is filled.
    fn scrub(&self, slot: FamilySlot) -> PairIter<'_> {
        self.scan(slot, &[], None)
    }
}

/// Whether a write waits for the disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Durability {
    /// The write and all earlier ones are durable when it returns.
    Synced,
    /// The write is durable after the next sync.
    Unsynced,
}

/// Writes that take effect atomically, in order.
pub(crate) trait EngineBatch {
    /// Sets a value.
    fn put(&mut self, slot: FamilySlot, key: &[u8], value: &[u8]);
    /// Removes a key.
    fn delete(&mut self, slot: FamilySlot, key: &[u8]);
    /// Removes the keys with `from <= key < to`.
    fn delete_range(&mut self, slot: FamilySlot, from: &[u8], to: &[u8]);
    /// Returns the encoded size of the batch.
    fn size_bytes(&self) -> usize;
    /// Makes the batch readable. With [`Durability::Synced`], also makes it and all earlier writes durable.
    fn commit(self: Box<Self>, durability: Durability) -> io::Result<()>;

    /// Makes the batch readable, and makes it and all earlier writes durable.
    fn commit_synced(self: Box<Self>) -> io::Result<()> {
        self.commit(Durability::Synced)
    }

    /// Makes the batch readable, without waiting for it to be durable.
    fn commit_unsynced(self: Box<Self>) -> io::Result<()> {
        self.commit(Durability::Unsynced)
    }
}

/// An open database.
pub(crate) trait Engine: EngineReader {
    /// Returns the names of all column families.
    fn families(&self) -> io::Result<Vec<String>>;
    /// Iterates over the pairs with `from <= key < to` in ascending order; to the end if `to` is `None`. The iterator
    /// sees a consistent state.
    fn scan<'a>(&'a self, family: &str, from: &[u8], to: Option<&[u8]>) -> io::Result<PairIter<'a>>;
    /// Iterates over all pairs of a column family in ascending order to detect corruption: checksums are verified and
    /// no cache is filled.
    fn scrub<'a>(&'a self, family: &str) -> io::Result<PairIter<'a>> {
        self.scan(family, &[], None)
    }
    /// Returns the pair with the greatest key.
    fn last(&self, family: &str) -> io::Result<Option<RawPair>>;
    /// Returns an empty batch over two column families.
    fn batch<'a>(&'a self, families: [&str; 2]) -> io::Result<Box<dyn EngineBatch + 'a>>;
    /// Returns a number that increases with each batch, if this engine has one.
    fn sequence_number(&self) -> Option<u64> {
        None
    }
    /// Makes everything written so far durable.
    fn sync(&self) -> io::Result<()>;
    /// Durably creates an empty column family.
    fn create_family(&self, family: &str) -> io::Result<()>;
    /// Durably drops a column family.
    fn drop_family(&self, family: &str) -> io::Result<()>;
    /// Durably moves a sorted run into an empty column family.
    fn ingest(&self, family: &str, run: &Path) -> io::Result<()>;
    /// Writes a copy of the current state to `path`, and makes that state durable.
    fn checkpoint(&self, path: &Path) -> io::Result<()>;
    /// Reclaims the space of deleted keys below `to`. This is irreversible, so their deletion must already be durable.
    fn reclaim(&self, family: &str, to: &[u8]) -> io::Result<()>;
    /// Rewrites the database, and returns once no file holds data that was deleted or overwritten before this call.
    /// Existing checkpoints keep their data. This can take minutes, while reads and writes continue. It fails early if
    /// `is_cancelled` returns true.
    fn remove_deleted_data(&self, is_cancelled: &dyn Fn() -> bool) -> io::Result<()>;
    /// Returns a RocksDB integer property of a column family, if the engine has it.
    fn property(&self, family: &str, name: &str) -> Option<u64>;
    /// Stops background work. There must be no further reads or writes.
    fn close(&self);
}

/// Writes pairs in ascending order, for later ingestion.
pub(crate) trait SortedRunWriter: Send {
    /// Adds a pair.
    fn put(&mut self, key: &[u8], value: &[u8]) -> io::Result<()>;
    /// Finishes the run.
    fn finish(&mut self) -> io::Result<()>;
}

/// The file system around a database, whose directories hold checkpoints and sorted runs.
pub(crate) trait Volume: Send + Sync + fmt::Debug {
    /// Opens a checkpoint read-only.
    fn open_checkpoint(&self, path: &Path) -> io::Result<Box<dyn EngineReader>>;
    /// Starts a sorted run at a path.
    fn create_sorted_run(&self, path: &Path) -> io::Result<Box<dyn SortedRunWriter>>;
    /// Creates a directory and its parents.
    fn create_dir(&self, dir: &Path) -> io::Result<()>;
    /// Lists the entries of a directory.
    fn list_dir(&self, dir: &Path) -> io::Result<Vec<PathBuf>>;
    /// Returns whether a path exists.
    fn exists(&self, path: &Path) -> bool;
    /// Durably renames a directory.
    fn rename(&self, from: &Path, to: &Path) -> io::Result<()>;
    /// Removes a directory recursively.
    fn remove_dir(&self, dir: &Path) -> io::Result<()>;
}

pub(crate) type SharedVolume = Arc<dyn Volume>;
