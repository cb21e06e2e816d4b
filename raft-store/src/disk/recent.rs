//! A cache of recently read values, so that the records that every request needs (a realm, its keys, a client) are not
//! looked up in RocksDB each time. A lookup there searches memtables, filters and blocks.
//!
//! A cached value comes from one snapshot. It is valid for another snapshot if its key was not written between the two.
//! This is known without a list of keys: each key hashes to one of many stripes, and before a batch is written, each
//! stripe that it touches takes the batch's revision. A value read at `a` is therefore valid at `b` if its stripe last
//! changed at or before both. Keys that share a stripe only cost each other a lookup.
//!
//! Every read returns what RocksDB would return (store.md 6). A test applies the same log with and without the cache.

use std::hash::{BuildHasher, BuildHasherDefault, DefaultHasher};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use prometheus::IntCounter;
use prometheus::core::Collector;
use quick_cache::Weighter;
use quick_cache::sync::{Cache, DefaultLifecycle};

/// Maximum total size of the cached values, in bytes.
pub(crate) const RECENT_BYTES: u64 = 8 * 1024 * 1024;
/// Larger values are not cached: a logo would evict thousands of records.
const LARGEST: usize = 8 * 1024;
/// Memory per entry in addition to its bytes: the hash table slot, the key's box and the value's reference counts.
const OVERHEAD: usize = 96;
/// The stripe revisions take 0.5 MiB. At 5,000 transactions per second with ten keys each, a stripe is invalidated
/// needlessly every 1.3 s.
const STRIPES: u64 = 1 << 16;
/// Used only to size the hash table.
const TYPICAL_WEIGHT: u64 = 512;

/// Unseeded, so that a simulation is reproducible. Deliberate key collisions can only slow down a bounded table.
type Hasher = BuildHasherDefault<DefaultHasher>;

#[derive(Clone)]
struct Known {
    at: u64,
    value: Option<Arc<[u8]>>,
}

#[derive(Clone, Copy)]
struct Weight;

impl Weighter<Box<[u8]>, Known> for Weight {
    fn weight(&self, key: &Box<[u8]>, known: &Known) -> u64 {
        (key.len() + known.value.as_ref().map_or(0, |value| value.len()) + OVERHEAD) as u64
    }
}

/// Cache hit and miss counters.
#[derive(Clone)]
pub(crate) struct RecentStats {
    pub(crate) known: IntCounter,
    pub(crate) looked_up: IntCounter,
}

impl RecentStats {
    pub(crate) fn new() -> prometheus::Result<Self> {
        let count = |name: &str, help: &str| IntCounter::new(name, help);
        Ok(Self {
            known: count("woad_record_cache_hits_total", "Point reads served from the record cache.")?,
            looked_up: count("woad_record_cache_misses_total", "Point reads that missed the record cache and were served by RocksDB.")?,
        })
    }

    pub(crate) fn collectors(&self) -> Vec<Box<dyn Collector>> {
        vec![Box::new(self.known.clone()), Box::new(self.looked_up.clone())]
    }
}

/// The cached values of one generation of the state.
pub(crate) struct Recent {
    values: Cache<Box<[u8]>, Known, Weight, Hasher>,
    changed: Box<[AtomicU64]>,
}

impl std::fmt::Debug for Recent {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Recent").field("values", &self.values.len()).finish_non_exhaustive()
    }
}

impl Recent {
    /// Creates a cache of up to `bytes` bytes. Zero disables caching.
    pub(crate) fn new(bytes: u64) -> Self {
        let items = usize::try_from(bytes / TYPICAL_WEIGHT).unwrap_or_default();
        let values = Cache::with(items, bytes, Weight, Hasher::default(), DefaultLifecycle::default());
        Self { values, changed: (0..STRIPES).map(|_| AtomicU64::new(0)).collect() }
    }

    fn changed(&self, key: &[u8]) -> Option<&AtomicU64> {
        let stripe = Hasher::default().hash_one(key) % STRIPES;
        self.changed.get(usize::try_from(stripe).ok()?)
    }

    /// Returns the cached value of `key` for a snapshot at revision `at`. The outer `None` is a cache miss; the inner
    /// `None` means that the key is absent.
    #[expect(clippy::option_option, reason = "a cached absence differs from a cache miss")]
    pub(crate) fn get(&self, key: &[u8], at: u64) -> Option<Option<Vec<u8>>> {
        let known = self.values.get(key)?;
        let changed = self.changed(key)?.load(Ordering::Acquire);
        (changed <= known.at.min(at)).then(|| known.value.as_deref().map(<[u8]>::to_vec))
    }

    /// Caches a value read from a snapshot at revision `at`.
    pub(crate) fn keep(&self, key: &[u8], value: Option<&[u8]>, at: u64) {
        if value.is_none_or(|value| value.len() <= LARGEST) {
            self.values.insert(key.into(), Known { at, value: value.map(Arc::from) });
        }
    }

    /// Invalidates a key. Must be called for every key of a batch before the batch is written, with the state's
    /// revision after the batch.
    pub(crate) fn changing(&self, key: &[u8], revision: u64) {
        if let Some(changed) = self.changed(key) {
            changed.fetch_max(revision, Ordering::Release);
        }
    }

    /// Permanently invalidates everything that was read before `revision`.
    pub(crate) fn changing_all(&self, revision: u64) {
        for changed in &self.changed {
            changed.fetch_max(revision, Ordering::Release);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_counts_until_its_key_is_written_and_for_no_snapshot_across_that() {
        let recent = Recent::new(RECENT_BYTES);
        assert_eq!(recent.get(b"k", 5), None);
        recent.keep(b"k", Some(b"old"), 5);
        recent.keep(b"none", None, 5);
        assert_eq!(recent.get(b"k", 5), Some(Some(b"old".to_vec())));
        assert_eq!(recent.get(b"k", 9), Some(Some(b"old".to_vec())));
        assert_eq!(recent.get(b"k", 3), Some(Some(b"old".to_vec())), "unchanged since the beginning");
        assert_eq!(recent.get(b"none", 9), Some(None));

        recent.changing(b"k", 7);
        for at in [3, 5, 6, 7, 8] {
            assert_eq!(recent.get(b"k", at), None, "{at}");
        }
        // A snapshot from before the write caches what it read. That value is valid for no snapshot.
        recent.keep(b"k", Some(b"old"), 6);
        assert_eq!(recent.get(b"k", 7), None);
        assert_eq!(recent.get(b"k", 6), None);
        recent.keep(b"k", Some(b"new"), 7);
        assert_eq!(recent.get(b"k", 8), Some(Some(b"new".to_vec())));
        assert_eq!(recent.get(b"k", 6), None, "an old snapshot does not see the new value");
        assert_eq!(recent.get(b"none", 9), Some(None), "another key");

        recent.changing_all(8);
        assert_eq!((recent.get(b"k", 8), recent.get(b"none", 8)), (None, None));
    }

    #[test]
    fn so_much_is_kept_at_most_and_nothing_large() {
        let recent = Recent::new(64 * 1024);
        for key in 0_u32..10_000 {
            recent.keep(&key.to_be_bytes(), Some(&[7; 100]), 1);
        }
        assert!(recent.values.weight() <= 64 * 1024);
        recent.keep(b"large", Some(&[0; LARGEST + 1]), 1);
        assert_eq!(recent.get(b"large", 1), None);
        let none = Recent::new(0);
        none.keep(b"k", Some(b"v"), 1);
        assert_eq!(none.get(b"k", 1), None);
    }
}
