//! Follows the backup schedule in the cluster settings. The leader runs the schedule; the other nodes retain the log
//! until it is saved.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use raft_store::backup::BackupSource;
use raft_store_core::{Freshness, Store, StoreRequest};
use tokio::runtime::Runtime;
use tokio_util::sync::{CancellationToken, DropGuard};
use woad_admin::{BackupStatus, NodeQuery};
use woad_identity::cluster_settings::{self, BackupSchedule, DrillStatus};
use woad_identity::events::audit::archive;

use super::BackupMetrics;
use super::runner::ScheduleRunner;
use super::status::{StatusBoard, log_retention};
use crate::leadership::Leadership;
use crate::store::ClusterMember;

/// The interval between checks of the settings and of leadership.
const POLL_INTERVAL: Duration = Duration::from_millis(500);
/// The interval between status queries to the node that runs the schedule.
const STATUS_QUERY_INTERVAL: Duration = Duration::from_secs(5);

/// Follows the backup schedule until it is dropped.
pub struct BackupScheduler {
    stop: CancellationToken,
    runtime: Option<Runtime>,
}

struct SchedulerTask {
    member: Arc<dyn ClusterMember>,
    store: Store,
    source: BackupSource,
    status_board: Arc<StatusBoard>,
    metrics: BackupMetrics,
    stop: CancellationToken,
}

impl BackupScheduler {
    /// Starts the scheduler on its own runtime, so that a hung disk cannot block request threads.
    pub(super) fn start(
        member: Arc<dyn ClusterMember>,
        source: BackupSource,
        shared_status_board: Arc<StatusBoard>,
        metrics: BackupMetrics,
    ) -> std::io::Result<Self> {
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .worker_threads(1)
            .max_blocking_threads(2)
            .thread_name("backups")
            .enable_all()
            .build()?;
        let stop = CancellationToken::new();
        let task = SchedulerTask {
            store: member.store(),
            member,
            source,
            status_board: shared_status_board,
            metrics,
            stop: stop.clone(),
        };
        runtime.spawn(task.run());
        Ok(Self { stop, runtime: Some(runtime) })
    }
}

impl Drop for BackupScheduler {
    fn drop(&mut self) {
        self.stop.cancel();
        if let Some(runtime) = self.runtime.take() {
            // Work in progress can be abandoned, because it has no effect until it is complete.
            runtime.shutdown_background();
        }
    }
}

impl SchedulerTask {
    async fn run(self) {
        let leadership = Leadership::from_member(Arc::clone(&self.member));
        let mut runner: Option<ScheduleRunner> = None;
        let mut last_shipment: Option<DropGuard> = None;
        let mut last_query = None::<Instant>;
        while tokio::time::timeout(POLL_INTERVAL, self.stop.cancelled()).await.is_err() {
            self.update_archive_metric().await;
            let Some((schedule, drills)) = self.load_settings().await else { continue };
            let Some(schedule) = schedule else {
                runner = None;
                last_shipment = None;
                self.status_board.set(None);
                self.source.set_log_retention(None);
                self.metrics.update(None);
                continue;
            };
            let is_leader = leadership.is_held();
            self.status_board.is_local.store(is_leader, Ordering::Relaxed);
            drop(last_shipment.take_if(|_| is_leader || self.knows_another_leader()));
            if !is_leader {
                if let Some(runner) = runner.take().filter(|_| !self.knows_another_leader()) {
                    last_shipment = Some(runner.stop_and_ship_log());
                }
                if last_query.is_none_or(|last_query| last_query.elapsed() >= STATUS_QUERY_INTERVAL) {
                    last_query = Some(Instant::now());
                    self.fetch_status().await;
                }
            } else if runner.as_ref().is_none_or(|runner| runner.schedule != schedule) {
                // Stop the old runner first.
                drop(runner.take());
                let source = self.source.clone();
                let control = self.member.control();
                let store = self.store.clone();
                let status_board = Arc::clone(&self.status_board);
                runner = Some(ScheduleRunner::start(
                    source,
                    store,
                    control,
                    leadership.clone(),
                    schedule.clone(),
                    status_board,
                ));
            }
            self.status_board.record_drills(&drills);
            let status = self.status_board.get();
            self.metrics.update(status.as_ref());
            self.source.set_log_retention(Some(log_retention(status.as_ref(), schedule.log_cap_bytes)));
        }
    }

    fn knows_another_leader(&self) -> bool {
        self.member.health().leader.is_some_and(|leader| leader != self.member.control().status().node.0)
    }

    /// Reads the schedule and the results of restore drills. Returns `None` if they cannot be read now.
    async fn load_settings(&self) -> Option<(Option<BackupSchedule>, DrillStatus)> {
        let request = StoreRequest::new("job:backup");
        let read = self.store.view(&request, Freshness::Local, |view| {
            Ok((cluster_settings::load_current(view)?.backup, cluster_settings::load_drill_status(view)?))
        });
        read.await.ok().map(|result| result.value)
    }

    async fn update_archive_metric(&self) {
        let request = StoreRequest::new("job:backup");
        if let Ok(response) = self.store.view(&request, Freshness::Local, archive::has_failures).await {
            self.metrics.set_archive_failing(response.value);
        }
    }

    /// Fetches the backup status from the node that runs the schedule.
    async fn fetch_status(&self) {
        let responses = NodeQuery::BackupStatus.broadcast(&*self.member.control()).await;
        let statuses = responses.iter().filter_map(|(_, text)| serde_json::from_str::<BackupStatus>(text).ok());
        if let Some(status) = statuses.max_by_key(|status| status.saved_index) {
            self.status_board.set(Some(status));
        }
    }
}
