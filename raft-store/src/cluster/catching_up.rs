//! Members that were sent a snapshot, until they have what followed it. That part of the log stays for them: if it were
//! purged while the snapshot is on its way, they would need the next one, and on a slow line the one after it, for ever.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;

use crate::types::LogId;

/// Bytes of log that stay for them at most. Who is further behind is sent another snapshot.
pub(crate) const MOST_BYTES: u64 = 4 * 1024 * 1024 * 1024;
/// Who lacks no more entries than this has caught up: the log that is kept for all followers serves it from here on.
const CAUGHT_UP: u64 = 100;

/// The last entry of the snapshot that each of them was sent. Each `Arc` identifies one transfer.
#[derive(Default)]
pub(crate) struct CatchingUp(Mutex<BTreeMap<u64, Arc<u64>>>);

/// Keeps the log for the receiver of a snapshot. Dropping it releases the log, because the next attempt sends the newest snapshot.
#[must_use]
pub(crate) struct LogRetention {
    catching_up: Arc<CatchingUp>,
    member: u64,
    index: Arc<u64>,
    is_complete: bool,
}

impl LogRetention {
    /// The member has installed the snapshot, and needs the log that follows it.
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
    /// Keeps the log after `index` for a member that is being sent a snapshot up to that entry.
    pub(crate) fn start_transfer(self: &Arc<Self>, member: u64, index: u64) -> LogRetention {
        let index = Arc::new(index);
        self.0.lock().insert(member, Arc::clone(&index));
        LogRetention { catching_up: Arc::clone(self), member, index, is_complete: false }
    }

    /// Up to where none of them needs the log, which ends with `last`. `replicated` is what each member has; only a leader
    /// knows.
    pub(crate) fn spare(&self, replicated: Option<&BTreeMap<u64, Option<LogId>>>, last: u64) -> u64 {
        let mut sent = self.0.lock();
        let reached = |member: &u64| replicated?.get(member).map(|id| id.map_or(0, |id| id.index));
        // Who is no longer a member needs nothing, nor does anybody of a node that leads no more.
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
