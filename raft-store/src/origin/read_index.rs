//! Batches `ReadIndex` requests. A read shares only a request that is sent after the read arrived
//! (docs/internals/store.md, rule 13).

use openraft::async_runtime::WatchReceiver;
use std::error::Error as _;
use std::sync::Arc;
use std::time::Duration;

use openraft::ServerState;
use parking_lot::Mutex;
use raft_store_core::limits::MAX_WAITING_READS;
use raft_store_core::{Mutant, Revision, Timestamp};
use tokio::sync::mpsc::error::TrySendError;
use tokio::sync::{mpsc, oneshot};

use super::freshness::{FreshnessTracker, SendTime};
use super::leader_change::wait_for_new_leader;
use super::leader_reads::LeaderReads;
use super::leader_time::LeaderClock;
use crate::machine::Raft;
use crate::machine::SharedState;
use crate::metrics::StoreMetrics;
use crate::net::{CallStream, ChannelPurpose, PeerChannels, TimeoutSelector};
use crate::proto;

/// The reason a read was not confirmed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ReadIndexError {
    /// No confirmation arrived in time.
    NoResponse,
    /// Too many reads are waiting. This shows nothing about the quorum.
    QueueFull,
}

use ReadIndexError::NoResponse;

type ReadIndexResult = Result<(u64, SendTime), ReadIndexError>;

/// A handle to the task that sends `ReadIndex` requests.
#[derive(Clone)]
pub(crate) struct ReadIndexClient {
    requests: mpsc::Sender<oneshot::Sender<ReadIndexResult>>,
    raft: Raft,
    node: u64,
    shared: Arc<SharedState>,
    freshness: Arc<FreshnessTracker>,
    clock: LeaderClock,
    pub(super) timeouts: TimeoutSelector,
}

impl ReadIndexClient {
    /// Starts the task.
    pub(crate) fn start(
        raft: Raft,
        node: u64,
        channels: Arc<PeerChannels>,
        shared: Arc<SharedState>,
        freshness: Arc<FreshnessTracker>,
        leader_reads: LeaderReads,
        metrics: Arc<StoreMetrics>,
    ) -> Self {
        let (requests, receiver) = mpsc::channel(MAX_WAITING_READS);
        let time = leader_reads.clock.clone();
        let timeouts = channels.timeouts.clone();
        let task = ReadIndexTask {
            stream: Mutex::default(),
            raft: raft.clone(),
            node,
            channels,
            shared: Arc::clone(&shared),
            freshness: Arc::clone(&freshness),
            leader_reads,
        };
        let task = Arc::new(task);
        let fetch = move || {
            let task = Arc::clone(&task);
            metrics.record_read_index_round();
            async move { task.fetch_index().await }
        };
        tokio::spawn(batch_requests(Arc::clone(&freshness), receiver, fetch));
        Self { requests, raft, node, shared, freshness, clock: time, timeouts }
    }

    /// Returns the applied index if this node is the only member, in which case no confirmation is needed.
    ///
    /// Every acknowledged write has then already been applied here. It was acknowledged either by this node, or by a
    /// member of an earlier membership, in which case it precedes the current membership entry, which is applied. No
    /// other node can commit anything.
    fn single_node_index(&self) -> Option<Revision> {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let config = &metrics.membership_config;
        let applied = metrics.last_applied.as_ref()?;
        let is_leader = metrics.state == ServerState::Leader && applied.leader_id.term == metrics.current_term;
        let mut members = config.nodes();
        let is_only_member = members.next().is_some_and(|(id, _)| *id == self.node) && members.next().is_none();
        let is_valid = is_leader && is_only_member && config.log_id().as_ref() <= Some(applied);
        is_valid.then(|| self.shared.applied_index())
    }

    /// Returns an index that covers everything acknowledged before this call, once that index is applied on this node.
    pub(crate) async fn confirm(&self, timeout: Duration) -> Result<Revision, ReadIndexError> {
        let sent = self.freshness.start_request();
        if let Some(index) = self.single_node_index()
            && self.clock.current_time(&[self.node]).is_some()
        {
            self.freshness.record_success(sent);
            return Ok(index);
        }
        let confirmed = tokio::time::timeout(timeout, async {
            let (index, sent) = loop {
                let (sender, receiver) = oneshot::channel();
                self.requests.try_send(sender).map_err(|error| match error {
                    TrySendError::Full(_) => ReadIndexError::QueueFull,
                    TrySendError::Closed(_) => NoResponse,
                })?;
                if let Ok(confirmed) = receiver.await.map_err(|_| NoResponse)? {
                    break confirmed;
                }
            };
            let mut applied = self.shared.applied_index.subscribe();
            applied.wait_for(|applied| *applied >= index).await.map_err(|_| NoResponse)?;
            self.freshness.record_success(sent);
            Ok(Revision(index))
        })
        .await;
        confirmed.unwrap_or(Err(NoResponse))
    }
}

/// An open `ReadIndex` stream to a leader.
struct LeaderStream {
    leader: u64,
    address: String,
    stream: CallStream<proto::ReadIndexRequest, proto::ReadIndexResponse>,
}

struct ReadIndexTask {
    stream: Mutex<Option<LeaderStream>>,
    raft: Raft,
    node: u64,
    channels: Arc<PeerChannels>,
    shared: Arc<SharedState>,
    freshness: Arc<FreshnessTracker>,
    leader_reads: LeaderReads,
}

/// Repeatedly sends one request on behalf of all the reads that have arrived.
async fn batch_requests<A: Future<Output = Result<u64, ReadIndexError>>>(
    freshness: Arc<FreshnessTracker>,
    mut requests: mpsc::Receiver<oneshot::Sender<ReadIndexResult>>,
    mut fetch: impl FnMut() -> A,
) {
    let mut waiting = Vec::new();
    while requests.recv_many(&mut waiting, MAX_WAITING_READS).await > 0 {
        // The reads in `waiting` arrived before this request is sent, so its response is valid for them. Later reads
        // wait for the next request.
        let sent = freshness.start_request();
        let response = fetch().await;
        let sent = if Mutant::GraceFromReceipt.is_active() { freshness.start_request() } else { sent };
        let confirmed = response.map(|index| (index, sent));
        while Mutant::JoinedInFlight.is_active()
            && let Ok(joined) = requests.try_recv()
        {
            waiting.push(joined);
        }
        for sender in waiting.drain(..) {
            let _ = sender.send(confirmed);
        }
    }
}

impl ReadIndexTask {
    /// Calls the leader, reusing the previous call's stream while it is open.
    async fn call_leader(&self, leader: u64, address: &str) -> Result<proto::ReadIndexResponse, tonic::Status> {
        let cached = self.stream.lock().take().filter(|cached| cached.leader == leader && cached.address == address);
        if let Some(LeaderStream { stream, address, .. }) = cached
            && let Ok((response, stream)) = stream.call(proto::ReadIndexRequest {}).await
        {
            *self.stream.lock() = Some(LeaderStream { leader, address, stream });
            return Ok(response);
        }
        let mut client = self.channels.client(leader, address, ChannelPurpose::Calls);
        let open_stream = async |requests| client.read_index(requests).await.map(tonic::Response::into_inner);
        let stream = CallStream::open(open_stream).await?;
        let (response, stream) = stream.call(proto::ReadIndexRequest {}).await?;
        *self.stream.lock() = Some(LeaderStream { leader, address: address.to_owned(), stream });
        Ok(response)
    }

    async fn fetch_index(&self) -> Result<u64, ReadIndexError> {
        let (leader, address) = {
            let metrics = self.raft.metrics();
            let metrics = metrics.borrow_watched();
            let leader = metrics.current_leader.ok_or(NoResponse);
            let node = leader.map(|leader| metrics.membership_config.get_node(&leader).cloned());
            (leader, node)
        };
        let Ok(leader) = leader else {
            // Avoids spinning while there is no leader.
            tokio::time::sleep(Duration::from_millis(10)).await;
            return Err(NoResponse);
        };
        if leader == self.node {
            let response = self.leader_reads.read_index().await;
            if response.is_err() {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
            return response.map(|(index, _)| index).map_err(|_| NoResponse);
        }
        let Ok(Some(peer)) = address else {
            // The leader is not in this node's membership: this node has not caught up, or was removed.
            tokio::time::sleep(Duration::from_millis(10)).await;
            return Err(NoResponse);
        };
        let sample = self.shared.clock.sample();
        let timeout = self.channels.timeouts.local().read_index;
        let response = tokio::select! {
            biased;
            response = tokio::time::timeout(timeout, self.call_leader(leader, &peer.address)) => response.ok(),
            // A learner's timeout is longer than an election, and the waiting reads can ask the new leader.
            () = wait_for_new_leader(&self.raft, leader) => None,
        };
        match response {
            Some(Ok(response)) => {
                self.shared.clock.sync_to_leader(Timestamp(response.clock_ms), sample);
                return Ok(response.index);
            }
            // A transport error rather than a response from the leader: its process is gone.
            Some(Err(status)) if status.code() == tonic::Code::Unavailable && status.source().is_some() => {
                self.freshness.record_leader_gone();
            }
            _ => {}
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
        Err(NoResponse)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::env::SharedEnv;

    type PendingRequest = oneshot::Sender<Result<u64, ReadIndexError>>;

    /// The reads of a node with a limited queue.
    struct TestReaders(mpsc::Sender<oneshot::Sender<ReadIndexResult>>);

    impl TestReaders {
        /// Also returns a receiver of the task's requests, which the test responds to.
        fn new(capacity: usize) -> (Self, mpsc::UnboundedReceiver<PendingRequest>) {
            let freshness = Arc::new(FreshnessTracker::new(SharedEnv::system()));
            let (requests, receiver) = mpsc::channel(capacity);
            let (sent, sent_requests) = mpsc::unbounded_channel();
            let fetch = move || {
                let (response, response_receiver) = oneshot::channel();
                sent.send(response).unwrap();
                async { response_receiver.await.unwrap() }
            };
            tokio::spawn(batch_requests(freshness, receiver, fetch));
            (Self(requests), sent_requests)
        }

        fn start_read(&self) -> oneshot::Receiver<ReadIndexResult> {
            let (sender, receiver) = oneshot::channel();
            self.0.try_send(sender).unwrap();
            receiver
        }
    }

    #[tokio::test]
    async fn read_never_shares_a_read_index_sent_before_it_arrived() {
        let (readers, mut sent_requests) = TestReaders::new(2);
        let early_read = readers.start_read();
        let first = sent_requests.recv().await.unwrap();
        let mut late_read = readers.start_read();
        let mut later_read = readers.start_read();
        let (one_more, _) = oneshot::channel();
        assert!(
            matches!(readers.0.try_send(one_more), Err(TrySendError::Full(_))),
            "the queue of readers must be full"
        );
        first.send(Ok(7)).unwrap();
        assert_eq!(early_read.await.unwrap().unwrap().0, 7);
        let second = sent_requests.recv().await.unwrap();
        assert!(late_read.try_recv().is_err() && later_read.try_recv().is_err());
        second.send(Ok(9)).unwrap();
        assert_eq!(late_read.await.unwrap().unwrap().0, 9);
        assert_eq!(later_read.await.unwrap().unwrap().0, 9);
        assert!(sent_requests.try_recv().is_err(), "both late readers share one request");
    }

    #[tokio::test]
    async fn any_number_of_waiting_reads_share_exactly_one_read_index() {
        for number in [1, 2, 64, MAX_WAITING_READS] {
            let (readers, mut sent_requests) = TestReaders::new(MAX_WAITING_READS);
            let early_read = readers.start_read();
            let first = sent_requests.recv().await.unwrap();
            let late_reads: Vec<_> = (0..number).map(|_| readers.start_read()).collect();
            first.send(Ok(7)).unwrap();
            assert_eq!(early_read.await.unwrap().unwrap().0, 7);
            sent_requests.recv().await.unwrap().send(Ok(9)).unwrap();
            for late_read in late_reads {
                assert_eq!(late_read.await.unwrap().unwrap().0, 9, "of {number}");
            }
            // Without readers the task ends, so no further request can arrive.
            drop(readers);
            assert!(sent_requests.recv().await.is_none(), "{number} readers must share one request");
        }
    }
}
