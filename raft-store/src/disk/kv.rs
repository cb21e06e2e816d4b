//! A consistent view of the state for raft-store-core.

use std::io;
use std::sync::Arc;

use raft_store_core::apply::{POSITION, Position};
use raft_store_core::changed::ChangedKeys;
use raft_store_core::kv::{Batch, Kv, Pair, Write};
use raft_store_core::{Keyspace, KvError, ReadKv, Revision, TableId};

use super::database::{Database, Generation, PositionAt};
use super::engine::{Frozen, Of, Pairs, RawPair};
use super::recent::{Recent, RecentStats};
use crate::fault::Faults;

/// A consistent view of the column families of one generation.
pub(crate) struct StateView<'a> {
    frozen: Box<dyn Frozen + 'a>,
    /// Failed reads are reported here, which takes the node out of service. `None` for a checkpoint.
    faults: Option<&'a Faults>,
    /// `None` for a checkpoint, and for a state without an apply position.
    known: Option<Known<'a>>,
}

/// Cached values of a snapshot, which avoid database reads.
struct Known<'a> {
    values: Arc<Recent>,
    changed: Arc<ChangedKeys>,
    stats: &'a RecentStats,
    /// The encoded apply position, which every view reads first.
    position: Vec<u8>,
    /// The snapshot's revision.
    at: u64,
}

/// Returns the encoded apply position of a snapshot that was opened at this engine sequence number or later. It is read
/// once between two batches, not once per view.
fn position(
    frozen: &dyn Frozen,
    database: &Database,
    generation: &Generation,
    sequence: Option<u64>,
) -> io::Result<Option<Vec<u8>>> {
    // If nothing was written in the meantime, the snapshot shows exactly the writes up to that sequence number.
    let Some(sequence) = sequence.filter(|sequence| database.engine.sequence() == Some(*sequence)) else {
        return frozen.get(Of::First, &POSITION);
    };
    if let Some(known) = generation.position.load().as_deref().filter(|known| known.sequence == sequence) {
        return Ok(Some(known.record.clone()));
    }
    let record = frozen.get(Of::First, &POSITION)?;
    generation.position.store(record.clone().map(|record| Arc::new(PositionAt { sequence, record })));
    Ok(record)
}

impl<'a> Known<'a> {
    fn of(
        frozen: &dyn Frozen,
        database: &'a Database,
        generation: &Generation,
        sequence: Option<u64>,
    ) -> io::Result<Option<Self>> {
        let position = position(frozen, database, generation, sequence)?;
        Ok(position.and_then(|position| {
            let at = Position::applied_in(&position)?.0;
            let (values, changed) = (Arc::clone(&generation.recent), Arc::clone(&generation.changed));
            Some(Self { values, changed, stats: &database.recent, position, at })
        }))
    }
}

fn failed(error: impl std::fmt::Display) -> KvError {
    KvError(error.to_string())
}

pub(super) const fn of(space: Keyspace) -> Of {
    match space {
        Keyspace::State => Of::First,
        Keyspace::Outcomes => Of::Second,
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
            let opened = Self::of(database, &generation);
            // A snapshot installation may have replaced and dropped the generation between the two steps.
            if opened.is_ok() || database.generation.load().number == generation.number {
                return opened;
            }
        }
    }

    /// Opens a view of one generation.
    ///
    /// # Errors
    /// When the generation is missing.
    pub(crate) fn of(database: &'a Database, generation: &Generation) -> io::Result<Self> {
        let sequence = database.engine.sequence();
        let frozen = database.engine.freeze(generation.families())?;
        let known =
            Known::of(&*frozen, database, generation, sequence).inspect_err(|error| database.faults.storage(error))?;
        Ok(Self { frozen, faults: Some(&database.faults), known })
    }

    /// Creates a view of the two column families of a checkpoint.
    pub(crate) const fn frozen(frozen: Box<dyn Frozen + 'a>) -> Self {
        Self { frozen, faults: None, known: None }
    }

    /// Reports a failed read, which must never be treated as an absent key.
    fn failed(&self, error: &io::Error) -> KvError {
        if let Some(faults) = self.faults {
            faults.storage(error);
        }
        failed(error)
    }

    /// Iterates over all pairs of one keyspace in order, to detect corruption.
    pub(crate) fn scrub(&self, space: Keyspace) -> Pairs<'_> {
        self.frozen.scrub(of(space))
    }
}

impl ReadKv for StateView<'_> {
    fn get(&self, space: Keyspace, key: &[u8]) -> Result<Option<Vec<u8>>, KvError> {
        let read = || self.frozen.get(of(space), key).map_err(|error| self.failed(&error));
        let (Some(known), Keyspace::State) = (&self.known, space) else { return read() };
        if *key == POSITION {
            return Ok(Some(known.position.clone()));
        }
        if let Some(value) = known.values.get(key, known.at) {
            known.stats.known.inc();
            return Ok(value);
        }
        known.stats.looked_up.inc();
        let value = read()?;
        known.values.keep(key, value.as_deref(), known.at);
        Ok(value)
    }

    fn range(&self, space: Keyspace, from: &[u8], to: &[u8], limit: usize) -> Result<Vec<Pair>, KvError> {
        if from >= to {
            return Ok(Vec::new());
        }
        let pairs = self.frozen.scan(of(space), from, Some(to)).take(limit);
        let plain = |(key, value): RawPair| (key.into_vec(), value.into_vec());
        pairs.map(|pair| pair.map(plain).map_err(|error| self.failed(&error))).collect()
    }

    fn changed(&self, table: TableId, since: Revision) -> Option<Vec<Box<[u8]>>> {
        let known = self.known.as_ref()?;
        known.changed.between(table, since, Revision(known.at))
    }
}

/// Invalidates the cached values of a batch's keys. Must be called before the batch is written, so that every view that
/// includes the batch knows what it changed.
fn note_changes(recent: &Recent, batch: &Batch) {
    // Without a position, the revision after the batch is unknown. Using the highest revision makes its keys always be
    // read from disk.
    let revision = Position::after(batch).map_or(u64::MAX, |applied| applied.0);
    for write in &batch.writes {
        match write {
            Write::Set(Keyspace::State, key, _) => recent.changing(key, revision),
            Write::DeleteRange(Keyspace::State, ..) => recent.changing_all(revision),
            Write::Set(Keyspace::Outcomes, ..) | Write::DeleteRange(Keyspace::Outcomes, ..) => {}
        }
    }
}

impl Kv for Database {
    type Snapshot<'a> = StateView<'a>;

    fn snapshot(&self) -> Result<StateView<'_>, KvError> {
        StateView::open(self).map_err(failed)
    }

    /// Writes to the current generation without a sync. The sync of the next log append makes this write durable too.
    fn write(&self, batch: Batch) -> Result<(), KvError> {
        let generation = self.generation.load();
        note_changes(&generation.recent, &batch);
        generation.changed.note(&batch);
        let mut out = self.engine.batch(generation.families()).map_err(failed)?;
        for write in batch.writes {
            match write {
                Write::Set(space, key, Some(value)) => out.put(of(space), &key, &value),
                Write::Set(space, key, None) => out.delete(of(space), &key),
                Write::DeleteRange(space, from, to) => out.delete_range(of(space), &from, &to),
            }
        }
        out.commit(false).map_err(failed)
    }

    fn sync(&self) -> Result<(), KvError> {
        self.flush().map_err(failed)
    }
}
