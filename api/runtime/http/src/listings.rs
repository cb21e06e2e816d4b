//! This node's in-memory listings of users and groups ([`woad_identity::listing`]).

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use raft_store_core::limits::DEFAULT_DEADLINE;
use raft_store_core::{Abort, Done, Freshness, Read, Request, Store, StoreError, View};
use tokio::runtime::{Handle, RuntimeFlavor};
use tokio::sync::Mutex;
use tokio::time::{Instant, sleep};
use woad_identity::access::{Right, Seen, see};
use woad_identity::listing::{Lists, OfRealm};
use woad_identity::{Caller, RealmId};

/// The pause between two attempts to read listings that are still being built.
const PAUSE: Duration = Duration::from_millis(5);
/// Number of records read from a table per batch while the listings are built. A batch takes about 5 ms.
const STEP: usize = 1000;

/// The listings, shared by all requests on a node.
#[derive(Default)]
pub struct Listings {
    lists: Mutex<Lists>,
    whole: AtomicBool,
}

impl Listings {
    /// Returns whether the listings were complete at their last update. They are rebuilt after a start, and after a
    /// snapshot is installed.
    pub fn are_whole(&self) -> bool {
        self.whole.load(Ordering::Relaxed)
    }

    /// Reads from a linearizable view, if the caller has this permission. The closure receives the realm's listings
    /// exactly as of that view, or `None` while they are being built.
    ///
    /// # Errors
    /// As [`Store::view`].
    pub async fn view<A: Send>(
        &self,
        store: &Store,
        request: &Request,
        who: (&RealmId, &Caller, Right),
        f: impl FnMut(Seen<'_, View<'_>>, Option<&OfRealm>) -> Result<A, Abort> + Send,
    ) -> Result<A, StoreError> {
        Ok(self.look(store, request, who, Freshness::Linearizable, f).await?.answer)
    }

    async fn look<A: Send>(
        &self,
        store: &Store,
        request: &Request,
        (realm, caller, right): (&RealmId, &Caller, Right),
        fresh: Freshness,
        mut f: impl FnMut(Seen<'_, View<'_>>, Option<&OfRealm>) -> Result<A, Abort> + Send,
    ) -> Result<Done<A>, StoreError> {
        let fresh = match fresh {
            // Obtain the current revision first, so that the lock is not held while waiting for other nodes.
            Freshness::Linearizable => {
                Freshness::AtLeast(store.view(request, fresh, |view| Ok(view.revision())).await?.answer)
            }
            known => known,
        };
        // The listings are locked before the view is opened, so that they are never newer than the view.
        let mut held = Some(self.lists.lock().await);
        let answer = store.view(request, fresh, |view| {
            aside(|| {
                let seen = see(view, realm, caller, right)?;
                let lists = match held.take() {
                    Some(mut lists) => self.follow(&mut lists, view)?.then(|| lists.of(seen)),
                    None => None,
                };
                f(seen, lists.as_ref())
            })
        });
        answer.await
    }

    /// Like [`Self::view`], but waits for complete listings. While this node is still building them, each attempt
    /// builds another part, until the request deadline. Returns `None` if they are still incomplete then.
    ///
    /// # Errors
    /// As [`Store::view`].
    pub async fn whole<A: Send>(
        &self,
        store: &Store,
        request: &Request,
        who: (&RealmId, &Caller, Right),
        f: impl FnMut(Seen<'_, View<'_>>, &OfRealm) -> Result<A, Abort> + Send,
    ) -> Result<Option<A>, StoreError> {
        Ok(self.whole_at(store, request, who, Freshness::Linearizable, f).await?.map(|done| done.answer))
    }

    /// Like [`Self::whole`], but reads from a view of this freshness, and also returns the view's age.
    ///
    /// # Errors
    /// As [`Store::view`].
    pub async fn whole_at<A: Send>(
        &self,
        store: &Store,
        request: &Request,
        who: (&RealmId, &Caller, Right),
        fresh: Freshness,
        mut f: impl FnMut(Seen<'_, View<'_>>, &OfRealm) -> Result<A, Abort> + Send,
    ) -> Result<Option<Done<A>>, StoreError> {
        let deadline = Instant::now() + DEFAULT_DEADLINE;
        loop {
            let look =
                |seen: Seen<'_, View<'_>>, lists: Option<&OfRealm>| lists.map(|lists| f(seen, lists)).transpose();
            let Done { answer, revision, age } = self.look(store, request, who, fresh, look).await?;
            if answer.is_some() || Instant::now() > deadline {
                return Ok(answer.map(|answer| Done { answer, revision, age }));
            }
            sleep(PAUSE).await;
        }
    }

    /// Applies the writes since the last update to the listings and, while they are incomplete, reads another batch of
    /// records. Returns whether they are complete.
    ///
    /// # Errors
    /// As [`Store::view`].
    pub async fn keep(&self, store: &Store) -> Result<bool, StoreError> {
        let mut lists = self.lists.lock().await;
        let follow = |view: &View<'_>| aside(|| self.follow(&mut lists, view));
        Ok(store.view(&Request::new("listings"), Freshness::Local, follow).await?.answer)
    }

    fn follow(&self, lists: &mut Lists, view: &View<'_>) -> Result<bool, Abort> {
        let whole = lists.follow(view, STEP)?;
        self.whole.store(whole, Ordering::Relaxed);
        Ok(whole)
    }
}

/// Runs slow synchronous work without blocking the other tasks of this thread.
pub fn aside<A>(work: impl FnOnce() -> A) -> A {
    match Handle::try_current().map(|handle| handle.runtime_flavor()) {
        Ok(RuntimeFlavor::MultiThread) => tokio::task::block_in_place(work),
        _ => work(),
    }
}
