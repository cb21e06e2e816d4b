//! The compiled policies that this node keeps. One is used only in a view that names its revision, so none is ever out of date.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::RwLock;
use raft_store_core::{Abort, Freshness, Request, Revision, View};
use woad_authorization::policy::{Asker, Engine};
use woad_http::{Problem, Services, Unavailable};
use woad_identity::{ClientId, RealmId};

/// Applications whose policies are kept.
const KEPT: usize = 1_000;
/// How often a question waits for policies that are replaced again before it gets its turn.
const TRIES: usize = 4;

/// Compiled policies, and the revision at which they came into force.
type Compiled = (Revision, Arc<Engine>);

#[derive(Default)]
struct Engines {
    kept: RwLock<BTreeMap<(RealmId, ClientId), Compiled>>,
    /// One is compiled at a time, and once however many wait for it.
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
        // They were checked when they were saved, perhaps by another release of Cedar.
        let engine = compiled.map_err(|why| {
            Problem::new(http::StatusCode::SERVICE_UNAVAILABLE, format!("The policies have to be saved anew. {why}"))
        })?;
        let mut kept = self.kept.write();
        let evicted = (kept.len() >= KEPT).then(|| kept.pop_first());
        let replaced = kept.insert(asker.key().clone(), (revision, Arc::new(engine)));
        // Freeing thousands of policies takes a while, and questions wait for the lock.
        drop(kept);
        drop((evicted, replaced));
        Ok(())
    }
}

/// Reads with the policies that are in force in the same view; `None`: the application has none.
pub(crate) async fn with_engine<T: Send>(
    services: &Services,
    (asker, request): (&Asker, &Request),
    mut look: impl FnMut(&View<'_>, &Engine) -> Result<T, Abort> + Send,
) -> Result<Option<T>, Problem> {
    let engines = services.memory::<Engines>();
    for attempt in 0..TRIES {
        // Compiling may have used up the request's time.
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
        // In a task of its own: a caller who gives up must not waste the work.
        let compiled = tokio::spawn(Arc::clone(&engines).compile(services.clone(), asker.clone()));
        compiled.await.map_err(|_| Unavailable::NOT_NOW)??;
    }
    Err(Unavailable::NOT_NOW.into())
}
