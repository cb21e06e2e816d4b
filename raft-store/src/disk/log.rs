//! Storage of the Raft log and vote.

use std::fmt::Debug;
use std::io;
use std::ops::{Bound, RangeBounds};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use openraft::OptionalSend;
use openraft::storage::{IOFlushed, LogState, RaftLogReader, RaftLogStorage};
use parking_lot::Mutex;
use prost::Message;
use raft_store_core::Mutant;
use tokio::sync::oneshot;

use super::database::{DATABASE_DIR, Database, LOG_FAMILY};
use super::engine::FamilySlot;
use super::entry_cache::EntryCache;
use super::io_error;
use super::sentinel::{Sentinel, StoredRaftState};
use super::sync::{SyncThread, SyncWaiter};
use crate::convert::{
    entry_from_proto, entry_to_proto, log_id_from_proto, log_id_to_proto, malformed, vote_from_proto, vote_to_proto,
};
use crate::proto;
use crate::types::{Entry, LogId, TypeConfig, Vote};

/// Maximum size of the entries in one append, in bytes; an append always has at least one entry. Appends are pipelined,
/// and small ones lose little when a slow link breaks.
const MAX_APPEND_BYTES: usize = 256 * 1024;

struct LogBounds {
    purged: Option<LogId>,
    last: Option<LogId>,
    cache: EntryCache,
}

impl LogBounds {
    /// Returns the lowest index that has not been purged.
    fn first_index(&self) -> u64 {
        self.purged.map_or(0, |purged| purged.index + 1)
    }
}

/// The Raft log. Cheap to clone; all clones share one log.
#[derive(Clone)]
pub(crate) struct LogStore {
    database: Arc<Database>,
    sync_thread: Arc<SyncThread>,
    bounds: Arc<Mutex<LogBounds>>,
    /// Bytes appended since startup, for the snapshot policy.
    appended_bytes: Arc<AtomicU64>,
    sentinel: Option<Arc<Sentinel>>,
}

impl LogStore {
    /// Opens the log.
    ///
    /// # Errors
    /// When the stored log IDs cannot be read.
    pub(crate) fn open(database: Arc<Database>, sync_thread: Arc<SyncThread>) -> io::Result<Self> {
        let purged = read_log_id(&database, "purged")?;
        let last = read_last_log_id(&database)?;
        let log_bounds = LogBounds { last: last.max(purged), purged, cache: EntryCache::default() };
        Ok(Self {
            database,
            sync_thread,
            bounds: Arc::new(Mutex::new(log_bounds)),
            appended_bytes: Arc::default(),
            sentinel: None,
        })
    }

    /// Reads the generation, vote and last log ID from the database, for comparison with the sentinel.
    ///
    /// # Errors
    /// When the database cannot be read.
    pub(crate) fn read_stored_state(database: &Database) -> io::Result<StoredRaftState> {
        let last = read_last_log_id(database)?.max(read_log_id(database, "purged")?);
        Ok(StoredRaftState {
            generation: database.generation.load().number,
            vote: read_vote(database)?,
            last_log_id: last,
        })
    }

    /// Attaches a sentinel, which records each vote before the response is sent, and how far the log is synced.
    #[must_use]
    pub(crate) fn with_sentinel(self, sentinel: Arc<Sentinel>) -> Self {
        Self { sentinel: Some(sentinel), ..self }
    }

    /// Records in the sentinel how far the log is synced, if that has changed.
    ///
    /// # Errors
    /// When the disk fails.
    pub(crate) async fn update_sentinel(&self) -> io::Result<()> {
        let Some(sentinel) = self.sentinel.clone() else { return Ok(()) };
        let generation = self.database.generation.load().number;
        let Some(sync_mark) = sentinel.begin_sync(generation, || self.last_log_id()) else { return Ok(()) };
        if !sentinel.has_changed(&sync_mark) {
            return Ok(());
        }
        let sync_mark = sync_mark.with_wal_position(&self.database.data_dir.join(DATABASE_DIR));
        self.wait_for_sync().await?;
        run_blocking(move || sentinel.record_sync(sync_mark)).await
    }

    /// Returns whether there is a sentinel, which [`probe_disk`](Self::probe_disk) writes to.
    pub(crate) const fn has_sentinel(&self) -> bool {
        self.sentinel.is_some()
    }

    /// Makes one durable write that changes nothing.
    ///
    /// # Errors
    /// When the disk fails, or an earlier write does not complete within `timeout`.
    pub(crate) async fn probe_disk(&self, timeout: Duration) -> io::Result<()> {
        let Some(sentinel) = self.sentinel.clone() else { return Ok(()) };
        run_blocking(move || sentinel.rewrite(timeout)).await
    }

    /// Returns the last log ID, synced or not.
    #[must_use]
    pub(crate) fn last_log_id(&self) -> Option<LogId> {
        self.bounds.lock().last
    }

    /// Returns the vote, synced or not.
    ///
    /// # Errors
    /// When it cannot be read.
    pub(crate) fn vote(&self) -> io::Result<Option<Vote>> {
        read_vote(&self.database)
    }

    /// Returns the number of entry bytes appended by this process.
    #[must_use]
    pub(crate) fn appended_bytes(&self) -> u64 {
        self.appended_bytes.load(Ordering::Relaxed)
    }

    /// Returns the lowest index that has not been purged.
    pub(crate) fn first_index(&self) -> u64 {
        self.bounds.lock().first_index()
    }

    /// Returns the last purged log ID and the last log ID.
    #[cfg(feature = "simulation")]
    pub(crate) fn log_bounds(&self) -> (Option<LogId>, Option<LogId>) {
        let log_bounds = self.bounds.lock();
        (log_bounds.purged, log_bounds.last)
    }

    /// Returns a log ID beyond the one that may be purged, for [`Mutant::EarlyPurge`].
    fn log_id_beyond(&self, log_id: LogId) -> io::Result<LogId> {
        let later_entries = self.read(log_id.index + 1, None, MAX_APPEND_BYTES)?;
        Ok(later_entries.iter().rev().nth(1).map_or(log_id, |entry| entry.log_id))
    }

    async fn wait_for_sync(&self) -> io::Result<()> {
        let (sender, receiver) = oneshot::channel();
        self.sync_thread.enqueue(SyncWaiter::Saved(sender))?;
        receiver.await.map_err(|_| io::Error::other("the sync thread has stopped"))?
    }

    /// Reads the entries with `from <= index < to`, for a copy of the log.
    ///
    /// # Errors
    /// When they cannot be read.
    pub(crate) fn read_committed(&self, from: u64, to: u64, max_bytes: usize) -> io::Result<Vec<Entry>> {
        self.read(from, Some(to), max_bytes)
    }

    fn read(&self, from: u64, to: Option<u64>, max_bytes: usize) -> io::Result<Vec<Entry>> {
        let first = {
            let log_bounds = self.bounds.lock();
            let first = from.max(log_bounds.first_index());
            if let Some(entries) = to.and_then(|to| log_bounds.cache.read(first, to, max_bytes)) {
                return Ok(entries);
            }
            first
        };
        let to = to.map(u64::to_be_bytes);
        let mut out: Vec<Entry> = Vec::new();
        let mut bytes = 0;
        for pair in self.database.engine.scan(LOG_FAMILY, &first.to_be_bytes(), to.as_ref().map(<[u8; 8]>::as_slice))? {
            let (_, value) = pair?;
            bytes += value.len();
            if bytes > max_bytes && !out.is_empty() {
                break;
            }
            let entry = decode(&value)?;
            let is_contiguous = match out.last() {
                Some(last) => last.log_id.index + 1 == entry.log_id.index,
                // A gap at the front is valid if the entries were purged in the meantime, or if the log did not start
                // at zero. Only a purge removes entries from the front.
                None => entry.log_id.index == first || first == 0 || entry.log_id.index <= self.first_index(),
            };
            if !is_contiguous {
                return Err(io::Error::new(io::ErrorKind::InvalidData, "the log has a hole"));
            }
            out.push(entry);
        }
        Ok(out)
    }
}

async fn run_blocking(work: impl FnOnce() -> io::Result<()> + Send + 'static) -> io::Result<()> {
    tokio::task::spawn_blocking(work).await.map_err(io_error)?
}

fn decode(value: &[u8]) -> io::Result<Entry> {
    entry_from_proto(proto::LogRecord::decode(value).map_err(|_| malformed("log record"))?)
}

fn read_log_id(database: &Database, key: &str) -> io::Result<Option<LogId>> {
    let Some(bytes) = database.meta(key)? else { return Ok(None) };
    log_id_from_proto(proto::LogId::decode(bytes.as_slice()).map_err(|_| malformed("log id"))?).map(Some)
}

fn read_vote(database: &Database) -> io::Result<Option<Vote>> {
    let Some(bytes) = database.meta("vote")? else { return Ok(None) };
    vote_from_proto(Some(proto::Vote::decode(bytes.as_slice()).map_err(|_| malformed("vote"))?)).map(Some)
}

fn read_last_log_id(database: &Database) -> io::Result<Option<LogId>> {
    database.engine.last(LOG_FAMILY)?.map(|(_, value)| Ok(decode(&value)?.log_id)).transpose()
}

fn to_index_range(range: &impl RangeBounds<u64>) -> (u64, Option<u64>) {
    let from = match range.start_bound() {
        Bound::Included(from) => *from,
        Bound::Excluded(from) => from + 1,
        Bound::Unbounded => 0,
    };
    let to = match range.end_bound() {
        Bound::Included(to) => Some(to + 1),
        Bound::Excluded(to) => Some(*to),
        Bound::Unbounded => None,
    };
    (from, to)
}

impl RaftLogReader<TypeConfig> for LogStore {
    async fn try_get_log_entries<RB: RangeBounds<u64> + Clone + Debug + OptionalSend>(
        &mut self,
        range: RB,
    ) -> io::Result<Vec<Entry>> {
        let (from, to) = to_index_range(&range);
        self.read(from, to, usize::MAX)
    }

    async fn limited_get_log_entries(&mut self, start: u64, end: u64) -> io::Result<Vec<Entry>> {
        self.read(start, Some(end), MAX_APPEND_BYTES)
    }

    async fn read_vote(&mut self) -> io::Result<Option<Vote>> {
        read_vote(&self.database)
    }
}

/// The committed log ID is not stored. The state records its own applied position in the same write-ahead log, and is
/// written right after openraft would store the committed ID.
impl RaftLogStorage<TypeConfig> for LogStore {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> io::Result<LogState<TypeConfig>> {
        let log_bounds = self.bounds.lock();
        Ok(LogState { last_purged_log_id: log_bounds.purged, last_log_id: log_bounds.last })
    }

    async fn get_log_reader(&mut self) -> Self::LogReader {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote) -> io::Result<()> {
        {
            let mut batch = self.database.log_batch()?;
            batch.put(FamilySlot::Second, b"vote", &vote_to_proto(vote).encode_to_vec());
            batch.commit_unsynced()?;
        }
        if Mutant::VoteUnsynced.is_active() {
            return Ok(());
        }
        self.wait_for_sync().await?;
        let Some(sentinel) = self.sentinel.clone() else { return Ok(()) };
        let vote = *vote;
        run_blocking(move || sentinel.record_vote(&vote)).await
    }

    async fn append<I>(&mut self, entries: I, callback: IOFlushed<TypeConfig>) -> io::Result<()>
    where
        I: IntoIterator<Item = Entry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let mut batch = self.database.log_batch()?;
        let mut written = Vec::new();
        for entry in entries {
            let record = entry_to_proto(&entry).encode_to_vec();
            batch.put(FamilySlot::First, &entry.log_id.index.to_be_bytes(), &record);
            written.push((entry, record.len()));
        }
        self.appended_bytes.fetch_add(batch.size_bytes() as u64, Ordering::Relaxed);
        batch.commit_unsynced()?;
        if let Some((entry, _)) = written.last() {
            let mut log_bounds = self.bounds.lock();
            log_bounds.last = Some(entry.log_id);
            log_bounds.cache.append(written);
        }
        if Mutant::AcknowledgeEarly.is_active() {
            callback.io_completed(Ok(()));
            return self.sync_thread.enqueue(SyncWaiter::Saved(oneshot::channel().0));
        }
        self.sync_thread.enqueue(SyncWaiter::Appended(callback))
    }

    async fn truncate_after(&mut self, last_log_id: Option<LogId>) -> io::Result<()> {
        let from = last_log_id.map_or(0, |last| last.index + 1);
        let Some(last) = self.bounds.lock().last else { return Ok(()) };
        if last.index < from {
            return Ok(());
        }
        let _change_guard =
            self.sentinel.as_ref().map(|sentinel| sentinel.begin_truncation(last_log_id)).transpose()?;
        let mut batch = self.database.log_batch()?;
        for index in from..=last.index {
            batch.delete(FamilySlot::First, &index.to_be_bytes());
        }
        self.bounds.lock().cache.truncate(from);
        batch.commit_unsynced()?;
        let mut log_bounds = self.bounds.lock();
        log_bounds.last = last_log_id.or(log_bounds.purged);
        Ok(())
    }

    async fn purge(&mut self, log_id: LogId) -> io::Result<()> {
        // The simulation has no sentinel that could be busy writing, so it waits for its disk instead.
        #[cfg(feature = "simulation")]
        if self.sentinel.is_none() {
            self.wait_for_sync().await?;
        }
        let _change_guard = self.sentinel.as_ref().map(|sentinel| sentinel.begin_log_change());
        let log_id = if Mutant::EarlyPurge.is_active() { self.log_id_beyond(log_id)? } else { log_id };
        {
            // Update the bounds before deleting the entries: a reader that misses them must see that they were purged.
            let mut log_bounds = self.bounds.lock();
            log_bounds.purged = Some(log_id);
            log_bounds.cache.purge(log_id.index);
            if log_bounds.last.is_none_or(|last| last.index <= log_id.index) {
                log_bounds.last = Some(log_id);
            }
        }
        {
            let mut batch = self.database.log_batch()?;
            batch.put(FamilySlot::Second, b"purged", &log_id_to_proto(&log_id).encode_to_vec());
            // Delete from index zero: reclaimed files may have contained older tombstones, and the entries that those
            // covered in the remaining files would reappear.
            batch.delete_range(FamilySlot::First, &0_u64.to_be_bytes(), &(log_id.index + 1).to_be_bytes());
            batch.commit_unsynced()?;
        }
        // Reclaiming files is immediate and irreversible, so the purge must be durable first. Otherwise a power failure
        // would leave a hole in the log.
        self.wait_for_sync().await?;
        self.database.engine.reclaim(LOG_FAMILY, &log_id.index.to_be_bytes())
    }
}
