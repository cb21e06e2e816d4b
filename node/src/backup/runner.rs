//! Runs the backup schedule on the leader: full backups, and the log between them.

use std::sync::Arc;
use std::time::Duration;

use raft_store::backup::BackupSource;
use raft_store_core::cluster::ClusterControl;
use raft_store_core::{Store, StoreRequest};
use tokio::sync::watch;
use tokio::time::Instant;
use tokio_util::sync::{CancellationToken, DropGuard};
use woad_backup::{Backup, BackupTarget};
use woad_identity::Caller;
use woad_identity::cluster_settings::{self, BackupSchedule, save_backup_mark};

use super::log_end::LogEnd;
use super::pack::run_low_priority;
use super::status::{StatusBoard, initial_status};
use super::target;
use super::timetable::BackupTimetable;
use crate::leadership::Leadership;

/// The maximum delay between attempts to inspect the target. No log is saved until an attempt succeeds.
const MAX_TARGET_RETRY: Duration = Duration::from_secs(30);
/// The delay between attempts to have a quorum confirm this leader.
const FENCE_RETRY: Duration = Duration::from_millis(250);
/// The delay between attempts to ship the log after the quorum was lost.
const LAST_SHIPMENT_RETRY: Duration = Duration::from_secs(5);

pub(super) type BoxError = Box<dyn std::error::Error + Send + Sync>;

/// Runs one schedule until it is dropped.
pub(super) struct ScheduleRunner {
    pub(super) schedule: BackupSchedule,
    worker: Arc<BackupWorker>,
    stop: DropGuard,
}

pub(super) struct BackupWorker {
    pub(super) source: BackupSource,
    pub(super) store: Store,
    pub(super) control: Arc<dyn ClusterControl>,
    leadership: Leadership,
    pub(super) schedule: BackupSchedule,
    pub(super) cluster: String,
    pub(super) node: u64,
    pub(super) status_board: Arc<StatusBoard>,
    /// The end of the log after the latest backup, as of the time when that backup was found or created.
    pub(super) log_end: watch::Sender<LogEnd>,
}

impl ScheduleRunner {
    pub(super) fn start(
        source: BackupSource,
        store: Store,
        control: Arc<dyn ClusterControl>,
        leadership: Leadership,
        schedule: BackupSchedule,
        shared_status_board: Arc<StatusBoard>,
    ) -> Self {
        let status = control.status();
        let cluster = status.cluster_id;
        let node = status.node.0;
        shared_status_board.set(Some(initial_status(shared_status_board.get(), node, &schedule.to)));
        let stop = CancellationToken::new();
        let own_schedule = schedule.clone();
        let log = watch::Sender::default();
        let worker = Arc::new(BackupWorker {
            source,
            store,
            control,
            leadership,
            schedule,
            cluster,
            node,
            status_board: shared_status_board,
            log_end: log,
        });
        let stop_token = stop.clone();
        let running = Arc::clone(&worker);
        tokio::spawn(async move {
            tokio::select! {
                () = stop_token.cancelled() => {}
                () = running.run() => {}
            }
        });
        Self { schedule: own_schedule, worker, stop: stop.drop_guard() }
    }

    /// Stops the schedule and ships the rest of the log in the background, until that succeeds or the guard is dropped.
    /// Used by a leader that has lost its quorum, because no other node may be left to save its last entries.
    pub(super) fn stop_and_ship_log(self) -> DropGuard {
        let Self { worker, stop, .. } = self;
        drop(stop);
        let stop = CancellationToken::new();
        tokio::spawn(stop.clone().run_until_cancelled_owned(async move {
            while !worker.ship_unsaved().await {
                tokio::time::sleep(LAST_SHIPMENT_RETRY).await;
            }
        }));
        stop.drop_guard()
    }
}

impl BackupWorker {
    fn backup_interval(&self) -> Duration {
        Duration::from_secs(self.schedule.every_seconds.into())
    }

    pub(super) fn ship_interval(&self) -> Duration {
        Duration::from_secs(self.schedule.ship_log_seconds.into())
    }

    /// Waits until a quorum confirms that this node is the leader and that the schedule is unchanged. If that never
    /// happens, the scheduler stops this runner. Precedes every full backup and every deletion at the backup target.
    pub(super) async fn fence(&self) {
        loop {
            let request = StoreRequest::new("job:backup");
            let current =
                self.leadership.confirm(&request, |view| Ok(cluster_settings::load_current(view)?.backup)).await;
            if current.is_ok_and(|current| current.as_ref() == Some(&self.schedule)) {
                return;
            }
            tokio::time::sleep(FENCE_RETRY).await;
        }
    }

    async fn run(self: Arc<Self>) {
        let timetable = loop {
            let worker = Arc::clone(&self);
            match run_low_priority(async move || worker.inspect_target().await).await {
                Ok(timetable) => break timetable,
                Err(error) => {
                    tracing::warn!(%error, place = self.schedule.to, "the backup target cannot be used");
                    let message = error.to_string();
                    self.status_board.update(|status| {
                        status.backup_error.clone_from(&message);
                        status.log_error = message;
                    });
                    tokio::time::sleep(MAX_TARGET_RETRY.min(self.ship_interval())).await;
                }
            }
        };
        tokio::join!(Arc::clone(&self).run_full_backups(timetable), self.ship_log());
    }

    /// Reads the contents of the target and plans the next step.
    async fn inspect_target(&self) -> Result<BackupTimetable<Backup>, BoxError> {
        let target = target::open_target(&self.schedule).await?;
        if self.schedule.target_id.is_empty() {
            self.record_marker(&target).await?;
            // This changed the schedule, so the scheduler will stop this runner and start a new one.
            std::future::pending::<()>().await;
        }
        let incarnation = target.load_incarnation(&self.cluster).await?.unwrap_or_default();
        let now = Instant::now();
        let Some(newest) = incarnation.backups.last() else {
            // The previous status is meaningless without a backup. A failure stays reported until there is one.
            self.status_board.update(|status| {
                status.newest = None;
                status.newest_ms = None;
                status.verified_ms = None;
                status.saved_index = 0;
                status.saved_ms = None;
                status.complete_ms = None;
            });
            return Ok(BackupTimetable::new(self.backup_interval(), now, None, now));
        };
        let metadata = &newest.manifest.metadata;
        let end = LogEnd::after_backup(&incarnation, newest);
        self.log_end.send_replace(end);
        let saved = end.unsaved_since(&incarnation);
        self.status_board.update(|status| {
            status.newest = Some(newest.manifest.name.clone());
            status.newest_ms = Some(metadata.time_ms);
            status.saved_index = saved.index;
            status.saved_ms = Some(saved.time_ms);
        });
        // The next backup is due within one interval, however wrong the clock was when the latest one was created.
        let age = self.control.status().clock.0.saturating_sub(metadata.time_ms);
        let time_until_due = self.backup_interval().saturating_sub(Duration::from_millis(age));
        let unverified = (!self.is_newest_verified()).then(|| newest.clone());
        if unverified.is_none() && !time_until_due.is_zero() {
            // Otherwise the next step shows whether the failure persists.
            self.status_board.update(|status| status.backup_error.clear());
        }
        // The schedule may have been changed to keep fewer backups because the target is full.
        self.prune_if_verified(&target, &target::key_ring(&self.source)?).await;
        Ok(BackupTimetable::new(self.backup_interval(), now + time_until_due, unverified, now))
    }

    /// Returns whether the latest backup has been verified, by this node or by the previous leader.
    pub(super) fn is_newest_verified(&self) -> bool {
        self.status_board
            .get()
            .is_some_and(|status| status.verified_ms.is_some() && status.verified_ms == status.newest_ms)
    }

    /// Records the target's marker in the settings, so that the target can be recognised later.
    async fn record_marker(&self, target: &BackupTarget) -> Result<(), BoxError> {
        let marker = target.read_marker().await?.unwrap_or_default();
        let location = &self.schedule.to;
        let request = StoreRequest::new("job:backup");
        self.store.transact(&request, |tx| save_backup_mark(tx, location, &marker, &Caller::job("backup"))).await?;
        Ok(())
    }
}
