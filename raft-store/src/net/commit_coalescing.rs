//! Delays and coalesces commit notifications to followers.
//!
//! openraft notifies every follower of each commit immediately, in a separate request if there are no entries to send.
//! Only the node where a transaction originated waits for that: it responds to its client once it has applied the
//! entry. The other followers learn of the commit with the next entries, or after a short delay. With one transaction
//! in flight, this saves a third of the messages in a cluster of three.

use std::time::Duration;

use futures::stream::{Stream, StreamExt, unfold};
use openraft::EntryPayload;
use openraft::raft::AppendEntriesRequest;
use prost::Message;
use tokio::time::{Instant, timeout_at};

use crate::types::{Entry, LogId, TypeConfig};

/// Maximum delay of a commit notification to a follower that is not waiting for it.
const MAX_COMMIT_DELAY: Duration = Duration::from_millis(2);

type AppendRequest = AppendEntriesRequest<TypeConfig>;

/// Decodes only the origin of a transaction in the log. Other fields are skipped.
#[derive(Clone, PartialEq, Message)]
struct TransactionOrigin {
    #[prost(uint64, tag = "15")]
    origin: u64,
}

/// Returns whether a member may be waiting for the commit of an entry.
fn may_await_commit(member: u64, entry: &Entry) -> bool {
    match &entry.payload {
        EntryPayload::Normal(proposal) => {
            TransactionOrigin::decode(&proposal.0[..]).is_ok_and(|transaction| transaction.origin == member)
        }
        EntryPayload::Blank | EntryPayload::Membership(_) => true,
    }
}

fn index_or_zero(log_id: Option<&LogId>) -> u64 {
    log_id.map_or(0, |log_id| log_id.index)
}

/// Tracks the requests sent to a member on one stream.
struct StreamProgress {
    member: u64,
    /// The last entry whose commit the member may be waiting for. It is unknown before the first request.
    awaited_index: Option<u64>,
    /// The last commit index sent to the member.
    commit_index: u64,
}

impl StreamProgress {
    fn can_delay(&self, request: &AppendRequest) -> bool {
        request.entries.is_empty() && self.awaited_index.is_some_and(|awaited| awaited <= self.commit_index)
    }

    fn record(&mut self, request: &AppendRequest) {
        // The entries sent on an earlier stream are unknown, so any of them may be awaited.
        let awaited = self.awaited_index.unwrap_or_else(|| index_or_zero(request.prev_log_id.as_ref()));
        let last = request.entries.iter().rev().find(|entry| may_await_commit(self.member, entry));
        self.awaited_index = Some(last.map_or(awaited, |entry| entry.log_id.index));
        self.commit_index = self.commit_index.max(index_or_zero(request.leader_commit.as_ref()));
    }
}

/// Returns the requests for a member, omitting commit-only requests that the next request supersedes before the member
/// needs them.
pub(super) fn coalesce_commits<S>(requests: S, member: u64) -> impl Stream<Item = AppendRequest> + Send + 'static
where
    S: Stream<Item = AppendRequest> + Send + Unpin + 'static,
{
    let progress = StreamProgress { member, awaited_index: None, commit_index: 0 };
    unfold((requests.fuse(), progress), |(mut requests, mut progress)| async move {
        let mut request = requests.next().await?;
        let deadline = Instant::now() + MAX_COMMIT_DELAY;
        while progress.can_delay(&request) {
            // Each request includes all the commit information of the previous one.
            let Ok(Some(next)) = timeout_at(deadline, requests.next()).await else { break };
            request = next;
        }
        progress.record(&request);
        Some((request, (requests, progress)))
    })
}

#[cfg(test)]
mod tests {
    use futures::stream::iter;
    use openraft::vote::RaftLeaderId;
    use raft_store_core::wire;
    use tokio::sync::mpsc::unbounded_channel;
    use tokio_stream::wrappers::UnboundedReceiverStream;

    use super::*;
    use crate::types::{LeaderId, Proposal, Vote};

    const MEMBER: u64 = 2;

    fn id(index: u64) -> LogId {
        LogId::new(LeaderId::new(1, 1), index)
    }

    /// Builds a request with entries after `previous` that originated at the given nodes.
    fn request(previous: u64, origins: &[u64], committed: u64) -> AppendRequest {
        let build_entry = |(index, origin): (u64, &u64)| {
            let entry = wire::TxEntry { attempt: vec![7; 16], origin: *origin, ..wire::TxEntry::default() };
            Entry { log_id: id(index), payload: EntryPayload::Normal(Proposal(entry.encode_to_vec().into())) }
        };
        AppendRequest {
            vote: Vote::new_committed(1, 1),
            prev_log_id: Some(id(previous)),
            entries: (previous + 1..).zip(origins).map(build_entry).collect(),
            leader_commit: Some(id(committed)),
        }
    }

    /// Returns the previous index, number of entries and commit index of each request that is sent.
    async fn coalesced_requests(requests: Vec<AppendRequest>) -> Vec<(u64, usize, u64)> {
        let summarize = |request: AppendRequest| {
            let previous = index_or_zero(request.prev_log_id.as_ref());
            let committed = index_or_zero(request.leader_commit.as_ref());
            (previous, request.entries.len(), committed)
        };
        coalesce_commits(iter(requests), MEMBER).map(summarize).collect().await
    }

    #[tokio::test]
    async fn unawaited_commit_is_sent_with_the_next_entries() {
        let requests = vec![request(4, &[], 4), request(4, &[3], 4), request(5, &[], 5), request(5, &[3], 5)];
        assert_eq!(coalesced_requests(requests).await, [(4, 0, 4), (4, 1, 4), (5, 1, 5)]);
    }

    #[tokio::test]
    async fn awaited_commit_is_sent_immediately() {
        let requests = vec![request(4, &[MEMBER, 3], 4), request(6, &[], 5), request(6, &[], 6), request(6, &[3], 6)];
        assert_eq!(coalesced_requests(requests).await, [(4, 2, 4), (6, 0, 5), (6, 1, 6)]);
    }

    #[tokio::test]
    async fn entries_from_an_earlier_stream_count_as_awaited() {
        let requests =
            vec![request(9, &[], 7), request(9, &[], 8), request(9, &[], 9), request(9, &[], 10), request(9, &[], 11)];
        assert_eq!(coalesced_requests(requests).await, [(9, 0, 7), (9, 0, 8), (9, 0, 9), (9, 0, 11)]);
    }

    #[tokio::test(start_paused = true)]
    async fn trailing_commit_is_sent_after_a_short_delay() {
        let (sender, requests) = unbounded_channel();
        let mut output = Box::pin(coalesce_commits(UnboundedReceiverStream::new(requests), MEMBER));
        sender.send(request(4, &[3], 4)).unwrap();
        output.next().await.unwrap();
        sender.send(request(5, &[], 5)).unwrap();
        let requested_at = Instant::now();
        assert_eq!(output.next().await.unwrap().leader_commit, Some(id(5)));
        assert_eq!(requested_at.elapsed(), MAX_COMMIT_DELAY);
    }
}
