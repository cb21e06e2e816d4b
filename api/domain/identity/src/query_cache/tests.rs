//! Tests of what the cache stores and for how long. The store's tests cover when a result is valid.

use std::cell::Cell;

use parking_lot::Mutex;
use raft_store_core::memory::MemoryStore;
use raft_store_core::{Read as _, Timestamp};

use super::*;

struct SizedResult(usize);

impl CachedResult for SizedResult {
    fn estimated_bytes(&self) -> usize {
        self.0
    }
}

struct Fixture {
    store: Arc<MemoryStore>,
    cache: QueryCache,
    last_outcome: Arc<Mutex<Option<LookupOutcome>>>,
}

impl Fixture {
    fn new() -> Self {
        let last_outcome = Arc::<Mutex<_>>::default();
        let observed = Arc::clone(&last_outcome);
        let cache = QueryCache::new(move |outcome| *observed.lock() = Some(outcome));
        Self { store: MemoryStore::new(Timestamp(1), []), cache, last_outcome }
    }

    /// Looks up a query, and returns the outcome that the observer saw.
    fn look_up(&self, parameters: impl Hash, query: impl Fn(&View<'_>) -> Result<SizedResult, ()>) -> LookupOutcome {
        let has_run = Cell::new(false);
        let query = |view: &View<'_>| {
            has_run.set(true);
            Ok(query(view))
        };
        self.store.with_view(|view| self.cache.get_or_run(view, parameters, query).map(drop)).unwrap();
        let outcome = self.last_outcome.lock().take().unwrap();
        assert_eq!(has_run.get(), outcome != LookupOutcome::Hit);
        outcome
    }
}

#[test]
fn result_is_cached_for_its_parameters_until_the_cache_is_cleared() {
    let fixture = Fixture::new();
    let look_up = |parameters| fixture.look_up(parameters, |_| Ok(SizedResult(1)));
    assert_eq!(look_up(("ab", "c")), LookupOutcome::Miss);
    assert_eq!(look_up(("a", "bc")), LookupOutcome::Miss);
    assert_eq!(look_up(("ab", "c")), LookupOutcome::Hit);
    fixture.cache.clear();
    assert_eq!(look_up(("ab", "c")), LookupOutcome::Miss);
}

#[test]
fn rejections_large_results_and_results_that_read_the_time_are_not_cached() {
    let fixture = Fixture::new();
    for _ in 0..2 {
        assert_eq!(fixture.look_up(1, |_| Err(())), LookupOutcome::Rejected);
        assert_eq!(fixture.look_up(2, |_| Ok(SizedResult(MAX_ENTRY_BYTES))), LookupOutcome::Uncacheable);
        assert_eq!(
            fixture.look_up(3, |view| Ok(SizedResult(view.now().0.count_ones() as usize))),
            LookupOutcome::Uncacheable
        );
    }
    assert!(fixture.cache.entries.is_empty());
}

#[test]
fn total_size_is_limited() {
    let fixture = Fixture::new();
    let result_bytes = MAX_ENTRY_BYTES / 2;
    for number in 0..2_000 {
        fixture.look_up(number, |_| Ok(SizedResult(result_bytes)));
    }
    let cached_bytes = (fixture.cache.entries.len() * result_bytes) as u64;
    assert!((CAPACITY_BYTES / 2..=CAPACITY_BYTES).contains(&cached_bytes), "{cached_bytes}");
}

#[test]
fn estimate_counts_each_element_of_a_json_array() {
    let numbers = serde_json::json!({"claim": vec![1; 8_000]});
    assert!(size::of_json(&numbers) > MAX_ENTRY_BYTES);
}
