//! Tracks members that were sent a snapshot until they have replicated the log that follows it. That part of the log is
//! retained for them: if it were purged during the transfer, they would need the next snapshot, and on a slow link
//! another one after that, indefinitely.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;

use crate::types::LogId;

/// Maximum number of log bytes retained for these members. A member that is further behind is sent another snapshot.
pub(crate) const MOST_BYTES: u64 = 4 * 1024 * 1024 * 1024;
/// A member that lacks at most this many entries has caught up. From then on, the log that is retained for all
/// followers is enough for it.
const CAUGHT_UP: u64 = 100;

/// The last log index of the snapshot sent to each member. Each `Arc` identifies one transfer.
#[derive(Default)]
pub(crate) struct CatchingUp(Mutex<BTreeMap<u64, Arc<u64>>>);

/// Retains the log for the receiver of a snapshot. Dropping it releases the log, because the next attempt sends the
/// latest snapshot.
#[must_use]
pub(crate) struct LogRetention {
    catching_up: Arc<CatchingUp>,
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
        let mut sent = self.catching_up.0.lock();
        // openraft can start the next transfer before it has dropped this one.
        let is_newest = sent.get(&self.member).is_some_and(|index| Arc::ptr_eq(index, &self.index));
        if is_newest && !self.is_complete {
            sent.remove(&self.member);
        }
    }
}

impl CatchingUp {
    /// Retains the log after `index` for a member that is being sent a snapshot up to that entry.
    pub(crate) fn start_transfer(self: &Arc<Self>, member: u64, index: u64) -> LogRetention {
        let index = Arc::new(index);
        self.0.lock().insert(member, Arc::clone(&index));
        LogRetention { catching_up: Arc::clone(self), member, index, is_complete: false }
    }

    /// Returns the index up to which no tracked member needs the log, which ends at `last`. `replicated` holds each
    /// member's matched log ID, which only the leader knows.
    pub(crate) fn spare(&self, replicated: Option<&BTreeMap<u64, Option<LogId>>>, last: u64) -> u64 {
        let mut sent = self.0.lock();
        let reached = |member: &u64| replicated?.get(member).map(|id| id.map_or(0, |id| id.index));
        // A former member needs no log, and a node that is no longer the leader retains it for no member.
        sent.retain(|member, sent| reached(member).is_some_and(|it| it < **sent || it + CAUGHT_UP < last));
        let needed = sent.iter().map(|(member, sent)| reached(member).unwrap_or_default().max(**sent));
        needed.min().unwrap_or(u64::MAX)
    }
}

#[cfg(test)]
mod tests {
    use openraft::vote::RaftLeaderId as _;

    use super::*;
    use crate::types::LeaderId;

    fn replicated(members: &[(u64, u64)]) -> BTreeMap<u64, Option<LogId>> {
        let id = |index| (index > 0).then(|| LogId::new(LeaderId::new(1, 1), index));
        members.iter().map(|(member, index)| (*member, id(*index))).collect()
    }

    #[test]
    fn the_log_behind_a_snapshot_stays_until_its_receiver_has_caught_up() {
        let catching_up = Arc::new(CatchingUp::default());
        let spare = |members: &[(u64, u64)], last| catching_up.spare(Some(&replicated(members)), last);
        assert_eq!(spare(&[(1, 900), (2, 0)], 900), u64::MAX, "nobody was sent a snapshot");
        catching_up.start_transfer(2, 500).complete();
        let replaced = catching_up.start_transfer(3, 700);
        let _in_progress = catching_up.start_transfer(3, 700);
        drop(replaced);
        assert!(catching_up.0.lock().contains_key(&3));
        assert_eq!(spare(&[(1, 700), (2, 0), (3, 650)], 700), 500, "3 lacks little, but has no snapshot yet");
        assert_eq!(spare(&[(1, 900), (2, 500), (3, 700)], 900), 500, "both have theirs");
        assert_eq!(spare(&[(1, 900), (2, 780), (3, 850)], 900), 780, "3 has caught up");
        assert_eq!(spare(&[(1, 900), (2, 800)], 900), u64::MAX);
    }

    #[test]
    fn the_log_stays_for_nobody_who_refused_the_snapshot_or_left_nor_under_another_leader() {
        let catching_up = Arc::new(CatchingUp::default());
        let two = replicated(&[(2, 0)]);
        let end: [&dyn Fn() -> u64; 3] = [
            &|| {
                drop(catching_up.start_transfer(2, 500));
                catching_up.spare(Some(&two), 900)
            },
            &|| catching_up.spare(Some(&BTreeMap::new()), 900),
            &|| catching_up.spare(None, 900),
        ];
        for end in end {
            catching_up.start_transfer(2, 500).complete();
            assert_eq!(catching_up.spare(Some(&two), 900), 500);
            assert_eq!(end(), u64::MAX);
            assert_eq!(catching_up.spare(Some(&two), 900), u64::MAX);
        }
    }
}
