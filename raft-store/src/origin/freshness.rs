//! Tracks how stale this replica may be (docs/internals/store.md, rules 14 and 26).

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

    /// Returns the send time of the last successful `ReadIndex`, if that is at most `limit` ago. A view that is opened
    /// after this call includes its index.
    pub(crate) fn confirmed_within(&self, limit: Duration) -> Option<SendTime> {
        let confirmed = SendTime((*self.last_success.lock())?);
        self.age_within(confirmed, limit).map(|_| confirmed)
    }

    /// Returns the age of a confirmation if it is within the limit. A limit of zero covers nothing, not even a state
    /// confirmed at this instant.
    pub(crate) fn age_within(&self, confirmed: SendTime, limit: Duration) -> Option<Duration> {
        self.age_of(confirmed.0).filter(|age| !limit.is_zero() && *age <= limit)
    }

    /// Returns the age by the boot clock or the wall clock, whichever is larger. Returns `None` before the first
    /// success after startup.
    pub(crate) fn age(&self) -> Option<Duration> {
        let last = (*self.last_success.lock())?;
        self.age_of(last)
    }

    fn age_of(&self, last: ClockReading) -> Option<Duration> {
        if self.is_removed() {
            return None;
        }
        let boot = self.env.boot_time().saturating_sub(last.boot_time);
        let wall = u64::try_from(self.env.wall_ms().saturating_sub(last.wall_ms)).unwrap_or_default();
        Some(boot.max(Duration::from_millis(wall)))
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::sync::atomic::{AtomicI64, AtomicU64};

    use super::*;

    const LIMIT: Duration = Duration::from_secs(10);

    /// Clocks that the test advances manually, in ms.
    #[derive(Default)]
    struct ManualClocks {
        wall: AtomicI64,
        boot: AtomicU64,
    }

    impl crate::env::Env for ManualClocks {
        fn wall_ms(&self) -> i64 {
            self.wall.load(Ordering::Relaxed)
        }
        fn boot_time(&self) -> Duration {
            Duration::from_millis(self.boot.load(Ordering::Relaxed))
        }
        fn fill_random(&self, buffer: &mut [u8]) {
            buffer.fill(1);
        }
        fn run_blocking(&self, work: Box<dyn FnOnce() + Send>) {
            work();
        }
    }

    fn tracker() -> (FreshnessTracker, Arc<ManualClocks>) {
        let clocks = Arc::new(ManualClocks::default());
        (FreshnessTracker::new(SharedEnv(Arc::clone(&clocks) as _)), clocks)
    }

    #[test]
    fn zero_grace_period_never_applies_even_right_after_a_success() {
        let (freshness, _) = tracker();
        assert!(
            freshness.confirmed_within(LIMIT).is_none(),
            "a restarted node has no freshness until its first confirmed read"
        );
        freshness.record_success(freshness.start_request());
        assert!(freshness.confirmed_within(Duration::from_millis(1)).is_some());
        assert!(freshness.confirmed_within(Duration::ZERO).is_none());
    }

    #[test]
    fn later_confirmation_does_not_renew_an_open_view() {
        let (freshness, clocks) = tracker();
        freshness.record_success(freshness.start_request());
        let before_view = freshness.confirmed_within(LIMIT).unwrap();
        clocks.boot.store(10_001, Ordering::Relaxed);
        freshness.record_success(freshness.start_request());
        assert_eq!(freshness.age(), Some(Duration::ZERO));
        assert_eq!(freshness.age_within(before_view, LIMIT), None);
    }

    #[test]
    fn age_counts_from_the_sending_by_the_faster_clock() {
        let (freshness, clocks) = tracker();
        let sent = freshness.start_request();
        clocks.boot.store(300, Ordering::Relaxed);
        freshness.record_success(sent);
        assert_eq!(freshness.age(), Some(Duration::from_millis(300)));
        clocks.wall.store(10_001, Ordering::Relaxed);
        assert!(freshness.confirmed_within(LIMIT).is_none());
    }
}
