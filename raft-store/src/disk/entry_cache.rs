//! An in-memory cache of the newest log entries. Each entry is read again shortly after its append, once per follower
//! and once for apply, and RocksDB would create an iterator and copy the data each time.

use std::collections::VecDeque;

use crate::types::Entry;

/// Maximum size of the cache, in bytes. The entries in flight in a busy cluster take a fraction of this; lagging
/// followers are served from disk.
const MAX_CACHED_BYTES: usize = 1024 * 1024;

/// Consecutive entries, oldest first, each with the size of its record on disk.
#[derive(Default)]
pub(super) struct EntryCache {
    entries: VecDeque<(Entry, usize)>,
    bytes: usize,
}

impl EntryCache {
    /// Adds entries that were written.
    pub(super) fn append(&mut self, written: Vec<(Entry, usize)>) {
        for (entry, bytes) in written {
            if self.entries.back().is_some_and(|(last, _)| last.log_id.index + 1 != entry.log_id.index) {
                *self = Self::default();
            }
            self.bytes += bytes;
            self.entries.push_back((entry, bytes));
        }
        while self.bytes > MAX_CACHED_BYTES {
            self.evict_oldest();
        }
    }

    fn evict_oldest(&mut self) {
        self.bytes -= self.entries.pop_front().map_or(self.bytes, |(_, bytes)| bytes);
    }

    /// Removes the entries from this index on.
    pub(super) fn truncate(&mut self, from: u64) {
        while self.entries.back().is_some_and(|(last, _)| last.log_id.index >= from) {
            self.bytes -= self.entries.pop_back().map_or(0, |(_, bytes)| bytes);
        }
    }

    /// Removes the entries up to and including this index.
    pub(super) fn purge(&mut self, last_purged_index: u64) {
        while self.entries.front().is_some_and(|(first, _)| first.log_id.index <= last_purged_index) {
            self.evict_oldest();
        }
    }

    /// Returns the entries with `from <= index < to`, limited to `max_bytes` but at least one. Returns `None` if the
    /// range is not fully cached.
    pub(super) fn read(&self, from: u64, to: u64, max_bytes: usize) -> Option<Vec<Entry>> {
        let (first, _) = self.entries.front()?;
        let start = usize::try_from(from.checked_sub(first.log_id.index)?).ok()?;
        let end = start.checked_add(usize::try_from(to.checked_sub(from)?).ok()?)?;
        if end > self.entries.len() {
            return None;
        }
        let mut bytes = 0;
        let mut out = Vec::with_capacity(end - start);
        for (entry, length) in self.entries.range(start..end) {
            bytes += length;
            if bytes > max_bytes && !out.is_empty() {
                break;
            }
            out.push(entry.clone());
        }
        Some(out)
    }
}

#[cfg(test)]
mod tests {
    use openraft::EntryPayload;
    use openraft::vote::RaftLeaderId;

    use super::*;
    use crate::types::{LeaderId, LogId};

    fn blank_entries(term: u64, indexes: std::ops::Range<u64>, bytes: usize) -> Vec<(Entry, usize)> {
        let entry = |index| Entry { log_id: LogId::new(LeaderId::new(term, 1), index), payload: EntryPayload::Blank };
        indexes.map(|index| (entry(index), bytes)).collect()
    }

    fn read(cache: &EntryCache, from: u64, to: u64, max_bytes: usize) -> Option<Vec<(u64, u64)>> {
        let entries = cache.read(from, to, max_bytes)?;
        Some(entries.iter().map(|entry| (entry.log_id.leader_id.term, entry.log_id.index)).collect())
    }

    #[test]
    fn range_is_served_only_if_fully_cached() {
        let mut cache = EntryCache::default();
        assert_eq!(read(&cache, 1, 2, usize::MAX), None);
        cache.append(blank_entries(1, 5..10, 100));
        assert_eq!(read(&cache, 5, 8, usize::MAX), Some(vec![(1, 5), (1, 6), (1, 7)]));
        assert_eq!(read(&cache, 8, 8, usize::MAX), Some(vec![]));
        for (from, to) in [(4, 8), (8, 11), (10, 12), (8, 7)] {
            assert_eq!(read(&cache, from, to, usize::MAX), None, "{from}..{to}");
        }
        assert_eq!(read(&cache, 5, 10, 250), Some(vec![(1, 5), (1, 6)]));
        assert_eq!(read(&cache, 5, 10, 1), Some(vec![(1, 5)]), "at least one entry is returned");
    }

    #[test]
    fn truncated_or_purged_entries_are_not_served() {
        let mut cache = EntryCache::default();
        cache.append(blank_entries(1, 1..10, 100));
        cache.truncate(6);
        assert_eq!(read(&cache, 5, 7, usize::MAX), None);
        cache.append(blank_entries(2, 6..8, 100));
        cache.purge(3);
        assert_eq!(read(&cache, 3, 5, usize::MAX), None);
        assert_eq!(read(&cache, 4, 8, usize::MAX), Some(vec![(1, 4), (1, 5), (2, 6), (2, 7)]));
        assert_eq!(cache.bytes, 400);
        cache.append(blank_entries(3, 20..21, 100));
        assert_eq!(read(&cache, 7, 8, usize::MAX), None, "after a snapshot the log continues at another index");
        assert_eq!((read(&cache, 20, 21, usize::MAX), cache.bytes), (Some(vec![(3, 20)]), 100));
        cache.purge(99);
        assert_eq!((cache.entries.len(), cache.bytes), (0, 0));
    }

    #[test]
    fn cache_size_is_bounded() {
        let mut cache = EntryCache::default();
        cache.append(blank_entries(1, 1..101, MAX_CACHED_BYTES / 10));
        assert_eq!((cache.entries.len(), read(&cache, 91, 101, usize::MAX).map(|read| read.len())), (10, Some(10)));
        cache.append(blank_entries(1, 101..102, MAX_CACHED_BYTES + 1));
        assert_eq!((cache.entries.len(), cache.bytes), (0, 0));
    }
}
