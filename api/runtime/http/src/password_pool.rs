//! Password hashing on a bounded pool, with limits on concurrent hashes and on waiting requests.
//!
//! A hash takes tens of milliseconds of CPU time and 19 MiB. Without a bound, a burst of sign-ins would exhaust the
//! node's memory and take its other requests down too. Sign-ins wait for a [`SignInPermit`] before their first
//! transaction, so that a burst's transactions run at the pace of the hashes, and a rejected sign-in costs nothing.

use std::num::NonZeroUsize;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, TryAcquireError};
use woad_identity::authentication::password::{
    self, HashMemory, HashParams, PasswordError, PasswordHash, PasswordVerification,
};
use zeroize::Zeroizing;

use crate::error::UnavailableError;
use crate::metrics::{HashOutcome, Metrics};

/// Default number of concurrent hashes: at most two cores and 38 MiB.
const DEFAULT_THREADS: NonZeroUsize = NonZeroUsize::MIN.saturating_add(1);
/// Default number of waiting requests: one or two seconds of work for the default threads.
pub const DEFAULT_QUEUE: usize = 64;
/// Maximum time that a sign-in waits for its permit. Without a quorum, each sign-in ahead of it uses its whole
/// deadline.
const MAX_WAIT: Duration = Duration::from_secs(15);
/// The `nice` value of a hashing thread. It gets about a tenth of the CPU time that each competing thread of normal
/// priority gets.
const NICENESS: i32 = 10;

/// The pool's failure to hash a password.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PasswordPoolError {
    /// The queue is full.
    #[error("too many passwords are being hashed")]
    Full,
    /// The pool is closed, or the computation failed.
    #[error("the password could not be hashed")]
    Failed,
}

impl From<PasswordPoolError> for UnavailableError {
    fn from(error: PasswordPoolError) -> Self {
        match error {
            PasswordPoolError::Full => Self::BUSY,
            PasswordPoolError::Failed => Self::TEMPORARY,
        }
    }
}

/// A permit to count a sign-in attempt against the sign-in throttle and hash its password. It is released when dropped.
#[derive(Debug)]
pub struct SignInPermit {
    _queued: OwnedSemaphorePermit,
    _admitted: OwnedSemaphorePermit,
}

/// A handle to the password hashing pool. Cheap to clone.
#[derive(Clone)]
pub struct PasswordPool {
    /// One permit per running hash.
    threads: Arc<Semaphore>,
    /// One permit per waiting or running hash.
    slots: Arc<Semaphore>,
    /// One permit per active sign-in. There are two per thread, so that one attempt is counted against the throttle
    /// while the other's password is hashed.
    active_sign_ins: Arc<Semaphore>,
    /// One permit per waiting or active sign-in.
    queued_sign_ins: Arc<Semaphore>,
    /// Hash memory that is not in use. The number of buffers is the peak number of concurrent hashes.
    idle_memory: Arc<Mutex<Vec<HashMemory>>>,
    metrics: Metrics,
}

impl PasswordPool {
    /// Creates a pool that computes `threads` hashes concurrently and lets `queue` more wait. It uses `threads` × 19
    /// MiB of memory.
    #[must_use]
    pub fn new(threads: NonZeroUsize, queue: usize, metrics: Metrics) -> Self {
        let slots = threads.get().saturating_add(queue).min(Semaphore::MAX_PERMITS);
        let threads = threads.get().min(Semaphore::MAX_PERMITS);
        Self {
            threads: Arc::new(Semaphore::new(threads)),
            slots: Arc::new(Semaphore::new(slots)),
            active_sign_ins: Arc::new(Semaphore::new(threads.saturating_mul(2).min(slots))),
            queued_sign_ins: Arc::new(Semaphore::new(slots)),
            idle_memory: Arc::default(),
            metrics,
        }
    }

    /// Creates a pool with the default limits, and no more threads than this machine has cores.
    #[must_use]
    pub fn with_defaults(metrics: Metrics) -> Self {
        let cores = std::thread::available_parallelism().unwrap_or(DEFAULT_THREADS);
        Self::new(cores.min(DEFAULT_THREADS), DEFAULT_QUEUE, metrics)
    }

    /// Waits until a sign-in may begin.
    ///
    /// # Errors
    /// [`PasswordPoolError::Full`] when the queue is full, or the wait times out.
    pub async fn acquire_sign_in_permit(&self) -> Result<SignInPermit, PasswordPoolError> {
        let Ok(queued) = Arc::clone(&self.queued_sign_ins).try_acquire_owned() else {
            return self.record_failure(HashOutcome::Rejected, PasswordPoolError::Full);
        };
        let _waiting = self.metrics.enter_hash_queue();
        match tokio::time::timeout(MAX_WAIT, Arc::clone(&self.active_sign_ins).acquire_owned()).await {
            Ok(Ok(admitted)) => Ok(SignInPermit { _queued: queued, _admitted: admitted }),
            Ok(Err(_)) => self.record_failure(HashOutcome::Failed, PasswordPoolError::Failed),
            Err(_) => self.record_failure(HashOutcome::Rejected, PasswordPoolError::Full),
        }
    }

    /// Hashes a new password with a fresh salt.
    ///
    /// # Errors
    /// Inner error: the password is not acceptable. Outer error: see [`PasswordPoolError`].
    pub async fn hash(
        &self,
        password: Zeroizing<String>,
        salt: [u8; 16],
    ) -> Result<Result<PasswordHash, PasswordError>, PasswordPoolError> {
        self.run(move |memory| password::hash_in(memory, HashParams::default(), salt, &password)).await
    }

    /// Verifies a password against a hash.
    ///
    /// # Errors
    /// See [`PasswordPoolError`].
    pub async fn verify(
        &self,
        hash: PasswordHash,
        password: Zeroizing<String>,
    ) -> Result<PasswordVerification, PasswordPoolError> {
        self.run(move |memory| password::verify_in(memory, &hash, &password)).await
    }

    /// Runs one job. It holds its permits until it finishes, even if the caller has stopped waiting.
    async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut HashMemory) -> T + Send + 'static,
    ) -> Result<T, PasswordPoolError> {
        let slot = match Arc::clone(&self.slots).try_acquire_owned() {
            Ok(slot) => slot,
            Err(TryAcquireError::NoPermits) => {
                return self.record_failure(HashOutcome::Rejected, PasswordPoolError::Full);
            }
            Err(TryAcquireError::Closed) => return self.record_failure(HashOutcome::Failed, PasswordPoolError::Failed),
        };
        let waiting = self.metrics.enter_hash_queue();
        let Ok(thread) = Arc::clone(&self.threads).acquire_owned().await else {
            return self.record_failure(HashOutcome::Failed, PasswordPoolError::Failed);
        };
        drop(waiting);
        let permits: (OwnedSemaphorePermit, OwnedSemaphorePermit) = (slot, thread);
        let idle = Arc::clone(&self.idle_memory);
        let task = tokio::task::spawn_blocking(move || {
            // A panic loses the job's memory buffer. A new one is allocated later.
            let mut memory = idle.lock().pop().unwrap_or_default();
            let out = run_at_low_priority(|| work(&mut memory))?;
            idle.lock().push(memory);
            drop(permits);
            Some(out)
        });
        match task.await {
            Ok(Some(out)) => {
                self.metrics.record_hash(HashOutcome::Computed);
                Ok(out)
            }
            Ok(None) | Err(_) => self.record_failure(HashOutcome::Failed, PasswordPoolError::Failed),
        }
    }

    fn record_failure<T>(&self, outcome: HashOutcome, error: PasswordPoolError) -> Result<T, PasswordPoolError> {
        self.metrics.record_hash(outcome);
        Err(error)
    }
}

/// Runs work on a low-priority thread, and returns `None` if that fails. It uses a dedicated thread, because the
/// priority cannot be raised again without privileges.
fn run_at_low_priority<T: Send>(work: impl FnOnce() -> T + Send) -> Option<T> {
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
        assert!(pool.verify(hash.clone(), password()).await.unwrap().matches);
        assert!(!pool.verify(hash, Zeroizing::new("wrong".to_owned())).await.unwrap().matches);
        assert!(pool.hash(Zeroizing::new("a\0".to_owned()), [7; 16]).await.unwrap().is_err());
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 4)]
    async fn concurrent_hashes_never_exceed_the_thread_count() {
        let registry = Registry::new();
        let pool = pool(3, 97, &registry);
        let now = Arc::new(AtomicUsize::new(0));
        let peak_concurrency = Arc::new(AtomicUsize::new(0));
        let tasks: Vec<_> = (0..100)
            .map(|_| {
                let pool = pool.clone();
                let now = Arc::clone(&now);
                let peak_concurrency = Arc::clone(&peak_concurrency);
                tokio::spawn(async move {
                    let work = move |_: &mut HashMemory| {
                        peak_concurrency.fetch_max(now.fetch_add(1, Ordering::SeqCst) + 1, Ordering::SeqCst);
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
        assert_eq!(peak_concurrency.load(Ordering::SeqCst), 3);
        let text = metrics(&registry);
        assert!(text.contains(r#"woad_password_hashes_total{outcome="computed"} 100"#), "{text}");
        assert!(text.contains("woad_password_queue_length 0"), "{text}");
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn full_queue_rejects_immediately() {
        let registry = Registry::new();
        let pool = pool(1, 2, &registry);
        let (release, wait) = std::sync::mpsc::channel::<()>();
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
        while pool.slots.available_permits() > 0 {
            tokio::task::yield_now().await;
        }
        assert_eq!(pool.run(|_| ()).await, Err(PasswordPoolError::Full));
        let unavailable = UnavailableError::from(PasswordPoolError::Full);
        assert_eq!((unavailable.status().as_u16(), unavailable.retry_after()), (503, Some(1)));
        release.send(()).unwrap();
        assert_eq!(first.await.unwrap(), Ok(true));
        for other in others {
            other.await.unwrap().unwrap();
        }
        assert_eq!(pool.run(|_| ()).await, Ok(()));
        assert!(metrics(&registry).contains(r#"woad_password_hashes_total{outcome="refused"} 1"#));
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn cancelled_waiter_frees_its_slot_but_running_work_keeps_it() {
        let pool = pool(1, 1, &Registry::new());
        let (release, wait) = std::sync::mpsc::channel::<()>();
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
        while pool.slots.available_permits() > 0 {
            tokio::task::yield_now().await;
        }
        for abort_handle in [waiting.abort_handle(), computing.abort_handle()] {
            abort_handle.abort();
        }
        assert!(waiting.await.is_err() && computing.await.is_err());
        assert_eq!(
            (pool.slots.available_permits(), pool.threads.available_permits()),
            (1, 0),
            "the running hash still holds its thread"
        );
        release.send(()).unwrap();
        while pool.threads.available_permits() == 0 {
            tokio::task::yield_now().await;
        }
        assert_eq!(pool.slots.available_permits(), 2);
    }

    #[tokio::test(start_paused = true)]
    async fn sign_ins_are_queued_with_a_timeout() {
        let pool = pool(1, 2, &Registry::new());
        let first = pool.acquire_sign_in_permit().await.unwrap();
        let _second = pool.acquire_sign_in_permit().await.unwrap();
        let (third, fourth) = tokio::join!(biased; pool.acquire_sign_in_permit(), pool.acquire_sign_in_permit());
        assert_eq!((third.err(), fourth.err()), (Some(PasswordPoolError::Full), Some(PasswordPoolError::Full)));
        let (third, ()) = tokio::join!(biased; pool.acquire_sign_in_permit(), async { drop(first) });
        assert!(third.is_ok());
    }

    #[tokio::test]
    async fn hash_runs_at_low_priority() {
        let current_priority = || rustix::process::getpriority_process(None).unwrap();
        let before = current_priority();
        assert_eq!(
            pool(1, 0, &Registry::new()).run(move |_| current_priority()).await,
            Ok((before + NICENESS).min(19))
        );
        assert_eq!(current_priority(), before);
    }

    #[tokio::test]
    async fn panicking_work_releases_its_slot() {
        let pool = pool(1, 0, &Registry::new());
        let broken: Result<(), _> = pool.run(|_| panic!("broken")).await;
        assert_eq!(broken, Err(PasswordPoolError::Failed));
        assert_eq!(pool.run(|_| ()).await, Ok(()));
    }
}
