//! Reads the directories that are due, and counts what needs attention at identity managers.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use raft_store_core::{Abort, Freshness, View};
use tokio::task::JoinSet;
use woad_directory::runs::{self, Plan};
use woad_directory::{Source, attention};
use woad_identity::{ManagerId, RealmId, realm};
use woad_sources::{Asker, Remote, sync};

use super::{Job, Work};

/// Directories that are read at once. One that is slow delays no other.
const AT_ONCE: usize = 4;
/// Between two counts of what needs attention.
const COUNT_EVERY: Duration = Duration::from_secs(5);

/// See the module.
#[derive(Default)]
pub(super) struct Directories {
    /// They end when this node leads no more.
    runs: JoinSet<()>,
    running: Arc<Mutex<BTreeSet<(RealmId, ManagerId)>>>,
    counted: Option<Instant>,
}

/// A directory that is being read, until this is dropped.
struct Running(Arc<Mutex<BTreeSet<(RealmId, ManagerId)>>>, (RealmId, ManagerId));

impl Drop for Running {
    fn drop(&mut self) {
        self.0.lock().remove(&self.1);
    }
}

fn all(view: &View<'_>) -> Result<Vec<Source>, Abort> {
    let mut all = Vec::new();
    for realm in realm::list(view)? {
        all.extend(Source::all(view, &realm.key)?);
    }
    Ok(all)
}

async fn run(work: Work, remote: Arc<Remote>, plan: Plan, _running: Running) {
    let asker = Asker { services: &work.services, request: work.request(), caller: work.caller() };
    match sync::run(&asker, &remote, &plan).await {
        Ok(_) => work.done(),
        Err(error) => {
            let (realm, manager) = (&remote.source().realm, &remote.source().id);
            tracing::warn!(%realm, %manager, %error, "a directory was not read to its end; it is tried again");
            work.failed();
        }
    }
}

impl Job for Directories {
    const NAME: &'static str = "directories";
    const EVERY: Duration = Duration::from_millis(500);

    async fn round(&mut self, work: &Work) {
        while self.runs.try_join_next().is_some() {}
        // Before the view: a run that ends in between must not seem due once more.
        let running = self.running.lock().clone();
        let counts = self.counted.is_none_or(|at| at.elapsed() >= COUNT_EVERY);
        let look = |view: &View<'_>| {
            let (mut due, mut needs) = (Vec::new(), 0);
            for source in all(view)? {
                needs += if counts { attention(view, &source)?.len() } else { 0 };
                let key = (source.realm.clone(), source.id.clone());
                if let Some(plan) = runs::due(view, &source)?.filter(|_| !running.contains(&key)) {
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
        }
        for (key, remote, plan) in due.into_iter().take(AT_ONCE.saturating_sub(running.len())) {
            self.running.lock().insert(key.clone());
            self.runs.spawn(run(work.clone(), remote, plan, Running(Arc::clone(&self.running), key)));
        }
    }
}
