//! The context in which a job runs.

use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use raft_store_core::{AbortError, Freshness, Store, StoreError, StoreRequest, View};
use tokio::sync::Mutex;
use tokio::time::{Instant, sleep};
use tokio_util::sync::CancellationToken;
use woad_http::{PermissionCheck, Services};
use woad_identity::access::Permission;
use woad_identity::listing::RealmLists;
use woad_identity::{Caller, RealmId};

use super::{JobMetrics, MessageDispatcher};
use crate::backup::BackupService;
use crate::leadership::Leadership;

/// The resolution of the timers. A shorter step is not followed by a pause.
const MIN_PAUSE: Duration = Duration::from_millis(1);
/// The longest pause after a step, so that one slow step does not hold up the other jobs for twice its time.
const MAX_PAUSE: Duration = Duration::from_millis(50);
/// The pause between two attempts to read lists that are still being built. Each attempt builds another part.
const LISTS_RETRY_INTERVAL: Duration = Duration::from_millis(20);

/// The dependencies of a job while this node is the leader.
#[derive(Clone)]
pub(super) struct JobContext {
    /// The services shared with request handlers: randomness, metrics, pages.
    pub(super) services: Services,
    /// This node's ID.
    pub(super) node: u64,
    /// The cluster's ID.
    pub(super) cluster_id: String,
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
    /// The queue in which the steps of all jobs' scans take turns.
    pub(super) scan_queue: Arc<Mutex<()>>,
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
        let (data_dir, scan_queue) = (PathBuf::new(), Arc::default());
        Self {
            services,
            node,
            cluster_id: String::new(),
            leadership,
            metrics,
            backups: None,
            dispatcher,
            data_dir,
            job: "",
            stop,
            scan_queue,
        }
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

    /// Reads a few records from this node's state.
    pub(super) async fn read<A: Send>(
        &self,
        read: impl FnMut(&View<'_>) -> Result<A, AbortError> + Send,
    ) -> Result<A, StoreError> {
        Ok(self.store().view(&self.request(), Freshness::Local, read).await?.value)
    }

    /// Runs one step of a long scan of this node's state, which should take a few milliseconds. The steps of all jobs
    /// and realms take turns, and together use about half of one CPU at most.
    pub(super) async fn scan_step<A: Send>(
        &self,
        read: impl FnMut(&View<'_>) -> Result<A, AbortError> + Send,
    ) -> Result<A, StoreError> {
        let _turn = self.scan_queue.lock().await;
        let started = Instant::now();
        let result = self.read(read).await;
        match started.elapsed() {
            elapsed if elapsed >= MIN_PAUSE => sleep(elapsed.min(MAX_PAUSE)).await,
            _ => tokio::task::yield_now().await,
        }
        result
    }

    /// Returns a realm's in-memory lists as of this node's state, once they are built. They should be dropped soon,
    /// because a change copies the parts that are still held.
    pub(super) async fn wait_for_lists(&self, realm: &RealmId) -> Result<RealmLists, StoreError> {
        let caller = self.caller();
        let check = PermissionCheck { realm, caller: &caller, permission: Permission::ReadRealm };
        loop {
            let request = self.request();
            match self.services.listings.snapshot(self.store(), &request, check, Freshness::Local).await? {
                Some(lists) => return Ok(lists),
                None => sleep(LISTS_RETRY_INTERVAL).await,
            }
        }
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

    /// Reports, at the end of a round, whether the outbox lacked room for a realm's emails.
    pub(super) fn report_backpressure(&self, realm: &RealmId, is_held: bool) {
        self.metrics.backpressure.set(self.job, realm, is_held);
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
