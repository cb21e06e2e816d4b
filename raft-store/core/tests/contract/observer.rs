//! Tests that an audit observer is notified of committed events exactly once.

use std::future::Future;
use std::pin::pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker};

use parking_lot::Mutex;
use raft_store_core::memory::MemoryStore;
use raft_store_core::store::{BoxFuture, TxFn, ViewFn};
use raft_store_core::{
    Backend, Chain, Done, Event, Freshness, Request, Revision, Store, StoreError, Timestamp, Tx, TxDecision,
};

/// A backend that evaluates each transaction twice, as after a conflict.
struct Twice(Arc<MemoryStore>);

impl Backend for Twice {
    fn transact<'a>(&'a self, cx: &'a Request, f: &'a mut TxFn<'_>) -> BoxFuture<'a, Result<Done<()>, StoreError>> {
        self.0.run(|tx| f(tx).map(|_| TxDecision::NoWrite(()))).unwrap();
        self.0.transact(cx, f)
    }

    fn view<'a>(
        &'a self,
        cx: &'a Request,
        fresh: Freshness,
        f: &'a mut ViewFn<'_>,
    ) -> BoxFuture<'a, Result<Done<()>, StoreError>> {
        self.0.view(cx, fresh, f)
    }
}

/// Returns the result of a future that is immediately ready.
fn now<T>(future: impl Future<Output = T>) -> T {
    match pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(value) => value,
        Poll::Pending => panic!("a store in memory waits for nothing"),
    }
}

#[test]
fn committed_events_are_told_once_and_no_others() {
    let told = Arc::new(Mutex::new(Vec::new()));
    let tells = Arc::clone(&told);
    let memory = MemoryStore::new(Timestamp(1), []);
    let store = Store::new(Arc::new(Twice(memory))).observed_by(Some(Arc::new(move |evaluated| {
        let events: Vec<_> = evaluated.events().map(|(chain, body)| (chain.to_owned(), body.to_vec())).collect();
        let tells = Arc::clone(&tells);
        Box::new(move |commit| tells.lock().push((commit, events)))
    })));
    let run = |decision: TxDecision<()>, event: Option<&str>| {
        let step = |tx: &mut Tx<'_>| {
            if let Some(event) = event {
                tx.audit(&Chain::Realm("vo".to_owned()), Event(event.into()));
            }
            Ok(decision)
        };
        now(store.transact(&Request::new("test"), step)).unwrap();
        std::mem::take(&mut *told.lock())
    };
    assert_eq!(run(TxDecision::Commit(()), Some("a")), [(Revision(1), vec![("vo".to_owned(), b"a".to_vec())])]);
    assert_eq!(run(TxDecision::NoWrite(()), Some("b")), []);
    assert_eq!(run(TxDecision::Commit(()), None), []);
}
