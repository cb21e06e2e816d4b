//! The runtime on which Raft and the peer connections run.

use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;

use tokio::runtime::Runtime;

/// Owns the runtime. Dropping it does not wait for tasks, because that would panic in async code.
pub(super) struct PeerRuntime(Option<Runtime>);

impl PeerRuntime {
    pub(super) const fn new(runtime: Runtime) -> Self {
        Self(Some(runtime))
    }

    /// Cancels all tasks, and drops `resources` once the blocking work has also ended. Returns `false` if that work
    /// takes longer than `timeout`; the resources are then dropped later, in the background.
    pub(super) fn stop(mut self, timeout: Duration, resources: impl Send + 'static) -> bool {
        let runtime = self.0.take();
        let (sender, receiver) = mpsc::channel();
        let wait = move || {
            // Dropping a runtime waits for its blocking work.
            drop(runtime);
            drop(sender.send(resources));
        };
        // If no thread can be spawned, the closure is dropped here, which waits without a timeout.
        drop(std::thread::Builder::new().name("raft-stop".to_owned()).spawn(wait));
        // The resources are sent back, so that the timeout does not apply to closing them.
        !matches!(receiver.recv_timeout(timeout), Err(RecvTimeoutError::Timeout))
    }
}

impl Drop for PeerRuntime {
    fn drop(&mut self) {
        if let Some(runtime) = self.0.take() {
            runtime.shutdown_background();
        }
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc::TryRecvError;

    use super::*;

    /// Turns a hang into a failure.
    const TIME_LIMIT: Duration = Duration::from_secs(60);

    #[test]
    fn resources_outlive_blocking_work_that_exceeds_the_limit() {
        let runtime = Runtime::new().unwrap();
        let (started, has_started) = mpsc::channel();
        let (unblock, unblocked) = mpsc::channel::<()>();
        runtime.spawn_blocking(move || {
            started.send(()).unwrap();
            unblocked.recv().unwrap_err();
        });
        has_started.recv_timeout(TIME_LIMIT).unwrap();
        let (lock, lock_state) = mpsc::channel::<()>();

        assert!(!PeerRuntime::new(runtime).stop(Duration::from_millis(100), lock));
        assert_eq!(lock_state.try_recv(), Err(TryRecvError::Empty));
        drop(unblock);
        assert_eq!(lock_state.recv_timeout(TIME_LIMIT), Err(RecvTimeoutError::Disconnected));
    }

    #[test]
    fn stopping_an_idle_runtime_drops_the_resources_before_it_returns() {
        let (lock, lock_state) = mpsc::channel::<()>();
        assert!(PeerRuntime::new(Runtime::new().unwrap()).stop(TIME_LIMIT, lock));
        assert_eq!(lock_state.try_recv(), Err(TryRecvError::Disconnected));
    }
}
