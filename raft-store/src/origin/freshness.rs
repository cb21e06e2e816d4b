//! Tracks how stale this replica may be (docs/internals/store.md, rule 14).

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use parking_lot::Mutex;

use crate::env::SharedEnv;

#[derive(Clone, Copy)]
struct ClockReading {
    boot_time: Duration,
    wall_ms: i64,
}

/// Tracks the replica's age, measured from the send time of the last successful `ReadIndex` that it has applied.
pub(crate) struct FreshnessTracker {
    env: SharedEnv,
    last_success: Mutex<Option<ClockReading>>,
    /// Set by a timeout. Issuing reads then skip waiting for a quorum until a probe succeeds.
    cut_off: AtomicBool,
    /// The leader's process did not even accept the last connection.
    leader_gone: AtomicBool,
    /// This node was removed from the cluster, so its state is no longer valid.
    removed: AtomicBool,
}

/// The time at which a `ReadIndex` was sent.
#[derive(Clone, Copy)]
pub(crate) struct SendTime(ClockReading);

impl FreshnessTracker {
    pub(crate) fn new(env: SharedEnv) -> Self {
        Self {
            env,
            last_success: Mutex::default(),
            cut_off: AtomicBool::new(false),
            leader_gone: AtomicBool::new(false),
            removed: AtomicBool::new(false),
        }
    }

    /// Returns the current time. Call this just before sending a `ReadIndex`.
    pub(crate) fn start_request(&self) -> SendTime {
        SendTime(ClockReading { boot_time: self.env.boot_time(), wall_ms: self.env.wall_ms() })
    }

    /// Records that the `ReadIndex` sent at that time has succeeded, and that its index is applied on this node.
    pub(crate) fn record_success(&self, sent_at: SendTime) {
        let mut last = self.last_success.lock();
        if last.is_none_or(|last| last.boot_time < sent_at.0.boot_time) {
            *last = Some(sent_at.0);
        }
        self.cut_off.store(false, Ordering::Relaxed);
        self.leader_gone.store(false, Ordering::Relaxed);
    }

    /// Records that a call to the leader could not connect.
    pub(crate) fn record_leader_gone(&self) {
        self.leader_gone.store(true, Ordering::Relaxed);
    }

    /// Returns whether the last call to the leader could not connect.
    pub(crate) fn is_leader_gone(&self) -> bool {
        self.leader_gone.load(Ordering::Relaxed)
    }

    /// Records that a `ReadIndex` timed out.
    pub(crate) fn record_timeout(&self) {
        self.cut_off.store(true, Ordering::Relaxed);
    }

    /// Returns whether the last `ReadIndex` got no response.
    pub(crate) fn is_cut_off(&self) -> bool {
        self.cut_off.load(Ordering::Relaxed)
    }

    /// Records that the other members report this node as removed. It has no grace period from then on.
    pub(crate) fn mark_removed(&self) {
        self.removed.store(true, Ordering::Relaxed);
    }

    /// Returns whether this node was removed from the cluster.
    pub(crate) fn is_removed(&self) -> bool {
        self.removed.load(Ordering::Relaxed)
    }

    /// Returns the age if it is within the grace period. A grace period of zero covers nothing, not even a state
    /// confirmed at this instant.
    pub(crate) fn age_within(&self, grace: Duration) -> Option<Duration> {
        self.age().filter(|age| !grace.is_zero() && *age <= grace)
    }

    /// Returns the age by the boot clock or the wall clock, whichever is larger. Returns `None` before the first
    /// success after startup.
    pub(crate) fn age(&self) -> Option<Duration> {
        if self.is_removed() {
            return None;
        }
        let last = (*self.last_success.lock())?;
        let boot = self.env.boot_time().saturating_sub(last.boot_time);
        let wall = u64::try_from(self.env.wall_ms().saturating_sub(last.wall_ms)).unwrap_or_default();
        Some(boot.max(Duration::from_millis(wall)))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// An environment in which no time passes.
    struct FrozenEnv;

    impl crate::env::Env for FrozenEnv {
        fn wall_ms(&self) -> i64 {
            1_700_000_000_000
        }
        fn boot_time(&self) -> Duration {
            Duration::from_secs(60)
        }
        fn fill_random(&self, buffer: &mut [u8]) {
            buffer.fill(1);
        }
        fn run_blocking(&self, work: Box<dyn FnOnce() + Send>) {
            work();
        }
    }

    #[test]
    fn zero_grace_period_never_applies_even_right_after_a_success() {
        let freshness = FreshnessTracker::new(SharedEnv(std::sync::Arc::new(FrozenEnv)));
        assert_eq!(
            freshness.age_within(Duration::from_secs(10)),
            None,
            "a restarted node has no freshness until its first confirmed read"
        );
        freshness.record_success(freshness.start_request());
        assert_eq!(freshness.age_within(Duration::from_millis(1)), Some(Duration::ZERO));
        assert_eq!(freshness.age_within(Duration::ZERO), None);
    }
}
