//! A consistent view of the state for raft-store-core.

use std::io;
use std::sync::Arc;

use raft_store_core::apply::{ApplyPosition, POSITION_KEY};
use raft_store_core::changed_keys::ChangedKeys;
use raft_store_core::kv::{Batch, Kv, KvPair, RevisionIndex, WriteOp};
use raft_store_core::recent_writes::RecentWrites;
use raft_store_core::{Keyspace, KvError, ReadKv, Revision, TableId};

use super::database::{CachedPosition, Database, Generation};
use super::empty_ranges::EmptyRangeCache;
use super::engine::{EngineSnapshot, FamilySlot, PairIter, RawPair};
use super::range_read::RangeReader;
use super::read_stats::ReadStats;
use super::record_cache::RecordCache;
use crate::fatal_error::FatalErrorSink;

/// A consistent view of the column families of one generation.
pub(crate) struct StateView<'a> {
    snapshot: Box<dyn EngineSnapshot + 'a>,
    /// Failed reads are reported here, which takes the node out of service. `None` for a checkpoint.
    fatal_errors: Option<&'a FatalErrorSink>,
    /// `None` for a checkpoint, and for a state without an apply position.
    cache: Option<SnapshotCache<'a>>,
}

/// The in-memory indexes of the keys of a generation. They are updated before each batch is written.
#[derive(Debug, Default)]
pub(crate) struct WriteTrackers {
    changed_keys: ChangedKeys,
    recent_writes: RecentWrites,
    empty_ranges: EmptyRangeCache,
}

/// Cached values of a snapshot, which avoid database reads.
struct SnapshotCache<'a> {
    values: Arc<RecordCache>,
    write_trackers: Arc<WriteTrackers>,
    stats: &'a ReadStats,
    /// The encoded apply position, which every view reads first.
    position: Vec<u8>,
    /// The snapshot's revision.
    revision: u64,
}

/// Returns the encoded apply position of a snapshot that was opened at this engine sequence number or later. It is read
/// once between two batches, not once per view.
fn read_position(
    snapshot: &dyn EngineSnapshot,
    database: &Database,
    generation: &Generation,
    sequence: Option<u64>,
) -> io::Result<Option<Vec<u8>>> {
    // If nothing was written in the meantime, the snapshot shows exactly the writes up to that sequence number.
    let Some(sequence) = sequence.filter(|sequence| database.engine.sequence_number() == Some(*sequence)) else {
        return snapshot.get(FamilySlot::First, &POSITION_KEY);
    };
    if let Some(cached) = generation.position.load().as_deref().filter(|cached| cached.sequence == sequence) {
        return Ok(Some(cached.record.clone()));
    }
    let record = snapshot.get(FamilySlot::First, &POSITION_KEY)?;
    generation.position.store(record.clone().map(|record| Arc::new(CachedPosition { sequence, record })));
    Ok(record)
}

impl<'a> SnapshotCache<'a> {
    fn load(
        snapshot: &dyn EngineSnapshot,
        database: &'a Database,
        generation: &Generation,
        sequence: Option<u64>,
    ) -> io::Result<Option<Self>> {
        let position = read_position(snapshot, database, generation, sequence)?;
        Ok(position.and_then(|position| {
            let revision = ApplyPosition::parse_applied_index(&position)?.0;
            let values = Arc::clone(&generation.cache);
            let write_trackers = Arc::clone(&generation.write_trackers);
            Some(Self { values, write_trackers, stats: &database.read_stats, position, revision })
        }))
    }
}

fn to_kv_error(error: impl std::fmt::Display) -> KvError {
    KvError(error.to_string())
}

pub(super) const fn family_slot(space: Keyspace) -> FamilySlot {
    match space {
        Keyspace::State => FamilySlot::First,
        Keyspace::Outcomes => FamilySlot::Second,
    }
}

impl<'a> StateView<'a> {
    /// Opens a view of the current state.
    ///
    /// # Errors
    /// When the current generation is missing.
    pub(crate) fn open(database: &'a Database) -> io::Result<Self> {
        loop {
            let generation = database.generation.load();
            let open_result = Self::open_generation(database, &generation);
            // A snapshot installation may have replaced and dropped the generation between the two steps.
            if open_result.is_ok() || database.generation.load().number == generation.number {
                return open_result;
            }
        }
    }

    /// Opens a view of one generation.
    ///
    /// # Errors
    /// When the generation is missing.
    pub(crate) fn open_generation(database: &'a Database, generation: &Generation) -> io::Result<Self> {
        let sequence = database.engine.sequence_number();
        let snapshot = database.engine.open_snapshot(generation.families())?;
        let cached = SnapshotCache::load(&*snapshot, database, generation, sequence)
            .inspect_err(|error| database.fatal_errors.report_storage_error(error))?;
        Ok(Self { snapshot, fatal_errors: Some(&database.fatal_errors), cache: cached })
    }

    /// Creates a view of the two column families of a checkpoint.
    pub(crate) const fn from_checkpoint(snapshot: Box<dyn EngineSnapshot + 'a>) -> Self {
        Self { snapshot, fatal_errors: None, cache: None }
    }

    /// Reports a failed read, which must never be treated as an absent key.
    fn report_read_error(&self, error: &io::Error) -> KvError {
        if let Some(fatal_errors) = self.fatal_errors {
            fatal_errors.report_storage_error(error);
        }
        to_kv_error(error)
    }

    /// Iterates over all pairs of one keyspace in order, to detect corruption.
    pub(crate) fn scrub(&self, space: Keyspace) -> PairIter<'_> {
        self.snapshot.scrub(family_slot(space))
    }
}

impl ReadKv for StateView<'_> {
    fn get(&self, space: Keyspace, key: &[u8]) -> Result<Option<Vec<u8>>, KvError> {
        let read = || self.snapshot.get(family_slot(space), key).map_err(|error| self.report_read_error(&error));
        let (Some(cached), Keyspace::State) = (&self.cache, space) else { return read() };
        if *key == POSITION_KEY {
            return Ok(Some(cached.position.clone()));
        }
        if let Some(value) = cached.values.get(key, cached.revision) {
            cached.stats.cache_hits.inc();
            return Ok(value);
        }
        cached.stats.cache_misses.inc();
        let value = read()?;
        cached.values.insert(key, value.as_deref(), cached.revision);
        Ok(value)
    }

    fn range(&self, space: Keyspace, from: &[u8], to: &[u8], limit: usize) -> Result<Vec<KvPair>, KvError> {
        if from >= to || limit == 0 {
            return Ok(Vec::new());
        }
        if let (Some(SnapshotCache { write_trackers, stats, revision, .. }), Keyspace::State) = (&self.cache, space) {
            let empty_ranges = &write_trackers.empty_ranges;
            let reader = RangeReader { snapshot: &*self.snapshot, revision: *revision, empty_ranges, stats };
            return reader.read(from, to, limit).map_err(|error| self.report_read_error(&error));
        }
        let pairs = self.snapshot.scan(family_slot(space), from, Some(to)).take(limit);
        let to_vec_pair = |(key, value): RawPair| (key.into_vec(), value.into_vec());
        pairs.map(|pair| pair.map(to_vec_pair).map_err(|error| self.report_read_error(&error))).collect()
    }

    fn changed_keys(&self, table: TableId, since: Revision) -> Option<Vec<Box<[u8]>>> {
        let cached = self.cache.as_ref()?;
        cached.write_trackers.changed_keys.between(table, since, Revision(cached.revision))
    }

    fn revision_index(&self) -> Option<&dyn RevisionIndex> {
        Some(&self.cache.as_ref()?.write_trackers.recent_writes)
    }
}

/// Invalidates the cached values of a batch's keys. Must be called before the batch is written, so that every view that
/// includes the batch knows what it changed.
fn invalidate_cache(cache: &RecordCache, batch: &Batch) {
    // Without a position, the revision after the batch is unknown. Using the highest revision makes its keys always be
    // read from disk.
    let revision = ApplyPosition::applied_index_after(batch).map_or(u64::MAX, |applied| applied.0);
    for write in &batch.writes {
        match write {
            WriteOp::Set(Keyspace::State, key, _) => cache.invalidate(key, revision),
            WriteOp::DeleteRange(Keyspace::State, ..) => cache.invalidate_all(revision),
            WriteOp::Set(Keyspace::Outcomes, ..) | WriteOp::DeleteRange(Keyspace::Outcomes, ..) => {}
        }
    }
}

impl Kv for Database {
    type Snapshot<'a> = StateView<'a>;

    fn snapshot(&self) -> Result<StateView<'_>, KvError> {
        StateView::open(self).map_err(to_kv_error)
    }

    /// Writes to the current generation without a sync. The sync of the next log append makes this write durable too.
    fn write(&self, batch: Batch) -> Result<(), KvError> {
        let generation = self.generation.load();
        invalidate_cache(&generation.cache, &batch);
        generation.write_trackers.changed_keys.record_batch(&batch);
        generation.write_trackers.recent_writes.record_batch(&batch);
        generation.write_trackers.empty_ranges.record_batch(&batch);
        let mut out = self.engine.batch(generation.families()).map_err(to_kv_error)?;
        for write in batch.writes {
            match write {
                WriteOp::Set(space, key, Some(value)) => out.put(family_slot(space), &key, &value),
                WriteOp::Set(space, key, None) => out.delete(family_slot(space), &key),
                WriteOp::DeleteRange(space, from, to) => out.delete_range(family_slot(space), &from, &to),
            }
        }
        out.commit_unsynced().map_err(to_kv_error)
    }

    fn sync(&self) -> Result<(), KvError> {
        self.sync_wal().map_err(to_kv_error)
    }
}
