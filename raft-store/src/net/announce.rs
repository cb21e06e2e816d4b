//! A member announces its last log ID and vote when a stream of appends or heartbeats opens. A leader rejects a member
//! that announces less than it has acknowledged (docs/internals/store.md, rule 15).

use std::io;
use std::sync::{Arc, OnceLock};

use openraft::async_runtime::WatchReceiver;
use prost::Message;
use tonic::metadata::{MetadataMap, MetadataValue};

use crate::convert::{log_id_from_proto, log_id_to_proto, malformed, vote_from_proto, vote_to_proto};
use crate::machine::Raft;
use crate::types::{LogId, Vote};

/// The header names. A header is absent if the member has no such value.
const LAST_LOG_HEADER: &str = "woad-last-log-bin";
const VOTE_HEADER: &str = "woad-vote-bin";

/// The last log ID and vote that a member announces.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct LogAnnouncement {
    /// The last entry of the member's log, or of the snapshot that it has just installed.
    pub(super) last_log_id: Option<LogId>,
    /// The member's vote. Older versions do not send it.
    pub(super) vote: Option<Vote>,
}

fn insert_header(metadata: &mut MetadataMap, header: &'static str, message: &impl Message) {
    metadata.insert_bin(header, MetadataValue::from_bytes(&message.encode_to_vec()));
}

fn get_header<M: Message + Default>(metadata: &MetadataMap, header: &'static str) -> io::Result<Option<M>> {
    let Some(value) = metadata.get_bin(header) else { return Ok(None) };
    let bytes = value.to_bytes().map_err(|_| malformed(header))?;
    M::decode(bytes).map(Some).map_err(|_| malformed(header))
}

impl LogAnnouncement {
    pub(super) fn write(&self, metadata: &mut MetadataMap) {
        if let Some(last) = &self.last_log_id {
            insert_header(metadata, LAST_LOG_HEADER, &log_id_to_proto(last));
        }
        if let Some(vote) = &self.vote {
            insert_header(metadata, VOTE_HEADER, &vote_to_proto(vote));
        }
    }

    /// # Errors
    /// When a header is malformed.
    pub(super) fn read(metadata: &MetadataMap) -> io::Result<Self> {
        let last = get_header(metadata, LAST_LOG_HEADER)?.map(log_id_from_proto).transpose()?;
        let vote = get_header(metadata, VOTE_HEADER)?.map(|vote| vote_from_proto(Some(vote))).transpose()?;
        Ok(Self { last_log_id: last, vote })
    }

    /// Returns whether the member has lost entries that it had acknowledged to a leader. That is not the case if it
    /// follows a later leader, which may have replaced the end of its log; this leader is then about to learn that it
    /// has been deposed.
    pub(super) fn has_lost_entries(&self, acknowledged: &AcknowledgedLog) -> bool {
        self.last_log_id < Some(acknowledged.last_log_id)
            && self.vote.is_none_or(|vote| vote <= acknowledged.leader_vote)
    }
}

/// The log position that a member has acknowledged to this leader.
#[derive(Clone, Copy, Debug)]
pub(super) struct AcknowledgedLog {
    pub(super) last_log_id: LogId,
    /// The vote under which this node is the leader.
    leader_vote: Vote,
}

/// Reports how far this leader has replicated to each member. It reports nothing before Raft starts, or while this node
/// is not the leader.
#[derive(Clone, Default)]
pub(crate) struct ReplicationTracker(Arc<OnceLock<Raft>>);

impl ReplicationTracker {
    /// Connects the tracker to Raft, once that is running.
    pub(crate) fn set_raft(&self, raft: &Raft) {
        // Set once, when the node is assembled.
        let _ = self.0.set(raft.clone());
    }

    /// Returns the log position that the member is known to have acknowledged.
    pub(super) fn acknowledged_by(&self, member: u64) -> Option<AcknowledgedLog> {
        let metrics = self.0.get()?.metrics();
        let metrics = metrics.borrow_watched();
        let last = (*metrics.replication.as_ref()?.get(&member)?)?;
        Some(AcknowledgedLog { last_log_id: last, leader_vote: metrics.vote })
    }
}

#[cfg(test)]
mod tests {
    use openraft::vote::RaftLeaderId;

    use super::*;
    use crate::types::LeaderId;

    fn last(term: u64, index: u64) -> LogId {
        LogId::new(LeaderId::new(term, 2), index)
    }

    #[test]
    fn announcement_round_trips() {
        for announcement in [
            LogAnnouncement::default(),
            LogAnnouncement { last_log_id: Some(last(7, 1 << 44)), vote: Some(Vote::new_committed(8, 3)) },
        ] {
            let mut metadata = MetadataMap::new();
            announcement.write(&mut metadata);
            assert_eq!(LogAnnouncement::read(&metadata).unwrap(), announcement);
        }
        for header in [LAST_LOG_HEADER, VOTE_HEADER] {
            let mut metadata = MetadataMap::new();
            metadata.insert_bin(header, MetadataValue::from_bytes(&[0xff, 1]));
            assert!(LogAnnouncement::read(&metadata).is_err());
        }
    }

    #[test]
    fn log_truncated_by_a_later_leader_does_not_count_as_data_loss() {
        let acknowledged = AcknowledgedLog { last_log_id: last(1, 10), leader_vote: Vote::new_committed(1, 2) };
        let has_lost =
            |index, vote| LogAnnouncement { last_log_id: Some(last(1, index)), vote }.has_lost_entries(&acknowledged);
        assert!(!has_lost(10, Some(acknowledged.leader_vote)) && !has_lost(11, None));
        assert!(has_lost(4, Some(acknowledged.leader_vote)) && has_lost(4, None), "an older version announces no vote");
        assert!(LogAnnouncement::default().has_lost_entries(&acknowledged));
        assert!(!has_lost(4, Some(Vote::new_committed(2, 3))));
    }
}
