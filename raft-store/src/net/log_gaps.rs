//! Keeps appends that contain a gap out of a follower's log.
//!
//! After a stream error, a leader running release 0.3 can purge entries that it was still going to send, and then pair
//! its old previous log ID with the first remaining entries (docs/internals/adr/0059).

use std::io;

use openraft::LogIdOptionExt as _;
use openraft::raft::AppendEntriesRequest;

use crate::types::TypeConfig;

type AppendRequest = AppendEntriesRequest<TypeConfig>;

/// Checks that the entries of an append are consecutive and follow its previous log ID.
pub(super) fn check_contiguous(request: &AppendRequest) -> io::Result<()> {
    let mut indexes = (request.prev_log_id.next_index()..).zip(request.entries.iter().map(|entry| entry.log_id.index));
    match indexes.find(|(expected, found)| expected != found) {
        None => Ok(()),
        Some((expected, found)) => {
            let message = format!("an append has entry {found} where entry {expected} must be");
            Err(io::Error::new(io::ErrorKind::InvalidData, message))
        }
    }
}

#[cfg(test)]
mod tests {
    use openraft::EntryPayload;
    use openraft::vote::RaftLeaderId as _;

    use super::*;
    use crate::types::{Entry, LeaderId, LogId, Vote};

    fn request(previous: Option<u64>, entries: &[u64]) -> AppendRequest {
        let log_id = |index: u64| LogId::new(LeaderId::new(1, 1), index);
        AppendRequest {
            vote: Vote::new_committed(1, 1),
            prev_log_id: previous.map(log_id),
            entries: entries
                .iter()
                .map(|index| Entry { log_id: log_id(*index), payload: EntryPayload::Blank })
                .collect(),
            leader_commit: None,
        }
    }

    #[test]
    fn entries_must_follow_the_previous_log_id_and_each_other() {
        for (previous, entries, is_valid) in [
            (None, &[][..], true),
            (None, &[0, 1], true),
            (Some(4), &[], true),
            (Some(4), &[5, 6], true),
            (None, &[1], false),
            (Some(4), &[9, 10], false),
            (Some(4), &[4], false),
            (Some(4), &[5, 7], false),
        ] {
            assert_eq!(check_contiguous(&request(previous, entries)).is_ok(), is_valid, "{previous:?} {entries:?}");
        }
    }
}
