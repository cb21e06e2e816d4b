//! A cache of expensive searches, so that the next page of the same search need not scan all rows again.

use std::collections::VecDeque;
use std::sync::Arc;

use parking_lot::Mutex;

use super::rows::ChunkView;
use super::slots::ChunkBitSet;

/// The maximum number of cached searches. Each takes 150 KB for 10⁶ users.
const MAX_ENTRIES: usize = 16;

/// The result of a search.
#[derive(Debug)]
pub(super) struct CachedSearch {
    /// The versions of the chunks that were scanned.
    pub(super) versions: Vec<u64>,
    /// The matching rows of each chunk.
    pub(super) matches: Vec<ChunkBitSet>,
}

impl CachedSearch {
    /// Returns the matching rows of a chunk, or `None` if the chunk is new or has changed since the search.
    pub(super) fn matches_in(&self, chunk_index: usize, chunk: ChunkView<'_>) -> Option<ChunkBitSet> {
        let is_same = self.versions.get(chunk_index) == Some(&chunk.version);
        self.matches.get(chunk_index).filter(|_| is_same).copied()
    }
}

type CacheEntry = (Box<[u8]>, Arc<CachedSearch>);

/// The most recent searches that had to scan many rows, by name. All versions of a list share the cache.
#[derive(Debug, Default)]
pub(super) struct SearchCache(Mutex<VecDeque<CacheEntry>>);

impl SearchCache {
    pub(super) fn get(&self, name: &[u8]) -> Option<Arc<CachedSearch>> {
        let mut entries = self.0.lock();
        let index = entries.iter().position(|(key, _)| **key == *name)?;
        let entry = entries.remove(index)?;
        let result = Arc::clone(&entry.1);
        entries.push_back(entry);
        Some(result)
    }

    pub(super) fn put(&self, name: &[u8], result: CachedSearch) {
        let mut entries = self.0.lock();
        entries.retain(|(key, _)| **key != *name);
        if entries.len() == MAX_ENTRIES {
            entries.pop_front();
        }
        entries.push_back((name.into(), Arc::new(result)));
    }
}
