//! Synchronises the directories and SAML metadata that are due, and counts the warnings of identity sources.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use raft_store_core::{Abort, Freshness, StoreError, TxDecision, View};
use tokio::task::JoinSet;
use woad_connectors::{Asker, Remote, saml, sync};
use woad_identity::{ManagerId, RealmId, realm};
use woad_identity_sources::runs::{self, Plan};
use woad_identity_sources::saml::load;
use woad_identity_sources::{Kind, Source, attention};

use super::{Job, Work};

/// The number of directories that are synchronised concurrently, so that a slow one delays no other.
const AT_ONCE: usize = 4;
/// The interval between counts of source warnings.
const COUNT_EVERY: Duration = Duration::from_secs(5);

/// The job that synchronises identity sources.
#[derive(Default)]
pub(super) struct Directories {
    /// The running synchronisations, which are aborted when this node loses leadership.
    runs: JoinSet<()>,
    progress: Arc<Mutex<Progress>>,
    counted: Option<Instant>,
}

#[derive(Clone, Default)]
struct Progress {
    running: BTreeSet<(RealmId, ManagerId)>,
    /// When the last synchronisation of each source completed.
    ended: BTreeMap<(RealmId, ManagerId), Instant>,
}

/// Marks a source as being synchronised until it is dropped.
struct Running(Arc<Mutex<Progress>>, (RealmId, ManagerId));

impl Drop for Running {
    fn drop(&mut self) {
        self.0.lock().running.remove(&self.1);
    }
}

fn all(view: &View<'_>) -> Result<Vec<Source>, Abort> {
    let mut all = Vec::new();
    for realm in realm::list(view)? {
        all.extend(Source::all(view, &realm.key)?);
    }
    Ok(all)
}

async fn run(work: Work, remote: Arc<Remote>, plan: Plan, running: Running) {
    if work.confirm(|_| Ok(())).await.is_err() {
        return work.failed();
    }
    let asker = Asker { services: &work.services, request: work.request(), caller: work.caller() };
    let done = match remote.source().kind {
        Kind::Saml => saml::load(&asker, &remote, &plan, &work.folder).await,
        _ => sync::run(&asker, &remote, &plan).await,
    };
    match done {
        Ok(_) => {
            running.0.lock().ended.insert(running.1.clone(), Instant::now());
            work.done();
        }
        Err(error) => {
            let (realm, manager) = (&remote.source().realm, &remote.source().id);
            tracing::warn!(%realm, %manager, %error, "the synchronisation of an identity source did not complete; will retry");
            work.failed();
        }
    }
}

/// Removes the SAML IdPs of metadata sources that no identity source refers to any more.
async fn sweep(work: &Work) -> Result<(), StoreError> {
    while !work.is_over() {
        let keys = work.store().view(&work.request(), Freshness::Local, load::orphans).await?.answer;
        if keys.is_empty() {
            break;
        }
        work.store().transact(&work.request(), |tx| load::remove_orphans(tx, &keys).map(TxDecision::Commit)).await?;
    }
    Ok(())
}

impl Job for Directories {
    const NAME: &'static str = "directories";
    const EVERY: Duration = Duration::from_millis(500);

    async fn round(&mut self, work: &Work) {
        while self.runs.try_join_next().is_some() {}
        // Read before the view, so that a run that finishes in between does not appear to be due again.
        let Progress { running, ended } = self.progress.lock().clone();
        let counts = self.counted.is_none_or(|at| at.elapsed() >= COUNT_EVERY);
        let look = |view: &View<'_>| {
            let (mut due, mut needs) = (Vec::new(), 0);
            for source in all(view)? {
                needs += if counts { attention(view, &source)?.len() } else { 0 };
                let key = (source.realm.clone(), source.id.clone());
                let plan =
                    runs::due(view, &source)?.or(load::due(view, &source, ended.get(&key).map(Instant::elapsed))?);
                if let Some(plan) = plan.filter(|_| !running.contains(&key)) {
                    due.extend(Remote::get(&work.services, view, &key.0, &key.1)?.map(|remote| (key, remote, plan)));
                }
            }
            Ok((due, needs))
        };
        let Ok(looked) = work.store().view(&work.request(), Freshness::Local, look).await else { return };
        let (due, needs) = looked.answer;
        if counts {
            self.counted = Some(Instant::now());
            work.metrics.manager_warnings.set(i64::try_from(needs).unwrap_or(i64::MAX));
            if sweep(work).await.is_err() {
                work.failed();
            }
        }
        for (key, remote, plan) in due.into_iter().take(AT_ONCE.saturating_sub(running.len())) {
            self.progress.lock().running.insert(key.clone());
            self.runs.spawn(run(work.clone(), remote, plan, Running(Arc::clone(&self.progress), key)));
        }
    }
}
