//! Checks the write-ahead log (WAL) after a crash (docs/adr/0036).
//!
//! While the kernel that wrote the WAL is still running, the WAL is intact up to its last record, which may be
//! incomplete. After a power failure or kernel crash, any part of the unsynced data may be on disk: pages can be
//! zeroed, or later pages present without earlier ones. In both cases the synced part is intact, unless the disk has
//! corrupted it.

use std::fs::{self, File};
use std::io::{self, Read};
use std::path::{Path, PathBuf};

use prost::Message;

/// RocksDB writes records in blocks of this size. No record spans two blocks.
const BLOCK: usize = 32 * 1024;
/// Size of a record header: checksum, length and type.
const HEADER: usize = 7;

/// The state that the tail of the WAL may be in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum End {
    /// At most the last record is incomplete. Anything else that cannot be read is corruption.
    Whole,
    /// The tail may be in any state. The WAL is valid up to the first unreadable record.
    Torn,
}

/// The position up to which a WAL file was synced. Its records are intact up to there.
#[derive(Clone, Copy, PartialEq, Message)]
pub(super) struct Synced {
    /// The number in the WAL file's name.
    #[prost(uint64, tag = "1")]
    number: u64,
    #[prost(uint64, tag = "2")]
    bytes: u64,
}

/// Returns the ID that distinguishes one kernel boot from another; empty if the system provides none.
pub(super) fn boot_id() -> String {
    fs::read_to_string("/proc/sys/kernel/random/boot_id").map(|id| id.trim().to_owned()).unwrap_or_default()
}

fn path(database: &Path, number: u64) -> PathBuf {
    database.join(format!("{number:06}.log"))
}

impl Synced {
    /// Returns the current end of the newest WAL file, which a sync that starts now makes durable.
    pub(super) fn by_the_next_sync(database: &Path) -> Option<Self> {
        let logs = fs::read_dir(database).ok()?.flatten().filter_map(|entry| {
            let name = entry.file_name();
            name.to_str()?.strip_suffix(".log")?.parse().ok()
        });
        let number = logs.max()?;
        let bytes = fs::metadata(path(database, number)).ok()?.len();
        Some(Self { number, bytes })
    }

    /// Describes any corruption in the synced part. A WAL file that no longer exists was flushed to SST files;
    /// otherwise the sentinel detects the loss of its contents.
    ///
    /// # Errors
    /// When the file cannot be read.
    pub(super) fn damage(self, database: &Path) -> io::Result<Option<String>> {
        let path = path(database, self.number);
        let log = match File::open(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            log => log?,
        };
        let (length, synced) = (log.metadata()?.len(), self.bytes);
        let path = path.display();
        if length < synced {
            return Ok(Some(format!("the write-ahead log {path} has {length} bytes, {synced} were synced")));
        }
        let damaged = first_damaged(log.take(synced))?;
        Ok(damaged.map(|at| format!("the write-ahead log {path} is damaged at byte {at}; {synced} were synced")))
    }
}

/// Returns the offset of the first record with a wrong checksum. A record that extends past the end of the input is not
/// checked.
fn first_damaged(mut log: impl Read) -> io::Result<Option<u64>> {
    let mut before = 0;
    loop {
        let mut block = Vec::with_capacity(BLOCK);
        log.by_ref().take(BLOCK as u64).read_to_end(&mut block)?;
        let mut rest = block.as_slice();
        // The rest of a block is padding if it is too short for a header.
        while let Some((&[a, b, c, d, low, high, kind], after)) = rest.split_first_chunk::<HEADER>() {
            let at = before + (block.len() - rest.len()) as u64;
            let Some((body, next)) = after.split_at_checked(usize::from(u16::from_le_bytes([low, high]))) else {
                return Ok((block.len() == BLOCK).then_some(at));
            };
            if u32::from_le_bytes([a, b, c, d]) != masked(crc32c::crc32c_append(crc32c::crc32c(&[kind]), body)) {
                return Ok(Some(at));
            }
            rest = next;
        }
        if block.len() < BLOCK {
            return Ok(None);
        }
        before += BLOCK as u64;
    }
}

/// Masks a checksum the way RocksDB stores it.
const fn masked(checksum: u32) -> u32 {
    checksum.rotate_right(15).wrapping_add(0xa282_ead8)
}

#[cfg(test)]
mod tests {
    use super::super::database::Database;
    use super::super::engine::Of;
    use super::super::engine::SortedRun as _;
    use super::super::rocks::{self, Db, Rocks};
    use super::super::run::{self, RunFolder};
    use super::*;

    /// Creates and closes a database whose WAL has records of many sizes, some longer than a block.
    fn written() -> (tempfile::TempDir, Synced) {
        let folder = tempfile::tempdir().unwrap();
        let database = Database::open(folder.path()).unwrap();
        for number in 0..200_usize {
            let mut batch = database.log_batch().unwrap();
            batch.put(Of::First, &number.to_be_bytes(), &vec![7; number * number * 2]);
            batch.commit(false).unwrap();
        }
        let synced = Synced::by_the_next_sync(&folder.path().join("db")).unwrap();
        database.close();
        assert!(synced.bytes > 4_000_000, "{synced:?}");
        (folder, synced)
    }

    /// Opens a database with several WAL files, as there are while memtables wait to be flushed. Here they are never
    /// flushed.
    fn with_several_logs(folder: &Path, synced: bool) -> Db {
        let mut options = rocks::options(End::Whole);
        options.set_atomic_flush(false);
        options.set_max_write_buffer_number(16);
        options.set_min_write_buffer_number_to_merge(15);
        options.set_write_buffer_size(64 * 1024);
        let database = Db::open(&options, folder).unwrap();
        for number in 0..2_000_u32 {
            database.put(number.to_be_bytes(), [7; 100]).unwrap();
            if synced && number % 10 == 9 {
                database.flush_wal(true).unwrap();
            }
        }
        database
    }

    /// Returns RocksDB's error for a copy in which the second-to-last WAL file is truncated.
    fn refusal_without_the_end_of_an_older_log(folder: &Path, end: End) -> String {
        let copy = tempfile::tempdir().unwrap();
        let mut logs = Vec::new();
        for entry in fs::read_dir(folder).unwrap() {
            let path = entry.unwrap().path();
            let target = copy.path().join(path.file_name().unwrap());
            fs::copy(&path, &target).unwrap();
            if target.extension().is_some_and(|extension| extension == "log") {
                logs.push(target);
            }
        }
        logs.sort();
        let older = fs::OpenOptions::new().write(true).open(&logs[logs.len() - 2]).unwrap();
        older.set_len(older.metadata().unwrap().len() - 20_000).unwrap();
        let opened = Rocks::open(copy.path(), &[], |_| false, end);
        opened.err().expect("an older log was cut").to_string()
    }

    /// Replaying the later records would leave a hole in the state.
    #[test]
    fn an_older_log_that_was_cut_is_refused() {
        let folder = tempfile::tempdir().unwrap();
        let _database = with_several_logs(folder.path(), true);
        for end in [End::Whole, End::Torn] {
            let said = refusal_without_the_end_of_an_older_log(folder.path(), end);
            assert!(said.contains("Size mismatch"), "{said}");
        }
    }

    /// This is why a generation is filled only after a sync.
    #[test]
    fn a_family_that_was_filled_before_older_logs_were_synced_is_refused_after_a_power_cut() {
        let folder = tempfile::tempdir().unwrap();
        let database = with_several_logs(folder.path(), false);
        database.create_cf("data.2", &rocksdb::Options::default()).unwrap();
        let runs = tempfile::tempdir().unwrap();
        let run = runs.path().join("run");
        let mut writer = RunFolder::create(&run).unwrap();
        writer.put(b"key", b"value").unwrap();
        writer.finish().unwrap();
        let family = database.cf_handle("data.2").unwrap();
        database.ingest_external_file_cf(&family, run::files(&run).unwrap()).unwrap();
        let said = refusal_without_the_end_of_an_older_log(folder.path(), End::Torn);
        assert!(said.contains("Column family inconsistency"), "{said}");
    }

    #[test]
    fn a_log_of_rocksdb_is_sound_up_to_any_byte() {
        let (folder, synced) = written();
        let database = folder.path().join("db");
        for bytes in (0..synced.bytes).step_by(99_991).chain([synced.bytes]) {
            assert_eq!(Synced { bytes, ..synced }.damage(&database).unwrap(), None, "{bytes}");
        }
        assert_eq!(Synced { number: 999, ..synced }.damage(&database).unwrap(), None, "it is gone");
    }

    #[test]
    fn damage_below_what_was_synced_is_found_and_above_it_is_not() {
        let (folder, synced) = written();
        let database = folder.path().join("db");
        let file = path(&database, synced.number);
        let mut bytes = fs::read(&file).unwrap();
        let middle = bytes.len() / 2;
        bytes[middle..middle + 4096].fill(0);
        fs::write(&file, &bytes).unwrap();
        let damage = synced.damage(&database).unwrap().unwrap();
        assert!(damage.contains(".log is damaged at byte"), "{damage}");
        let before = Synced { bytes: middle as u64, ..synced };
        assert_eq!(before.damage(&database).unwrap(), None);
        fs::write(&file, &bytes[..middle]).unwrap();
        let damage = synced.damage(&database).unwrap().unwrap();
        assert!(damage.contains("were synced"), "{damage}");
    }
}
