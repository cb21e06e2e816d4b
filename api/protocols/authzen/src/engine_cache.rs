//! This node's cache of compiled policies. An entry is used only with a view that has the same policy revision, so it
//! is never stale.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::RwLock;
use raft_store_core::{AbortError, Freshness, Revision, StoreRequest, View};
use woad_authorization::policy::{DecisionClient, PolicyEngine};
use woad_http::{Problem, Services, UnavailableError};
use woad_identity::{ClientId, RealmId};

/// The maximum number of clients whose policies are cached.
const MAX_CACHED_CLIENTS: usize = 1_000;
/// How many times a request retries when the policies are replaced again before it can use the compiled ones.
const MAX_ATTEMPTS: usize = 4;

/// Compiled policies, with the revision at which they took effect.
type CacheEntry = (Revision, Arc<PolicyEngine>);

#[derive(Default)]
struct EngineCache {
    entries: RwLock<BTreeMap<(RealmId, ClientId), CacheEntry>>,
    /// Ensures that only one policy set is compiled at a time, and only once however many requests wait for it.
    compiling: tokio::sync::Mutex<()>,
}

impl EngineCache {
    fn get(&self, requester: &DecisionClient, revision: Revision) -> Option<Arc<PolicyEngine>> {
        self.entries
            .read()
            .get(requester.key())
            .filter(|(cached_revision, _)| *cached_revision == revision)
            .map(|(_, engine)| Arc::clone(engine))
    }

    async fn compile(self: Arc<Self>, services: Services, requester: DecisionClient) -> Result<(), Problem> {
        let _compile_guard = self.compiling.lock().await;
        let read = |view: &View<'_>| match requester.policy_revision(view)? {
            Some(revision) if self.get(&requester, revision).is_none() => requester.load_policy_files(view),
            _ => Ok(None),
        };
        let Some((revision, files)) =
            services.store.view(&StoreRequest::new("policies"), Freshness::Local, read).await?.value
        else {
            return Ok(());
        };
        let compiled =
            tokio::task::spawn_blocking(move || files.compile()).await.map_err(|_| UnavailableError::TEMPORARY)?;
        // The policies were validated when they were saved, but possibly by another Cedar release.
        let engine = compiled.map_err(|error| {
            Problem::new(http::StatusCode::SERVICE_UNAVAILABLE, format!("The policies must be saved again. {error}"))
        })?;
        let mut entries = self.entries.write();
        let evicted = (entries.len() >= MAX_CACHED_CLIENTS).then(|| entries.pop_first());
        let replaced = entries.insert(requester.key().clone(), (revision, Arc::new(engine)));
        // Release the lock first: freeing thousands of policies is slow, and requests wait for the lock.
        drop(entries);
        drop((evicted, replaced));
        Ok(())
    }
}

/// Runs `read` with the policies in effect in the same view. Returns `None` if the client has no policies. The request
/// must have been authenticated in a linearizable view.
pub(crate) async fn with_engine<T: Send>(
    services: &Services,
    requester: &DecisionClient,
    request: &StoreRequest,
    read: impl FnMut(&View<'_>, &PolicyEngine) -> Result<T, AbortError> + Send,
) -> Result<Option<T>, Problem> {
    with_engine_within(services, requester, request, None, read, |_| false).await
}

/// Like [`with_engine`], but `max_staleness` is set if the request was authenticated in older state. A linearizable
/// view is then used if the state has become too old, if it has no policies, or if the result `needs_current_state`.
pub(crate) async fn with_engine_within<T: Send>(
    services: &Services,
    requester: &DecisionClient,
    request: &StoreRequest,
    max_staleness: Option<Duration>,
    mut read: impl FnMut(&View<'_>, &PolicyEngine) -> Result<T, AbortError> + Send,
    needs_current_state: fn(&T) -> bool,
) -> Result<Option<T>, Problem> {
    let engines = services.extension::<EngineCache>();
    // Returns `None` if the policies must be compiled first.
    let mut look_up = |view: &View<'_>| -> Result<Option<Option<T>>, AbortError> {
        match requester.policy_revision(view)? {
            None => Ok(Some(None)),
            Some(revision) => engines.get(requester, revision).map(|engine| read(view, &engine).map(Some)).transpose(),
        }
    };
    for attempt in 0..MAX_ATTEMPTS {
        // Compilation may have used up the original request's deadline.
        let retry = (attempt != 0).then(|| StoreRequest::new(&*request.id));
        let request = retry.as_ref().unwrap_or(request);
        let lookup = if let Some(hint) = max_staleness {
            let look_up_with_limit = |view: &View<'_>| -> Result<_, AbortError> {
                let lookup = look_up(view)?;
                let must_confirm = lookup.as_ref().is_some_and(|found| found.as_ref().is_none_or(needs_current_state));
                Ok((lookup, if must_confirm { Duration::ZERO } else { requester.load_max_staleness(view)? }))
            };
            Box::pin(services.view_with_staleness(request, hint, look_up_with_limit)).await?
        } else {
            services.store.view(request, Freshness::Local, &mut look_up).await?
        };
        if let Some(result) = lookup.value {
            return Ok(result);
        }
        // Compile in a separate task, so that the work is not lost if the caller disconnects.
        let compiled = tokio::spawn(Arc::clone(&engines).compile(services.clone(), requester.clone()));
        compiled.await.map_err(|_| UnavailableError::TEMPORARY)??;
    }
    Err(UnavailableError::TEMPORARY.into())
}
