//! Tracks members that were sent a snapshot until they have replicated the log that follows it. That part of the log is
//! retained for them: if it were purged during the transfer, they would need the next snapshot, and on a slow link
//! another one after that, indefinitely.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;

use crate::types::LogId;

/// Maximum number of log bytes retained for these members. A member that is further behind is sent another snapshot.
pub(crate) const MAX_RETAINED_BYTES: u64 = 4 * 1024 * 1024 * 1024;
/// A member that lacks at most this many entries has caught up. From then on, the log that is retained for all
/// followers is enough for it.
const MAX_CAUGHT_UP_LAG: u64 = 100;

/// The last log index of the snapshot sent to each member. Each `Arc` identifies one transfer.
#[derive(Default)]
pub(crate) struct CatchUpTracker(Mutex<BTreeMap<u64, Arc<u64>>>);

/// Retains the log for the receiver of a snapshot. Dropping it releases the log, because the next attempt sends the
/// latest snapshot.
#[must_use]
pub(crate) struct LogRetention {
    tracker: Arc<CatchUpTracker>,
    member: u64,
    index: Arc<u64>,
    is_complete: bool,
}

impl LogRetention {
    /// Records that the member has installed the snapshot and needs the log that follows it.
    pub(crate) fn complete(mut self) {
        self.is_complete = true;
    }
}

impl Drop for LogRetention {
    fn drop(&mut self) {
        let mut sent = self.tracker.0.lock();
        // openraft can start the next transfer before it has dropped this one.
        let is_newest = sent.get(&self.member).is_some_and(|index| Arc::ptr_eq(index, &self.index));
        if is_newest && !self.is_complete {
            sent.remove(&self.member);
        }
    }
}

impl CatchUpTracker {
    /// Retains the log after `index` for a member that is being sent a snapshot up to that entry.
    pub(crate) fn start_transfer(self: &Arc<Self>, member: u64, index: u64) -> LogRetention {
        let index = Arc::new(index);
        self.0.lock().insert(member, Arc::clone(&index));
        LogRetention { tracker: Arc::clone(self), member, index, is_complete: false }
    }

    /// Returns the index up to which no tracked member needs the log, which ends at `last`. `replicated` holds each
    /// member's matched log ID, which only the leader knows.
    pub(crate) fn purgeable_index(&self, replicated: Option<&BTreeMap<u64, Option<LogId>>>, last: u64) -> u64 {
        let mut sent = self.0.lock();
        let matched_index = |member: &u64| replicated?.get(member).map(|id| id.map_or(0, |id| id.index));
        // A former member needs no log, and a node that is no longer the leader retains it for no member.
        sent.retain(|member, sent| {
            matched_index(member).is_some_and(|index| index < **sent || index + MAX_CAUGHT_UP_LAG < last)
        });
        let needed = sent.iter().map(|(member, sent)| matched_index(member).unwrap_or_default().max(**sent));
        needed.min().unwrap_or(u64::MAX)
    }
}

#[cfg(test)]
mod tests {
    use openraft::vote::RaftLeaderId as _;

    use super::*;
    use crate::types::LeaderId;

    fn replicated(members: &[(u64, u64)]) -> BTreeMap<u64, Option<LogId>> {
        let log_id = |index| (index > 0).then(|| LogId::new(LeaderId::new(1, 1), index));
        members.iter().map(|(member, index)| (*member, log_id(*index))).collect()
    }

    #[test]
    fn log_after_a_snapshot_is_retained_until_its_receiver_has_caught_up() {
        let tracker = Arc::new(CatchUpTracker::default());
        let purgeable_index = |members: &[(u64, u64)], last| tracker.purgeable_index(Some(&replicated(members)), last);
        assert_eq!(purgeable_index(&[(1, 900), (2, 0)], 900), u64::MAX, "no snapshot was sent");
        tracker.start_transfer(2, 500).complete();
        let replaced = tracker.start_transfer(3, 700);
        let _in_progress = tracker.start_transfer(3, 700);
        drop(replaced);
        assert!(tracker.0.lock().contains_key(&3));
        assert_eq!(
            purgeable_index(&[(1, 700), (2, 0), (3, 650)], 700),
            500,
            "node 3 is only slightly behind, but has no snapshot yet"
        );
        assert_eq!(purgeable_index(&[(1, 900), (2, 500), (3, 700)], 900), 500, "both nodes have their snapshots");
        assert_eq!(purgeable_index(&[(1, 900), (2, 780), (3, 850)], 900), 780, "node 3 has caught up");
        assert_eq!(purgeable_index(&[(1, 900), (2, 800)], 900), u64::MAX);
    }

    #[test]
    fn log_is_released_after_a_rejected_snapshot_a_removal_or_a_leader_change() {
        let tracker = Arc::new(CatchUpTracker::default());
        let node2_progress = replicated(&[(2, 0)]);
        let end: [&dyn Fn() -> u64; 3] = [
            &|| {
                drop(tracker.start_transfer(2, 500));
                tracker.purgeable_index(Some(&node2_progress), 900)
            },
            &|| tracker.purgeable_index(Some(&BTreeMap::new()), 900),
            &|| tracker.purgeable_index(None, 900),
        ];
        for end in end {
            tracker.start_transfer(2, 500).complete();
            assert_eq!(tracker.purgeable_index(Some(&node2_progress), 900), 500);
            assert_eq!(end(), u64::MAX);
            assert_eq!(tracker.purgeable_index(Some(&node2_progress), 900), u64::MAX);
        }
    }
}
