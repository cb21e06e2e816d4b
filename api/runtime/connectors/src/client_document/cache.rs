//! This node's recently fetched metadata documents, and its budgets for fetching more.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use raft_store_core::Timestamp;
use woad_identity::clients::client::registration::document::{DocumentError, FetchedDocument};
use woad_identity::{ClientId, RealmId};

/// The number of documents from which entries are evicted.
const MAX_ENTRIES: usize = 1024;
/// The fetches for unknown clients that one entry of a realm's list allows per minute. One IP address can sustain only
/// half as many.
const FETCHES_PER_MINUTE: u32 = 600;
/// The time from the start of a failed fetch until the next attempt.
const BACKOFF_MS: u64 = 15_000;

pub(super) type FetchResult = Result<Arc<FetchedDocument>, DocumentError>;
/// Locked during a fetch, so that concurrent requests share the response.
type Slot = Arc<tokio::sync::Mutex<LastFetch>>;

/// The result of the last fetch of one document, and the time until which it is not fetched again.
#[derive(Default)]
pub(super) struct LastFetch(Option<(FetchResult, Timestamp)>);

impl LastFetch {
    pub(super) fn get(&self, now: Timestamp) -> Option<FetchResult> {
        self.0.as_ref().filter(|(_, until)| now < *until).map(|(result, _)| result.clone())
    }

    pub(super) fn set(&mut self, result: FetchResult, now: Timestamp) {
        let until = result.as_ref().map_or(now.plus_ms(BACKOFF_MS), |document| document.refresh_at());
        self.0 = Some((result, until));
    }
}

#[derive(Default)]
struct FetchCounts {
    minute: u64,
    by_source: BTreeMap<(RealmId, String), u32>,
}

#[derive(Default)]
pub(super) struct DocumentCache {
    slots: Mutex<BTreeMap<(RealmId, ClientId), Slot>>,
    counts: Mutex<FetchCounts>,
}

impl DocumentCache {
    pub(super) fn slot(&self, realm: &RealmId, id: &ClientId, now: Timestamp) -> Slot {
        let mut slots = self.slots.lock();
        let is_in_use = |slot: &Slot| Arc::strong_count(slot) > 1;
        if slots.len() >= MAX_ENTRIES {
            // Evict empty entries first, because anyone can create them.
            slots.retain(|_, slot| is_in_use(slot) || slot.try_lock().is_ok_and(|last| last.get(now).is_some()));
            if slots.len() >= MAX_ENTRIES {
                slots.retain(|_, slot| is_in_use(slot));
            }
        }
        Arc::clone(slots.entry((realm.clone(), id.clone())).or_default())
    }

    /// Counts a fetch from a source, and returns whether it is within the budget.
    pub(super) fn admit(&self, realm: &RealmId, source: &str, now: Timestamp) -> bool {
        let mut counts = self.counts.lock();
        let minute = now.seconds() / 60;
        if counts.minute < minute {
            *counts = FetchCounts { minute, by_source: BTreeMap::new() };
        }
        let used = counts.by_source.entry((realm.clone(), source.to_owned())).or_default();
        *used = used.saturating_add(1);
        *used <= FETCHES_PER_MINUTE
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_source_has_a_budget_per_minute() {
        let (cache, realm) = (DocumentCache::default(), RealmId::parse("vo").unwrap());
        assert!((0..FETCHES_PER_MINUTE).all(|_| cache.admit(&realm, "a.example", Timestamp(0))));
        assert!(!cache.admit(&realm, "a.example", Timestamp(59_999)));
        assert!(cache.admit(&realm, "b.example", Timestamp(59_999)));
        assert!(cache.admit(&realm, "a.example", Timestamp(60_000)));
    }

    #[test]
    fn unknown_ids_neither_grow_the_cache_nor_end_a_backoff() {
        let (cache, realm) = (DocumentCache::default(), RealmId::parse("vo").unwrap());
        let slot = |number: usize| cache.slot(&realm, &ClientId::parse(&number.to_string()).unwrap(), Timestamp(0));
        slot(0).try_lock().unwrap().set(Err(DocumentError::Unreachable), Timestamp(0));
        for number in 1..3 * MAX_ENTRIES {
            slot(number);
        }
        assert!(cache.slots.lock().len() <= MAX_ENTRIES);
        assert!(slot(0).try_lock().unwrap().get(Timestamp(BACKOFF_MS - 1)).is_some());
        assert!(slot(0).try_lock().unwrap().get(Timestamp(BACKOFF_MS)).is_none());
    }
}
