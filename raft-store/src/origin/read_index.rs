//! Batches `ReadIndex` requests. A read shares only a request that is sent after the read arrived (store.md 13).

use openraft::async_runtime::WatchReceiver;
use std::error::Error as _;
use std::sync::Arc;
use std::time::Duration;

use openraft::ServerState;
use parking_lot::Mutex;
use raft_store_core::limits::MAX_READERS;
use raft_store_core::{Mutant, Revision, Timestamp};
use tokio::sync::mpsc::error::TrySendError;
use tokio::sync::{mpsc, oneshot};

use super::freshness::{Freshness, Sent};
use super::leader_reads::LeaderReads;
use super::leader_time::LeaderTime;
use crate::machine::Raft;
use crate::machine::Shared;
use crate::metrics::StoreMetrics;
use crate::net::{Channels, Line, Purpose};
use crate::proto;

/// How long a follower waits for the leader's response.
const CALL_WAIT: Duration = Duration::from_millis(450);

/// The reason a read was not confirmed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Unconfirmed {
    /// No confirmation arrived in time.
    Unanswered,
    /// Too many reads are waiting. This shows nothing about the quorum.
    TooMany,
}

use Unconfirmed::Unanswered;

type Confirmed = Result<(u64, Sent), Unconfirmed>;

/// A handle to the task that sends `ReadIndex` requests.
#[derive(Clone)]
pub(crate) struct ReadIndex {
    asks: mpsc::Sender<oneshot::Sender<Confirmed>>,
    raft: Raft,
    node: u64,
    shared: Arc<Shared>,
    freshness: Arc<Freshness>,
    time: LeaderTime,
}

impl ReadIndex {
    /// Starts the task.
    pub(crate) fn start(
        raft: Raft,
        node: u64,
        channels: Arc<Channels>,
        shared: Arc<Shared>,
        freshness: Arc<Freshness>,
        leader_reads: LeaderReads,
        metrics: Arc<StoreMetrics>,
    ) -> Self {
        let (asks, receiver) = mpsc::channel(MAX_READERS);
        let time = leader_reads.time.clone();
        let task = Task {
            line: Mutex::default(),
            raft: raft.clone(),
            node,
            channels,
            shared: Arc::clone(&shared),
            freshness: Arc::clone(&freshness),
            leader_reads,
        };
        let task = Arc::new(task);
        let ask = move || {
            let task = Arc::clone(&task);
            metrics.read_index_round();
            async move { task.ask().await }
        };
        tokio::spawn(share(Arc::clone(&freshness), receiver, ask));
        Self { asks, raft, node, shared, freshness, time }
    }

    /// Returns the applied index if this node is the only member, in which case no confirmation is needed.
    ///
    /// Every acknowledged write has then already been applied here. It was acknowledged either by this node, or by a
    /// member of an earlier membership, in which case it precedes the current membership entry, which is applied. No
    /// other node can commit anything.
    fn alone(&self) -> Option<Revision> {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let (config, applied) = (&metrics.membership_config, metrics.last_applied.as_ref()?);
        let leads = metrics.state == ServerState::Leader && applied.leader_id.term == metrics.current_term;
        let mut members = config.nodes();
        let alone = members.next().is_some_and(|(id, _)| *id == self.node) && members.next().is_none();
        let counts = leads && alone && config.log_id().as_ref() <= Some(applied);
        counts.then(|| self.shared.applied_index())
    }

    /// Returns an index that covers everything acknowledged before this call, once that index is applied on this node.
    pub(crate) async fn confirm(&self, within: Duration) -> Result<Revision, Unconfirmed> {
        let sent = self.freshness.sending();
        if let Some(index) = self.alone()
            && self.time.tell(&[self.node]).is_some()
        {
            self.freshness.succeeded(sent);
            return Ok(index);
        }
        let confirmed = tokio::time::timeout(within, async {
            let (index, sent) = loop {
                let (sender, receiver) = oneshot::channel();
                self.asks.try_send(sender).map_err(|error| match error {
                    TrySendError::Full(_) => Unconfirmed::TooMany,
                    TrySendError::Closed(_) => Unanswered,
                })?;
                if let Ok(confirmed) = receiver.await.map_err(|_| Unanswered)? {
                    break confirmed;
                }
            };
            let mut applied = self.shared.applied.subscribe();
            applied.wait_for(|applied| *applied >= index).await.map_err(|_| Unanswered)?;
            self.freshness.succeeded(sent);
            Ok(Revision(index))
        })
        .await;
        confirmed.unwrap_or(Err(Unanswered))
    }
}

/// An open `ReadIndex` stream to a leader.
struct Kept {
    leader: u64,
    address: String,
    line: Line<proto::ReadIndexRequest, proto::ReadIndexResponse>,
}

struct Task {
    line: Mutex<Option<Kept>>,
    raft: Raft,
    node: u64,
    channels: Arc<Channels>,
    shared: Arc<Shared>,
    freshness: Arc<Freshness>,
    leader_reads: LeaderReads,
}

/// Repeatedly sends one request on behalf of all the reads that have arrived.
async fn share<A: Future<Output = Result<u64, Unconfirmed>>>(
    freshness: Arc<Freshness>,
    mut asks: mpsc::Receiver<oneshot::Sender<Confirmed>>,
    mut ask: impl FnMut() -> A,
) {
    let mut waiting = Vec::new();
    while asks.recv_many(&mut waiting, MAX_READERS).await > 0 {
        // The reads in `waiting` arrived before this request is sent, so its response is valid for them. Later reads
        // wait for the next request.
        let sent = freshness.sending();
        let answer = ask().await;
        let sent = if Mutant::GraceFromReceipt.lives() { freshness.sending() } else { sent };
        let confirmed = answer.map(|index| (index, sent));
        while Mutant::JoinedInFlight.lives()
            && let Ok(joined) = asks.try_recv()
        {
            waiting.push(joined);
        }
        for sender in waiting.drain(..) {
            let _ = sender.send(confirmed);
        }
    }
}

impl Task {
    /// Calls the leader, reusing the previous call's stream while it is open.
    async fn call(&self, leader: u64, address: &str) -> Result<proto::ReadIndexResponse, tonic::Status> {
        let kept = self.line.lock().take().filter(|kept| kept.leader == leader && kept.address == address);
        if let Some(Kept { line, address, .. }) = kept
            && let Ok((answer, line)) = line.ask(proto::ReadIndexRequest {}).await
        {
            *self.line.lock() = Some(Kept { leader, address, line });
            return Ok(answer);
        }
        let mut client = self.channels.client(leader, address, Purpose::Calls);
        let opened = async |requests| client.read_index(requests).await.map(tonic::Response::into_inner);
        let line = Line::open(opened).await?;
        let (answer, line) = line.ask(proto::ReadIndexRequest {}).await?;
        *self.line.lock() = Some(Kept { leader, address: address.to_owned(), line });
        Ok(answer)
    }

    async fn ask(&self) -> Result<u64, Unconfirmed> {
        let (leader, address) = {
            let metrics = self.raft.metrics();
            let metrics = metrics.borrow_watched();
            let leader = metrics.current_leader.ok_or(Unanswered);
            let node = leader.map(|leader| metrics.membership_config.get_node(&leader).cloned());
            (leader, node)
        };
        let Ok(leader) = leader else {
            // Avoids spinning while there is no leader.
            tokio::time::sleep(Duration::from_millis(10)).await;
            return Err(Unanswered);
        };
        if leader == self.node {
            let answer = self.leader_reads.read_index().await;
            if answer.is_err() {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
            return answer.map(|(index, _)| index).map_err(|_| Unanswered);
        }
        let Ok(Some(peer)) = address else {
            // The leader is not in this node's membership: this node has not caught up, or was removed.
            tokio::time::sleep(Duration::from_millis(10)).await;
            return Err(Unanswered);
        };
        let asked = self.shared.clock.moment();
        match tokio::time::timeout(CALL_WAIT, self.call(leader, &peer.address)).await {
            Ok(Ok(answer)) => {
                self.shared.clock.put_right(Timestamp(answer.clock_ms), asked);
                return Ok(answer.index);
            }
            // A transport error rather than a response from the leader: its process is gone.
            Ok(Err(status)) if status.code() == tonic::Code::Unavailable && status.source().is_some() => {
                self.freshness.leader_is_gone();
            }
            _ => {}
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
        Err(Unanswered)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::env::SharedEnv;

    type Ask = oneshot::Sender<Result<u64, Unconfirmed>>;

    /// The reads of a node with a limited queue.
    struct Readers(mpsc::Sender<oneshot::Sender<Confirmed>>);

    impl Readers {
        /// Also returns a receiver of the task's requests, which the test responds to.
        fn new(most: usize) -> (Self, mpsc::UnboundedReceiver<Ask>) {
            let freshness = Arc::new(Freshness::new(SharedEnv::system()));
            let (asks, receiver) = mpsc::channel(most);
            let (sent, sendings) = mpsc::unbounded_channel();
            let ask = move || {
                let (answer, answered) = oneshot::channel();
                sent.send(answer).unwrap();
                async { answered.await.unwrap() }
            };
            tokio::spawn(share(freshness, receiver, ask));
            (Self(asks), sendings)
        }

        fn arrive(&self) -> oneshot::Receiver<Confirmed> {
            let (sender, receiver) = oneshot::channel();
            self.0.try_send(sender).unwrap();
            receiver
        }
    }

    #[tokio::test]
    async fn a_reader_never_shares_a_read_index_that_was_sent_before_it_came() {
        let (readers, mut sendings) = Readers::new(2);
        let early = readers.arrive();
        let first = sendings.recv().await.unwrap();
        let (mut late, mut later) = (readers.arrive(), readers.arrive());
        let (one_more, _) = oneshot::channel();
        assert!(matches!(readers.0.try_send(one_more), Err(TrySendError::Full(_))), "as many wait as may");
        first.send(Ok(7)).unwrap();
        assert_eq!(early.await.unwrap().unwrap().0, 7);
        let second = sendings.recv().await.unwrap();
        assert!(late.try_recv().is_err() && later.try_recv().is_err());
        second.send(Ok(9)).unwrap();
        assert_eq!(late.await.unwrap().unwrap().0, 9);
        assert_eq!(later.await.unwrap().unwrap().0, 9);
        assert!(sendings.try_recv().is_err(), "both late readers share one");
    }

    #[tokio::test]
    async fn all_who_wait_share_exactly_one_read_index_whatever_their_number() {
        for number in [1, 2, 64, MAX_READERS] {
            let (readers, mut sendings) = Readers::new(MAX_READERS);
            let early = readers.arrive();
            let first = sendings.recv().await.unwrap();
            let late: Vec<_> = (0..number).map(|_| readers.arrive()).collect();
            first.send(Ok(7)).unwrap();
            assert_eq!(early.await.unwrap().unwrap().0, 7);
            sendings.recv().await.unwrap().send(Ok(9)).unwrap();
            for late in late {
                assert_eq!(late.await.unwrap().unwrap().0, 9, "of {number}");
            }
            // Without readers the task ends, so no further request can arrive.
            drop(readers);
            assert!(sendings.recv().await.is_none(), "one for {number}");
        }
    }
}
