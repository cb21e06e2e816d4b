//! This node's cache of compiled policies. An entry is used only with a view that has the same policy revision, so it
//! is never stale.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::RwLock;
use raft_store_core::{Abort, Freshness, Request, Revision, View};
use woad_authorization::policy::{Asker, Engine};
use woad_http::{Problem, Services, Unavailable};
use woad_identity::{ClientId, RealmId};

/// The maximum number of clients whose policies are cached.
const KEPT: usize = 1_000;
/// How many times a request retries when the policies are replaced again before it can use the compiled ones.
const TRIES: usize = 4;

/// Compiled policies, with the revision at which they took effect.
type Compiled = (Revision, Arc<Engine>);

#[derive(Default)]
struct Engines {
    kept: RwLock<BTreeMap<(RealmId, ClientId), Compiled>>,
    /// Ensures that only one policy set is compiled at a time, and only once however many requests wait for it.
    compiling: tokio::sync::Mutex<()>,
}

impl Engines {
    fn get(&self, asker: &Asker, revision: Revision) -> Option<Arc<Engine>> {
        self.kept.read().get(asker.key()).filter(|(of, _)| *of == revision).map(|(_, engine)| Arc::clone(engine))
    }

    async fn compile(self: Arc<Self>, services: Services, asker: Asker) -> Result<(), Problem> {
        let _turn = self.compiling.lock().await;
        let look = |view: &View<'_>| match asker.revision(view)? {
            Some(revision) if self.get(&asker, revision).is_none() => asker.files(view),
            _ => Ok(None),
        };
        let Some((revision, files)) =
            services.store.view(&Request::new("policies"), Freshness::Local, look).await?.answer
        else {
            return Ok(());
        };
        let compiled = tokio::task::spawn_blocking(move || files.compile()).await.map_err(|_| Unavailable::NOT_NOW)?;
        // The policies were validated when they were saved, but possibly by another Cedar release.
        let engine = compiled.map_err(|why| {
            Problem::new(http::StatusCode::SERVICE_UNAVAILABLE, format!("The policies must be saved again. {why}"))
        })?;
        let mut kept = self.kept.write();
        let evicted = (kept.len() >= KEPT).then(|| kept.pop_first());
        let replaced = kept.insert(asker.key().clone(), (revision, Arc::new(engine)));
        // Release the lock first: freeing thousands of policies is slow, and requests wait for the lock.
        drop(kept);
        drop((evicted, replaced));
        Ok(())
    }
}

/// Runs `look` with the policies in effect in the same view. Returns `None` if the client has no policies.
pub(crate) async fn with_engine<T: Send>(
    services: &Services,
    (asker, request): (&Asker, &Request),
    mut look: impl FnMut(&View<'_>, &Engine) -> Result<T, Abort> + Send,
) -> Result<Option<T>, Problem> {
    let engines = services.memory::<Engines>();
    for attempt in 0..TRIES {
        // Compilation may have used up the original request's deadline.
        let again = (attempt != 0).then(|| Request::new(&*request.id));
        let seen = services.store.view(again.as_ref().unwrap_or(request), Freshness::Local, |view| {
            match asker.revision(view)? {
                None => Ok(Some(None)),
                Some(revision) => engines.get(asker, revision).map(|engine| look(view, &engine).map(Some)).transpose(),
            }
        });
        if let Some(answer) = seen.await?.answer {
            return Ok(answer);
        }
        // Compile in a separate task, so that the work is not lost if the caller disconnects.
        let compiled = tokio::spawn(Arc::clone(&engines).compile(services.clone(), asker.clone()));
        compiled.await.map_err(|_| Unavailable::NOT_NOW)??;
    }
    Err(Unavailable::NOT_NOW.into())
}
