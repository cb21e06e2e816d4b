//! Checks the write-ahead log (WAL) after a crash (docs/internals/adr/0036).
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
const BLOCK_BYTES: usize = 32 * 1024;
/// Size of a record header: checksum, length and type.
const HEADER_BYTES: usize = 7;

/// The state that the tail of the WAL may be in.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum WalTail {
    /// At most the last record is incomplete. Anything else that cannot be read is corruption.
    Intact,
    /// The tail may be in any state. The WAL is valid up to the first unreadable record.
    Torn,
}

/// The position up to which a WAL file was synced. Its records are intact up to there.
#[derive(Clone, Copy, PartialEq, Message)]
pub(super) struct WalPosition {
    /// The number in the WAL file's name.
    #[prost(uint64, tag = "1")]
    file_number: u64,
    #[prost(uint64, tag = "2")]
    bytes: u64,
}

/// Returns the ID that distinguishes one kernel boot from another; empty if the system provides none.
pub(super) fn boot_id() -> String {
    fs::read_to_string("/proc/sys/kernel/random/boot_id").map_or_default(|id| id.trim().to_owned())
}

fn wal_path(database: &Path, number: u64) -> PathBuf {
    database.join(format!("{number:06}.log"))
}

impl WalPosition {
    /// Returns the current end of the newest WAL file, which a sync that starts now makes durable.
    pub(super) fn current_end(database: &Path) -> Option<Self> {
        let logs = fs::read_dir(database).ok()?.flatten().filter_map(|entry| {
            let name = entry.file_name();
            name.to_str()?.strip_suffix(".log")?.parse().ok()
        });
        let number = logs.max()?;
        let bytes = fs::metadata(wal_path(database, number)).ok()?.len();
        Some(Self { file_number: number, bytes })
    }

    /// Describes any corruption in the synced part. A WAL file that no longer exists was flushed to SST files;
    /// otherwise the sentinel detects the loss of its contents.
    ///
    /// # Errors
    /// When the file cannot be read.
    pub(super) fn find_corruption(self, database: &Path) -> io::Result<Option<String>> {
        let path = wal_path(database, self.file_number);
        let log = match File::open(&path) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            log => log?,
        };
        let length = log.metadata()?.len();
        let synced = self.bytes;
        let path = path.display();
        if length < synced {
            return Ok(Some(format!("the write-ahead log {path} has {length} bytes, {synced} were synced")));
        }
        let damaged = find_first_corrupt_record(log.take(synced))?;
        Ok(damaged
            .map(|offset| format!("the write-ahead log {path} is damaged at byte {offset}; {synced} were synced")))
    }
}

/// Returns the offset of the first record with a wrong checksum. A record that extends past the end of the input is not
/// checked.
fn find_first_corrupt_record(mut log: impl Read) -> io::Result<Option<u64>> {
    let mut block_offset = 0;
    loop {
        let mut block = Vec::with_capacity(BLOCK_BYTES);
        log.by_ref().take(BLOCK_BYTES as u64).read_to_end(&mut block)?;
        let mut rest = block.as_slice();
        // The rest of a block is padding if it is too short for a header.
        while let Some((&[a, b, c, d, low, high, kind], after)) = rest.split_first_chunk::<HEADER_BYTES>() {
            let offset = block_offset + (block.len() - rest.len()) as u64;
            let Some((body, next)) = after.split_at_checked(usize::from(u16::from_le_bytes([low, high]))) else {
                return Ok((block.len() == BLOCK_BYTES).then_some(offset));
            };
            if u32::from_le_bytes([a, b, c, d]) != mask_checksum(crc32c::crc32c_append(crc32c::crc32c(&[kind]), body)) {
                return Ok(Some(offset));
            }
            rest = next;
        }
        if block.len() < BLOCK_BYTES {
            return Ok(None);
        }
        block_offset += BLOCK_BYTES as u64;
    }
}

/// Masks a checksum the way RocksDB stores it.
const fn mask_checksum(checksum: u32) -> u32 {
    checksum.rotate_right(15).wrapping_add(0xa282_ead8)
}

#[cfg(test)]
mod tests {
    use super::super::database::Database;
    use super::super::engine::{Durability, FamilySlot, SortedRunWriter as _};
    use super::super::rocks::{self, Db, RocksEngine};
    use super::super::sorted_run::{self, SstRunWriter};
    use super::*;

    /// Creates and closes a database whose WAL has records of many sizes, some longer than a block.
    fn populated_database() -> (tempfile::TempDir, WalPosition) {
        let dir = tempfile::tempdir().unwrap();
        let database = Database::open(dir.path()).unwrap();
        for number in 0..200_usize {
            let mut batch = database.log_batch().unwrap();
            batch.put(FamilySlot::First, &number.to_be_bytes(), &vec![7; number * number * 2]);
            batch.commit_unsynced().unwrap();
        }
        let synced = WalPosition::current_end(&dir.path().join("db")).unwrap();
        database.close();
        assert!(synced.bytes > 4_000_000, "{synced:?}");
        (dir, synced)
    }

    /// Opens a database with several WAL files, as there are while memtables wait to be flushed. Here they are never
    /// flushed.
    fn open_with_several_wals(dir: &Path, durability: Durability) -> Db {
        let mut options = rocks::db_options(WalTail::Intact);
        options.set_atomic_flush(false);
        options.set_max_write_buffer_number(16);
        options.set_min_write_buffer_number_to_merge(15);
        options.set_write_buffer_size(64 * 1024);
        let database = Db::open(&options, dir).unwrap();
        for number in 0..2_000_u32 {
            database.put(number.to_be_bytes(), [7; 100]).unwrap();
            if durability == Durability::Synced && number % 10 == 9 {
                database.flush_wal(true).unwrap();
            }
        }
        database
    }

    /// Returns RocksDB's error for a copy in which the second-to-last WAL file is truncated.
    fn open_error_after_truncating_an_older_wal(dir: &Path, end: WalTail) -> String {
        let copy = tempfile::tempdir().unwrap();
        let mut logs = Vec::new();
        for entry in fs::read_dir(dir).unwrap() {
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
        let open_result = RocksEngine::open(copy.path(), &[], |_| false, end);
        open_result.err().expect("a truncated older log must be rejected").to_string()
    }

    /// Replaying the later records would leave a hole in the state.
    #[test]
    fn truncated_older_wal_is_rejected() {
        let dir = tempfile::tempdir().unwrap();
        let _database = open_with_several_wals(dir.path(), Durability::Synced);
        for end in [WalTail::Intact, WalTail::Torn] {
            let message = open_error_after_truncating_an_older_wal(dir.path(), end);
            assert!(message.contains("Size mismatch"), "{message}");
        }
    }

    /// This is why a generation is filled only after a sync.
    #[test]
    fn family_filled_before_older_wals_were_synced_is_rejected_after_a_power_failure() {
        let dir = tempfile::tempdir().unwrap();
        let database = open_with_several_wals(dir.path(), Durability::Unsynced);
        database.create_cf("data.2", &rocksdb::Options::default()).unwrap();
        let runs = tempfile::tempdir().unwrap();
        let run = runs.path().join("run");
        let mut writer = SstRunWriter::create(&run).unwrap();
        writer.put(b"key", b"value").unwrap();
        writer.finish().unwrap();
        let family = database.cf_handle("data.2").unwrap();
        database.ingest_external_file_cf(&family, sorted_run::list_files(&run).unwrap()).unwrap();
        let message = open_error_after_truncating_an_older_wal(dir.path(), WalTail::Torn);
        assert!(message.contains("Column family inconsistency"), "{message}");
    }

    #[test]
    fn rocksdb_wal_is_valid_up_to_any_offset() {
        let (dir, synced) = populated_database();
        let database = dir.path().join("db");
        for bytes in (0..synced.bytes).step_by(99_991).chain([synced.bytes]) {
            assert_eq!(WalPosition { bytes, ..synced }.find_corruption(&database).unwrap(), None, "{bytes}");
        }
        assert_eq!(
            WalPosition { file_number: 999, ..synced }.find_corruption(&database).unwrap(),
            None,
            "a log file that no longer exists is not corruption"
        );
    }

    #[test]
    fn corruption_is_detected_only_below_the_synced_offset() {
        let (dir, synced) = populated_database();
        let database = dir.path().join("db");
        let file = wal_path(&database, synced.file_number);
        let mut bytes = fs::read(&file).unwrap();
        let middle = bytes.len() / 2;
        bytes[middle..middle + 4096].fill(0);
        fs::write(&file, &bytes).unwrap();
        let damage = synced.find_corruption(&database).unwrap().unwrap();
        assert!(damage.contains(".log is damaged at byte"), "{damage}");
        let block_offset = WalPosition { bytes: middle as u64, ..synced };
        assert_eq!(block_offset.find_corruption(&database).unwrap(), None);
        fs::write(&file, &bytes[..middle]).unwrap();
        let damage = synced.find_corruption(&database).unwrap().unwrap();
        assert!(damage.contains("were synced"), "{damage}");
    }
}
