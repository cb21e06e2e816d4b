//! The sentinel: a file outside RocksDB that records what this node has promised to its peers (store.md 15).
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

use super::wal::{self, End, Synced};
use crate::convert::{log_id_to, optional_log_id_from, vote_from, vote_to};
use crate::proto;
use crate::types::{LogId, Vote};

/// The sentinel's file name in the data directory.
pub(crate) const FILE: &str = "sentinel";
/// Size of a slot, in bytes: one disk block, so that a write can tear at most one slot.
const SLOT: usize = 4096;
/// The magic bytes at the start of a slot. The last character is the layout version.
const MAGIC: &[u8; 8] = b"woadsnt1";
/// Maximum number of characters kept from a fatal error's message, which must fit in the slot.
const FAULT_TEXT: usize = 1024;

/// The content of a slot.
#[derive(Clone, PartialEq, Message)]
struct Record {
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
    last: Option<proto::LogId>,
    /// The reason this node must not serve with this data again; empty if there is none.
    #[prost(string, tag = "7")]
    fault: String,
    /// The kernel boot ID under which the database was last written.
    #[prost(string, tag = "8")]
    boot: String,
    /// How far the write-ahead log was synced when `last` was recorded.
    #[prost(message, optional, tag = "9")]
    synced: Option<Synced>,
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
    Owner {
        /// The sentinel's path.
        path: PathBuf,
        /// The node and cluster that the sentinel belongs to.
        found: String,
    },
    /// The database has lost data that it had synced.
    #[error("the database is behind the sentinel {path}: {what}")]
    Behind {
        /// The sentinel's path.
        path: PathBuf,
        /// A description of the lost data.
        what: String,
    },
    /// A fatal error was recorded earlier.
    #[error("the sentinel {path} records an earlier fatal error: {fault}")]
    Faulted {
        /// The sentinel's path.
        path: PathBuf,
        /// The recorded error message.
        fault: String,
    },
}

/// The generation, vote and last log ID stored in the database.
#[derive(Clone, Debug, Default)]
pub(crate) struct Present {
    pub(crate) generation: u64,
    pub(crate) vote: Option<Vote>,
    pub(crate) last: Option<LogId>,
}

/// A log position to record once a sync that starts after the mark was taken has completed.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Mark {
    /// The value of [`Sentinel::changes`] when the mark was taken.
    change: u64,
    last: Option<LogId>,
    generation: u64,
    synced: Option<Synced>,
}

impl Mark {
    /// Adds the current length of the database's write-ahead log.
    pub(super) fn with_log(self, database: &Path) -> Self {
        Self { synced: Synced::by_the_next_sync(database), ..self }
    }
}

/// The open sentinel of a data directory.
pub(crate) struct Sentinel {
    path: PathBuf,
    written: Mutex<Written>,
    /// Odd while the log is being truncated or purged.
    changes: AtomicU64,
}

struct Written {
    file: File,
    record: Record,
}

/// While this guard is held, the end of the log is being changed.
pub(crate) struct Changing<'a>(&'a Sentinel);

impl Drop for Changing<'_> {
    fn drop(&mut self) {
        self.0.changes.fetch_add(1, Ordering::SeqCst);
    }
}

fn encode(record: &Record) -> io::Result<Vec<u8>> {
    let body = record.encode_to_vec();
    let length = u32::try_from(body.len()).map_err(io::Error::other)?.to_be_bytes();
    let checksum = crc32c::crc32c_append(crc32c::crc32c(&length), &body).to_be_bytes();
    let mut slot = [MAGIC.as_slice(), &length, &checksum, &body].concat();
    if slot.len() > SLOT {
        return Err(io::Error::other("the sentinel's record does not fit its slot"));
    }
    slot.resize(SLOT, 0);
    Ok(slot)
}

fn decode(slot: &[u8]) -> Option<Record> {
    let (magic, rest) = slot.split_first_chunk::<8>()?;
    let (length, rest) = rest.split_first_chunk::<4>()?;
    let (checksum, rest) = rest.split_first_chunk::<4>()?;
    let body = rest.get(..usize::try_from(u32::from_be_bytes(*length)).ok()?)?;
    let expected = crc32c::crc32c_append(crc32c::crc32c(length), body);
    if magic != MAGIC || u32::from_be_bytes(*checksum) != expected {
        return None;
    }
    Record::decode(body).ok()
}

fn slots(file: &File) -> [io::Result<Option<Record>>; 2] {
    [0, 1].map(|place| {
        let mut bytes = vec![0; SLOT];
        match file.read_exact_at(&mut bytes, place * SLOT as u64) {
            Ok(()) => Ok(decode(&bytes)),
            Err(error) if error.kind() == io::ErrorKind::UnexpectedEof => Ok(None),
            Err(error) => Err(error),
        }
    })
}

/// Reads the latest valid record of a directory's sentinel, if there is one.
fn newest_record(folder: &Path) -> Option<Record> {
    let file = File::open(folder.join(FILE)).ok()?;
    slots(&file).into_iter().filter_map(|slot| slot.ok().flatten()).max_by_key(|record| record.sequence)
}

/// Returns what kind of tail the write-ahead log may have according to the sentinel, and how far it was at least
/// synced. Call this before opening the database. Without a valid sentinel, a torn tail is not tolerated: the directory
/// is either new or will be rejected anyway.
pub(super) fn end_of_log(folder: &Path) -> (End, Option<Synced>) {
    match newest_record(folder) {
        // A version that did not record the boot ID may have been writing until the power failed.
        Some(record) if record.boot.is_empty() || record.boot != wal::boot_id() => (End::Torn, record.synced),
        _ => (End::Whole, None),
    }
}

impl Written {
    /// Overwrites the older slot and syncs it. The record takes effect only if that succeeds.
    fn write(&mut self, mut record: Record) -> io::Result<()> {
        record.sequence = self.record.sequence + 1;
        let slot = encode(&record)?;
        self.file.write_all_at(&slot, record.sequence % 2 * SLOT as u64)?;
        self.file.sync_data()?;
        self.record = record;
        Ok(())
    }
}

impl Sentinel {
    fn over(path: PathBuf, file: File, record: Record) -> Self {
        Self { path, written: Mutex::new(Written { file, record }), changes: AtomicU64::new(0) }
    }

    /// Creates the sentinel of a new member, replacing any left by an interrupted join.
    ///
    /// # Errors
    /// When it cannot be written.
    pub(crate) fn create(folder: &Path, cluster: &str, node: u64) -> io::Result<Self> {
        let path = folder.join(FILE);
        let mut options = OpenOptions::new();
        let file = options.create(true).truncate(true).write(true).read(true).mode(0o600).open(&path)?;
        file.write_all_at(&vec![0; 2 * SLOT], 0)?;
        let sentinel = Self::over(path, file, Record::default());
        {
            let mut written = sentinel.written.lock();
            let record = Record { cluster: cluster.to_owned(), node, boot: wal::boot_id(), ..Record::default() };
            written.write(record.clone())?;
            written.write(record)?;
            written.file.sync_all()?;
        }
        File::open(folder)?.sync_all()?;
        Ok(sentinel)
    }

    /// Opens the sentinel of a member.
    ///
    /// # Errors
    /// When the sentinel is missing or has no valid slot.
    pub(crate) fn open(folder: &Path) -> Result<Self, SentinelError> {
        let path = folder.join(FILE);
        let failed = |source: io::Error| match source.kind() {
            io::ErrorKind::NotFound => SentinelError::Missing(path.clone()),
            _ => SentinelError::Io { path: path.clone(), source },
        };
        let file = OpenOptions::new().read(true).write(true).open(&path).map_err(failed)?;
        let slots = slots(&file);
        for (place, slot) in slots.iter().enumerate() {
            if let Err(error) = slot {
                tracing::error!(%error, slot = place, "a slot of the sentinel cannot be read");
            }
            if !matches!(slot, Ok(Some(_))) {
                tracing::error!(path = %path.display(), slot = place, "a slot of the sentinel is damaged; using the other one");
            }
        }
        let record = slots.into_iter().filter_map(|slot| slot.ok().flatten()).max_by_key(|record| record.sequence);
        let record = record.ok_or_else(|| SentinelError::Damaged(path.clone()))?;
        Ok(Self::over(path, file, record))
    }

    /// Returns the index of the last log entry recorded in a directory's sentinel, if any.
    pub(crate) fn last_index(folder: &Path) -> Option<u64> {
        Some(optional_log_id_from(newest_record(folder)?.last).ok()??.index)
    }

    /// Verifies the database's state against the sentinel.
    ///
    /// # Errors
    /// When the node must not serve from this data directory.
    pub(crate) fn compare(&self, cluster: &str, node: u64, present: &Present) -> Result<(), SentinelError> {
        let record = self.written.lock().record.clone();
        if record.cluster != cluster || record.node != node {
            let found = format!("{} of cluster {}", record.node, record.cluster);
            return Err(SentinelError::Owner { path: self.path.clone(), found });
        }
        if !record.fault.is_empty() {
            return Err(SentinelError::Faulted { path: self.path.clone(), fault: record.fault });
        }
        match lost(&record, present) {
            Some(what) if !Mutant::SentinelIgnored.lives() => {
                Err(SentinelError::Behind { path: self.path.clone(), what })
            }
            _ => Ok(()),
        }
    }

    /// Records that the database is written under the current kernel boot ID from now on. Call this once the database
    /// is open and verified.
    ///
    /// # Errors
    /// When the disk fails.
    pub(crate) fn served(&self) -> io::Result<()> {
        let mut written = self.written.lock();
        let record = Record { boot: wal::boot_id(), ..written.record.clone() };
        if record == written.record { Ok(()) } else { written.write(record) }
    }

    /// Records a vote that the database has synced. Returns once the sentinel is synced too.
    ///
    /// # Errors
    /// When the write or sync fails. The vote must not be acknowledged then.
    pub(crate) fn voted(&self, vote: &Vote) -> io::Result<()> {
        let mut written = self.written.lock();
        let record = Record { vote: Some(vote_to(vote)), ..written.record.clone() };
        if record == written.record { Ok(()) } else { written.write(record) }
    }

    /// Writes the current record again, to test the disk.
    ///
    /// # Errors
    /// When the disk fails, or an earlier write does not complete within `timeout`, so that threads do not pile up
    /// behind it.
    pub(super) fn rewrite(&self, timeout: Duration) -> io::Result<()> {
        let mut written = self.written.try_lock_for(timeout).ok_or(io::ErrorKind::TimedOut)?;
        let record = written.record.clone();
        written.write(record)
    }

    /// Takes a mark before a sync starts. Returns `None` while the end of the log is being changed. `last` is called
    /// after the change count is read.
    pub(crate) fn mark(&self, generation: u64, last: impl FnOnce() -> Option<LogId>) -> Option<Mark> {
        let change = self.changes.load(Ordering::SeqCst);
        change.is_multiple_of(2).then(|| Mark { change, last: last(), generation, synced: None })
    }

    /// Returns whether recording the mark would change anything, as far as that is known without waiting for the disk.
    pub(crate) fn is_news(&self, mark: &Mark) -> bool {
        let Some(written) = self.written.try_lock() else { return false };
        written.record.last != mark.last.as_ref().map(log_id_to) || written.record.generation != mark.generation
    }

    /// Records that the sync has completed. Writes nothing if the position is unchanged, or if the log was truncated in
    /// the meantime.
    ///
    /// # Errors
    /// When the disk fails.
    pub(crate) fn synced(&self, mark: Mark) -> io::Result<()> {
        let mut written = self.written.lock();
        if self.changes.load(Ordering::SeqCst) != mark.change {
            return Ok(());
        }
        let last = mark.last.as_ref().map(log_id_to);
        let synced = mark.synced.or(written.record.synced);
        let record = Record { last, generation: mark.generation, synced, ..written.record.clone() };
        if record == written.record { Ok(()) } else { written.write(record) }
    }

    /// Returns a guard to hold while the log is purged, because the log's end may be updated before the purge is
    /// written.
    pub(crate) fn changing(&self) -> Changing<'_> {
        let _written = self.written.lock();
        self.changes.fetch_add(1, Ordering::SeqCst);
        Changing(self)
    }

    /// Returns a guard to hold while the log is truncated to `last`. A recorded log ID beyond `last` is first lowered
    /// and synced.
    ///
    /// # Errors
    /// When the disk fails. The log must not be truncated then.
    pub(crate) fn truncating(&self, last: Option<LogId>) -> io::Result<Changing<'_>> {
        let changing = self.changing();
        let mut written = self.written.lock();
        let noted = optional_log_id_from(written.record.last)?;
        if noted > last {
            let record = Record { last: last.as_ref().map(log_id_to), ..written.record.clone() };
            written.write(record)?;
        }
        drop(written);
        Ok(changing)
    }

    /// Records that the node must not serve from this data any more.
    ///
    /// # Errors
    /// When the disk fails.
    pub(crate) fn faulted(&self, fault: &str) -> io::Result<()> {
        let mut written = self.written.lock();
        let fault: String = fault.chars().take(FAULT_TEXT).collect();
        let record = Record { fault, ..written.record.clone() };
        written.write(record)
    }
}

/// Describes the data that the database has lost, if any.
fn lost(record: &Record, present: &Present) -> Option<String> {
    let vote = record.vote.map(|vote| vote_from(Some(vote)));
    let last = optional_log_id_from(record.last);
    let (Ok(vote), Ok(last)) = (vote.transpose(), last) else {
        return Some("its record cannot be read".to_owned());
    };
    if let Some(noted) = vote
        && present.vote.is_none_or(|stored| stored < noted)
    {
        let stored = present.vote.map_or_else(|| "none".to_owned(), |stored| stored.to_string());
        return Some(format!("vote {noted} was promised, {stored} is stored"));
    }
    if let Some(noted) = last
        && present.last.is_none_or(|stored| stored < noted)
    {
        let stored = present.last.map_or_else(|| "nothing".to_owned(), |stored| stored.to_string());
        return Some(format!("log entry {noted} was flushed, the log ends with {stored}"));
    }
    (present.generation < record.generation)
        .then(|| format!("generation {} was in use, {} is stored", record.generation, present.generation))
}

#[cfg(test)]
#[path = "sentinel_test.rs"]
mod tests;
