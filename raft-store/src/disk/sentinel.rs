//! The sentinel: a file outside RocksDB that records what this node has promised to its peers (docs/internals/store.md,
//! rule 15).
//!
//! Two slots of 4 KiB are written alternately, each with a sequence number and a checksum, and each write is synced. If
//! one slot is corrupt or was torn by a power failure, the other remains; what it lacks had not been acknowledged yet.
//!
//! The sentinel never runs ahead of the database. A vote is synced to the database, then to the sentinel, and only then
//! acknowledged. A log ID is recorded once the sync that covers it has completed. Before the log is truncated, the
//! sentinel's log ID is lowered. A crash between the two writes therefore leaves the database ahead, which is harmless,
//! whereas a database that is *behind* has lost synced data.

use std::fs::{File, OpenOptions};
use std::io;
use std::os::unix::fs::{FileExt as _, OpenOptionsExt as _};
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use prost::Message;
use raft_store_core::Mutant;

use super::wal::{self, WalPosition, WalTail};
use crate::convert::{log_id_to_proto, optional_log_id_from_proto, vote_from_proto, vote_to_proto};
use crate::proto;
use crate::types::{LogId, Vote};

/// The sentinel's file name in the data directory.
pub(crate) const FILE_NAME: &str = "sentinel";
/// Size of a slot, in bytes: one disk block, so that a write can tear at most one slot.
const SLOT_BYTES: usize = 4096;
/// The magic bytes at the start of a slot. The last character is the layout version.
const MAGIC: &[u8; 8] = b"woadsnt1";
/// Maximum number of characters kept from a fatal error's message, which must fit in the slot.
const MAX_ERROR_CHARS: usize = 1024;

/// The content of a slot.
#[derive(Clone, PartialEq, Message)]
struct SentinelRecord {
    #[prost(uint64, tag = "1")]
    sequence: u64,
    #[prost(string, tag = "2")]
    cluster: String,
    #[prost(uint64, tag = "3")]
    node: u64,
    #[prost(uint64, tag = "4")]
    generation: u64,
    #[prost(message, optional, tag = "5")]
    vote: Option<proto::Vote>,
    #[prost(message, optional, tag = "6")]
    last_log_id: Option<proto::LogId>,
    /// The reason this node must not serve with this data again; empty if there is none.
    #[prost(string, tag = "7")]
    fatal_error: String,
    /// The kernel boot ID under which the database was last written.
    #[prost(string, tag = "8")]
    boot_id: String,
    /// How far the write-ahead log was synced when `last` was recorded.
    #[prost(message, optional, tag = "9")]
    synced_position: Option<WalPosition>,
}

/// The reason a node must not serve from a data directory.
#[derive(Debug, thiserror::Error)]
pub enum SentinelError {
    /// A file system error.
    #[error("the sentinel {path}: {source}")]
    Io {
        /// The sentinel's path.
        path: PathBuf,
        /// The underlying error.
        source: io::Error,
    },
    /// The sentinel does not exist.
    #[error("the sentinel {0} is missing")]
    Missing(PathBuf),
    /// Neither slot is valid.
    #[error("both slots of the sentinel {0} are damaged")]
    Damaged(PathBuf),
    /// The data directory belongs to another node.
    #[error("the sentinel {path} belongs to node {found}")]
    WrongOwner {
        /// The sentinel's path.
        path: PathBuf,
        /// The node and cluster that the sentinel belongs to.
        found: String,
    },
    /// The database has lost data that it had synced.
    #[error("the database is behind the sentinel {path}: {detail}")]
    DatabaseBehind {
        /// The sentinel's path.
        path: PathBuf,
        /// A description of the lost data.
        detail: String,
    },
    /// A fatal error was recorded earlier.
    #[error("the sentinel {path} records an earlier fatal error: {message}")]
    FatalErrorRecorded {
        /// The sentinel's path.
        path: PathBuf,
        /// The recorded error message.
        message: String,
    },
}

/// The generation, vote and last log ID stored in the database.
#[derive(Clone, Debug, Default)]
pub(crate) struct StoredRaftState {
    pub(crate) generation: u64,
    pub(crate) vote: Option<Vote>,
    pub(crate) last_log_id: Option<LogId>,
}

/// A log position to record once a sync that starts after the mark was taken has completed.
#[derive(Clone, Copy, Debug)]
pub(crate) struct SyncMark {
    /// The value of [`Sentinel::change_count`] when the mark was taken.
    change_count: u64,
    last_log_id: Option<LogId>,
    generation: u64,
    synced_position: Option<WalPosition>,
}

impl SyncMark {
    /// Adds the current length of the database's write-ahead log.
    pub(super) fn with_wal_position(self, database: &Path) -> Self {
        Self { synced_position: WalPosition::current_end(database), ..self }
    }
}

/// The open sentinel of a data directory.
pub(crate) struct Sentinel {
    path: PathBuf,
    file: Mutex<SentinelFile>,
    /// Odd while the log is being truncated or purged.
    change_count: AtomicU64,
}

struct SentinelFile {
    file: File,
    record: SentinelRecord,
}

/// While this guard is held, the end of the log is being changed.
pub(crate) struct LogChangeGuard<'a>(&'a Sentinel);

impl Drop for LogChangeGuard<'_> {
    fn drop(&mut self) {
        self.0.change_count.fetch_add(1, Ordering::SeqCst);
    }
}

fn encode(record: &SentinelRecord) -> io::Result<Vec<u8>> {
    let body = record.encode_to_vec();
    let length = u32::try_from(body.len()).map_err(io::Error::other)?.to_be_bytes();
    let checksum = crc32c::crc32c_append(crc32c::crc32c(&length), &body).to_be_bytes();
    let mut slot = [MAGIC.as_slice(), &length, &checksum, &body].concat();
    if slot.len() > SLOT_BYTES {
        return Err(io::Error::other("the sentinel's record does not fit its slot"));
    }
    slot.resize(SLOT_BYTES, 0);
    Ok(slot)
}

fn decode(slot: &[u8]) -> Option<SentinelRecord> {
    let (magic, rest) = slot.split_first_chunk::<8>()?;
    let (length, rest) = rest.split_first_chunk::<4>()?;
    let (checksum, rest) = rest.split_first_chunk::<4>()?;
    let body = rest.get(..usize::try_from(u32::from_be_bytes(*length)).ok()?)?;
    let expected = crc32c::crc32c_append(crc32c::crc32c(length), body);
    if magic != MAGIC || u32::from_be_bytes(*checksum) != expected {
        return None;
    }
    SentinelRecord::decode(body).ok()
}

fn read_slots(file: &File) -> [io::Result<Option<SentinelRecord>>; 2] {
    [0, 1].map(|position| {
        let mut bytes = vec![0; SLOT_BYTES];
        match file.read_exact_at(&mut bytes, position * SLOT_BYTES as u64) {
            Ok(()) => Ok(decode(&bytes)),
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => Ok(None),
            Err(error) => Err(error),
        }
    })
}

/// Reads the latest valid record of a directory's sentinel, if there is one.
fn read_latest_record(dir: &Path) -> Option<SentinelRecord> {
    let file = File::open(dir.join(FILE_NAME)).ok()?;
    read_slots(&file).into_iter().filter_map(|slot| slot.ok().flatten()).max_by_key(|record| record.sequence)
}

/// Returns what kind of tail the write-ahead log may have according to the sentinel, and how far it was at least
/// synced. Call this before opening the database. Without a valid sentinel, a torn tail is not tolerated: the directory
/// is either new or will be rejected anyway.
pub(super) fn expected_wal_tail(dir: &Path) -> (WalTail, Option<WalPosition>) {
    match read_latest_record(dir) {
        // A version that did not record the boot ID may have been writing until the power failed.
        Some(record) if record.boot_id.is_empty() || record.boot_id != wal::boot_id() => {
            (WalTail::Torn, record.synced_position)
        }
        _ => (WalTail::Intact, None),
    }
}

impl SentinelFile {
    /// Overwrites the older slot and syncs it. The record takes effect only if that succeeds.
    fn write(&mut self, mut record: SentinelRecord) -> io::Result<()> {
        record.sequence = self.record.sequence + 1;
        let slot = encode(&record)?;
        self.file.write_all_at(&slot, record.sequence % 2 * SLOT_BYTES as u64)?;
        self.file.sync_data()?;
        self.record = record;
        Ok(())
    }
}

impl Sentinel {
    fn from_file(path: PathBuf, file: File, record: SentinelRecord) -> Self {
        Self { path, file: Mutex::new(SentinelFile { file, record }), change_count: AtomicU64::new(0) }
    }

    /// Creates the sentinel of a new member, replacing any left by an interrupted join.
    ///
    /// # Errors
    /// When it cannot be written.
    pub(crate) fn create(dir: &Path, cluster: &str, node: u64) -> io::Result<Self> {
        let path = dir.join(FILE_NAME);
        let mut options = OpenOptions::new();
        let file = options.create(true).truncate(true).write(true).read(true).mode(0o600).open(&path)?;
        file.write_all_at(&vec![0; 2 * SLOT_BYTES], 0)?;
        let sentinel = Self::from_file(path, file, SentinelRecord::default());
        {
            let mut locked = sentinel.file.lock();
            let record = SentinelRecord {
                cluster: cluster.to_owned(),
                node,
                boot_id: wal::boot_id(),
                ..SentinelRecord::default()
            };
            locked.write(record.clone())?;
            locked.write(record)?;
            locked.file.sync_all()?;
        }
        File::open(dir)?.sync_all()?;
        Ok(sentinel)
    }

    /// Opens the sentinel of a member.
    ///
    /// # Errors
    /// When the sentinel is missing or has no valid slot.
    pub(crate) fn open(dir: &Path) -> Result<Self, SentinelError> {
        let path = dir.join(FILE_NAME);
        let to_error = |source: io::Error| match source.kind() {
            io::ErrorKind::NotFound => SentinelError::Missing(path.clone()),
            _ => SentinelError::Io { path: path.clone(), source },
        };
        let file = OpenOptions::new().read(true).write(true).open(&path).map_err(to_error)?;
        let slots = read_slots(&file);
        for (position, slot) in slots.iter().enumerate() {
            if let Err(error) = slot {
                tracing::error!(%error, slot = position, "a slot of the sentinel cannot be read");
            }
            if !matches!(slot, Ok(Some(_))) {
                tracing::error!(path = %path.display(), slot = position, "a slot of the sentinel is damaged; using the other one");
            }
        }
        let record = slots.into_iter().filter_map(|slot| slot.ok().flatten()).max_by_key(|record| record.sequence);
        let record = record.ok_or_else(|| SentinelError::Damaged(path.clone()))?;
        Ok(Self::from_file(path, file, record))
    }

    /// Returns the index of the last log entry recorded in a directory's sentinel, if any.
    pub(crate) fn last_index(dir: &Path) -> Option<u64> {
        Some(optional_log_id_from_proto(read_latest_record(dir)?.last_log_id).ok()??.index)
    }

    /// Verifies the database's state against the sentinel.
    ///
    /// # Errors
    /// When the node must not serve from this data directory.
    pub(crate) fn verify(&self, cluster: &str, node: u64, stored_state: &StoredRaftState) -> Result<(), SentinelError> {
        let record = self.file.lock().record.clone();
        if record.cluster != cluster || record.node != node {
            let found = format!("{} of cluster {}", record.node, record.cluster);
            return Err(SentinelError::WrongOwner { path: self.path.clone(), found });
        }
        if !record.fatal_error.is_empty() {
            return Err(SentinelError::FatalErrorRecorded { path: self.path.clone(), message: record.fatal_error });
        }
        match describe_loss(&record, stored_state) {
            Some(detail) if !Mutant::SentinelIgnored.is_active() => {
                Err(SentinelError::DatabaseBehind { path: self.path.clone(), detail })
            }
            _ => Ok(()),
        }
    }

    /// Records that the database is written under the current kernel boot ID from now on. Call this once the database
    /// is open and verified.
    ///
    /// # Errors
    /// When the disk fails.
    pub(crate) fn record_boot_id(&self) -> io::Result<()> {
        let mut locked = self.file.lock();
        let record = SentinelRecord { boot_id: wal::boot_id(), ..locked.record.clone() };
        if record == locked.record { Ok(()) } else { locked.write(record) }
    }

    /// Records a vote that the database has synced. Returns once the sentinel is synced too.
    ///
    /// # Errors
    /// When the write or sync fails. The vote must not be acknowledged then.
    pub(crate) fn record_vote(&self, vote: &Vote) -> io::Result<()> {
        let mut locked = self.file.lock();
        let record = SentinelRecord { vote: Some(vote_to_proto(vote)), ..locked.record.clone() };
        if record == locked.record { Ok(()) } else { locked.write(record) }
    }

    /// Writes the current record again, to test the disk.
    ///
    /// # Errors
    /// When the disk fails, or an earlier write does not complete within `timeout`, so that threads do not pile up
    /// behind it.
    pub(super) fn rewrite(&self, timeout: Duration) -> io::Result<()> {
        let mut locked = self.file.try_lock_for(timeout).ok_or(io::ErrorKind::TimedOut)?;
        let record = locked.record.clone();
        locked.write(record)
    }

    /// Takes a mark before a sync starts. Returns `None` while the end of the log is being changed. `last` is called
    /// after the change count is read.
    pub(crate) fn begin_sync(&self, generation: u64, last: impl FnOnce() -> Option<LogId>) -> Option<SyncMark> {
        let change_count = self.change_count.load(Ordering::SeqCst);
        change_count.is_multiple_of(2).then(|| SyncMark {
            change_count,
            last_log_id: last(),
            generation,
            synced_position: None,
        })
    }

    /// Returns whether recording the mark would change anything, as far as that is known without waiting for the disk.
    pub(crate) fn has_changed(&self, mark: &SyncMark) -> bool {
        let Some(locked) = self.file.try_lock() else { return false };
        locked.record.last_log_id != mark.last_log_id.as_ref().map(log_id_to_proto)
            || locked.record.generation != mark.generation
    }

    /// Records that the sync has completed. Writes nothing if the position is unchanged, or if the log was truncated in
    /// the meantime.
    ///
    /// # Errors
    /// When the disk fails.
    pub(crate) fn record_sync(&self, mark: SyncMark) -> io::Result<()> {
        let mut locked = self.file.lock();
        if self.change_count.load(Ordering::SeqCst) != mark.change_count {
            return Ok(());
        }
        let last = mark.last_log_id.as_ref().map(log_id_to_proto);
        let synced_position = mark.synced_position.or(locked.record.synced_position);
        let record =
            SentinelRecord { last_log_id: last, generation: mark.generation, synced_position, ..locked.record.clone() };
        if record == locked.record { Ok(()) } else { locked.write(record) }
    }

    /// Returns a guard to hold while the log is purged, because the log's end may be updated before the purge is
    /// written.
    pub(crate) fn begin_log_change(&self) -> LogChangeGuard<'_> {
        let _written = self.file.lock();
        self.change_count.fetch_add(1, Ordering::SeqCst);
        LogChangeGuard(self)
    }

    /// Returns a guard to hold while the log is truncated to `last`. A recorded log ID beyond `last` is first lowered
    /// and synced.
    ///
    /// # Errors
    /// When the disk fails. The log must not be truncated then.
    pub(crate) fn begin_truncation(&self, last: Option<LogId>) -> io::Result<LogChangeGuard<'_>> {
        let guard = self.begin_log_change();
        let mut locked = self.file.lock();
        let recorded = optional_log_id_from_proto(locked.record.last_log_id)?;
        if recorded > last {
            let record = SentinelRecord { last_log_id: last.as_ref().map(log_id_to_proto), ..locked.record.clone() };
            locked.write(record)?;
        }
        drop(locked);
        Ok(guard)
    }

    /// Records that the node must not serve from this data any more.
    ///
    /// # Errors
    /// When the disk fails.
    pub(crate) fn record_fatal_error(&self, message: &str) -> io::Result<()> {
        let mut locked = self.file.lock();
        let message: String = message.chars().take(MAX_ERROR_CHARS).collect();
        let record = SentinelRecord { fatal_error: message, ..locked.record.clone() };
        locked.write(record)
    }
}

/// Describes the data that the database has lost, if any.
fn describe_loss(record: &SentinelRecord, stored_state: &StoredRaftState) -> Option<String> {
    let vote = record.vote.map(|vote| vote_from_proto(Some(vote)));
    let last = optional_log_id_from_proto(record.last_log_id);
    let (Ok(vote), Ok(last)) = (vote.transpose(), last) else {
        return Some("its record cannot be read".to_owned());
    };
    if let Some(recorded) = vote
        && stored_state.vote.is_none_or(|stored| stored < recorded)
    {
        let stored = stored_state.vote.map_or_else(|| "none".to_owned(), |stored| stored.to_string());
        return Some(format!("vote {recorded} was promised, {stored} is stored"));
    }
    if let Some(recorded) = last
        && stored_state.last_log_id.is_none_or(|stored| stored < recorded)
    {
        let stored = stored_state.last_log_id.map_or_else(|| "nothing".to_owned(), |stored| stored.to_string());
        return Some(format!("log entry {recorded} was flushed, the log ends with {stored}"));
    }
    (stored_state.generation < record.generation)
        .then(|| format!("generation {} was in use, {} is stored", record.generation, stored_state.generation))
}

#[cfg(test)]
#[path = "sentinel_test.rs"]
mod tests;
