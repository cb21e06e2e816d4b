//! The single thread that makes appends and votes durable, by group commit without timers.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::thread::JoinHandle;
use std::time::Duration;

use openraft::storage::IOFlushed;
use parking_lot::Mutex;
use prometheus::{Histogram, HistogramOpts};
use tokio::sync::mpsc::{UnboundedReceiver, UnboundedSender, unbounded_channel};
use tokio::sync::oneshot;
use tokio::time::Instant;

use super::database::Database;
use crate::types::TypeConfig;

/// A caller that waits for durability.
pub(crate) enum SyncWaiter {
    Appended(IOFlushed<TypeConfig>),
    Saved(oneshot::Sender<io::Result<()>>),
}

impl SyncWaiter {
    fn notify(self, result: Result<&(), &io::Error>) {
        let result = result.copied().map_err(|error| io::Error::new(error.kind(), error.to_string()));
        match self {
            Self::Appended(callback) => callback.io_completed(result),
            Self::Saved(sender) => drop(sender.send(result)),
        }
    }
}

/// Counters of the sync thread, for metrics and readiness.
pub(crate) struct SyncStats {
    /// The duration of each sync, in seconds.
    pub(crate) seconds: Histogram,
    /// The number of appends and votes that each sync made durable.
    pub(crate) waiters_per_sync: Histogram,
    /// When the oldest pending waiter arrived, in ms since the thread started, plus one; zero if there is none.
    oldest_waiter_ms: AtomicU64,
    failed: AtomicBool,
}

/// Histogram buckets for the sync duration, in seconds: from a write cache to a spinning disk and a hung one.
const SYNC_SECONDS_BUCKETS: [f64; 10] = [0.000_05, 0.000_1, 0.000_25, 0.000_5, 0.001, 0.005, 0.02, 0.1, 1.0, 5.0];
/// Histogram buckets for the number of waiters per sync.
const WAITER_BUCKETS: [f64; 8] = [1.0, 2.0, 4.0, 8.0, 16.0, 64.0, 256.0, 1024.0];

impl SyncStats {
    pub(crate) fn new() -> prometheus::Result<Self> {
        let histogram = |name: &str, help: &str, bounds: &[f64]| {
            Histogram::with_opts(HistogramOpts::new(name, help).buckets(bounds.to_vec()))
        };
        Ok(Self {
            seconds: histogram(
                "woad_wal_fsync_seconds",
                "Duration of a sync of the write-ahead log.",
                &SYNC_SECONDS_BUCKETS,
            )?,
            waiters_per_sync: histogram(
                "woad_wal_fsync_callbacks",
                "Log appends and votes made durable by each sync of the write-ahead log.",
                &WAITER_BUCKETS,
            )?,
            oldest_waiter_ms: AtomicU64::new(0),
            failed: AtomicBool::new(false),
        })
    }

    pub(crate) fn collectors(&self) -> Vec<Box<dyn prometheus::core::Collector>> {
        vec![Box::new(self.seconds.clone()), Box::new(self.waiters_per_sync.clone())]
    }

    fn record(&self, duration: Duration, waiter_count: usize) {
        self.seconds.observe(duration.as_secs_f64());
        self.waiters_per_sync.observe(f64::from(u32::try_from(waiter_count).unwrap_or(u32::MAX)));
    }

    /// Returns whether a sync has failed. The node must stop in that case.
    #[must_use]
    pub(crate) fn has_failed(&self) -> bool {
        self.failed.load(Ordering::Relaxed)
    }
}

/// A waiter and its arrival time, in the units of [`SyncStats::oldest_waiter_ms`].
struct QueuedWaiter {
    queued_at_ms: u64,
    waiter: SyncWaiter,
}

/// The thread and its queue.
pub(crate) struct SyncThread {
    queue: Mutex<Option<UnboundedSender<QueuedWaiter>>>,
    handle: Mutex<Option<JoinHandle<()>>>,
    stats: Arc<SyncStats>,
    started_at: Instant,
}

impl SyncThread {
    /// Starts the thread. It sleeps for `delay` after every sync, to simulate a disk that really syncs.
    ///
    /// # Errors
    /// When the thread cannot be spawned.
    pub(crate) fn start(database: Arc<Database>, delay: Option<Duration>) -> io::Result<Arc<Self>> {
        let (this, queue) = Self::new()?;
        let stats = Arc::clone(&this.stats);
        let handle = std::thread::Builder::new()
            .name("wal-sync".to_owned())
            .spawn(move || run_sync_loop(&database, queue, delay, &stats))?;
        *this.handle.lock() = Some(handle);
        Ok(this)
    }

    fn new() -> io::Result<(Arc<Self>, UnboundedReceiver<QueuedWaiter>)> {
        let (sender, receiver) = unbounded_channel();
        let this = Self {
            queue: Mutex::new(Some(sender)),
            handle: Mutex::default(),
            stats: Arc::new(SyncStats::new().map_err(super::io_error)?),
            started_at: Instant::now(),
        };
        Ok((Arc::new(this), receiver))
    }

    /// Starts a task on the current runtime instead of a thread. Before each sync, it sleeps for the duration that
    /// `pause` returns.
    #[cfg(feature = "simulation")]
    pub(crate) fn simulated(
        database: Arc<Database>,
        mut pause: impl FnMut() -> Duration + Send + 'static,
    ) -> io::Result<Arc<Self>> {
        let (this, mut queue) = Self::new()?;
        let stats = Arc::clone(&this.stats);
        tokio::spawn(async move {
            while let Some(first) = queue.recv().await {
                let start = Instant::now();
                let waiters = drain_waiters(first, &mut queue, &stats);
                tokio::time::sleep(pause()).await;
                complete_sync(waiters, &database.sync_wal(), start, &stats);
            }
        });
        Ok(this)
    }

    /// Queues a waiter, which is notified once everything written before this call is durable.
    pub(crate) fn enqueue(&self, waiter: SyncWaiter) -> io::Result<()> {
        let since = u64::try_from(self.started_at.elapsed().as_millis()).unwrap_or(u64::MAX) + 1;
        let _ = self.stats.oldest_waiter_ms.compare_exchange(0, since, Ordering::Relaxed, Ordering::Relaxed);
        let queue = self.queue.lock();
        let sent = queue.as_ref().map(|queue| queue.send(QueuedWaiter { queued_at_ms: since, waiter }));
        match sent {
            Some(Ok(())) => Ok(()),
            _ => Err(io::Error::other("the sync thread has stopped")),
        }
    }

    /// Returns how long the oldest waiter has been waiting.
    #[must_use]
    pub(crate) fn stalled_for(&self) -> Duration {
        match self.stats.oldest_waiter_ms.load(Ordering::Relaxed) {
            0 => Duration::ZERO,
            since => self.started_at.elapsed().saturating_sub(Duration::from_millis(since - 1)),
        }
    }

    /// Returns the thread's counters.
    #[must_use]
    pub(crate) fn stats(&self) -> &SyncStats {
        &self.stats
    }

    /// Closes the queue and waits for the thread. Waiters that are already queued are still served.
    pub(crate) fn stop(&self) {
        self.queue.lock().take();
        if let Some(handle) = self.handle.lock().take()
            && handle.join().is_err()
        {
            tracing::error!("the sync thread panicked");
        }
    }
}

fn run_sync_loop(
    database: &Database,
    mut queue: UnboundedReceiver<QueuedWaiter>,
    delay: Option<Duration>,
    stats: &SyncStats,
) {
    while let Some(first) = queue.blocking_recv() {
        let start = Instant::now();
        let waiters = drain_waiters(first, &mut queue, stats);
        let result = database.sync_wal();
        if let Some(delay) = delay {
            std::thread::sleep(delay);
        }
        complete_sync(waiters, &result, start, stats);
    }
}

/// Collects all waiters that the sync starting now will serve.
fn drain_waiters(
    first: QueuedWaiter,
    queue: &mut UnboundedReceiver<QueuedWaiter>,
    stats: &SyncStats,
) -> Vec<SyncWaiter> {
    // Requests that arrived during the last sync have been waiting since then.
    stats.oldest_waiter_ms.store(first.queued_at_ms, Ordering::Relaxed);
    let mut waiters = vec![first.waiter];
    waiters.extend(std::iter::from_fn(|| queue.try_recv().ok()).map(|queued| queued.waiter));
    waiters
}

fn complete_sync(waiters: Vec<SyncWaiter>, result: &io::Result<()>, start: Instant, stats: &SyncStats) {
    stats.record(start.elapsed(), waiters.len());
    stats.oldest_waiter_ms.store(0, Ordering::Relaxed);
    if let Err(error) = result {
        stats.failed.store(true, Ordering::Relaxed);
        tracing::error!(%error, "the write-ahead log could not be synced");
    }
    for waiter in waiters {
        waiter.notify(result.as_ref());
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn waiter_that_arrives_during_a_sync_counts_as_waiting_in_the_next() {
        let dir = tempfile::tempdir().unwrap();
        let database = Arc::new(Database::open(dir.path()).unwrap());
        let flush = Duration::from_millis(300);
        let sync = SyncThread::start(Arc::clone(&database), Some(flush)).unwrap();
        let enqueue = || {
            let (sender, receiver) = oneshot::channel();
            sync.enqueue(SyncWaiter::Saved(sender)).unwrap();
            receiver
        };
        let first = enqueue();
        std::thread::sleep(flush / 3);
        let second = enqueue();
        first.blocking_recv().unwrap().unwrap();
        std::thread::sleep(flush / 6);
        assert!(sync.stalled_for() > flush / 2, "{:?}", sync.stalled_for());
        second.blocking_recv().unwrap().unwrap();
        sync.stop();
        assert_eq!(sync.stalled_for(), Duration::ZERO);
        assert!(sync.enqueue(SyncWaiter::Saved(oneshot::channel().0)).is_err());
        database.close();
    }
}
