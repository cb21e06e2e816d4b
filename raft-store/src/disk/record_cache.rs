//! A cache of recently read values, so that the records that every request needs (a realm, its keys, a client) are not
//! looked up in RocksDB each time. A lookup there searches memtables, filters and blocks.
//!
//! A cached value comes from one snapshot. It is valid for another snapshot if its key was not written between the two.
//! This is known without a list of keys: each key hashes to one of many stripes, and before a batch is written, each
//! stripe that it touches takes the batch's revision. A value read at `a` is therefore valid at `b` if its stripe last
//! changed at or before both. Keys that share a stripe only cost each other a lookup.
//!
//! Every read returns what RocksDB would return (docs/internals/store.md, rule 6). A test applies the same log with and
//! without the cache.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use quick_cache::Weighter;
use quick_cache::sync::{Cache, DefaultLifecycle};

/// Maximum total size of the cached values, in bytes.
pub(crate) const RECORD_CACHE_BYTES: u64 = 8 * 1024 * 1024;
/// Larger values are not cached: a logo would evict thousands of records.
const MAX_VALUE_BYTES: usize = 8 * 1024;
/// Memory per entry in addition to its bytes: the hash table slot, the key's box and the value's reference counts.
const ENTRY_OVERHEAD: usize = 96;
/// The stripe revisions take 0.5 MiB. At 5,000 transactions per second with ten keys each, a stripe is invalidated
/// needlessly every 1.3 s.
const STRIPES: u64 = 1 << 16;
/// Used only to size the hash table.
const TYPICAL_WEIGHT: u64 = 512;

/// Unseeded, so that a simulation is reproducible. Deliberate key collisions can only slow down a bounded table.
type UnseededHasher = BuildHasherDefault<DefaultHasher>;

#[derive(Clone)]
struct CachedValue {
    revision: u64,
    value: Option<Arc<[u8]>>,
}

#[derive(Clone, Copy)]
struct ByteWeighter;

impl Weighter<Box<[u8]>, CachedValue> for ByteWeighter {
    fn weight(&self, key: &Box<[u8]>, cached: &CachedValue) -> u64 {
        (key.len() + cached.value.as_ref().map_or(0, |value| value.len()) + ENTRY_OVERHEAD) as u64
    }
}

/// The cached values of one generation of the state.
pub(crate) struct RecordCache {
    values: Cache<Box<[u8]>, CachedValue, ByteWeighter, UnseededHasher>,
    stripe_revisions: Box<[AtomicU64]>,
}

impl std::fmt::Debug for RecordCache {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("RecordCache").field("values", &self.values.len()).finish_non_exhaustive()
    }
}

impl RecordCache {
    /// Creates a cache of up to `bytes` bytes. Zero disables caching.
    pub(crate) fn new(bytes: u64) -> Self {
        let items = usize::try_from(bytes / TYPICAL_WEIGHT).unwrap_or_default();
        let values = Cache::with(items, bytes, ByteWeighter, UnseededHasher::default(), DefaultLifecycle::default());
        Self { values, stripe_revisions: (0..STRIPES).map(|_| AtomicU64::new(0)).collect() }
    }

    fn stripe(&self, key: &[u8]) -> Option<&AtomicU64> {
        let stripe = UnseededHasher::default().hash_one(key) % STRIPES;
        self.stripe_revisions.get(usize::try_from(stripe).ok()?)
    }

    /// Returns the cached value of `key` for a snapshot at revision `snapshot_revision`. The outer `None` is a cache miss; the inner
    /// `None` means that the key is absent.
    #[expect(clippy::option_option, reason = "a cached absence differs from a cache miss")]
    pub(crate) fn get(&self, key: &[u8], snapshot_revision: u64) -> Option<Option<Vec<u8>>> {
        let cached = self.values.get(key)?;
        let changed = self.stripe(key)?.load(Ordering::Acquire);
        (changed <= cached.revision.min(snapshot_revision)).then(|| cached.value.as_deref().map(<[u8]>::to_vec))
    }

    /// Caches a value read from a snapshot at revision `snapshot_revision`.
    pub(crate) fn insert(&self, key: &[u8], value: Option<&[u8]>, snapshot_revision: u64) {
        if value.is_none_or(|value| value.len() <= MAX_VALUE_BYTES) {
            self.values.insert(key.into(), CachedValue { revision: snapshot_revision, value: value.map(Arc::from) });
        }
    }

    /// Invalidates a key. Must be called for every key of a batch before the batch is written, with the state's
    /// revision after the batch.
    pub(crate) fn invalidate(&self, key: &[u8], revision: u64) {
        if let Some(changed) = self.stripe(key) {
            changed.fetch_max(revision, Ordering::Release);
        }
    }

    /// Permanently invalidates everything that was read before `revision`.
    pub(crate) fn invalidate_all(&self, revision: u64) {
        for changed in &self.stripe_revisions {
            changed.fetch_max(revision, Ordering::Release);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn value_is_valid_only_for_snapshots_with_no_write_in_between() {
        let cache = RecordCache::new(RECORD_CACHE_BYTES);
        assert_eq!(cache.get(b"k", 5), None);
        cache.insert(b"k", Some(b"old"), 5);
        cache.insert(b"none", None, 5);
        assert_eq!(cache.get(b"k", 5), Some(Some(b"old".to_vec())));
        assert_eq!(cache.get(b"k", 9), Some(Some(b"old".to_vec())));
        assert_eq!(cache.get(b"k", 3), Some(Some(b"old".to_vec())), "unchanged since the beginning");
        assert_eq!(cache.get(b"none", 9), Some(None));

        cache.invalidate(b"k", 7);
        for snapshot_revision in [3, 5, 6, 7, 8] {
            assert_eq!(cache.get(b"k", snapshot_revision), None, "{snapshot_revision}");
        }
        // A snapshot from before the write caches what it read. That value is valid for no snapshot.
        cache.insert(b"k", Some(b"old"), 6);
        assert_eq!(cache.get(b"k", 7), None);
        assert_eq!(cache.get(b"k", 6), None);
        cache.insert(b"k", Some(b"new"), 7);
        assert_eq!(cache.get(b"k", 8), Some(Some(b"new".to_vec())));
        assert_eq!(cache.get(b"k", 6), None, "an old snapshot does not see the new value");
        assert_eq!(cache.get(b"none", 9), Some(None), "another key");

        cache.invalidate_all(8);
        assert_eq!((cache.get(b"k", 8), cache.get(b"none", 8)), (None, None));
    }

    #[test]
    fn cache_is_bounded_and_skips_large_values() {
        let cache = RecordCache::new(64 * 1024);
        for key in 0_u32..10_000 {
            cache.insert(&key.to_be_bytes(), Some(&[7; 100]), 1);
        }
        assert!(cache.values.weight() <= 64 * 1024);
        cache.insert(b"large", Some(&[0; MAX_VALUE_BYTES + 1]), 1);
        assert_eq!(cache.get(b"large", 1), None);
        let disabled_cache = RecordCache::new(0);
        disabled_cache.insert(b"k", Some(b"v"), 1);
        assert_eq!(disabled_cache.get(b"k", 1), None);
    }
}
