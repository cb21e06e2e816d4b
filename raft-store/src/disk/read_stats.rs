//! The metrics of reads from the state.

use prometheus::IntCounter;
use prometheus::core::Collector;

/// Counters that show how well the caches of records and of empty ranges work.
#[derive(Clone)]
pub(crate) struct ReadStats {
    pub(crate) cache_hits: IntCounter,
    pub(crate) cache_misses: IntCounter,
    pub(crate) scanned_tombstones: IntCounter,
}

impl ReadStats {
    pub(crate) fn new() -> prometheus::Result<Self> {
        Ok(Self {
            cache_hits: IntCounter::new("woad_record_cache_hits_total", "Point reads served from the record cache.")?,
            cache_misses: IntCounter::new(
                "woad_record_cache_misses_total",
                "Point reads that missed the record cache and were served by RocksDB.",
            )?,
            scanned_tombstones: IntCounter::new(
                "woad_rocksdb_tombstones_scanned_total",
                "Deleted keys that range reads stepped over in RocksDB.",
            )?,
        })
    }

    pub(crate) fn collectors(&self) -> Vec<Box<dyn Collector>> {
        let Self { cache_hits, cache_misses, scanned_tombstones } = self.clone();
        vec![Box::new(cache_hits), Box::new(cache_misses), Box::new(scanned_tombstones)]
    }
}
