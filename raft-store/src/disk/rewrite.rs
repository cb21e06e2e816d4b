//! Rewrites a running RocksDB, so that none of its files holds data that was deleted or overwritten earlier.
//!
//! | Location | Remedy |
//! |---|---|
//! | Memtables and the write-ahead log | A flush of all column families. WAL files are deleted, never recycled. |
//! | SST files: values, and the keys of tombstones | A compaction of all levels, once no older read is open |
//! | The manifest: the first and last key of each former SST file | A new manifest |

use std::collections::BTreeSet;
use std::path::Path;
use std::time::{Duration, Instant};
use std::{fs, io};

use rocksdb::{AsColumnFamilyRef, BottommostLevelCompaction, CompactOptions, FlushOptions};

use super::io_error;
use super::rocks::Db;

/// RocksDB starts a new manifest once the current one has this size, and six times the size that it started with.
pub(super) const MANIFEST_BYTES: usize = 256 * 1024;
/// The length of the key that makes the manifest grow, in bytes.
const PADDING_KEY_BYTES: usize = MANIFEST_BYTES / 16;
/// Maximum number of times that the padding key is written. This is enough for tens of thousands of SST files.
const MAX_PADDING_ROUNDS: usize = 1000;
/// How long to wait for older reads. The longest is the replica comparison, which reads the whole state slowly.
const READ_TIMEOUT: Duration = Duration::from_mins(30);
/// Interval between checks whether older reads have ended.
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// One rewrite of a database. Reads and writes continue while it runs.
pub(super) struct Rewrite<'a> {
    pub(super) db: &'a Db,
    /// The database's directory.
    pub(super) path: &'a Path,
    /// Checked between steps. A step in progress is ended by closing the engine.
    pub(super) is_cancelled: &'a dyn Fn() -> bool,
}

impl Rewrite<'_> {
    /// Returns once every file that could hold deleted data is gone. `families` must be all column families.
    pub(super) fn run(&self, families: &[String]) -> io::Result<()> {
        // A compaction keeps every version that an open snapshot can see.
        let sequence = self.db.latest_sequence_number();
        self.wait_for_reads(|| {
            let oldest = self.db.property_int_value("rocksdb.oldest-snapshot-sequence").map_err(io_error)?;
            // Zero means that no snapshot is open.
            Ok(oldest.is_some_and(|oldest| oldest == 0 || oldest >= sequence))
        })?;
        let mut old_files = self.compact_families(families)?;
        old_files.insert(self.replace_manifest()?);
        // An open iterator keeps the files that it reads from being deleted.
        self.wait_for_reads(|| Ok(self.list_files()?.is_disjoint(&old_files)))
    }

    /// Flushes and compacts the column families, and returns the names of the files from before the compaction.
    fn compact_families(&self, families: &[String]) -> io::Result<BTreeSet<String>> {
        let handles: Vec<_> = families.iter().filter_map(|name| self.db.cf_handle(name)).collect();
        let references: Vec<_> = handles.iter().collect();
        self.db.flush_cfs_opt(&references, &FlushOptions::default()).map_err(io_error)?;
        let old_files = self.list_files()?;
        for family in &handles {
            self.compact(family)?;
        }
        self.check_cancelled()?;
        // RocksDB's C interface does not report whether a compaction succeeded.
        let live_files = self.db.live_files().map_err(io_error)?;
        if let Some(file) = live_files.iter().find(|file| old_files.contains(file.name.trim_start_matches('/'))) {
            return Err(io::Error::other(format!("RocksDB did not rewrite {}{}", self.path.display(), file.name)));
        }
        Ok(old_files)
    }

    /// Flushes all column families, and rewrites every file of one.
    fn compact(&self, family: &impl AsColumnFamilyRef) -> io::Result<()> {
        self.check_cancelled()?;
        let mut options = CompactOptions::default();
        // Automatic compactions must continue, or level 0 would grow until it stalls Raft appends.
        options.set_exclusive_manual_compaction(false);
        // Otherwise a file can be moved to the last level unchanged, with its tombstones.
        options.set_bottommost_level_compaction(BottommostLevelCompaction::Force);
        self.db.compact_range_cf_opt(family, None::<&[u8]>, None::<&[u8]>, &options);
        Ok(())
    }

    /// Makes RocksDB start a new manifest and a new WAL file, and returns the name of the old manifest.
    ///
    /// RocksDB replaces its manifest only when it is opened or the manifest is too large. So the manifest is made to
    /// grow, with short-lived files in the otherwise unused default column family that hold only the tombstone of one
    /// long key.
    fn replace_manifest(&self) -> io::Result<String> {
        let read_current = || fs::read_to_string(self.path.join("CURRENT")).map(|name| name.trim_end().to_owned());
        let old_manifest = read_current()?;
        let family = self.db.cf_handle("default").ok_or_else(|| io::Error::other("no default column family"))?;
        let padding_key = vec![0_u8; PADDING_KEY_BYTES];
        for _ in 0..MAX_PADDING_ROUNDS {
            self.check_cancelled()?;
            self.db.delete_cf(&family, &padding_key).map_err(io_error)?;
            self.compact(&family)?;
            if read_current()? != old_manifest {
                return Ok(old_manifest);
            }
        }
        Err(io::Error::other(format!("RocksDB did not replace {old_manifest}")))
    }

    /// Returns the names of the SST files, WAL files and manifests.
    fn list_files(&self) -> io::Result<BTreeSet<String>> {
        let mut names = BTreeSet::new();
        for entry in fs::read_dir(self.path)? {
            let name = entry?.file_name().to_string_lossy().into_owned();
            if name.ends_with(".sst") || name.ends_with(".log") || name.starts_with("MANIFEST-") {
                names.insert(name);
            }
        }
        Ok(names)
    }

    fn wait_for_reads(&self, have_ended: impl Fn() -> io::Result<bool>) -> io::Result<()> {
        let started = Instant::now();
        loop {
            self.check_cancelled()?;
            if have_ended()? {
                return Ok(());
            }
            if started.elapsed() >= READ_TIMEOUT {
                return Err(io::Error::other("a long read, such as a comparison of the replicas, still uses old data"));
            }
            std::thread::sleep(POLL_INTERVAL);
        }
    }

    fn check_cancelled(&self) -> io::Result<()> {
        if (self.is_cancelled)() { Err(io::Error::other("the node is stopping")) } else { Ok(()) }
    }
}

#[cfg(test)]
mod tests {
    use super::super::database::{DATABASE_DIR, Database, LOG_AND_META};
    use super::super::engine::FamilySlot;
    use super::*;

    const KEY: &[u8] = b"Zq8xT1vLw0pKd7RmYc3HbN5uJg9sEa2F";
    const VALUE: &[u8] = b"oP4iW6yXn2BtUe8lCk1zVh7DfQ0rMj5G";

    /// Opens a database in which the key is the first and last one of an SST file.
    fn open_with_key(dir: &Path) -> Database {
        let database = Database::open(dir).unwrap();
        let mut batch = database.log_batch().unwrap();
        batch.put(FamilySlot::First, KEY, VALUE);
        batch.commit_synced().unwrap();
        database.engine.remove_deleted_data(&|| false).unwrap();
        database
    }

    fn delete_key(database: &Database) {
        let mut batch = database.log_batch().unwrap();
        batch.delete(FamilySlot::First, KEY);
        batch.commit_synced().unwrap();
    }

    fn find_files(dir: &Path, needle: &[u8]) -> Vec<String> {
        let entries = fs::read_dir(dir.join(DATABASE_DIR)).unwrap().map(Result::unwrap);
        let contains_needle = |bytes: Vec<u8>| bytes.windows(needle.len()).any(|window| window == needle);
        let matches = entries.filter(|entry| fs::read(entry.path()).is_ok_and(contains_needle));
        matches.map(|entry| entry.file_name().to_string_lossy().into_owned()).collect()
    }

    #[test]
    fn deleted_key_and_value_leave_the_sst_files_the_wal_and_the_manifest() {
        let dir = tempfile::tempdir().unwrap();
        let database = open_with_key(dir.path());
        delete_key(&database);
        let files = find_files(dir.path(), KEY);
        for kind in [".sst", ".log", "MANIFEST-"] {
            assert!(files.iter().any(|name| name.contains(kind)), "{kind}: {files:?}");
        }
        database.engine.remove_deleted_data(&|| false).unwrap();
        for needle in [KEY, VALUE] {
            assert_eq!(find_files(dir.path(), needle), Vec::<String>::new());
        }
    }

    #[test]
    fn rewrite_waits_for_an_older_read_until_it_is_cancelled() {
        let dir = tempfile::tempdir().unwrap();
        let database = open_with_key(dir.path());
        let snapshot = database.engine.open_snapshot(LOG_AND_META).unwrap();
        delete_key(&database);
        let started = Instant::now();
        let result = database.engine.remove_deleted_data(&|| started.elapsed() > Duration::from_millis(500));
        assert_eq!(result.unwrap_err().to_string(), "the node is stopping");
        drop(snapshot);
        database.engine.remove_deleted_data(&|| false).unwrap();
        assert_eq!(find_files(dir.path(), VALUE), Vec::<String>::new());
    }
}
