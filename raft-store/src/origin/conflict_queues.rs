//! Queues for conflicting transactions. Transactions that conflicted on the same key are retried one at a time
//! (docs/internals/store.md, rule 5).

use std::collections::HashMap;
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::sync::{Mutex as AsyncMutex, OwnedMutexGuard};

/// This node's queues, by conflicting key.
#[derive(Default)]
pub(crate) struct ConflictQueues(Mutex<HashMap<Vec<u8>, Arc<AsyncMutex<()>>>>);

impl ConflictQueues {
    /// Waits for the lock of a key. The caller must not hold the lock of another key.
    pub(crate) async fn lock_key(&self, key: &[u8]) -> OwnedMutexGuard<()> {
        let key_lock = {
            let mut queues = self.0.lock();
            queues.retain(|_, key_lock| Arc::strong_count(key_lock) > 1);
            Arc::clone(queues.entry(key.to_vec()).or_default())
        };
        key_lock.lock_owned().await
    }
}
