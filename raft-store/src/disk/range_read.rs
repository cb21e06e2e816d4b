//! Reads a range of the state. The read skips the cached empty ranges, and caches those that it finds.

use std::cell::Cell;
use std::io;

use raft_store_core::kv::KvPair;

use super::empty_ranges::{EmptyRangeCache, next_key};
use super::engine::{EngineSnapshot, FamilySlot};
use super::read_stats::ReadStats;

/// The number of tombstones from which a range is cached. Stepping over fewer costs about as much as a few seeks.
pub(super) const MIN_TOMBSTONES: u64 = 64;

/// The numbers of tombstones and cached ranges that a read has passed since its last result.
#[derive(Default)]
struct Gap {
    tombstones: Cell<u64>,
    cached_ranges: Cell<usize>,
}

/// A reader of the state column family in one snapshot.
pub(super) struct RangeReader<'a> {
    pub(super) snapshot: &'a dyn EngineSnapshot,
    /// The snapshot's revision.
    pub(super) revision: u64,
    pub(super) empty_ranges: &'a EmptyRangeCache,
    pub(super) stats: &'a ReadStats,
}

impl RangeReader<'_> {
    /// Returns at most `limit` pairs with `from <= key < to`, in ascending order. `limit` must not be zero.
    pub(super) fn read(&self, from: &[u8], to: &[u8], limit: usize) -> io::Result<Vec<KvPair>> {
        let mut pairs = Vec::new();
        let gap = Gap::default();
        // If `from` is within a cached range, the first gap starts where that range does.
        let mut start = from.to_vec();
        let mut position = from.to_vec();
        while position.as_slice() < to {
            let cached_range = self.empty_ranges.find_first(&position..to, self.revision);
            let segment_end = cached_range.as_ref().map_or(to, |range| &range.start);
            if position.as_slice() < segment_end {
                for pair in self.snapshot.scan_counting(FamilySlot::First, &position, segment_end, &gap.tombstones) {
                    let (key, value) = pair?;
                    self.close_gap(&gap, &start, pairs.last(), &key);
                    pairs.push((key.into_vec(), value.into_vec()));
                    if pairs.len() == limit {
                        return Ok(pairs);
                    }
                }
            }
            let Some(cached_range) = cached_range else { break };
            gap.cached_ranges.update(|count| count + 1);
            start = start.min(cached_range.start);
            position = cached_range.end;
        }
        self.close_gap(&gap, &start, pairs.last(), to.max(&position));
        Ok(pairs)
    }

    /// Resets the gap, and caches it if it has many tombstones or joins cached ranges. It extends from the `previous`
    /// result, or from `start` if there is none, to `end`.
    fn close_gap(&self, gap: &Gap, start: &[u8], previous: Option<&KvPair>, end: &[u8]) {
        let (tombstones, cached_ranges) = (gap.tombstones.take(), gap.cached_ranges.take());
        if tombstones > 0 {
            self.stats.scanned_tombstones.inc_by(tombstones);
        }
        if tombstones >= MIN_TOMBSTONES || cached_ranges > 1 {
            let start = previous.map_or_else(|| start.to_vec(), |(key, _)| next_key(key));
            self.empty_ranges.insert(&start..end, self.revision);
        }
    }
}
