//! Limits how often a metadata query service is asked for an entity that it cannot supply.

use std::collections::HashMap;
use std::time::{Duration, Instant};

use parking_lot::Mutex;

/// How long an entity is not queried again after a query that failed or found nothing.
const BACKOFF: Duration = Duration::from_secs(10);
const MAX_FAILED_QUERIES: usize = 256;

/// The entity IDs whose last query on this node yielded no metadata, with the time of that query.
#[derive(Default)]
pub(super) struct FailedQueries(Mutex<HashMap<String, Instant>>);

impl FailedQueries {
    pub(super) fn contains(&self, entity_id: &str) -> bool {
        self.0.lock().get(entity_id).is_some_and(|failed_at| failed_at.elapsed() < BACKOFF)
    }

    pub(super) fn insert(&self, entity_id: &str) {
        let mut queries = self.0.lock();
        queries.retain(|_, failed_at| failed_at.elapsed() < BACKOFF);
        if queries.len() < MAX_FAILED_QUERIES {
            queries.insert(entity_id.to_owned(), Instant::now());
        }
    }
}
