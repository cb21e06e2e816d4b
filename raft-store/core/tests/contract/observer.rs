//! Tests that an audit observer is notified of committed events exactly once.

use std::future::Future;
use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};

use parking_lot::Mutex;
use raft_store_core::memory::MemoryStore;
use raft_store_core::store::{BoxFuture, TxFn, ViewFn};
use raft_store_core::{
    AuditChain, Backend, EncodedEvent, Freshness, Revision, Store, StoreError, StoreRequest, StoreResponse, Timestamp,
    Tx, TxDecision,
};

/// A backend that evaluates each transaction twice, as after a conflict.
struct RetryingBackend(Arc<MemoryStore>);

impl Backend for RetryingBackend {
    fn transact<'a>(
        &'a self,
        cx: &'a StoreRequest,
        f: &'a mut TxFn<'_>,
    ) -> BoxFuture<'a, Result<StoreResponse<()>, StoreError>> {
        self.0.run(|tx| f(tx).map(|_| TxDecision::NoWrite(()))).unwrap();
        self.0.transact(cx, f)
    }

    fn view<'a>(
        &'a self,
        cx: &'a StoreRequest,
        fresh: Freshness,
        f: &'a mut ViewFn<'_>,
    ) -> BoxFuture<'a, Result<StoreResponse<()>, StoreError>> {
        self.0.view(cx, fresh, f)
    }
}

/// Returns the result of a future that is immediately ready.
fn poll_ready<T>(future: impl Future<Output = T>) -> T {
    match pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(value) => value,
        Poll::Pending => panic!("an in-memory store must never return Pending"),
    }
}

#[test]
fn observer_is_notified_once_and_only_of_committed_events() {
    let notified = Arc::new(Mutex::new(Vec::new()));
    let sink = Arc::clone(&notified);
    let memory = MemoryStore::new(Timestamp(1), []);
    let store = Store::new(Arc::new(RetryingBackend(memory))).with_observer(Some(Arc::new(move |evaluated| {
        let events: Vec<_> = evaluated.events().map(|(chain, body)| (chain.to_owned(), body.to_vec())).collect();
        let sink = Arc::clone(&sink);
        Box::new(move |commit| sink.lock().push((commit, events)))
    })));
    let run = |decision: TxDecision<()>, event: Option<&str>| {
        let run_step = |tx: &mut Tx<'_>| {
            if let Some(event) = event {
                tx.audit(&AuditChain::Realm("vo".to_owned()), EncodedEvent(event.into()));
            }
            Ok(decision)
        };
        poll_ready(store.transact(&StoreRequest::new("test"), run_step)).unwrap();
        std::mem::take(&mut *notified.lock())
    };
    assert_eq!(run(TxDecision::Commit(()), Some("a")), [(Revision(1), vec![("vo".to_owned(), b"a".to_vec())])]);
    assert_eq!(run(TxDecision::NoWrite(()), Some("b")), []);
    assert_eq!(run(TxDecision::Commit(()), None), []);
}
