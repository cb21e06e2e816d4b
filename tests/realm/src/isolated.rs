//! A replica without a quorum.

use std::future::ready;
use std::sync::Arc;
use std::time::Duration;

use raft_store_core::memory::MemoryStore;
use raft_store_core::store::{Backend, BoxFuture, TxFn, ViewFn};
use raft_store_core::{Freshness, Store, StoreError, StoreRequest, StoreResponse};

use crate::TestRealm;

impl TestRealm {
    /// Returns the same state as seen by a replica that is cut off from the others. Local reads still succeed. If
    /// `is_within_grace` is true, so do the reads for issuing tokens, with an age of one second. Everything else fails
    /// with `error`.
    pub fn isolated_store(&self, is_within_grace: bool, error: StoreError) -> Store {
        Store::new(Arc::new(IsolatedBackend { memory_store: self.memory_store.clone(), is_within_grace, error }))
    }
}

struct IsolatedBackend {
    memory_store: Arc<MemoryStore>,
    is_within_grace: bool,
    error: StoreError,
}

impl Backend for IsolatedBackend {
    fn transact<'a>(
        &'a self,
        _: &'a StoreRequest,
        _: &'a mut TxFn<'_>,
    ) -> BoxFuture<'a, Result<StoreResponse<()>, StoreError>> {
        Box::pin(ready(Err(self.error.clone())))
    }

    fn view<'a>(
        &'a self,
        cx: &'a StoreRequest,
        fresh: Freshness,
        f: &'a mut ViewFn<'_>,
    ) -> BoxFuture<'a, Result<StoreResponse<()>, StoreError>> {
        match fresh {
            Freshness::Local => self.memory_store.view(cx, fresh, f),
            Freshness::Issuing { grace } if self.is_within_grace && grace == Duration::from_secs(10) => {
                let result = self.memory_store.view(cx, fresh, f);
                Box::pin(async { Ok(StoreResponse { age: Duration::from_secs(1), ..result.await? }) })
            }
            _ => Box::pin(ready(Err(self.error.clone()))),
        }
    }
}
