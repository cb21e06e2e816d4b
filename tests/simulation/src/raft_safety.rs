//! Checks Raft's safety properties against the state of all members after every step.

use std::collections::BTreeMap;
use std::task::{Context, Poll, Waker};

use raft_store::Node;
use raft_store::simulation::{LogPosition, RaftStatus};

use crate::oracle::Violation;

/// An entry's position and checksum.
type EntryFingerprint = (LogPosition, u32);

#[derive(Default)]
struct MemberHistory {
    status: RaftStatus,
    /// Snapshots built and installed, conflicts and duplicates, counted before the member's last crash.
    earlier_counts: (u64, u64, u64, u64),
    /// The member's log, as last read.
    log: BTreeMap<u64, EntryFingerprint>,
    /// Whether the member has crashed since it was last checked.
    has_restarted: bool,
}

impl MemberHistory {
    const fn total(&self) -> (u64, u64, u64, u64) {
        let (built, installed, conflicts, duplicates) = self.earlier_counts;
        let snapshots = self.status.snapshot_counts;
        let entries = self.status.entry_counts;
        (built + snapshots.0, installed + snapshots.1, conflicts + entries.1, duplicates + entries.2)
    }
}

/// The checker, with everything that it has observed during the run.
#[derive(Default)]
pub(crate) struct RaftSafetyChecker {
    members: BTreeMap<u64, MemberHistory>,
    /// The node that held each leadership. A leadership is a term and the candidate's ID; these pairs are ordered as
    /// terms are in standard Raft. A voter may switch to a higher ID within a term.
    leaders: BTreeMap<(u64, u64), u64>,
    /// For log matching: the checksum of the entry at each position, and the position of the entry before it.
    entries: BTreeMap<(u64, u64, u64), (u32, Option<LogPosition>)>,
    /// The committed entries, which must never change.
    committed: BTreeMap<u64, EntryFingerprint>,
    /// The state digest at each applied index, and the first node that had it.
    digests: BTreeMap<u64, ([u8; 32], u64)>,
    /// The highest vote that each node has acknowledged.
    granted_votes: BTreeMap<u64, (u64, u64, bool)>,
    pub(crate) elections: u64,
    newest_leader: Option<u64>,
    pub(crate) digests_compared: u64,
}

/// Returns the output of a future that never has to wait.
fn poll_ready<T>(future: impl Future<Output = T>) -> T {
    match std::pin::pin!(future).poll(&mut Context::from_waker(Waker::noop())) {
        Poll::Ready(value) => value,
        Poll::Pending => panic!("reading the log of a simulated disk never waits"),
    }
}

impl RaftSafetyChecker {
    /// Returns the most recently elected leader.
    pub(crate) const fn newest_leader(&self) -> Option<u64> {
        self.newest_leader
    }

    /// Records that a member has crashed. Its state after the restart must be consistent with what it reported before.
    pub(crate) fn record_crash(&mut self, id: u64) {
        if let Some(member) = self.members.get_mut(&id) {
            member.has_restarted = true;
            member.earlier_counts = member.total();
            member.status.snapshot_counts = (0, 0);
            member.status.entry_counts = (0, 0, 0);
        }
    }

    /// Returns, for every member, the numbers of snapshots built and installed, and of conflicts and duplicates
    /// applied.
    pub(crate) fn totals(&self) -> impl Iterator<Item = (u64, u64, u64, u64)> {
        self.members.values().map(MemberHistory::total)
    }

    /// Checks a member's current state, and returns it if it has changed.
    pub(crate) fn check(&mut self, id: u64, node: &Node) -> Result<Option<RaftStatus>, Violation> {
        // No simulated fault destroys flushed data, so no member has a reason to leave service.
        let reason = node.stop_reason();
        if !reason.is_empty() {
            return Err(format!("node {id} has left service: {reason}"));
        }
        let status = node.raft_status();
        // A leader permanently rejects a member that announces too low a position, so this must also hold during a
        // snapshot installation.
        let announced = node.announced_last_log();
        let applied = status.applied;
        if announced < applied {
            return Err(format!("announcement: node {id} announces {announced:?} but has applied {applied:?}"));
        }
        if node.is_installing_snapshot() {
            return Ok(None);
        }
        let member = self.members.entry(id).or_default();
        let restarted = std::mem::take(&mut member.has_restarted);
        let before = std::mem::replace(&mut member.status, status.clone());
        if let Some(vote) = node.granted_vote() {
            let highest = self.granted_votes.entry(id).or_default();
            *highest = (*highest).max(vote);
        }
        if before == status && !restarted {
            return Ok(None);
        }
        Self::check_index_order(id, &status)?;
        if restarted {
            let acknowledged_vote = self.granted_votes.get(&id).copied().unwrap_or_default();
            let stored = poll_ready(node.stored_vote()).map_err(|error| format!("node {id}: vote: {error}"))?;
            if stored.unwrap_or_default() < acknowledged_vote {
                return Err(format!(
                    "vote: node {id} had acknowledged {acknowledged_vote:?}, but its disk has {stored:?}"
                ));
            }
        } else if status.vote < before.vote {
            return Err(format!("vote: node {id} went back from {:?} to {:?}", before.vote, status.vote));
        }
        if restarted || before.last_log != status.last_log || before.purged != status.purged {
            let settled = before.committed.filter(|_| !restarted);
            self.check_log_matching(id, node, &status, settled.map_or(0, |position| position.index))?;
        }
        if status.is_leader && status.vote.2 {
            self.check_leadership(id, &status)?;
        }
        self.check_committed(id, &before, &status, restarted)?;
        Ok(Some(status))
    }

    fn check_index_order(id: u64, status: &RaftStatus) -> Result<(), Violation> {
        let to_index = |position: Option<LogPosition>| position.map_or(0, |position| position.index);
        let [purged, snapshot, applied] = [to_index(status.purged), status.snapshot_index, to_index(status.applied)];
        let last = to_index(status.last_log);
        if purged <= snapshot && snapshot <= applied && applied <= last {
            return Ok(());
        }
        Err(format!("order: node {id}: purged {purged}, snapshot {snapshot}, applied {applied}, last {last}"))
    }

    /// Reads the part of a member's log that may have changed, which is everything above the committed index, and
    /// checks log matching.
    fn check_log_matching(&mut self, id: u64, node: &Node, status: &RaftStatus, settled: u64) -> Result<(), Violation> {
        let purged = status.purged.map_or(0, |position| position.index);
        let from = settled.max(purged);
        let entries = poll_ready(node.log_checksums(from)).map_err(|error| format!("log of node {id}: {error}"))?;
        let Some(member) = self.members.get_mut(&id) else { return Ok(()) };
        member.log.split_off(&from);
        member.log = member.log.split_off(&(purged + 1).min(from));
        let mut previous: Option<LogPosition> = None;
        for (position, crc) in entries {
            if let Some(previous) = previous {
                let observed = (crc, Some(previous));
                let recorded = self.entries.entry((position.index, position.term, position.leader)).or_insert(observed);
                if *recorded != observed {
                    return Err(format!(
                        "log matching: node {id} has {position:?} {observed:?}, elsewhere {recorded:?}"
                    ));
                }
            }
            previous = Some(position);
            member.log.insert(position.index, (position, crc));
        }
        Ok(())
    }

    fn check_leadership(&mut self, id: u64, status: &RaftStatus) -> Result<(), Violation> {
        let leadership = (status.vote.0, status.vote.1);
        if let Some(other) = self.leaders.get(&leadership) {
            return if *other == id {
                Ok(())
            } else {
                Err(format!("election: {id} and {other} led in {leadership:?}"))
            };
        }
        self.leaders.insert(leadership, id);
        self.elections += 1;
        self.newest_leader = Some(id);
        let Some(member) = self.members.get(&id) else { return Ok(()) };
        let purged = status.purged.map_or(0, |position| position.index);
        for (index, entry) in self
            .committed
            .range(purged + 1..)
            .filter(|(_, (position, _))| (position.term, position.leader) < leadership)
        {
            if member.log.get(index) != Some(entry) {
                return Err(format!(
                    "leader completeness: node {id} leads in {leadership:?} with {:?} where {entry:?} is committed",
                    member.log.get(index)
                ));
            }
        }
        Ok(())
    }

    fn check_committed(
        &mut self,
        id: u64,
        before: &RaftStatus,
        status: &RaftStatus,
        restarted: bool,
    ) -> Result<(), Violation> {
        let to_index = |position: Option<LogPosition>| position.map_or(0, |position| position.index);
        let upto = to_index(status.committed).max(to_index(status.applied));
        let from = if restarted { 0 } else { to_index(before.committed).max(to_index(before.applied)) };
        let Some(member) = self.members.get(&id) else { return Ok(()) };
        for (log_index, entry) in member.log.range(from + 1..).take_while(|(index, _)| **index <= upto) {
            let recorded = self.committed.entry(*log_index).or_insert(*entry);
            if recorded != entry {
                return Err(format!("committed: node {id} has {entry:?} where {recorded:?} was committed"));
            }
        }
        for position in [status.applied, status.committed].into_iter().flatten() {
            if self.committed.get(&position.index).is_some_and(|(recorded, _)| *recorded != position) {
                return Err(format!(
                    "committed: node {id} is at {position:?}, which differs from the committed entry at that index"
                ));
            }
        }
        Ok(())
    }

    /// Compares the digest of a member's state with others' at the same index.
    pub(crate) fn check_digest(&mut self, id: u64, node: &Node) -> Result<(u64, [u8; 32]), Violation> {
        let (revision, digest) = node.state_digest().map_err(|error| format!("digest of node {id}: {error}"))?;
        match self.digests.get(&revision.0) {
            None => drop(self.digests.insert(revision.0, (digest, id))),
            Some((recorded, _)) if *recorded == digest => self.digests_compared += 1,
            Some((_, other)) => return Err(format!("digest: nodes {id} and {other} differ at {revision}")),
        }
        Ok((revision.0, digest))
    }
}
