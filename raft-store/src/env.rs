//! The store's clocks and randomness behind one trait, so that the simulation can replace them
//! (docs/internals/store.md, rule 16).

use std::fmt;
use std::io;
use std::sync::Arc;
use std::time::{Duration, SystemTime};

use rustix::time::{ClockId, clock_gettime};
use tokio::sync::oneshot;

/// Provides clocks, randomness and a way to run blocking work.
pub trait Env: Send + Sync {
    /// Returns the wall-clock time in ms since the Unix epoch. Used only for the leader's timestamps and for alarms.
    fn wall_ms(&self) -> i64;
    /// Returns the time since boot, including time spent suspended.
    fn boot_time(&self) -> Duration;
    /// Fills the buffer with cryptographic randomness.
    fn fill_random(&self, buffer: &mut [u8]);
    /// Runs blocking work off the async runtime's threads.
    fn run_blocking(&self, work: Box<dyn FnOnce() + Send>);
    /// Returns whether background threads are available. A simulation has none.
    fn has_threads(&self) -> bool {
        true
    }
}

/// The real system environment.
pub struct SystemEnv;

impl Env for SystemEnv {
    fn wall_ms(&self) -> i64 {
        // Read through libc, where a test can change the clock. A clock before 1970 reads as 1970.
        let since = SystemTime::now().duration_since(SystemTime::UNIX_EPOCH).unwrap_or_default();
        i64::try_from(since.as_millis()).unwrap_or(i64::MAX)
    }

    fn boot_time(&self) -> Duration {
        let now = clock_gettime(ClockId::Boottime);
        let seconds = u64::try_from(now.tv_sec).unwrap_or_default();
        Duration::new(seconds, u32::try_from(now.tv_nsec).unwrap_or_default())
    }

    #[expect(clippy::expect_used, reason = "it is unsafe to continue without randomness")]
    fn fill_random(&self, buffer: &mut [u8]) {
        aws_lc_rs::rand::fill(buffer).expect("the operating system provides randomness");
    }

    fn run_blocking(&self, work: Box<dyn FnOnce() + Send>) {
        drop(tokio::task::spawn_blocking(work));
    }
}

/// A shared environment.
#[derive(Clone)]
pub struct SharedEnv(pub Arc<dyn Env>);

impl SharedEnv {
    /// Returns the real system environment.
    #[must_use]
    pub fn system() -> Self {
        Self(Arc::new(SystemEnv))
    }

    /// Generates 16 random bytes.
    #[must_use]
    pub fn random_id(&self) -> [u8; 16] {
        let mut id = [0; 16];
        self.0.fill_random(&mut id);
        id
    }

    /// Runs blocking work through the environment and waits for its result.
    ///
    /// # Errors
    /// When the work ends without returning a result.
    pub(crate) async fn spawn_blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> io::Result<T> {
        let (sender, receiver) = oneshot::channel();
        self.run_blocking(Box::new(move || drop(sender.send(work()))));
        receiver.await.map_err(|_| io::Error::other("blocking work was interrupted"))
    }
}

impl std::ops::Deref for SharedEnv {
    type Target = dyn Env;
    fn deref(&self) -> &Self::Target {
        &*self.0
    }
}

impl fmt::Debug for SharedEnv {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Env")
    }
}
