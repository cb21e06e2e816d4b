//! Keeps appends with a gap away from a follower's log.
//!
//! After a stream error, openraft 0.10.0-alpha.37 may purge entries that its replication task is still going to read
//! (`update_progress` in its `engine/handler/replication_handler/mod.rs`). The task then pairs its old previous log id with the
//! first entries that are left, or sends empty appends without end. openraft checks for this only in debug assertions.

use std::future::ready;
use std::io;

use futures::channel::oneshot;
use futures::stream::{Stream, StreamExt as _};
use openraft::LogIdOptionExt as _;
use openraft::raft::AppendEntriesRequest;

use crate::types::TypeConfig;

type Request = AppendEntriesRequest<TypeConfig>;

/// Checks that the entries of an append follow its previous log id, and each other.
pub(super) fn check_contiguous(request: &Request) -> io::Result<()> {
    let mut indexes = (request.prev_log_id.next_index()..).zip(request.entries.iter().map(|entry| entry.log_id.index));
    match indexes.find(|(expected, found)| expected != found) {
        None => Ok(()),
        Some((expected, found)) => {
            let message = format!("an append has entry {found} where entry {expected} must be");
            Err(io::Error::new(io::ErrorKind::InvalidData, message))
        }
    }
}

/// `is_first`: no request precedes it on its stream.
fn check_sendable(request: &Request, is_first: bool, first_unpurged: u64) -> io::Result<()> {
    let next = request.prev_log_id.next_index();
    // A follower that waits for a snapshot gets each commit index on a stream of its own, in such a request.
    if request.entries.is_empty() && next < first_unpurged && !is_first {
        return Err(io::Error::new(io::ErrorKind::NotFound, format!("entry {next} was purged before it was sent")));
    }
    check_contiguous(request)
}

/// Ends a leader's requests at the first that should have carried purged entries. The receiver then gets the reason, which the
/// caller must return to openraft: an error makes it drop the outdated task and send a snapshot.
pub(super) fn end_at_gap(
    requests: impl Stream<Item = Request> + Send + Unpin,
    first_unpurged: impl Fn() -> u64 + Send,
) -> (impl Stream<Item = Request> + Send + Unpin, oneshot::Receiver<io::Error>) {
    let (sender, receiver) = oneshot::channel();
    let (mut sender, mut is_first) = (Some(sender), true);
    let requests = requests.take_while(move |request| {
        let checked = check_sendable(request, std::mem::take(&mut is_first), first_unpurged());
        let Err(error) = checked else { return ready(true) };
        // Nobody receives it if the stream has failed already.
        drop(sender.take().map(|sender| sender.send(error)));
        ready(false)
    });
    (requests, receiver)
}

#[cfg(test)]
mod tests {
    use openraft::EntryPayload;
    use openraft::vote::RaftLeaderId as _;

    use super::*;
    use crate::types::{Entry, LeaderId, LogId, Vote};

    fn request(previous: Option<u64>, entries: &[u64]) -> Request {
        let id = |index: u64| LogId::new(LeaderId::new(1, 1), index);
        Request {
            vote: Vote::new_committed(1, 1),
            prev_log_id: previous.map(id),
            entries: entries.iter().map(|index| Entry { log_id: id(*index), payload: EntryPayload::Blank }).collect(),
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

    /// The number of requests that are sent from a log that starts at entry 9, and the error that ends the stream.
    async fn send(requests: Vec<Request>) -> (usize, Option<String>) {
        let (requests, gap) = end_at_gap(futures::stream::iter(requests), || 9);
        (requests.count().await, gap.await.ok().map(|error| error.to_string()))
    }

    #[tokio::test]
    async fn a_stream_ends_with_an_error_where_entries_were_purged() {
        // Entries that were read before the purge are still good.
        let read_earlier = request(Some(3), &[4]);
        let (count, error) = send(vec![read_earlier, request(Some(4), &[9]), request(Some(9), &[10])]).await;
        assert_eq!((count, error.unwrap().as_str()), (1, "an append has entry 9 where entry 5 must be"));
        let (count, error) = send(vec![request(Some(7), &[]), request(Some(7), &[])]).await;
        assert_eq!((count, error.unwrap().as_str()), (1, "entry 8 was purged before it was sent"));
        assert_eq!(send(vec![request(None, &[])]).await, (1, None), "a request with only a commit index");
        assert_eq!(send(vec![request(Some(8), &[]), request(Some(8), &[9]), request(Some(9), &[])]).await, (3, None));
    }
}
