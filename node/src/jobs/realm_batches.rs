//! Writes what a node has collected in memory for several realms, so that one realm's error does not affect the others.

use std::collections::VecDeque;
use std::time::Duration;

use raft_store_core::{AbortError, Store, StoreError, StoreRequest, Tx, TxDecision};
use woad_identity::RealmId;
use woad_identity::realms::realm;

use super::store_errors::is_store_failure;

/// Writes `items`, which must be sorted by realm, in transactions of at most `batch_size`. The items of deleted realms
/// are discarded. A batch that fails is retried for each of its realms. Returns the batches that failed, each with its
/// error.
pub(super) async fn write<'a, T: Clone + Send + Sync>(
    store: &Store,
    request: &StoreRequest,
    items: &'a [T],
    batch_size: usize,
    realm_of: fn(&T) -> &RealmId,
    write_batch: impl Fn(&mut Tx<'_>, &[T]) -> Result<TxDecision<()>, AbortError> + Send + Sync,
) -> Vec<(&'a [T], StoreError)> {
    let mut pending: VecDeque<&[T]> = items.chunks(batch_size).collect();
    let mut failed = Vec::new();
    while let Some(batch) = pending.pop_front() {
        let by_realm: Vec<&[T]> = batch.chunk_by(|left, right| realm_of(left) == realm_of(right)).collect();
        let result = store.transact(request, |tx| {
            let mut kept = Vec::new();
            for realm_items in &by_realm {
                if let Some(first) = realm_items.first()
                    && realm::get(tx, realm_of(first))?.is_some()
                {
                    kept.extend_from_slice(realm_items);
                }
            }
            write_batch(tx, &kept)
        });
        let Err(error) = result.await else { continue };
        if is_store_failure(&error) {
            failed.push((batch, error));
            let not_attempted = StoreError::Unavailable { retry_after: Duration::ZERO };
            failed.extend(pending.drain(..).map(|batch| (batch, not_attempted.clone())));
        } else if by_realm.len() > 1 {
            pending.extend(by_realm);
        } else {
            failed.push((batch, error));
        }
    }
    failed
}

#[cfg(test)]
mod tests {
    use raft_store_core::Timestamp;
    use raft_store_core::memory::MemoryStore;
    use woad_identity::events::stats::{self, ClientStats, ClientTokenCount};
    use woad_identity::realms::realm::{Realm, Realms};

    use super::*;

    fn write_unless_broken(tx: &mut Tx<'_>, batch: &[ClientTokenCount]) -> Result<TxDecision<()>, AbortError> {
        if batch.iter().any(|(realm, ..)| realm.as_str() == "a-broken") {
            return Err(AbortError::corrupt("record"));
        }
        stats::write_client_counts(tx, 1, batch)
    }

    #[tokio::test]
    async fn broken_and_deleted_realms_do_not_affect_the_rest_of_their_batch() {
        let memory = MemoryStore::new(Timestamp(1_000), woad_identity::tables());
        let realm = |id: &str| RealmId::parse(id).unwrap();
        for id in ["a-broken", "c-works"] {
            let row = Realm { issuer: id.to_owned(), ..Realm::default() };
            memory.run(|tx| tx.put::<Realms>(realm(id), row.clone()).map(TxDecision::Commit)).unwrap().unwrap();
        }
        let counts: [ClientTokenCount; 3] =
            ["a-broken", "b-deleted", "c-works"].map(|id| (realm(id), "wiki".to_owned(), 1));
        let store = Store::new(std::sync::Arc::<MemoryStore>::clone(&memory));
        let request = StoreRequest::new("test");
        let failed = write(&store, &request, &counts, 10, |count| &count.0, write_unless_broken).await;
        assert_eq!(failed, [(&counts[..1], StoreError::Stopped)]);
        let written = memory.with_view(|view| view.scan::<ClientStats>(&(), None, 9)).unwrap();
        assert_eq!(written.into_iter().map(|stored| stored.key.0).collect::<Vec<_>>(), [realm("c-works")]);
    }
}
