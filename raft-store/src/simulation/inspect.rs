//! Exposes a member's internal state to the simulator, which checks Raft's safety properties.

use std::collections::BTreeMap;

use openraft::async_runtime::WatchReceiver;
use openraft::storage::RaftLogReader;
use prost::Message;
use raft_store_core::wire::OutcomeRecord;
use raft_store_core::{Keyspace, ReadKv};

use crate::convert::entry_to_proto;
use crate::node::Node;
use crate::types::members_until_removal;

/// A log ID: the index, the term and the leader of that term.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct LogPosition {
    /// The term in which the entry was appended.
    pub term: u64,
    /// The leader of the term.
    pub leader: u64,
    /// The entry's position in the log.
    pub index: u64,
}

/// A member's Raft state at one point in time.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RaftStatus {
    /// The vote: term, candidate, and whether a quorum has granted it.
    pub vote: (u64, u64, bool),
    /// Whether the member considers itself the leader of its term.
    pub is_leader: bool,
    /// The node that the member considers the leader.
    pub leader: Option<u64>,
    /// The last entry of the member's log.
    pub last_log: Option<LogPosition>,
    /// The highest entry that the member knows to be committed.
    pub committed: Option<LogPosition>,
    /// The last entry applied.
    pub applied: Option<LogPosition>,
    /// The index of the last entry in the member's snapshot; zero if the member has no snapshot.
    pub snapshot_index: u64,
    /// The last entry purged from the member's log.
    pub purged: Option<LogPosition>,
    /// The voters known to the member.
    pub voters: Vec<u64>,
    /// Whether a membership change is still uncommitted.
    pub is_changing_membership: bool,
    /// All members known to the member.
    pub members: Vec<u64>,
    /// Whether Raft is running.
    pub running: bool,
    /// The numbers of snapshots built and installed.
    pub snapshot_counts: (u64, u64),
    /// The numbers of entries applied, of conflicts among them, and of duplicates among them.
    pub entry_counts: (u64, u64, u64),
}

fn to_log_position(id: crate::types::LogId) -> LogPosition {
    LogPosition { term: id.leader_id.term, leader: id.leader_id.node_id, index: id.index }
}

impl Node {
    /// Returns the member's current Raft state.
    #[must_use]
    pub fn raft_status(&self) -> RaftStatus {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let stats = &self.cluster.shared.stats;
        let (purged, last) = self.log.log_bounds();
        let vote = metrics.vote;
        RaftStatus {
            vote: (vote.leader_id.term, vote.leader_id.node_id, vote.committed),
            is_leader: metrics.state == openraft::ServerState::Leader,
            leader: metrics.current_leader,
            last_log: last.map(to_log_position),
            committed: metrics.local_committed.map(to_log_position),
            applied: self.cluster.shared.progress.lock().log_id.map(to_log_position),
            snapshot_index: self.cluster.shared.snapshots.index(),
            purged: purged.map(to_log_position),
            voters: metrics.membership_config.membership().voter_ids().collect(),
            is_changing_membership: metrics.membership_config.log_id() != metrics.committed_membership_config.log_id(),
            members: members_until_removal(&metrics).into_keys().collect(),
            running: metrics.running_state.is_ok(),
            snapshot_counts: (stats.snapshots_built.get(), stats.snapshots_installed.get()),
            entry_counts: (stats.entries.get(), stats.conflicts.get(), stats.duplicates.get()),
        }
    }

    /// Returns whether the member has installed a snapshot but not yet purged its log, which does not match the state
    /// until then.
    #[must_use]
    pub fn is_installing_snapshot(&self) -> bool {
        *self.cluster.shared.installed_snapshot.lock() > self.log.log_bounds().0
    }

    /// Returns the last entry that the member would announce to a leader now.
    #[must_use]
    pub fn announced_last_log(&self) -> Option<LogPosition> {
        self.cluster.last_stored_log_id().map(to_log_position)
    }

    /// Returns the position and checksum of each log entry, starting at an index.
    ///
    /// # Errors
    /// When the log cannot be read or has a gap.
    pub async fn log_checksums(&self, from: u64) -> std::io::Result<Vec<(LogPosition, u32)>> {
        let entries = self.log.clone().try_get_log_entries(from..).await?;
        Ok(entries
            .iter()
            .map(|entry| (to_log_position(entry.log_id), crc32c::crc32c(&entry_to_proto(entry).encode_to_vec())))
            .collect())
    }

    /// Returns the timestamp of each transaction whose outcome is retained, by log index.
    ///
    /// # Errors
    /// When the state cannot be read.
    pub fn outcome_timestamps(&self) -> std::io::Result<BTreeMap<u64, u64>> {
        let view = self.cluster.shared.view()?;
        let outcomes = view.prefix(Keyspace::Outcomes, &[]).map_err(std::io::Error::other)?;
        let stamps = outcomes.into_iter().map(|(key, value)| {
            let index = key.try_into().map(u64::from_be_bytes).map_err(|_| crate::convert::malformed("outcome"))?;
            Ok((index, OutcomeRecord::decode(value.as_slice())?.timestamp_ms))
        });
        stamps.collect()
    }

    /// Returns the highest vote that this node has granted to another node since it started.
    #[must_use]
    pub fn granted_vote(&self) -> Option<(u64, u64, bool)> {
        let vote = (*self.cluster.granted_vote.lock())?;
        Some((vote.leader_id.term, vote.leader_id.node_id, vote.committed))
    }

    /// Returns the reason Raft has stopped; empty while it is running.
    #[must_use]
    pub fn stop_reason(&self) -> String {
        if let Some(fatal_error) = self.cluster.shared.database.fatal_errors.first() {
            return fatal_error.to_string();
        }
        self.raft.metrics().borrow_watched().running_state.as_ref().err().map_or_default(ToString::to_string)
    }

    /// Returns the vote that is stored on disk.
    ///
    /// # Errors
    /// When the vote cannot be read.
    pub async fn stored_vote(&self) -> std::io::Result<Option<(u64, u64, bool)>> {
        let vote = self.log.clone().read_vote().await?;
        Ok(vote.map(|vote| (vote.leader_id.term, vote.leader_id.node_id, vote.committed)))
    }
}
