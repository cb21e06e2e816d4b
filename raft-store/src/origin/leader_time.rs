//! The cluster time that a leader returns with a `ReadIndex` (docs/internals/store.md, rule 10).

use std::sync::Arc;

use raft_store_core::Timestamp;

use super::clock_offsets::ClockOffsets;
use crate::machine::SharedState;

/// Provides the cluster time on the leader.
///
/// Only entries carry timestamps. A cluster that is idle, or was down for an hour, can only extrapolate the time from
/// its last timestamp and its monotonic clock, which may differ from the real time.
#[derive(Clone)]
pub(crate) struct LeaderClock {
    node: u64,
    shared: Arc<SharedState>,
    clock_offsets: Arc<ClockOffsets>,
}

impl LeaderClock {
    pub(crate) const fn new(node: u64, shared: Arc<SharedState>, clock_offsets: Arc<ClockOffsets>) -> Self {
        Self { node, shared, clock_offsets }
    }

    /// Returns the timestamp that this leader would give an entry now, and corrects the local cluster clock to it.
    /// Returns `None` while the median of the voters' clocks is unknown, because the last local reading may predate an
    /// outage.
    pub(crate) fn current_time(&self, voters: &[u64]) -> Option<Timestamp> {
        let clock = &self.shared.clock;
        let sample = clock.sample();
        let timestamp = self.clock_offsets.next_timestamp(self.node, voters, clock.floor())?;
        clock.sync_to_leader(timestamp, sample);
        Some(timestamp)
    }
}

#[cfg(test)]
#[path = "leader_time_test.rs"]
mod tests;
