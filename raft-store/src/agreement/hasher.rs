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
use raft_store_core::agreement::Finding;
use tokio::sync::mpsc;

use crate::machine::{Shared, digest_of, scrub_log};

/// How long to work between pauses. Short compared with the duration of a request.
const SLICE: Duration = Duration::from_millis(4);
/// Each pause is this many times as long as the preceding work, so hashing uses at most a quarter of one core and of
/// the disk.
const REST: u32 = 3;
/// Maximum length of a pause, however long the slice took, so that a shutdown is noticed.
const LONGEST_REST: Duration = Duration::from_millis(50);

/// This node's hash at a round's log index.
#[derive(Clone, Debug)]
pub(crate) struct Hashed {
    pub(crate) index: Revision,
    pub(crate) found: Finding,
    pub(crate) took: Duration,
}

/// Hashes the state in the background, for the latest round only.
pub(crate) struct Hasher {
    newest: AtomicU64,
    stopped: AtomicBool,
    running: Mutex<Option<JoinHandle<()>>>,
    results: mpsc::UnboundedSender<Hashed>,
    /// Taken by the task that reports the hashes.
    pub(crate) found: Mutex<Option<mpsc::UnboundedReceiver<Hashed>>>,
}

impl Default for Hasher {
    fn default() -> Self {
        let (results, found) = mpsc::unbounded_channel();
        Self {
            newest: AtomicU64::new(0),
            stopped: AtomicBool::new(false),
            running: Mutex::default(),
            results,
            found: Mutex::new(Some(found)),
        }
    }
}

impl Hasher {
    /// Takes a snapshot of the current state, at `index`, and hashes it in the background. Returns once the snapshot is
    /// taken, which takes as long as starting a thread. Hashing for an older round is abandoned.
    pub(crate) fn hash_here(shared: &Arc<Shared>, index: Revision) {
        let this = &shared.hasher;
        this.newest.store(index.0, Ordering::SeqCst);
        if !shared.env.has_threads() {
            return Self::hash(shared, index, || (), &mut Unmetered);
        }
        let (held, holds) = sync_channel::<()>(0);
        let shared = Arc::clone(shared);
        let thread = std::thread::Builder::new().name("hash".to_owned()).spawn(move || {
            let mut pace = Pace { goes_on: || shared.hasher.goes_on(index), since: Instant::now() };
            let held = || {
                // An error means that apply is no longer waiting.
                let _ = held.send(());
            };
            Self::hash(&shared, index, held, &mut pace);
        });
        match thread {
            Ok(thread) => {
                // An error means that the thread has already exited.
                let _ = holds.recv();
                *this.running.lock() = Some(thread);
            }
            Err(error) => tracing::error!(%error, "failed to start the thread that hashes the state; this node will not report a hash"),
        }
    }

    /// Hashes the state as of this call. Calls `held` once the snapshot is taken.
    fn hash(shared: &Shared, index: Revision, held: impl FnOnce(), meter: &mut impl Meter) {
        let started = shared.env.boot();
        let view = shared.view();
        held();
        let read = || -> io::Result<Option<[u8; 32]>> {
            let Some(digest) = digest_of(&view?, meter)? else { return Ok(None) };
            Ok(scrub_log(shared, meter)?.then_some(digest))
        };
        let found = match read() {
            Ok(Some(digest)) => Finding::Digest(digest),
            Ok(None) => return,
            Err(error) => Finding::Unreadable(error.to_string()),
        };
        let took = shared.env.boot().saturating_sub(started);
        // The receiver is gone when the node is stopping.
        drop(shared.hasher.results.send(Hashed { index, found, took }));
    }

    /// Returns whether this process has reached the round at `index`.
    pub(crate) fn was_told(&self, index: Revision) -> bool {
        self.newest.load(Ordering::SeqCst) >= index.0
    }

    fn goes_on(&self, index: Revision) -> bool {
        self.newest.load(Ordering::SeqCst) == index.0 && !self.stopped.load(Ordering::SeqCst)
    }

    /// Cancels hashing in progress and waits until it has released its view.
    pub(crate) fn stop(&self) {
        self.stopped.store(true, Ordering::SeqCst);
        if let Some(thread) = self.running.lock().take() {
            drop(thread.join());
        }
    }
}

/// Alternates short work slices with longer pauses.
struct Pace<F> {
    goes_on: F,
    since: Instant,
}

/// Throttles a long scan, which calls it between small pieces of work.
pub(crate) trait Meter {
    /// Pauses if a pause is due, and returns whether to continue.
    fn meter(&mut self) -> ControlFlow<()>;
}

impl<F: FnMut() -> bool> Meter for Pace<F> {
    fn meter(&mut self) -> ControlFlow<()> {
        let worked = self.since.elapsed();
        if worked >= SLICE {
            if !(self.goes_on)() {
                return ControlFlow::Break(());
            }
            std::thread::sleep((worked * REST).min(LONGEST_REST));
            self.since = Instant::now();
        }
        ControlFlow::Continue(())
    }
}

/// A pacer that never pauses.
pub(crate) struct Unmetered;

impl Meter for Unmetered {
    fn meter(&mut self) -> ControlFlow<()> {
        ControlFlow::Continue(())
    }
}
