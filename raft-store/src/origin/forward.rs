//! Forwards proposals to the leader, in batches, on one stream per leader (docs/internals/store.md, rule 8).

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::sync::{mpsc, oneshot};
use tokio_stream::StreamExt;
use tokio_stream::wrappers::ReceiverStream;

use super::proposer::{IncomingProposal, ProposalRejection, Proposer};
use crate::net::{ChannelPurpose, PeerChannels};
use crate::proto;

/// Maximum number of proposals in one message.
const MAX_BATCH_PROPOSALS: usize = 128;
/// A message is sent once its proposals exceed this many bytes.
const BATCH_BYTES: usize = 2 * 1024 * 1024;
/// Maximum number of messages waiting to be sent.
const MAX_QUEUED_BATCHES: usize = 4;

/// An encoded proposal, without timestamp and origin.
#[derive(Clone)]
pub(crate) struct EncodedAttempt {
    pub(crate) id: Vec<u8>,
    pub(crate) bytes: Arc<Vec<u8>>,
    pub(crate) is_resend: bool,
}

/// Resolves when the send is rejected, and fails when its outcome is unknown.
pub(crate) type RejectionReceiver = oneshot::Receiver<ProposalRejection>;

struct QueuedAttempt {
    attempt: EncodedAttempt,
    rejection: oneshot::Sender<ProposalRejection>,
}

struct LeaderStream {
    address: String,
    queue: mpsc::Sender<QueuedAttempt>,
}

/// A transport that delivers proposals to the leader.
pub(super) trait ProposalSender: Send + Sync {
    /// Sends an attempt to the leader at `address`. If the future is dropped before it completes, nothing was sent.
    fn send(
        &self,
        leader: u64,
        address: &str,
        attempt: EncodedAttempt,
    ) -> impl Future<Output = RejectionReceiver> + Send;
}

/// Sends proposals to the leader, which may be this node.
pub(crate) struct ProposalForwarder {
    node: u64,
    local_proposer: Proposer,
    channels: Arc<PeerChannels>,
    streams: Mutex<BTreeMap<u64, LeaderStream>>,
}

impl ProposalForwarder {
    pub(crate) fn new(node: u64, local_proposer: Proposer, channels: Arc<PeerChannels>) -> Self {
        Self { node, local_proposer, channels, streams: Mutex::default() }
    }

    async fn send_local(&self, attempt: EncodedAttempt, rejection_sender: oneshot::Sender<ProposalRejection>) {
        use prost::Message;
        let Ok(entry) = raft_store_core::wire::TxEntry::decode(attempt.bytes.as_slice()) else { return };
        let (rejections, mut receiver) = mpsc::channel(1);
        let bytes = attempt.bytes.len();
        let proposal =
            IncomingProposal { entry, encoded_len: bytes, is_resend: attempt.is_resend, origin: self.node, rejections };
        self.local_proposer.submit(proposal).await;
        self.channels.runtime().spawn(async move {
            // `None` means that the entry was appended and applied, or that Raft has stopped. If the sender were
            // dropped, the send would count as lost.
            match receiver.recv().await {
                Some(rejection) => drop(rejection_sender.send(rejection)),
                None => hold_until_closed(rejection_sender).await,
            }
        });
    }

    fn stream_to(&self, leader: u64, address: &str) -> mpsc::Sender<QueuedAttempt> {
        let mut streams = self.streams.lock();
        if let Some(stream) = streams.get(&leader)
            && stream.address == address
            && !stream.queue.is_closed()
        {
            return stream.queue.clone();
        }
        let (queue, receiver) = mpsc::channel(raft_store_core::limits::MAX_IN_FLIGHT);
        let client = self.channels.client(leader, address, ChannelPurpose::Calls);
        self.channels.runtime().spawn(run_stream(client, receiver));
        streams.insert(leader, LeaderStream { address: address.to_owned(), queue: queue.clone() });
        queue
    }
}

impl ProposalSender for ProposalForwarder {
    async fn send(&self, leader: u64, address: &str, attempt: EncodedAttempt) -> RejectionReceiver {
        let (rejection_sender, rejection) = oneshot::channel();
        if leader == self.node {
            self.send_local(attempt, rejection_sender).await;
            return rejection;
        }
        let queue = self.stream_to(leader, address);
        drop(queue.send(QueuedAttempt { attempt, rejection: rejection_sender }).await);
        rejection
    }
}

/// Keeps a sender alive until its receiver is dropped.
async fn hold_until_closed(mut rejection_sender: oneshot::Sender<ProposalRejection>) {
    rejection_sender.closed().await;
}

type PendingSends = Arc<Mutex<BTreeMap<Vec<u8>, oneshot::Sender<ProposalRejection>>>>;

async fn run_stream(
    mut client: proto::peer_client::PeerClient<tonic::transport::Channel>,
    mut queue: mpsc::Receiver<QueuedAttempt>,
) {
    let pending: PendingSends = Arc::default();
    let (batches, receiver) = mpsc::channel(MAX_QUEUED_BATCHES);
    let responses = client.propose(ReceiverStream::new(receiver));
    let pump = send_batches(&mut queue, &batches, &pending);
    let listen = async {
        let mut responses = match responses.await {
            Ok(responses) => responses.into_inner(),
            Err(status) => {
                tracing::debug!(code = ?status.code(), "failed to open a proposal stream");
                return;
            }
        };
        while let Some(Ok(response)) = responses.next().await {
            for rejection in response.rejections {
                let sender = pending.lock().remove(&rejection.attempt);
                if let Some(sender) = sender {
                    drop(sender.send(ProposalRejection::from_message(rejection)));
                }
            }
        }
    };
    // When either side ends, the stream is gone. The outcome of every pending send is then unknown, which its dropped
    // sender signals.
    tokio::select! { () = pump => {}, () = listen => {} }
    queue.close();
}

async fn send_batches(
    queue: &mut mpsc::Receiver<QueuedAttempt>,
    batches: &mpsc::Sender<proto::ProposeBatch>,
    pending: &PendingSends,
) {
    let mut queued = Vec::with_capacity(MAX_BATCH_PROPOSALS);
    while queue.recv_many(&mut queued, MAX_BATCH_PROPOSALS).await > 0 {
        // Remove the sends that are no longer awaited, because their outcome is known.
        pending.lock().retain(|_, sender| !sender.is_closed());
        let mut proposals = Vec::with_capacity(queued.len());
        let mut bytes = 0;
        for proposal in queued.drain(..) {
            bytes += proposal.attempt.bytes.len();
            pending.lock().insert(proposal.attempt.id, proposal.rejection);
            proposals.push(proto::Proposal {
                entry: proposal.attempt.bytes.to_vec(),
                is_resend: proposal.attempt.is_resend,
            });
            if bytes > BATCH_BYTES {
                bytes = 0;
                let batch = proto::ProposeBatch { proposals: std::mem::take(&mut proposals) };
                if batches.send(batch).await.is_err() {
                    return;
                }
            }
        }
        if !proposals.is_empty() && batches.send(proto::ProposeBatch { proposals }).await.is_err() {
            return;
        }
    }
}
