//! Caches the results of queries that many requests repeat, such as the decision on a client's token (ADR 88).
//!
//! A result is reused only in a view in which everything that the query read is unchanged and no deadline that it
//! checked has passed. A cached result is therefore the one that the query would return, and nothing has to invalidate it.

pub mod size;
#[cfg(test)]
mod tests;

use std::any::{Any, TypeId};
use std::hash::{Hash, Hasher};
use std::sync::Arc;

use quick_cache::Weighter;
use quick_cache::sync::Cache;
use raft_store_core::{AbortError, QueryDependencies, View};
use sha2::{Digest as _, Sha256};

/// The limit on the estimated size of all entries.
const CAPACITY_BYTES: u64 = 16 * 1024 * 1024;
/// Larger entries are not cached. Each would evict many others, and must fit into one of the cache's shards.
const MAX_ENTRY_BYTES: usize = 64 * 1024;
/// The size of an entry's slot and reference counts.
const ENTRY_OVERHEAD: usize = 192;
/// Used only to size the hash table.
const TYPICAL_ENTRY_BYTES: u64 = 4096;

/// The result of a cached query. The type identifies the query, so each query needs a type of its own.
pub trait CachedResult: Send + Sync + 'static {
    /// Estimates the memory that the result owns, beyond its own size; see [`size`].
    fn estimated_bytes(&self) -> usize;
}

/// The outcome of a lookup, for metrics.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LookupOutcome {
    /// A cached result was returned.
    Hit,
    /// The query ran, and its result was cached.
    Miss,
    /// The query ran, and returned a rejection.
    Rejected,
    /// The query ran, and its result is too large or depends on something that cannot be checked later.
    Uncacheable,
}

/// The type of a query's result, and the SHA-256 hash of its parameters, which may include a token.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct QueryKey(TypeId, [u8; 32]);

/// Computes the hash of a query's parameters.
#[derive(Default)]
struct ParameterHasher(Sha256);

impl Hasher for ParameterHasher {
    fn write(&mut self, bytes: &[u8]) {
        self.0.update(bytes);
    }

    fn finish(&self) -> u64 {
        self.0.clone().finalize().first_chunk().copied().map_or(0, u64::from_be_bytes)
    }
}

#[derive(Clone)]
struct CacheEntry {
    result: Arc<dyn Any + Send + Sync>,
    dependencies: Arc<QueryDependencies>,
    estimated_bytes: u64,
}

#[derive(Clone, Copy)]
struct EntryWeighter;

impl Weighter<QueryKey, CacheEntry> for EntryWeighter {
    fn weight(&self, _: &QueryKey, entry: &CacheEntry) -> u64 {
        entry.estimated_bytes
    }
}

/// The cached query results of one node. It must be used only with views of one store.
pub struct QueryCache {
    entries: Cache<QueryKey, CacheEntry, EntryWeighter>,
    observer: Box<dyn Fn(LookupOutcome) + Send + Sync>,
}

impl std::fmt::Debug for QueryCache {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("QueryCache").field("entries", &self.entries.len()).finish_non_exhaustive()
    }
}

impl Default for QueryCache {
    fn default() -> Self {
        Self::new(|_| {})
    }
}

impl QueryCache {
    /// Creates an empty cache that reports the outcome of each lookup to `observer`.
    pub fn new(observer: impl Fn(LookupOutcome) + Send + Sync + 'static) -> Self {
        let items = usize::try_from(CAPACITY_BYTES / TYPICAL_ENTRY_BYTES).unwrap_or_default();
        Self { entries: Cache::with_weighter(items, CAPACITY_BYTES, EntryWeighter), observer: Box::new(observer) }
    }

    /// Returns the result that `query` has in this view, from the cache if possible. Rejections are not cached, so
    /// invented names and tokens cannot fill the cache.
    ///
    /// The result may depend only on `parameters`, on what the query reads from the view that it is given, and on
    /// records that it passes to [`View::depend_on`].
    ///
    /// # Errors
    /// Those of `query`. Outer error: also when storage fails.
    pub fn get_or_run<V: CachedResult, E>(
        &self,
        view: &View<'_>,
        parameters: impl Hash,
        query: impl FnOnce(&View<'_>) -> Result<Result<V, E>, AbortError>,
    ) -> Result<Result<Arc<V>, E>, AbortError> {
        let mut hasher = ParameterHasher::default();
        parameters.hash(&mut hasher);
        let key = QueryKey(TypeId::of::<V>(), hasher.0.finalize().into());
        if let Some(result) = self.get(view, &key)?.and_then(|result| result.downcast().ok()) {
            return Ok(Ok(result));
        }
        let (outcome, dependencies) = view.record_dependencies(query);
        let outcome = outcome?.map(Arc::new);
        (self.observer)(match (&outcome, dependencies) {
            (Ok(result), Some(dependencies)) => {
                self.insert(key, Arc::<V>::clone(result), dependencies, size_of::<V>() + result.estimated_bytes())
            }
            (Ok(_), None) => LookupOutcome::Uncacheable,
            (Err(_), _) => LookupOutcome::Rejected,
        });
        Ok(outcome)
    }

    /// Removes all entries.
    pub fn clear(&self) {
        self.entries.clear();
    }

    fn get(&self, view: &View<'_>, key: &QueryKey) -> Result<Option<Arc<dyn Any + Send + Sync>>, AbortError> {
        let Some(entry) = self.entries.get(key) else { return Ok(None) };
        if view.satisfies(&entry.dependencies)? {
            (self.observer)(LookupOutcome::Hit);
            return Ok(Some(entry.result));
        }
        self.entries.remove(key);
        Ok(None)
    }

    fn insert(
        &self,
        key: QueryKey,
        result: Arc<dyn Any + Send + Sync>,
        dependencies: QueryDependencies,
        result_bytes: usize,
    ) -> LookupOutcome {
        let bytes = ENTRY_OVERHEAD + result_bytes + dependencies.estimated_bytes();
        if bytes > MAX_ENTRY_BYTES {
            return LookupOutcome::Uncacheable;
        }
        let entry = CacheEntry { result, dependencies: Arc::new(dependencies), estimated_bytes: bytes as u64 };
        self.entries.insert(key, entry);
        LookupOutcome::Miss
    }
}
