//! The store for the node's own background tasks. It works even when the node rejects all other requests.

use std::sync::Arc;

use raft_store_core::store::{Backend, BoxFuture, TxFn, ViewFn};
use raft_store_core::{Done, Freshness, Request, StoreError};

use super::Origin;

/// A backend for background tasks that keeps working while the node is quarantined.
pub(crate) struct InternalStore(pub(crate) Arc<Origin>);

impl Backend for InternalStore {
    fn transact<'a>(&'a self, cx: &'a Request, f: &'a mut TxFn<'_>) -> BoxFuture<'a, Result<Done<()>, StoreError>> {
        Box::pin(self.0.run(cx, f))
    }

    fn view<'a>(
        &'a self,
        cx: &'a Request,
        fresh: Freshness,
        f: &'a mut ViewFn<'_>,
    ) -> BoxFuture<'a, Result<Done<()>, StoreError>> {
        Box::pin(self.0.read(cx, fresh, f))
    }
}
