//! The context in which a job runs.

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;

use raft_store_core::{Store, StoreRequest};
use tokio_util::sync::CancellationToken;
use woad_http::Services;
use woad_identity::{Caller, RealmId};

use super::{JobMetrics, MessageDispatcher};
use crate::backup::BackupService;
use crate::leadership::Leadership;

/// The dependencies of a job while this node is the leader.
#[derive(Clone)]
pub(super) struct JobContext {
    /// The services shared with request handlers: randomness, metrics, pages.
    pub(super) services: Services,
    /// This node's ID.
    pub(super) node: u64,
    pub(super) leadership: Leadership,
    pub(super) metrics: JobMetrics,
    /// This node's backup service, or `None` if its store does not support backups.
    pub(super) backups: Option<Arc<BackupService>>,
    /// The dispatcher for outbox messages.
    pub(super) dispatcher: Arc<MessageDispatcher>,
    /// The data directory, where large files are kept temporarily.
    pub(super) data_dir: PathBuf,
    /// The job's name.
    pub(super) job: &'static str,
    pub(super) stop: CancellationToken,
}

impl JobContext {
    pub(super) fn new(
        services: Services,
        node: u64,
        leadership: Leadership,
        metrics: JobMetrics,
        dispatcher: Arc<MessageDispatcher>,
        stop: CancellationToken,
    ) -> Self {
        Self { services, node, leadership, metrics, backups: None, dispatcher, data_dir: PathBuf::new(), job: "", stop }
    }

    /// Returns a copy of the context for one job, valid until `stop` is cancelled.
    pub(super) fn for_job(&self, job: &'static str, stop: &CancellationToken) -> Self {
        Self { job, stop: stop.clone(), ..self.clone() }
    }

    /// Returns the replicated store.
    pub(super) fn store(&self) -> &Store {
        &self.services.store
    }

    /// Creates a store request with the job's name in its ID.
    pub(super) fn request(&self) -> StoreRequest {
        StoreRequest::new(format!("job:{}", self.job))
    }

    /// Returns the job's identity in the audit log.
    pub(super) const fn caller(&self) -> Caller {
        Caller::job(self.job)
    }

    /// Returns whether this node is stopping or has lost leadership. Jobs check this between steps.
    pub(super) fn is_cancelled(&self) -> bool {
        self.stop.is_cancelled()
    }

    /// Counts a completed step.
    pub(super) fn record_success(&self) {
        self.metrics.record_step(self.job, "done");
    }

    /// Reports, at the end of a round, the realms for which the outbox had no room.
    pub(super) fn report_backpressure(&self, realms: BTreeSet<RealmId>) {
        self.metrics.backpressure.set(self.job, realms);
    }

    /// Counts a failed step.
    pub(super) fn record_failure(&self) {
        self.metrics.record_step(self.job, "failed");
    }
}

#[cfg(test)]
impl JobContext {
    /// Creates the context for one job on an in-memory store.
    pub(super) fn for_test(memory: &Arc<raft_store_core::memory::MemoryStore>, job: &'static str) -> Self {
        let metrics = woad_http::Metrics::register(&prometheus::Registry::new()).unwrap();
        let services = Services::new(Store::new(Arc::<raft_store_core::memory::MemoryStore>::clone(memory)), metrics);
        let dispatcher = Arc::new(MessageDispatcher::new(None, Arc::new(woad_outgoing::OutgoingClient::new([], None))));
        let leadership = Leadership::new(services.store.clone(), || true);
        Self {
            job,
            ..Self::new(services, 1, leadership, JobMetrics::new().unwrap(), dispatcher, CancellationToken::new())
        }
    }
}
