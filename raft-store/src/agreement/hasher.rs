//! Hashes a snapshot of the state in the background while the node keeps running.

use std::io;
use std::ops::ControlFlow;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::mpsc::sync_channel;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use raft_store_core::Revision;
use raft_store_core::agreement::StateHash;
use tokio::sync::mpsc;

use crate::machine::{SharedState, compute_digest, scrub_log};

/// How long to work between pauses. Short compared with the duration of a request.
const WORK_SLICE: Duration = Duration::from_millis(4);
/// Each pause is this many times as long as the preceding work, so hashing uses at most a quarter of one core and of
/// the disk.
const PAUSE_FACTOR: u32 = 3;
/// Maximum length of a pause, however long the slice took, so that a shutdown is noticed.
const MAX_PAUSE: Duration = Duration::from_millis(50);

/// This node's hash at a round's log index.
#[derive(Clone, Debug)]
pub(crate) struct HashReport {
    pub(crate) index: Revision,
    pub(crate) hash: StateHash,
    pub(crate) duration: Duration,
}

/// Hashes the state in the background, for the latest round only.
pub(crate) struct StateHasher {
    latest_round: AtomicU64,
    stopped: AtomicBool,
    thread: Mutex<Option<JoinHandle<()>>>,
    sender: mpsc::UnboundedSender<HashReport>,
    /// Taken by the task that reports the hashes.
    pub(crate) receiver: Mutex<Option<mpsc::UnboundedReceiver<HashReport>>>,
}

impl Default for StateHasher {
    fn default() -> Self {
        let (report_sender, report_receiver) = mpsc::unbounded_channel();
        Self {
            latest_round: AtomicU64::new(0),
            stopped: AtomicBool::new(false),
            thread: Mutex::default(),
            sender: report_sender,
            receiver: Mutex::new(Some(report_receiver)),
        }
    }
}

impl StateHasher {
    /// Takes a snapshot of the current state, at `index`, and hashes it in the background. Returns once the snapshot is
    /// taken, which takes as long as starting a thread. Hashing for an older round is abandoned.
    pub(crate) fn start_hashing(shared: &Arc<SharedState>, index: Revision) {
        let hasher = &shared.hasher;
        hasher.latest_round.store(index.0, Ordering::SeqCst);
        if !shared.env.has_threads() {
            return Self::hash(shared, index, || (), &mut NoopPacer);
        }
        let (snapshot_taken, snapshot_ready) = sync_channel::<()>(0);
        let shared = Arc::clone(shared);
        let thread = std::thread::Builder::new().name("hash".to_owned()).spawn(move || {
            let mut pace = DutyCyclePacer {
                should_continue: || shared.hasher.should_continue(index),
                slice_started_at: Instant::now(),
            };
            let signal_snapshot = || {
                // An error means that apply is no longer waiting.
                let _ = snapshot_taken.send(());
            };
            Self::hash(&shared, index, signal_snapshot, &mut pace);
        });
        match thread {
            Ok(thread) => {
                // An error means that the thread has already exited.
                let _ = snapshot_ready.recv();
                *hasher.thread.lock() = Some(thread);
            }
            Err(error) => {
                tracing::error!(%error, "failed to start the thread that hashes the state; this node will not report a hash");
            }
        }
    }

    /// Hashes the state as of this call. Calls `snapshot_taken` once the snapshot is taken.
    fn hash(shared: &SharedState, index: Revision, snapshot_taken: impl FnOnce(), pacer: &mut impl Pacer) {
        let started = shared.env.boot_time();
        let view = shared.view();
        snapshot_taken();
        let read = || -> io::Result<Option<[u8; 32]>> {
            let Some(digest) = compute_digest(&view?, pacer)? else { return Ok(None) };
            Ok(scrub_log(shared, pacer)?.then_some(digest))
        };
        let state_hash = match read() {
            Ok(Some(digest)) => StateHash::Digest(digest),
            Ok(None) => return,
            Err(error) => StateHash::Unreadable(error.to_string()),
        };
        let duration = shared.env.boot_time().saturating_sub(started);
        // The receiver is gone when the node is stopping.
        drop(shared.hasher.sender.send(HashReport { index, hash: state_hash, duration }));
    }

    /// Returns whether this process has reached the round at `index`.
    pub(crate) fn has_reached(&self, index: Revision) -> bool {
        self.latest_round.load(Ordering::SeqCst) >= index.0
    }

    fn should_continue(&self, index: Revision) -> bool {
        self.latest_round.load(Ordering::SeqCst) == index.0 && !self.stopped.load(Ordering::SeqCst)
    }

    /// Cancels hashing in progress and waits until it has released its view.
    pub(crate) fn stop(&self) {
        self.stopped.store(true, Ordering::SeqCst);
        if let Some(thread) = self.thread.lock().take() {
            drop(thread.join());
        }
    }
}

/// Alternates short work slices with longer pauses.
struct DutyCyclePacer<F> {
    should_continue: F,
    slice_started_at: Instant,
}

/// Throttles a long scan, which calls it between small pieces of work.
pub(crate) trait Pacer {
    /// Pauses if a pause is due, and returns whether to continue.
    fn pace(&mut self) -> ControlFlow<()>;
}

impl<F: FnMut() -> bool> Pacer for DutyCyclePacer<F> {
    fn pace(&mut self) -> ControlFlow<()> {
        let work_duration = self.slice_started_at.elapsed();
        if work_duration >= WORK_SLICE {
            if !(self.should_continue)() {
                return ControlFlow::Break(());
            }
            std::thread::sleep((work_duration * PAUSE_FACTOR).min(MAX_PAUSE));
            self.slice_started_at = Instant::now();
        }
        ControlFlow::Continue(())
    }
}

/// A pacer that never pauses.
pub(crate) struct NoopPacer;

impl Pacer for NoopPacer {
    fn pace(&mut self) -> ControlFlow<()> {
        ControlFlow::Continue(())
    }
}
