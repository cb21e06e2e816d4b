//! A replica without a quorum.

use std::future::ready;
use std::sync::Arc;
use std::time::Duration;

use raft_store_core::memory::MemoryStore;
use raft_store_core::store::{Backend, BoxFuture, TxFn, ViewFn};
use raft_store_core::{Done, Freshness, Request, Store, StoreError};

use crate::TestRealm;

impl TestRealm {
    /// Returns the same state as seen by a replica that is cut off from the others. Local reads still succeed. If
    /// `grace` is true, so do the reads for issuing tokens, with an age of one second. Everything else fails with
    /// `error`.
    pub fn cut_off(&self, grace: bool, error: StoreError) -> Store {
        Store::new(Arc::new(CutOff { memory: self.memory.clone(), grace, error }))
    }
}

struct CutOff {
    memory: Arc<MemoryStore>,
    grace: bool,
    error: StoreError,
}

impl Backend for CutOff {
    fn transact<'a>(&'a self, _: &'a Request, _: &'a mut TxFn<'_>) -> BoxFuture<'a, Result<Done<()>, StoreError>> {
        Box::pin(ready(Err(self.error.clone())))
    }

    fn view<'a>(
        &'a self,
        cx: &'a Request,
        fresh: Freshness,
        f: &'a mut ViewFn<'_>,
    ) -> BoxFuture<'a, Result<Done<()>, StoreError>> {
        match fresh {
            Freshness::Local => self.memory.view(cx, fresh, f),
            Freshness::Issuing { grace } if self.grace && grace == Duration::from_secs(10) => {
                let seen = self.memory.view(cx, fresh, f);
                Box::pin(async { Ok(Done { age: Duration::from_secs(1), ..seen.await? }) })
            }
            _ => Box::pin(ready(Err(self.error.clone()))),
        }
    }
}
