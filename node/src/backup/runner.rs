//! Runs the backup schedule on the leader: full backups, and the log between them.

use std::sync::Arc;
use std::time::Duration;

use raft_store::backup::BackupSource;
use raft_store_core::cluster::ClusterControl;
use raft_store_core::{Request, Store};
use tokio::sync::watch;
use tokio::time::Instant;
use tokio_util::sync::{CancellationToken, DropGuard};
use woad_backup::{Backup, Target};
use woad_identity::Caller;
use woad_identity::settings::{self, BackupSchedule, note_mark};

use super::agenda::Agenda;
use super::copy::aside;
use super::log_end::LogEnd;
use super::place;
use super::status::{Board, taken_over};
use crate::leadership::Leadership;

/// The maximum delay between attempts to inspect the target. No log is saved until an attempt succeeds.
const AGAIN: Duration = Duration::from_secs(30);
/// The delay between attempts to have a quorum confirm this leader.
const FENCE_RETRY: Duration = Duration::from_millis(250);
/// The delay between attempts to ship the log after the quorum was lost.
const LAST_SHIPMENT_RETRY: Duration = Duration::from_secs(5);

pub(super) type Failure = Box<dyn std::error::Error + Send + Sync>;

/// Runs one schedule until it is dropped.
pub(super) struct Runner {
    pub(super) schedule: BackupSchedule,
    work: Arc<Work>,
    stop: DropGuard,
}

pub(super) struct Work {
    pub(super) source: BackupSource,
    pub(super) store: Store,
    pub(super) control: Arc<dyn ClusterControl>,
    leadership: Leadership,
    pub(super) schedule: BackupSchedule,
    pub(super) cluster: String,
    pub(super) node: u64,
    pub(super) board: Arc<Board>,
    /// The end of the log after the latest backup, as of the time when that backup was found or created.
    pub(super) log: watch::Sender<LogEnd>,
}

impl Runner {
    pub(super) fn start(
        source: BackupSource,
        store: Store,
        control: Arc<dyn ClusterControl>,
        leadership: Leadership,
        schedule: BackupSchedule,
        board: Arc<Board>,
    ) -> Self {
        let status = control.status();
        let (cluster, node) = (status.cluster_id, status.node.0);
        board.set(Some(taken_over(board.get(), node, &schedule.to)));
        let stop = CancellationToken::new();
        let (kept, log) = (schedule.clone(), watch::Sender::default());
        let work = Arc::new(Work { source, store, control, leadership, schedule, cluster, node, board, log });
        let (until, running) = (stop.clone(), Arc::clone(&work));
        tokio::spawn(async move {
            tokio::select! {
                () = until.cancelled() => {}
                () = running.run() => {}
            }
        });
        Self { schedule: kept, work, stop: stop.drop_guard() }
    }

    /// Stops the schedule and ships the rest of the log in the background, until that succeeds or the guard is dropped.
    /// Used by a leader that has lost its quorum, because no other node may be left to save its last entries.
    pub(super) fn stop_and_ship_log(self) -> DropGuard {
        let Self { work, stop, .. } = self;
        drop(stop);
        let stop = CancellationToken::new();
        tokio::spawn(stop.clone().run_until_cancelled_owned(async move {
            while !work.ship_unsaved().await {
                tokio::time::sleep(LAST_SHIPMENT_RETRY).await;
            }
        }));
        stop.drop_guard()
    }
}

impl Work {
    fn every(&self) -> Duration {
        Duration::from_secs(self.schedule.every_seconds.into())
    }

    pub(super) fn ship_every(&self) -> Duration {
        Duration::from_secs(self.schedule.ship_log_seconds.into())
    }

    /// Waits until a quorum confirms that this node is the leader and that the schedule is unchanged. If that never
    /// happens, the scheduler stops this runner. Precedes every full backup and every deletion at the backup target.
    pub(super) async fn fence(&self) {
        loop {
            let request = Request::new("job:backup");
            let current = self.leadership.confirm(&request, |view| Ok(settings::current(view)?.backup)).await;
            if current.is_ok_and(|current| current.as_ref() == Some(&self.schedule)) {
                return;
            }
            tokio::time::sleep(FENCE_RETRY).await;
        }
    }

    async fn run(self: Arc<Self>) {
        let agenda = loop {
            let work = Arc::clone(&self);
            match aside(async move || work.look().await).await {
                Ok(agenda) => break agenda,
                Err(error) => {
                    tracing::warn!(%error, place = self.schedule.to, "the backup target cannot be used");
                    let fault = error.to_string();
                    self.board.change(|status| (status.backup_fault, status.log_fault) = (fault.clone(), fault));
                    tokio::time::sleep(AGAIN.min(self.ship_every())).await;
                }
            }
        };
        tokio::join!(Arc::clone(&self).make_backups(agenda), self.ship_log());
    }

    /// Reads the contents of the target and plans the next step.
    async fn look(&self) -> Result<Agenda<Backup>, Failure> {
        let target = place::ready(&self.schedule).await?;
        if self.schedule.mark.is_empty() {
            self.note_mark(&target).await?;
            // This changed the schedule, so the scheduler will stop this runner and start a new one.
            std::future::pending::<()>().await;
        }
        let life = target.life(&self.cluster).await?.unwrap_or_default();
        let now = Instant::now();
        let Some(newest) = life.backups.last() else {
            // The previous status is meaningless without a backup. A failure stays reported until there is one.
            self.board.change(|status| {
                (status.newest, status.newest_ms, status.verified_ms) = (None, None, None);
                (status.saved_index, status.saved_ms, status.complete_ms) = (0, None, None);
            });
            return Ok(Agenda::new(self.every(), now, None, now));
        };
        let (about, end) = (&newest.manifest.about, LogEnd::of(&life, newest));
        self.log.send_replace(end);
        let saved = end.unsaved_since(&life);
        self.board.change(|status| {
            status.newest = Some(newest.manifest.name.clone());
            status.newest_ms = Some(about.time_ms);
            (status.saved_index, status.saved_ms) = (saved.index, Some(saved.ms));
        });
        // The next backup is due within one interval, however wrong the clock was when the latest one was created.
        let age = self.control.status().clock.0.saturating_sub(about.time_ms);
        let due = self.every().saturating_sub(Duration::from_millis(age));
        let unchecked = (!self.is_newest_verified()).then(|| newest.clone());
        if unchecked.is_none() && !due.is_zero() {
            // Otherwise the next step shows whether the failure persists.
            self.board.change(|status| status.backup_fault.clear());
        }
        // The schedule may have been changed to keep fewer backups because the target is full.
        self.make_room(&target, &place::keys(&self.source)?).await;
        Ok(Agenda::new(self.every(), now + due, unchecked, now))
    }

    /// Returns whether the latest backup has been verified, by this node or by the previous leader.
    pub(super) fn is_newest_verified(&self) -> bool {
        self.board.get().is_some_and(|status| status.verified_ms.is_some() && status.verified_ms == status.newest_ms)
    }

    /// Records the target's marker in the settings, so that the target can be recognised later.
    async fn note_mark(&self, target: &Target) -> Result<(), Failure> {
        let mark = target.mark().await?.unwrap_or_default();
        let place = &self.schedule.to;
        let request = Request::new("job:backup");
        self.store.transact(&request, |tx| note_mark(tx, place, &mark, &Caller::job("backup"))).await?;
        Ok(())
    }
}
