//! Counts reads and writes, for tests that assert what a request costs.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicU64, Ordering};

use parking_lot::Mutex;

use crate::ids::{Revision, TableId};
use crate::kv::{Batch, Keyspace, KvError, KvPair, ReadKv, RevisionIndex, WriteOp};
use crate::wire;

/// Reads of the state by views and transactions, including reads of the last applied log position. Reads made while
/// applying log entries are not counted.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ReadCounts {
    /// The number of point reads.
    pub keys: u64,
    /// The number of range reads.
    pub ranges: u64,
}

/// The size of a transaction's log entry.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct EntrySize {
    /// The number of guards that apply checks.
    pub guards: usize,
    /// The number of mutations, excluding audit events.
    pub mutations: usize,
    /// The number of audit events.
    pub events: usize,
    /// The length of the encoded entry, as it is sent to the leader.
    pub bytes: usize,
}

impl EntrySize {
    pub(super) const fn from_entry(entry: &wire::TxEntry, bytes: usize) -> Self {
        Self { guards: entry.guards.len(), mutations: entry.mutations.len(), events: entry.audit.len(), bytes }
    }
}

#[derive(Default)]
pub(super) struct ReadCounters {
    keys: AtomicU64,
    ranges: AtomicU64,
    range_pairs: AtomicU64,
    /// The removed keys of the state, if range reads are charged for them.
    tombstones: Mutex<Option<BTreeSet<Vec<u8>>>>,
}

impl ReadCounters {
    pub(super) fn keep_tombstones(&self) {
        self.tombstones.lock().get_or_insert_default();
    }

    pub(super) fn record_tombstones(&self, batch: &Batch) {
        let mut tombstones = self.tombstones.lock();
        let Some(tombstones) = tombstones.as_mut() else { return };
        for write in &batch.writes {
            if let WriteOp::Set(Keyspace::State, key, None) = write {
                tombstones.insert(key.clone());
            }
        }
    }

    fn count_tombstones(&self, from: &[u8], to: &[u8]) -> usize {
        let tombstones = self.tombstones.lock();
        tombstones.as_ref().map_or(0, |keys| keys.range(from.to_vec()..).take_while(|key| key.as_slice() < to).count())
    }

    pub(super) fn reads(&self) -> ReadCounts {
        ReadCounts { keys: self.keys.load(Ordering::Relaxed), ranges: self.ranges.load(Ordering::Relaxed) }
    }

    pub(super) fn pairs(&self) -> u64 {
        self.keys.load(Ordering::Relaxed) + self.range_pairs.load(Ordering::Relaxed)
    }
}

/// A wrapper that counts the reads made through it.
pub(super) struct CountingKv<'a, K> {
    pub(super) kv: &'a K,
    pub(super) counters: &'a ReadCounters,
}

impl<K: ReadKv> ReadKv for CountingKv<'_, K> {
    fn get(&self, space: Keyspace, key: &[u8]) -> Result<Option<Vec<u8>>, KvError> {
        self.counters.keys.fetch_add(1, Ordering::Relaxed);
        self.kv.get(space, key)
    }

    fn range(&self, space: Keyspace, from: &[u8], to: &[u8], limit: usize) -> Result<Vec<KvPair>, KvError> {
        self.counters.ranges.fetch_add(1, Ordering::Relaxed);
        let pairs = self.kv.range(space, from, to, limit)?;
        let end = pairs.last().filter(|_| pairs.len() == limit).map_or(to, |(key, _)| key);
        let tombstones = if space == Keyspace::State { self.counters.count_tombstones(from, end) } else { 0 };
        self.counters.range_pairs.fetch_add((pairs.len() + tombstones) as u64, Ordering::Relaxed);
        Ok(pairs)
    }

    fn changed_keys(&self, table: TableId, since: Revision) -> Option<Vec<Box<[u8]>>> {
        self.kv.changed_keys(table, since)
    }

    fn revision_index(&self) -> Option<&dyn RevisionIndex> {
        self.kv.revision_index()
    }
}
