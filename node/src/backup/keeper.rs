//! Follows the backup schedule in the cluster settings. The leader runs the schedule; the other nodes retain the log
//! until it is saved.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use raft_store::backup::BackupSource;
use raft_store_core::{Freshness, Request, Store};
use tokio::runtime::Runtime;
use tokio_util::sync::{CancellationToken, DropGuard};
use woad_admin::{BackupStatus, Question};
use woad_identity::settings::{self, BackupSchedule, Drills};

use super::BackupMetrics;
use super::runner::Runner;
use super::status::{Board, keep};
use crate::leadership::Leadership;
use crate::store::Member;

/// The interval between checks of the settings and of leadership.
const LOOK: Duration = Duration::from_millis(500);
/// The interval between status queries to the node that runs the schedule.
const ASK: Duration = Duration::from_secs(5);

/// Follows the backup schedule until it is dropped.
pub struct Keeper {
    stop: CancellationToken,
    runtime: Option<Runtime>,
}

struct Follow {
    member: Arc<dyn Member>,
    store: Store,
    source: BackupSource,
    board: Arc<Board>,
    metrics: BackupMetrics,
    stop: CancellationToken,
}

impl Keeper {
    /// Starts the scheduler on its own runtime, so that a hung disk cannot block request threads.
    pub(super) fn start(
        member: Arc<dyn Member>,
        source: BackupSource,
        board: Arc<Board>,
        metrics: BackupMetrics,
    ) -> std::io::Result<Self> {
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .worker_threads(1)
            .max_blocking_threads(2)
            .thread_name("backups")
            .enable_all()
            .build()?;
        let stop = CancellationToken::new();
        let follow = Follow { store: member.store(), member, source, board, metrics, stop: stop.clone() };
        runtime.spawn(follow.run());
        Ok(Self { stop, runtime: Some(runtime) })
    }
}

impl Drop for Keeper {
    fn drop(&mut self) {
        self.stop.cancel();
        if let Some(runtime) = self.runtime.take() {
            // Work in progress can be abandoned, because it has no effect until it is complete.
            runtime.shutdown_background();
        }
    }
}

impl Follow {
    async fn run(self) {
        let leadership = Leadership::of(Arc::clone(&self.member));
        let mut runner: Option<Runner> = None;
        let mut last_shipment: Option<DropGuard> = None;
        let mut asked = None::<Instant>;
        while tokio::time::timeout(LOOK, self.stop.cancelled()).await.is_err() {
            let Some((schedule, drills)) = self.settings().await else { continue };
            let Some(schedule) = schedule else {
                (runner, last_shipment) = (None, None);
                self.board.set(None);
                self.source.keep_log(None);
                self.metrics.show(None);
                continue;
            };
            let leads = leadership.is_held();
            self.board.is_own.store(leads, Ordering::Relaxed);
            drop(last_shipment.take_if(|_| leads || self.knows_another_leader()));
            if !leads {
                if let Some(runner) = runner.take().filter(|_| !self.knows_another_leader()) {
                    last_shipment = Some(runner.stop_and_ship_log());
                }
                if asked.is_none_or(|asked| asked.elapsed() >= ASK) {
                    asked = Some(Instant::now());
                    self.ask().await;
                }
            } else if runner.as_ref().is_none_or(|runner| runner.schedule != schedule) {
                // Stop the old runner first.
                drop(runner.take());
                let (source, control) = (self.source.clone(), self.member.control());
                let (store, board) = (self.store.clone(), Arc::clone(&self.board));
                runner = Some(Runner::start(source, store, control, leadership.clone(), schedule.clone(), board));
            }
            self.board.note_drills(&drills);
            let known = self.board.get();
            self.metrics.show(known.as_ref());
            self.source.keep_log(Some(keep(known.as_ref(), schedule.log_cap_bytes)));
        }
    }

    fn knows_another_leader(&self) -> bool {
        self.member.health().leader.is_some_and(|leader| leader != self.member.control().status().node.0)
    }

    /// Reads the schedule and the results of restore drills. Returns `None` if they cannot be read now.
    async fn settings(&self) -> Option<(Option<BackupSchedule>, Drills)> {
        let request = Request::new("job:backup");
        let read = self
            .store
            .view(&request, Freshness::Local, |view| Ok((settings::current(view)?.backup, settings::drills(view)?)));
        read.await.ok().map(|done| done.answer)
    }

    /// Fetches the backup status from the node that runs the schedule.
    async fn ask(&self) {
        let answers = Question::BackupStatus.ask(&*self.member.control()).await;
        let told = answers.iter().filter_map(|(_, text)| serde_json::from_str::<BackupStatus>(text).ok());
        if let Some(status) = told.max_by_key(|status| status.saved_index) {
            self.board.set(Some(status));
        }
    }
}
