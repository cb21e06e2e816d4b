//! A member announces its last log ID and vote when a stream of appends or heartbeats opens. A leader rejects a member
//! that announces less than it has acknowledged (store.md 15).

use std::io;
use std::sync::{Arc, OnceLock};

use openraft::async_runtime::WatchReceiver;
use prost::Message;
use tonic::metadata::{MetadataMap, MetadataValue};

use crate::convert::{log_id_from, log_id_to, malformed, vote_from, vote_to};
use crate::machine::Raft;
use crate::types::{LogId, Vote};

/// The header names. A header is absent if the member has no such value.
const LAST_LOG: &str = "woad-last-log-bin";
const VOTE: &str = "woad-vote-bin";

/// The last log ID and vote that a member announces.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Announced {
    /// The last entry of the member's log, or of the snapshot that it has just installed.
    pub(super) last: Option<LogId>,
    /// The member's vote. Older versions do not send it.
    pub(super) vote: Option<Vote>,
}

fn insert(metadata: &mut MetadataMap, header: &'static str, message: &impl Message) {
    metadata.insert_bin(header, MetadataValue::from_bytes(&message.encode_to_vec()));
}

fn get<M: Message + Default>(metadata: &MetadataMap, header: &'static str) -> io::Result<Option<M>> {
    let Some(value) = metadata.get_bin(header) else { return Ok(None) };
    let bytes = value.to_bytes().map_err(|_| malformed(header))?;
    M::decode(bytes).map(Some).map_err(|_| malformed(header))
}

impl Announced {
    pub(super) fn write(&self, metadata: &mut MetadataMap) {
        if let Some(last) = &self.last {
            insert(metadata, LAST_LOG, &log_id_to(last));
        }
        if let Some(vote) = &self.vote {
            insert(metadata, VOTE, &vote_to(vote));
        }
    }

    /// # Errors
    /// When a header is malformed.
    pub(super) fn read(metadata: &MetadataMap) -> io::Result<Self> {
        let last = get(metadata, LAST_LOG)?.map(log_id_from).transpose()?;
        let vote = get(metadata, VOTE)?.map(|vote| vote_from(Some(vote))).transpose()?;
        Ok(Self { last, vote })
    }

    /// Returns whether the member has lost entries that it had acknowledged to a leader. That is not the case if it
    /// follows a later leader, which may have replaced the end of its log; this leader is then about to learn that it
    /// has been deposed.
    pub(super) fn lacks(&self, had: &Acknowledged) -> bool {
        self.last < Some(had.last) && self.vote.is_none_or(|vote| vote <= had.leader)
    }
}

/// The log position that a member has acknowledged to this leader.
#[derive(Clone, Copy, Debug)]
pub(super) struct Acknowledged {
    pub(super) last: LogId,
    /// The vote under which this node is the leader.
    leader: Vote,
}

/// Reports how far this leader has replicated to each member. It reports nothing before Raft starts, or while this node
/// is not the leader.
#[derive(Clone, Default)]
pub(crate) struct Replicated(Arc<OnceLock<Raft>>);

impl Replicated {
    /// Connects the tracker to Raft, once that is running.
    pub(crate) fn follow(&self, raft: &Raft) {
        // Set once, when the node is assembled.
        let _ = self.0.set(raft.clone());
    }

    /// Returns the log position that the member is known to have acknowledged.
    pub(super) fn to(&self, member: u64) -> Option<Acknowledged> {
        let metrics = self.0.get()?.metrics();
        let metrics = metrics.borrow_watched();
        let last = (*metrics.replication.as_ref()?.get(&member)?)?;
        Some(Acknowledged { last, leader: metrics.vote })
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
    fn what_is_announced_is_read_back() {
        for announced in
            [Announced::default(), Announced { last: Some(last(7, 1 << 44)), vote: Some(Vote::new_committed(8, 3)) }]
        {
            let mut metadata = MetadataMap::new();
            announced.write(&mut metadata);
            assert_eq!(Announced::read(&metadata).unwrap(), announced);
        }
        for header in [LAST_LOG, VOTE] {
            let mut metadata = MetadataMap::new();
            metadata.insert_bin(header, MetadataValue::from_bytes(&[0xff, 1]));
            assert!(Announced::read(&metadata).is_err());
        }
    }

    #[test]
    fn a_member_whose_log_a_later_leader_cut_back_has_lost_nothing() {
        let had = Acknowledged { last: last(1, 10), leader: Vote::new_committed(1, 2) };
        let lacks = |index, vote| Announced { last: Some(last(1, index)), vote }.lacks(&had);
        assert!(!lacks(10, Some(had.leader)) && !lacks(11, None));
        assert!(lacks(4, Some(had.leader)) && lacks(4, None), "an older version has no vote to tell");
        assert!(Announced::default().lacks(&had));
        assert!(!lacks(4, Some(Vote::new_committed(2, 3))));
    }
}
