//! A cache of key ranges that hold only tombstones, so that range reads can skip them (ADR 87).
//!
//! RocksDB keeps a tombstone for each deleted key until a compaction, and an iterator steps over them one by one. A job
//! that polls the head of a queue would therefore pay for every entry that it has ever removed, in each poll.
//!
//! A cached range has no key at its revision, nor at any later one. Two rules maintain this:
//!
//! - Before a batch is written, each key that it sets is excluded from the range that contains it.
//! - When a range is cached, the keys that were set after the snapshot in which it was found are excluded from it.
//!
//! Every read returns what RocksDB would return (docs/internals/store.md, rule 6).

use std::collections::{BTreeMap, VecDeque};
use std::ops::Bound::{Excluded, Included, Unbounded};
use std::ops::Range;
use std::sync::atomic::{AtomicU64, Ordering};

use parking_lot::RwLock;
use raft_store_core::Keyspace;
use raft_store_core::apply::ApplyPosition;
use raft_store_core::kv::{Batch, WriteOp};

/// Maximum number of cached ranges. The least recently used one is evicted.
pub(super) const MAX_RANGES: usize = 1_024;
/// The number of recently set keys that are kept. A read during which more keys are set caches nothing.
pub(super) const MAX_RECENT_KEYS: usize = 4_096;
/// How often a range and its parts can be split in succession. After that, a split keeps only one part. Without
/// this limit, a queue that fills up would leave a range between each pair of its entries.
const MAX_SPLIT_DEPTH: u8 = 4;

/// Returns the smallest key that is greater than `key`.
pub(super) fn next_key(key: &[u8]) -> Vec<u8> {
    [key, &[0]].concat()
}

#[derive(Debug)]
struct EmptyRange {
    /// The exclusive end.
    end: Vec<u8>,
    /// The lowest revision at which the range is known to be empty.
    revision: u64,
    /// The number of splits that produced this range.
    split_depth: u8,
    /// Whether the range starts behind a key at which it was split.
    is_tail: bool,
    /// The revision of the newest snapshot that used the range.
    last_used: AtomicU64,
}

/// Disjoint ranges, by their first key.
#[derive(Debug, Default)]
struct RangeMap(BTreeMap<Vec<u8>, EmptyRange>);

impl RangeMap {
    /// Adds a range in place of those that overlap it.
    fn insert(&mut self, start: Vec<u8>, range: EmptyRange) {
        if start >= range.end {
            return;
        }
        while let Some((key, other)) = self.0.range::<[u8], _>((Unbounded, Excluded(&*range.end))).next_back()
            && start < other.end
        {
            self.0.remove(&key.clone());
        }
        if self.0.len() == MAX_RANGES
            && let Some((key, _)) = self.0.iter().min_by_key(|(_, other)| other.last_used.load(Ordering::Relaxed))
        {
            self.0.remove(&key.clone());
        }
        self.0.insert(start, range);
    }

    /// Splits the range that contains `key`, if there is one.
    fn exclude(&mut self, key: &[u8]) {
        let Some((start, range)) = self.0.range_mut::<[u8], _>((Unbounded, Included(key))).next_back() else { return };
        if range.end.as_slice() <= key {
            return;
        }
        range.split_depth = range.split_depth.saturating_add(1);
        let tail = EmptyRange {
            end: std::mem::replace(&mut range.end, key.to_vec()),
            is_tail: true,
            last_used: AtomicU64::new(*range.last_used.get_mut()),
            ..*range
        };
        // A queue adds ascending keys, so the front of a tail lies between two of them and has no tombstones.
        let (keeps_front, keeps_tail) =
            if range.split_depth <= MAX_SPLIT_DEPTH { (true, true) } else { (!range.is_tail, range.is_tail) };
        if !keeps_front || start == key {
            let start = start.clone();
            self.0.remove(&start);
        }
        if keeps_tail {
            self.insert(next_key(key), tail);
        }
    }
}

#[derive(Debug, Default)]
struct CacheState {
    ranges: RangeMap,
    /// The keys that were set most recently, each with the revision of its batch, oldest first.
    recent_keys: VecDeque<(u64, Vec<u8>)>,
    /// `recent_keys` has every key that was set after this revision.
    horizon: u64,
    /// The revision after the last batch.
    last_revision: Option<u64>,
}

/// The known empty ranges of one generation of the state.
#[derive(Debug, Default)]
pub(super) struct EmptyRangeCache(RwLock<CacheState>);

impl EmptyRangeCache {
    /// Returns the first range that overlaps `keys` and is empty in a snapshot at `snapshot_revision`. The snapshot must
    /// already be open, and `keys` must not be empty.
    pub(super) fn find_first(&self, keys: Range<&[u8]>, snapshot_revision: u64) -> Option<Range<Vec<u8>>> {
        let state = self.0.read();
        let ranges = &state.ranges.0;
        let preceding = ranges.range::<[u8], _>((Unbounded, Excluded(keys.start))).next_back();
        let (start, range) = preceding
            .filter(|(_, range)| keys.start < range.end.as_slice())
            .into_iter()
            .chain(ranges.range::<[u8], _>((Included(keys.start), Excluded(keys.end))))
            .find(|(_, range)| range.revision <= snapshot_revision)?;
        range.last_used.fetch_max(snapshot_revision, Ordering::Relaxed);
        Some(start.clone()..range.end.clone())
    }

    /// Caches a range that is empty in a snapshot at `snapshot_revision`.
    pub(super) fn insert(&self, keys: Range<&[u8]>, snapshot_revision: u64) {
        let CacheState { ranges, recent_keys, horizon, .. } = &mut *self.0.write();
        if snapshot_revision < *horizon {
            return;
        }
        let last_used = AtomicU64::new(snapshot_revision);
        let end = keys.end.to_vec();
        let range = EmptyRange { end, revision: snapshot_revision, split_depth: 0, is_tail: false, last_used };
        ranges.insert(keys.start.to_vec(), range);
        let later_keys = recent_keys.iter().rev().take_while(|(revision, _)| *revision > snapshot_revision);
        for key in later_keys.map(|(_, key)| key.as_slice()).filter(|key| keys.contains(key)) {
            ranges.exclude(key);
        }
    }

    /// Excludes the keys that a batch sets from all ranges. Must be called before the batch is written.
    pub(super) fn record_batch(&self, batch: &Batch) {
        let state = &mut *self.0.write();
        let revision = ApplyPosition::applied_index_after(batch).map(|applied| applied.0);
        let Some(revision) = revision.filter(|_| revision > state.last_revision) else {
            // Snapshots from before and after this batch cannot be told apart, so nothing is cached any more. Only
            // offline tools write such batches.
            *state = CacheState { horizon: u64::MAX, ..CacheState::default() };
            return;
        };
        state.last_revision = Some(revision);
        for write in &batch.writes {
            let WriteOp::Set(Keyspace::State, key, Some(_)) = write else { continue };
            state.ranges.exclude(key);
            if state.recent_keys.len() == MAX_RECENT_KEYS
                && let Some((forgotten, _)) = state.recent_keys.pop_front()
            {
                state.horizon = state.horizon.max(forgotten);
            }
            state.recent_keys.push_back((revision, key.clone()));
        }
    }
}
