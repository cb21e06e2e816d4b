//! The cluster clock, as one node reads it (docs/internals/store.md, rule 10).

use std::time::Duration;

use parking_lot::Mutex;
use raft_store_core::{Mutant, Timestamp};

use crate::env::SharedEnv;

/// How far this clock may run ahead of an advancing leader's clock before it is set back, in ms.
pub(crate) const MAX_LEAD_MS: u64 = 1_000;
/// The same limit while the leader's time is held back. It exceeds the possible gap between two responses sent within
/// one millisecond of the leader's time.
const MAX_LEAD_WHILE_HELD_MS: u64 = 5;

struct ClockState {
    base: Timestamp,
    base_boot_time: Duration,
    /// The highest entry timestamp observed.
    applied_time: Timestamp,
    /// The highest timestamp that a leader said it would assign, unless another leader has contradicted it since.
    leader_time: Timestamp,
}

impl ClockState {
    /// Returns a lower bound on cluster time, as far as this node knows.
    fn floor(&self) -> Timestamp {
        self.applied_time.max(self.leader_time)
    }
}

/// A clock reading, with the boot time at which it was taken.
#[derive(Clone, Copy, Debug)]
pub(crate) struct ClockSample {
    pub(crate) time: Timestamp,
    boot_time: Duration,
}

/// The cluster clock: the highest cluster time seen plus this node's elapsed boot time, unless a leader corrects it. It
/// never reads a wall clock.
pub(crate) struct ClusterClock {
    env: SharedEnv,
    state: Mutex<ClockState>,
}

impl ClusterClock {
    pub(crate) fn new(env: SharedEnv) -> Self {
        let boot_time = env.boot_time();
        Self {
            env,
            state: Mutex::new(ClockState {
                base: Timestamp(0),
                base_boot_time: boot_time,
                applied_time: Timestamp(0),
                leader_time: Timestamp(0),
            }),
        }
    }

    fn extrapolate(&self, state: &ClockState) -> Timestamp {
        add_duration(state.base, self.env.boot_time().saturating_sub(state.base_boot_time))
    }

    /// Returns the current cluster time.
    pub(crate) fn now(&self) -> Timestamp {
        if Mutant::LocalClock.is_active() {
            return Timestamp(u64::try_from(self.env.wall_ms()).unwrap_or_default());
        }
        self.extrapolate(&self.state.lock())
    }

    /// Advances the clock to an entry's timestamp. An earlier timestamp changes nothing.
    pub(crate) fn observe(&self, timestamp: Timestamp) {
        let mut state = self.state.lock();
        state.applied_time = state.applied_time.max(timestamp);
        if timestamp > self.extrapolate(&state) {
            state.base = timestamp;
            state.base_boot_time = self.env.boot_time();
        }
    }

    /// Resets the clock to a timestamp that contradicted it, even if that is lower.
    pub(crate) fn reset(&self, timestamp: Timestamp) {
        let mut state = self.state.lock();
        state.leader_time = state.leader_time.min(timestamp);
        state.base = timestamp.max(state.applied_time);
        state.base_boot_time = self.env.boot_time();
    }

    /// Returns the highest timestamp observed or reported by a leader. A leader never assigns or reports a lower one.
    pub(crate) fn floor(&self) -> Timestamp {
        self.state.lock().floor()
    }

    /// Samples the clock. Call this before asking the leader for its time.
    pub(crate) fn sample(&self) -> ClockSample {
        ClockSample { time: self.now(), boot_time: self.env.boot_time() }
    }

    /// Corrects the clock with the timestamp that the leader would assign now, from its response to a request sent at
    /// `requested_at`. That timestamp counts as seen. A clock that is behind continues from it, and so does one that is
    /// further ahead than tolerated. While the leader's time is held back, the tolerance is close to zero: otherwise
    /// this clock would run ahead, and treat as expired what other nodes consider valid.
    pub(crate) fn sync_to_leader(&self, timestamp: Timestamp, requested_at: ClockSample) {
        let mut state = self.state.lock();
        let is_held = timestamp <= state.floor();
        let clamped_timestamp = timestamp.max(state.floor());
        state.leader_time = clamped_timestamp;
        let local_time = self.extrapolate(&state);
        let boot = self.env.boot_time();
        let max_lead = if is_held { MAX_LEAD_WHILE_HELD_MS } else { MAX_LEAD_MS };
        if clamped_timestamp > local_time {
            state.base = clamped_timestamp;
            state.base_boot_time = boot;
        } else if local_time
            > add_duration(clamped_timestamp, boot.saturating_sub(requested_at.boot_time)).plus_ms(max_lead)
        {
            state.base = clamped_timestamp;
            state.base_boot_time = requested_at.boot_time;
        }
    }

    /// Returns whether this clock was set back since the sample, or advanced by more than the tolerance. Decisions
    /// based on its time must then be re-evaluated.
    pub(crate) fn was_corrected_since(&self, sample: ClockSample) -> bool {
        let now = self.now();
        let expected = add_duration(sample.time, self.env.boot_time().saturating_sub(sample.boot_time));
        now.plus_ms(MAX_LEAD_WHILE_HELD_MS) < expected || now > expected.plus_ms(MAX_LEAD_MS)
    }
}

fn add_duration(time: Timestamp, duration: Duration) -> Timestamp {
    time.plus_ms(u64::try_from(duration.as_millis()).unwrap_or(u64::MAX))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;
    use std::sync::atomic::{AtomicU64, Ordering};

    use super::*;
    use crate::env::Env;

    /// A boot clock that the test advances manually.
    #[derive(Default)]
    struct ManualClock(AtomicU64);

    impl Env for ManualClock {
        fn wall_ms(&self) -> i64 {
            0
        }
        fn boot_time(&self) -> Duration {
            Duration::from_millis(self.0.load(Ordering::SeqCst))
        }
        fn fill_random(&self, _: &mut [u8]) {}
        fn run_blocking(&self, work: Box<dyn FnOnce() + Send>) {
            work();
        }
    }

    fn clock() -> (ClusterClock, impl Fn(u64)) {
        let manual = Arc::new(ManualClock::default());
        let clock = ClusterClock::new(SharedEnv(Arc::clone(&manual) as _));
        let advance = move |ms| {
            manual.0.fetch_add(ms, Ordering::SeqCst);
        };
        (clock, advance)
    }

    #[test]
    fn lagging_clock_continues_from_the_leaders_time() {
        let (clock, advance) = clock();
        clock.observe(Timestamp(1_000));
        advance(50);
        let requested_at = clock.sample();
        clock.sync_to_leader(Timestamp(3_600_000), requested_at);
        assert!(clock.was_corrected_since(requested_at));
        advance(7);
        assert_eq!(clock.now(), Timestamp(3_600_007));
    }

    #[test]
    fn clock_stands_still_while_the_leaders_time_does() {
        let (clock, advance) = clock();
        clock.observe(Timestamp(5_000));
        for _ in 0..100 {
            let requested_at = clock.sample();
            advance(3);
            clock.sync_to_leader(Timestamp(5_000), requested_at);
            assert!(clock.now().0 <= 5_003 + MAX_LEAD_WHILE_HELD_MS, "{:?}", clock.now());
            advance(97);
        }
        // The leader is not asked for an hour.
        let evaluated_at = clock.sample();
        advance(3_600_000);
        assert!(!clock.was_corrected_since(evaluated_at), "elapsed time is not a correction");
        clock.sync_to_leader(Timestamp(5_000), clock.sample());
        assert_eq!(clock.now(), Timestamp(5_000));
        assert!(clock.was_corrected_since(evaluated_at));
    }

    #[test]
    fn leader_reported_time_is_lowered_only_by_a_reset() {
        let (clock, advance) = clock();
        clock.observe(Timestamp(5_000));
        clock.sync_to_leader(Timestamp(60_000), clock.sample());
        advance(10);
        clock.sync_to_leader(Timestamp(5_000), clock.sample());
        assert_eq!(
            (clock.now(), clock.floor()),
            (Timestamp(60_000), Timestamp(60_000)),
            "the clock must not move backwards"
        );
        clock.reset(Timestamp(40_000));
        assert_eq!((clock.now(), clock.floor()), (Timestamp(40_000), Timestamp(40_000)));
        clock.reset(Timestamp(1_000));
        assert_eq!(
            (clock.now(), clock.floor()),
            (Timestamp(5_000), Timestamp(5_000)),
            "the clock must not fall below an applied entry's timestamp"
        );
    }

    #[test]
    fn clock_slightly_ahead_of_an_advancing_leader_is_not_corrected() {
        let (clock, advance) = clock();
        clock.observe(Timestamp(5_000));
        advance(2_000);
        let requested_at = clock.sample();
        clock.sync_to_leader(Timestamp(6_000), requested_at);
        assert_eq!(clock.now(), Timestamp(7_000));
        clock.sync_to_leader(Timestamp(6_001), clock.sample());
        assert!(!clock.was_corrected_since(requested_at));
        advance(1);
        clock.sync_to_leader(Timestamp(5_990), clock.sample());
        assert_eq!(clock.now(), Timestamp(6_001), "a leader time slightly behind must not set the clock back");
        assert!(clock.was_corrected_since(requested_at));
    }

    #[test]
    fn slow_response_does_not_set_the_clock_back() {
        let (clock, advance) = clock();
        clock.observe(Timestamp(5_000));
        let requested_at = clock.sample();
        advance(20_000);
        clock.sync_to_leader(Timestamp(5_000), requested_at);
        assert_eq!(clock.now(), Timestamp(25_000), "the leader's time may have advanced during the request");
        assert!(!clock.was_corrected_since(requested_at));
    }

    #[test]
    fn response_never_sets_the_clock_before_an_entry_observed_meanwhile() {
        let (clock, _) = clock();
        clock.observe(Timestamp(5_000));
        let requested_at = clock.sample();
        clock.observe(Timestamp(7_200_000));
        clock.sync_to_leader(Timestamp(5_000), requested_at);
        assert_eq!((clock.now(), clock.floor()), (Timestamp(7_200_000), Timestamp(7_200_000)));
    }
}
