//! This node's in-memory listings of users and groups ([`woad_identity::listing`]).

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{PoisonError, RwLock};
use std::time::Duration;

use raft_store_core::limits::DEFAULT_DEADLINE;
use raft_store_core::{AbortError, Freshness, Read, Revision, Store, StoreError, StoreRequest, StoreResponse, View};
use tokio::runtime::{Handle, RuntimeFlavor};
use tokio::sync::Mutex;
use tokio::time::{Instant, sleep};
use woad_identity::RealmId;
use woad_identity::access::{ReadAccess, authorize_read};
use woad_identity::listing::{ListCache, ListTotals, RealmLists};

use crate::permission_check::PermissionCheck;

/// The pause between two attempts to read listings that are still being built.
const RETRY_INTERVAL: Duration = Duration::from_millis(5);
/// Number of records read from a table per batch while the listings are built. A batch takes about 5 ms.
const BATCH_SIZE: usize = 1000;

/// The listings, shared by all requests on a node.
#[derive(Default)]
pub struct ListingCache {
    lists: Mutex<ListCache>,
    complete: AtomicBool,
    /// The totals of the last complete listings and their revision, which can be read while the listings are locked.
    totals: RwLock<(Option<Revision>, BTreeMap<RealmId, ListTotals>)>,
}

impl ListingCache {
    /// Returns whether the listings were complete at their last update. They are rebuilt after a start, and after a
    /// snapshot is installed.
    pub fn is_complete(&self) -> bool {
        self.complete.load(Ordering::Relaxed)
    }

    /// Returns a realm's totals as of the last update, which is normally at most a second old. Returns `None` until the
    /// listings have been built.
    pub fn totals(&self, realm: &RealmId) -> Option<ListTotals> {
        self.totals.read().unwrap_or_else(PoisonError::into_inner).1.get(realm).copied()
    }

    /// Reads from a linearizable view, if the caller passes `check`. The closure receives the realm's listings
    /// exactly as of that view, or `None` while they are being built.
    ///
    /// # Errors
    /// As [`Store::view`].
    pub async fn view<A: Send>(
        &self,
        store: &Store,
        request: &StoreRequest,
        check: PermissionCheck<'_>,
        f: impl FnMut(ReadAccess<'_, View<'_>>, Option<&RealmLists>) -> Result<A, AbortError> + Send,
    ) -> Result<A, StoreError> {
        Ok(self.view_at(store, request, check, Freshness::Linearizable, f).await?.value)
    }

    /// Returns a realm's listings as of a view of this freshness, if the caller passes `check`. Returns `None` while
    /// they are being built.
    ///
    /// # Errors
    /// As [`Store::view`].
    pub async fn snapshot(
        &self,
        store: &Store,
        request: &StoreRequest,
        check: PermissionCheck<'_>,
        freshness: Freshness,
    ) -> Result<Option<RealmLists>, StoreError> {
        Ok(self.view_at(store, request, check, freshness, |_, lists| Ok(lists.cloned())).await?.value)
    }

    async fn view_at<A: Send>(
        &self,
        store: &Store,
        request: &StoreRequest,
        check: PermissionCheck<'_>,
        freshness: Freshness,
        mut f: impl FnMut(ReadAccess<'_, View<'_>>, Option<&RealmLists>) -> Result<A, AbortError> + Send,
    ) -> Result<StoreResponse<A>, StoreError> {
        let freshness = match freshness {
            // Obtain the current revision first, so that the lock is not held while waiting for other nodes.
            Freshness::Linearizable => {
                Freshness::AtLeast(store.view(request, freshness, |view| Ok(view.revision())).await?.value)
            }
            other => other,
        };
        // The listings are locked before the view is opened, so that they are never newer than the view.
        let mut guard = Some(self.lists.lock().await);
        let result = store.view(request, freshness, |view| {
            run_blocking(|| {
                let read_access = authorize_read(view, check.realm, check.caller, check.permission)?;
                let lists = match guard.take() {
                    Some(mut lists) => self.catch_up(&mut lists, view)?.then(|| lists.for_realm(read_access)),
                    None => None,
                };
                f(read_access, lists.as_ref())
            })
        });
        result.await
    }

    /// Like [`Self::view`], but waits for complete listings. While this node is still building them, each attempt
    /// builds another part, until the request deadline. Returns `None` if they are still incomplete then.
    ///
    /// # Errors
    /// As [`Store::view`].
    pub async fn view_complete<A: Send>(
        &self,
        store: &Store,
        request: &StoreRequest,
        check: PermissionCheck<'_>,
        f: impl FnMut(ReadAccess<'_, View<'_>>, &RealmLists) -> Result<A, AbortError> + Send,
    ) -> Result<Option<A>, StoreError> {
        Ok(self
            .view_complete_at(store, request, check, Freshness::Linearizable, f)
            .await?
            .map(|response| response.value))
    }

    /// Like [`Self::view_complete`], but reads from a view of this freshness, and also returns the view's age.
    ///
    /// # Errors
    /// As [`Store::view`].
    pub async fn view_complete_at<A: Send>(
        &self,
        store: &Store,
        request: &StoreRequest,
        check: PermissionCheck<'_>,
        freshness: Freshness,
        mut f: impl FnMut(ReadAccess<'_, View<'_>>, &RealmLists) -> Result<A, AbortError> + Send,
    ) -> Result<Option<StoreResponse<A>>, StoreError> {
        let deadline = Instant::now() + DEFAULT_DEADLINE;
        loop {
            let read = |read_access: ReadAccess<'_, View<'_>>, lists: Option<&RealmLists>| {
                lists.map(|lists| f(read_access, lists)).transpose()
            };
            let StoreResponse { value: result, revision, age } =
                self.view_at(store, request, check, freshness, read).await?;
            if result.is_some() || Instant::now() > deadline {
                return Ok(result.map(|result| StoreResponse { value: result, revision, age }));
            }
            sleep(RETRY_INTERVAL).await;
        }
    }

    /// Applies the writes since the last update to the listings and, while they are incomplete, reads another batch of
    /// records. Returns whether they are complete.
    ///
    /// # Errors
    /// As [`Store::view`].
    pub async fn refresh(&self, store: &Store) -> Result<bool, StoreError> {
        let mut lists = self.lists.lock().await;
        let update = |view: &View<'_>| run_blocking(|| self.catch_up(&mut lists, view));
        Ok(store.view(&StoreRequest::new("listings"), Freshness::Local, update).await?.value)
    }

    fn catch_up(&self, lists: &mut ListCache, view: &View<'_>) -> Result<bool, AbortError> {
        let complete = lists.sync(view, BATCH_SIZE)?;
        self.complete.store(complete, Ordering::Relaxed);
        let mut totals = self.totals.write().unwrap_or_else(PoisonError::into_inner);
        if complete && totals.0 != Some(view.revision()) {
            *totals = (Some(view.revision()), lists.totals());
        }
        Ok(complete)
    }
}

/// Runs slow synchronous work without blocking the other tasks of this thread.
pub fn run_blocking<A>(work: impl FnOnce() -> A) -> A {
    match Handle::try_current().map(|handle| handle.runtime_flavor()) {
        Ok(RuntimeFlavor::MultiThread) => tokio::task::block_in_place(work),
        _ => work(),
    }
}
