//! The store for the node's own background tasks. It works even when the node rejects all other requests.

use std::sync::Arc;

use raft_store_core::store::{Backend, BoxFuture, TxFn, ViewFn};
use raft_store_core::{Freshness, StoreError, StoreRequest, StoreResponse};

use super::ReplicatedBackend;

/// A backend for background tasks that keeps working while the node is quarantined.
pub(crate) struct InternalStore(pub(crate) Arc<ReplicatedBackend>);

impl Backend for InternalStore {
    fn transact<'a>(
        &'a self,
        cx: &'a StoreRequest,
        f: &'a mut TxFn<'_>,
    ) -> BoxFuture<'a, Result<StoreResponse<()>, StoreError>> {
        Box::pin(self.0.run_transaction(cx, f))
    }

    fn view<'a>(
        &'a self,
        cx: &'a StoreRequest,
        freshness: Freshness,
        f: &'a mut ViewFn<'_>,
    ) -> BoxFuture<'a, Result<StoreResponse<()>, StoreError>> {
        Box::pin(self.0.read(cx, freshness, f))
    }
}
