//! Password hashing on a bounded pool, with limits on concurrent hashes and on waiting requests.
//!
//! A hash takes tens of milliseconds of CPU time and 19 MiB. Without a bound, a burst of sign-ins would exhaust the
//! node's memory and take its other requests down too. Sign-ins wait for a [`Turn`] before their first transaction, so
//! that a burst's transactions run at the pace of the hashes, and a rejected sign-in costs nothing.

use std::num::NonZeroUsize;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, TryAcquireError};
use woad_identity::password::{self, HashMemory, HashParams, PasswordFault, PasswordHash, Verified};
use zeroize::Zeroizing;

use crate::error::Unavailable;
use crate::metrics::{HashOutcome, Metrics};

/// Default number of concurrent hashes: at most two cores and 38 MiB.
const DEFAULT_THREADS: NonZeroUsize = NonZeroUsize::MIN.saturating_add(1);
/// Default number of waiting requests: one or two seconds of work for the default threads.
pub const DEFAULT_QUEUE: usize = 64;
/// Maximum time that a sign-in waits for its permit. Without a quorum, each sign-in ahead of it uses its whole
/// deadline.
const LONGEST_WAIT: Duration = Duration::from_secs(15);
/// The `nice` value of a hashing thread. It gets about a tenth of the CPU time that each competing thread of normal priority gets.
const NICENESS: i32 = 10;

/// The pool's failure to hash a password.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PoolError {
    /// The queue is full.
    #[error("too many passwords are being hashed")]
    Full,
    /// The pool is closed, or the computation failed.
    #[error("the password could not be hashed")]
    Broken,
}

impl From<PoolError> for Unavailable {
    fn from(error: PoolError) -> Self {
        match error {
            PoolError::Full => Self::BUSY,
            PoolError::Broken => Self::NOT_NOW,
        }
    }
}

/// A permit for a sign-in to be counted and hashed. It is released when dropped.
#[derive(Debug)]
pub struct Turn {
    _in_line: OwnedSemaphorePermit,
    _admitted: OwnedSemaphorePermit,
}

/// A handle to the password hashing pool. Cheap to clone.
#[derive(Clone)]
pub struct PasswordPool {
    /// One permit per running hash.
    threads: Arc<Semaphore>,
    /// One permit per waiting or running hash.
    places: Arc<Semaphore>,
    /// One permit per active sign-in. There are two per thread, so that one sign-in is counted while the other is
    /// hashed.
    turns: Arc<Semaphore>,
    /// One permit per waiting or active sign-in.
    line: Arc<Semaphore>,
    /// Hash memory that is not in use. The number of buffers is the peak number of concurrent hashes.
    idle: Arc<Mutex<Vec<HashMemory>>>,
    metrics: Metrics,
}

impl PasswordPool {
    /// Creates a pool that computes `threads` hashes concurrently and lets `queue` more wait. It uses `threads` × 19
    /// MiB of memory.
    #[must_use]
    pub fn new(threads: NonZeroUsize, queue: usize, metrics: Metrics) -> Self {
        let places = threads.get().saturating_add(queue).min(Semaphore::MAX_PERMITS);
        let threads = threads.get().min(Semaphore::MAX_PERMITS);
        Self {
            threads: Arc::new(Semaphore::new(threads)),
            places: Arc::new(Semaphore::new(places)),
            turns: Arc::new(Semaphore::new(threads.saturating_mul(2).min(places))),
            line: Arc::new(Semaphore::new(places)),
            idle: Arc::default(),
            metrics,
        }
    }

    /// Creates a pool with the default limits, and no more threads than this machine has cores.
    #[must_use]
    pub fn for_this_machine(metrics: Metrics) -> Self {
        let cores = std::thread::available_parallelism().unwrap_or(DEFAULT_THREADS);
        Self::new(cores.min(DEFAULT_THREADS), DEFAULT_QUEUE, metrics)
    }

    /// Waits until a sign-in may begin.
    ///
    /// # Errors
    /// [`PoolError::Full`] when the queue is full, or the wait times out.
    pub async fn turn(&self) -> Result<Turn, PoolError> {
        let Ok(in_line) = Arc::clone(&self.line).try_acquire_owned() else {
            return self.failed(HashOutcome::Refused, PoolError::Full);
        };
        let _waiting = self.metrics.hash_waits();
        match tokio::time::timeout(LONGEST_WAIT, Arc::clone(&self.turns).acquire_owned()).await {
            Ok(Ok(admitted)) => Ok(Turn { _in_line: in_line, _admitted: admitted }),
            Ok(Err(_)) => self.failed(HashOutcome::Failed, PoolError::Broken),
            Err(_) => self.failed(HashOutcome::Refused, PoolError::Full),
        }
    }

    /// Hashes a new password with a fresh salt.
    ///
    /// # Errors
    /// Inner: the password is not acceptable. Outer: see [`PoolError`].
    pub async fn hash(
        &self,
        password: Zeroizing<String>,
        salt: [u8; 16],
    ) -> Result<Result<PasswordHash, PasswordFault>, PoolError> {
        self.run(move |memory| password::hash_in(memory, HashParams::default(), salt, &password)).await
    }

    /// Verifies a password against a hash.
    ///
    /// # Errors
    /// See [`PoolError`].
    pub async fn verify(&self, hash: PasswordHash, password: Zeroizing<String>) -> Result<Verified, PoolError> {
        self.run(move |memory| password::verify_in(memory, &hash, &password)).await
    }

    /// Runs one job. It holds its permits until it finishes, even if the caller has stopped waiting.
    async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut HashMemory) -> T + Send + 'static,
    ) -> Result<T, PoolError> {
        let place = match Arc::clone(&self.places).try_acquire_owned() {
            Ok(place) => place,
            Err(TryAcquireError::NoPermits) => return self.failed(HashOutcome::Refused, PoolError::Full),
            Err(TryAcquireError::Closed) => return self.failed(HashOutcome::Failed, PoolError::Broken),
        };
        let waiting = self.metrics.hash_waits();
        let Ok(thread) = Arc::clone(&self.threads).acquire_owned().await else {
            return self.failed(HashOutcome::Failed, PoolError::Broken);
        };
        drop(waiting);
        let held: (OwnedSemaphorePermit, OwnedSemaphorePermit) = (place, thread);
        let idle = Arc::clone(&self.idle);
        let done = tokio::task::spawn_blocking(move || {
            // A panic loses the job's memory buffer. A new one is allocated later.
            let mut memory = idle.lock().pop().unwrap_or_default();
            let out = in_background(|| work(&mut memory))?;
            idle.lock().push(memory);
            drop(held);
            Some(out)
        });
        match done.await {
            Ok(Some(out)) => {
                self.metrics.hashed(HashOutcome::Computed);
                Ok(out)
            }
            Ok(None) | Err(_) => self.failed(HashOutcome::Failed, PoolError::Broken),
        }
    }

    fn failed<T>(&self, outcome: HashOutcome, error: PoolError) -> Result<T, PoolError> {
        self.metrics.hashed(outcome);
        Err(error)
    }
}

/// Runs work on a low-priority thread, and returns `None` if that fails. It uses a dedicated thread, because the
/// priority cannot be raised again without privileges.
fn in_background<T: Send>(work: impl FnOnce() -> T + Send) -> Option<T> {
    std::thread::scope(|scope| {
        let thread = std::thread::Builder::new().name("password".to_owned()).spawn_scoped(scope, || {
            // On Linux this affects only the calling thread. If it fails, the hash just runs at normal priority.
            let _ = rustix::process::nice(NICENESS);
            work()
        });
        thread.ok()?.join().ok()
    })
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicUsize, Ordering};

    use prometheus::Registry;

    use super::*;

    fn pool(threads: usize, queue: usize, registry: &Registry) -> PasswordPool {
        PasswordPool::new(NonZeroUsize::new(threads).unwrap(), queue, Metrics::register(registry).unwrap())
    }

    fn metrics(registry: &Registry) -> String {
        prometheus::TextEncoder::new().encode_to_string(&registry.gather()).unwrap()
    }

    #[tokio::test]
    async fn a_password_is_hashed_and_verified() {
        let pool = pool(1, 1, &Registry::new());
        let password = || Zeroizing::new("correct horse".to_owned());
        let hash = pool.hash(password(), [7; 16]).await.unwrap().unwrap();
        assert!(pool.verify(hash.clone(), password()).await.unwrap().ok);
        assert!(!pool.verify(hash, Zeroizing::new("wrong".to_owned())).await.unwrap().ok);
        assert!(pool.hash(Zeroizing::new("a\0".to_owned()), [7; 16]).await.unwrap().is_err());
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 4)]
    async fn a_hundred_at_once_are_never_more_than_the_threads() {
        let registry = Registry::new();
        let pool = pool(3, 97, &registry);
        let (now, most) = (Arc::new(AtomicUsize::new(0)), Arc::new(AtomicUsize::new(0)));
        let tasks: Vec<_> = (0..100)
            .map(|_| {
                let (pool, now, most) = (pool.clone(), Arc::clone(&now), Arc::clone(&most));
                tokio::spawn(async move {
                    let work = move |_: &mut HashMemory| {
                        most.fetch_max(now.fetch_add(1, Ordering::SeqCst) + 1, Ordering::SeqCst);
                        std::thread::sleep(Duration::from_millis(2));
                        now.fetch_sub(1, Ordering::SeqCst);
                    };
                    pool.run(work).await
                })
            })
            .collect();
        for task in tasks {
            task.await.unwrap().unwrap();
        }
        assert_eq!(most.load(Ordering::SeqCst), 3);
        let text = metrics(&registry);
        assert!(text.contains(r#"woad_password_hashes_total{outcome="computed"} 100"#), "{text}");
        assert!(text.contains("woad_password_queue_length 0"), "{text}");
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn who_finds_the_queue_full_is_told_at_once() {
        let registry = Registry::new();
        let pool = pool(1, 2, &registry);
        let (go, wait) = std::sync::mpsc::channel::<()>();
        let first = tokio::spawn({
            let pool = pool.clone();
            async move { pool.run(move |_| wait.recv().is_ok()).await }
        });
        let others: Vec<_> = (0..2)
            .map(|_| {
                tokio::spawn({
                    let pool = pool.clone();
                    async move { pool.run(|_| ()).await }
                })
            })
            .collect();
        while pool.places.available_permits() > 0 {
            tokio::task::yield_now().await;
        }
        assert_eq!(pool.run(|_| ()).await, Err(PoolError::Full));
        let unavailable = Unavailable::from(PoolError::Full);
        assert_eq!((unavailable.status().as_u16(), unavailable.retry_after()), (503, Some(1)));
        go.send(()).unwrap();
        assert_eq!(first.await.unwrap(), Ok(true));
        for other in others {
            other.await.unwrap().unwrap();
        }
        assert_eq!(pool.run(|_| ()).await, Ok(()));
        assert!(metrics(&registry).contains(r#"woad_password_hashes_total{outcome="refused"} 1"#));
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn whoever_goes_away_leaves_their_place_and_work_goes_on_counted() {
        let pool = pool(1, 1, &Registry::new());
        let (go, wait) = std::sync::mpsc::channel::<()>();
        let computing = tokio::spawn({
            let pool = pool.clone();
            async move { pool.run(move |_| wait.recv().is_ok()).await }
        });
        while pool.threads.available_permits() > 0 {
            tokio::task::yield_now().await;
        }
        let waiting = tokio::spawn({
            let pool = pool.clone();
            async move { pool.run(|_| ()).await }
        });
        while pool.places.available_permits() > 0 {
            tokio::task::yield_now().await;
        }
        for gone in [waiting.abort_handle(), computing.abort_handle()] {
            gone.abort();
        }
        assert!(waiting.await.is_err() && computing.await.is_err());
        assert_eq!((pool.places.available_permits(), pool.threads.available_permits()), (1, 0), "still computing");
        go.send(()).unwrap();
        while pool.threads.available_permits() == 0 {
            tokio::task::yield_now().await;
        }
        assert_eq!(pool.places.available_permits(), 2);
    }

    #[tokio::test(start_paused = true)]
    async fn sign_ins_take_turns_and_do_not_wait_for_ever() {
        let pool = pool(1, 2, &Registry::new());
        let (first, _second) = (pool.turn().await.unwrap(), pool.turn().await.unwrap());
        let (third, fourth) = tokio::join!(biased; pool.turn(), pool.turn());
        assert_eq!((third.err(), fourth.err()), (Some(PoolError::Full), Some(PoolError::Full)));
        let (third, ()) = tokio::join!(biased; pool.turn(), async { drop(first) });
        assert!(third.is_ok());
    }

    #[tokio::test]
    async fn a_hash_gives_way_to_other_work() {
        let own = || rustix::process::getpriority_process(None).unwrap();
        let before = own();
        assert_eq!(pool(1, 0, &Registry::new()).run(move |_| own()).await, Ok((before + NICENESS).min(19)));
        assert_eq!(own(), before);
    }

    #[tokio::test]
    async fn work_that_panics_gives_its_place_back() {
        let pool = pool(1, 0, &Registry::new());
        let broken: Result<(), _> = pool.run(|_| panic!("broken")).await;
        assert_eq!(broken, Err(PoolError::Broken));
        assert_eq!(pool.run(|_| ()).await, Ok(()));
    }
}
