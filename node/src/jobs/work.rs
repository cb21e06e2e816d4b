//! What a job works with.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;

use raft_store_core::{Request, Store};
use tokio_util::sync::CancellationToken;
use woad_http::Services;
use woad_identity::{Caller, RealmId};

use super::{JobMetrics, Post};
use crate::backup::Backups;
use crate::leadership::Leadership;

/// The dependencies of a job, while this node leads.
#[derive(Clone)]
pub(super) struct Work {
    /// What handlers have as well: randomness, metrics, pages.
    pub(super) services: Services,
    /// This node.
    pub(super) node: u64,
    pub(super) leadership: Leadership,
    pub(super) metrics: JobMetrics,
    /// The backups of this node; `None`: its store has none.
    pub(super) backups: Option<Arc<Backups>>,
    /// What messages are sent with.
    pub(super) post: Arc<Post>,
    /// Where large files are kept for a while: the data folder.
    pub(super) folder: PathBuf,
    /// The job's name.
    pub(super) job: &'static str,
    pub(super) stop: CancellationToken,
}

impl Work {
    pub(super) fn new(
        services: Services,
        node: u64,
        leadership: Leadership,
        metrics: JobMetrics,
        post: Arc<Post>,
        stop: CancellationToken,
    ) -> Self {
        Self { services, node, leadership, metrics, backups: None, post, folder: PathBuf::new(), job: "", stop }
    }

    /// The same for one job, until this node leads no more.
    pub(super) fn of(&self, job: &'static str, stop: &CancellationToken) -> Self {
        Self { job, stop: stop.clone(), ..self.clone() }
    }

    /// The replicated state.
    pub(super) fn store(&self) -> &Store {
        &self.services.store
    }

    /// A request to the store, with the job's name in its id.
    pub(super) fn request(&self) -> Request {
        Request::new(format!("job:{}", self.job))
    }

    /// The job, as the audit log names it.
    pub(super) const fn caller(&self) -> Caller {
        Caller::job(self.job)
    }

    /// Whether this node stops or leads no more. Asked between two steps.
    pub(super) fn is_over(&self) -> bool {
        self.stop.is_cancelled()
    }

    /// Counts a step that was taken.
    pub(super) fn done(&self) {
        self.metrics.step(self.job, "done");
    }

    /// Reports, at the end of a round, the realms for which the outbox had no room.
    pub(super) fn report_held(&self, realms: BTreeSet<RealmId>) {
        self.metrics.held.set(self.job, realms);
    }

    /// Counts a step that failed.
    pub(super) fn failed(&self) {
        self.metrics.step(self.job, "failed");
    }
}

#[cfg(test)]
impl Work {
    /// For one job on a store in memory.
    pub(super) fn on(memory: &Arc<raft_store_core::memory::MemoryStore>, job: &'static str) -> Self {
        let metrics = woad_http::Metrics::register(&prometheus::Registry::new()).unwrap();
        let services = Services::new(Store::new(Arc::<raft_store_core::memory::MemoryStore>::clone(memory)), metrics);
        let post = Arc::new(Post::new(None, Arc::new(woad_outgoing::Outgoing::new([], None))));
        let leadership = Leadership::new(services.store.clone(), || true);
        Self { job, ..Self::new(services, 1, leadership, JobMetrics::new().unwrap(), post, CancellationToken::new()) }
    }
}
