//! Computes the leader's timestamps from the voters' clocks (docs/internals/store.md, rule 9).

use std::collections::BTreeMap;
use std::time::Duration;

use parking_lot::Mutex;
use raft_store_core::Timestamp;

use crate::env::SharedEnv;

/// How long a measured offset stays valid.
const OFFSET_TTL: Duration = Duration::from_secs(10);

/// For each voter that has responded, its wall clock minus this node's boot clock.
pub(crate) struct ClockOffsets {
    env: SharedEnv,
    samples: Mutex<OffsetSamples>,
}

#[derive(Default)]
struct OffsetSamples {
    by_node: BTreeMap<u64, (i64, Duration)>,
    /// The last median that was computed from a majority.
    median: Option<i64>,
}

fn to_millis(duration: Duration) -> i64 {
    i64::try_from(duration.as_millis()).unwrap_or(i64::MAX)
}

impl ClockOffsets {
    pub(crate) fn new(env: SharedEnv) -> Self {
        Self { env, samples: Mutex::default() }
    }

    /// Records a peer's wall clock, which was read half a round trip ago.
    pub(crate) fn record(&self, node: u64, wall_ms: i64, round_trip: Duration) {
        let now = self.env.boot_time();
        let offset = wall_ms.saturating_add(to_millis(round_trip / 2)).saturating_sub(to_millis(now));
        self.samples.lock().by_node.insert(node, (offset, now));
    }

    /// Returns the lower median of the voters' offsets, if a majority has responded in the last ten seconds. Otherwise
    /// returns the last median.
    pub(crate) fn median(&self, local_node: u64, voters: &[u64]) -> Option<i64> {
        let now = self.env.boot_time();
        let mut samples = self.samples.lock();
        let own_offset = self.env.wall_ms().saturating_sub(to_millis(now));
        samples.by_node.insert(local_node, (own_offset, now));
        let mut offsets: Vec<i64> = voters
            .iter()
            .filter_map(|voter| samples.by_node.get(voter))
            .filter(|(_, measured_at)| now.saturating_sub(*measured_at) < OFFSET_TTL)
            .map(|(offset, _)| *offset)
            .collect();
        if offsets.len() > voters.len() / 2 {
            offsets.sort_unstable();
            samples.median = offsets.get((offsets.len() - 1) / 2).copied();
        }
        samples.median
    }

    /// Returns the offset of this node's wall clock from the median, in ms.
    pub(crate) fn skew_ms(&self, local_node: u64, voters: &[u64]) -> Option<i64> {
        let median = self.median(local_node, voters)?;
        let local_offset = self.env.wall_ms().saturating_sub(to_millis(self.env.boot_time()));
        Some(local_offset.saturating_sub(median))
    }

    /// Returns how far the median is behind `time`, in ms. A leader's time is held at `time` for that long.
    pub(crate) fn behind_ms(&self, local_node: u64, voters: &[u64], time: Timestamp) -> Option<u64> {
        let now = to_millis(self.env.boot_time()).saturating_add(self.median(local_node, voters)?);
        Some(time.0.saturating_sub(u64::try_from(now).unwrap_or_default()))
    }

    /// Returns the next timestamp, which is never lower than the last one. Returns `None` if no median is known; the
    /// caller then repeats the last timestamp.
    pub(crate) fn next_timestamp(&self, local_node: u64, voters: &[u64], last: Timestamp) -> Option<Timestamp> {
        let now = to_millis(self.env.boot_time()).saturating_add(self.median(local_node, voters)?);
        Some(last.max(Timestamp(u64::try_from(now).unwrap_or_default())))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn one_wrong_clock_of_three_has_no_effect() {
        let env = SharedEnv::system();
        let offsets = ClockOffsets::new(env.clone());
        offsets.record(2, env.wall_ms(), Duration::ZERO);
        offsets.record(3, env.wall_ms() + 3_600_000, Duration::ZERO);
        let timestamp = offsets.next_timestamp(1, &[1, 2, 3], Timestamp(0)).unwrap().0;
        assert!(timestamp.abs_diff(u64::try_from(env.wall_ms()).unwrap()) < 1_000);
    }

    #[test]
    fn behind_ms_reports_how_far_the_median_lags() {
        let env = SharedEnv::system();
        let offsets = ClockOffsets::new(env.clone());
        let wall = u64::try_from(env.wall_ms()).unwrap();
        let behind = offsets.behind_ms(1, &[1], Timestamp(wall + 3_600_000)).unwrap();
        assert!(behind <= 3_600_000 && behind > 3_500_000, "{behind}");
        assert_eq!(offsets.behind_ms(1, &[1], Timestamp(wall - 1)), Some(0));
        assert_eq!(
            offsets.behind_ms(1, &[1, 2, 3], Timestamp(wall)),
            Some(0),
            "an offset from when one voter was a majority no longer applies"
        );
        assert_eq!(ClockOffsets::new(env).behind_ms(1, &[1, 2, 3], Timestamp(wall)), None);
    }

    #[test]
    fn without_a_majority_there_is_no_new_timestamp() {
        let offsets = ClockOffsets::new(SharedEnv::system());
        assert_eq!(offsets.next_timestamp(1, &[1, 2, 3], Timestamp(7)), None);
    }
}
