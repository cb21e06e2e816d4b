//! The cluster time that a leader returns with a `ReadIndex` (store.md 10).

use std::sync::Arc;

use raft_store_core::Timestamp;

use super::stamper::Offsets;
use crate::machine::Shared;

/// Provides the cluster time on the leader.
///
/// Only entries carry timestamps. A cluster that is idle, or was down for an hour, can only extrapolate the time from
/// its last timestamp and its monotonic clock, which may differ from the real time.
#[derive(Clone)]
pub(crate) struct LeaderTime {
    node: u64,
    shared: Arc<Shared>,
    offsets: Arc<Offsets>,
}

impl LeaderTime {
    pub(crate) const fn new(node: u64, shared: Arc<Shared>, offsets: Arc<Offsets>) -> Self {
        Self { node, shared, offsets }
    }

    /// Returns the timestamp that this leader would give an entry now, and corrects the local cluster clock to it.
    /// Returns `None` while the median of the voters' clocks is unknown, because the last local reading may predate an
    /// outage.
    pub(crate) fn tell(&self, voters: &[u64]) -> Option<Timestamp> {
        let clock = &self.shared.clock;
        let asked = clock.moment();
        let stamp = self.offsets.stamp(self.node, voters, clock.floor())?;
        clock.put_right(stamp, asked);
        Some(stamp)
    }
}

#[cfg(test)]
#[path = "leader_time_test.rs"]
mod tests;
