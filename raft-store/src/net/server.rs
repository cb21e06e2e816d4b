//! The gRPC peer service. Every caller is identified by its certificate; a caller without one may only join.

use openraft::async_runtime::WatchReceiver;
use std::pin::Pin;
use std::sync::Arc;

use futures::future::ready;
use futures::stream::{Stream, StreamExt};
use openraft::raft::{AppendEntriesRequest, AppendError, TransferLeaderError, TransferLeaderRequest, VoteRequest};
use prost::Message;
use raft_store_core::{Revision, wire};
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Response, Status, Streaming};

use super::announce::LogAnnouncement;
use super::gate::PeerGate;
use super::listener::CallerInfo;
use super::log_gaps::check_contiguous;
use super::response_dedup::dedup_responses;
use super::{RejectedPeerCounter, heartbeat, keep_alive, snapshots};
use crate::cluster::Cluster;
use crate::convert::{entry_from_proto, log_id_to_proto, optional_log_id_from_proto, vote_from_proto, vote_to_proto};
use crate::machine::{Raft, Snapshot};
use crate::manual_compaction::status_to_proto;
use crate::origin::{IncomingProposal, ProposalRejection, Proposer};
use crate::proto::{self, append_response, transfer_response};
use crate::types::{ElectionPhase, TypeConfig, Vote};

/// Handles calls from peers.
#[derive(Clone)]
pub(crate) struct PeerService {
    pub(crate) raft: Raft,
    pub(crate) gate: Arc<PeerGate>,
    pub(crate) proposer: Proposer,
    pub(crate) cluster: Arc<Cluster>,
}

/// Maximum number of rejections waiting to be sent on one proposal stream.
const REJECTION_QUEUE_SIZE: usize = 1024;

fn invalid_argument_status(error: &std::io::Error) -> Status {
    Status::invalid_argument(error.to_string())
}

fn raft_unavailable_status(error: &impl std::fmt::Display) -> Status {
    Status::unavailable(format!("raft: {error}"))
}

impl PeerService {
    /// Runs a handler that can block, so that the node's shutdown waits for it.
    async fn run_tracked<T>(&self, handler: impl Future<Output = Result<T, Status>>) -> Result<T, Status> {
        self.cluster.tasks.run(handler).await.ok_or_else(|| Status::unavailable("the node is stopping"))?
    }

    /// Returns the caller's node ID, if it is a member that has not been removed.
    fn authenticate_member<T>(&self, request: &Request<T>) -> Result<u64, Status> {
        let info = request.extensions().get::<CallerInfo>().copied();
        let node = info
            .and_then(|info| info.node)
            .ok_or_else(|| Status::unauthenticated("a certificate of this cluster is required"))?;
        let checked = self.gate.check(node).map(|()| node);
        checked.inspect_err(|_| self.cluster.rejected_peers.record(RejectedPeerCounter::REMOVED, None))
    }

    fn check_vote_owner(node: u64, vote: &Vote) -> Result<(), Status> {
        if vote.leader_id.node_id == node {
            Ok(())
        } else {
            tracing::warn!(node, named = vote.leader_id.node_id, "a peer sent a message in the name of another node");
            Err(Status::permission_denied("the node in the message does not match the certificate"))
        }
    }

    fn parse_vote_request(&self, request: proto::VoteRequest) -> std::io::Result<VoteRequest<TypeConfig>> {
        let leadership_transfer_from = match request.transfer_from {
            Some(from) => Some(vote_from_proto(Some(from))?),
            // Release 0.3 does not send the leader that started the transfer. Without it, the election would wait for
            // this node's leader lease to expire.
            None => request.leadership_transfer.then(|| self.raft.metrics().borrow_watched().vote),
        };
        Ok(VoteRequest {
            vote: vote_from_proto(request.vote)?,
            last_log_id: optional_log_id_from_proto(request.last)?,
            leadership_transfer_from,
        })
    }

    /// Returns this member's last log ID and vote. Call this before reading the first request of a stream, so that it
    /// includes everything acknowledged earlier.
    fn build_announcement(&self) -> Result<LogAnnouncement, Status> {
        // The order matters: the vote for a later leader is stored before the log is truncated for that leader.
        let last = self.cluster.last_stored_log_id();
        let vote = self.cluster.log.vote().map_err(|error| raft_unavailable_status(&error))?;
        Ok(LogAnnouncement { last_log_id: last, vote })
    }

    async fn handle_vote(
        &self,
        request: Request<proto::VoteRequest>,
        phase: ElectionPhase,
    ) -> Result<Response<proto::VoteResponse>, Status> {
        let node = self.authenticate_member(&request)?;
        let rpc = self.parse_vote_request(request.into_inner()).map_err(|error| invalid_argument_status(&error))?;
        Self::check_vote_owner(node, &rpc.vote)?;
        let response = match phase {
            ElectionPhase::PreVote => self.raft.pre_vote(rpc).await,
            ElectionPhase::Vote => self.raft.vote(rpc).await,
        };
        let response = response.map_err(|error| raft_unavailable_status(&error))?;
        #[cfg(feature = "simulation")]
        if phase == ElectionPhase::Vote && response.vote_granted {
            let mut granted_vote = self.cluster.granted_vote.lock();
            if granted_vote.is_none_or(|current_vote| current_vote < response.vote) {
                *granted_vote = Some(response.vote);
            }
        }
        Ok(Response::new(proto::VoteResponse {
            vote: Some(vote_to_proto(&response.vote)),
            granted: response.vote_granted,
            last: response.last_log_id.as_ref().map(log_id_to_proto),
        }))
    }
}

fn append_from_proto(request: proto::AppendRequest) -> std::io::Result<AppendEntriesRequest<TypeConfig>> {
    let append = AppendEntriesRequest {
        vote: vote_from_proto(request.vote)?,
        prev_log_id: optional_log_id_from_proto(request.previous)?,
        entries: request.entries.into_iter().map(entry_from_proto).collect::<std::io::Result<_>>()?,
        leader_commit: optional_log_id_from_proto(request.committed)?,
    };
    check_contiguous(&append)?;
    Ok(append)
}

type ResponseStream<T> = Pin<Box<dyn Stream<Item = Result<T, Status>> + Send>>;

#[tonic::async_trait]
impl proto::peer_server::Peer for PeerService {
    type AppendStream = ResponseStream<proto::AppendResponse>;
    type HeartbeatStream = ResponseStream<proto::HeartbeatResponse>;
    type ProposeStream = ResponseStream<proto::ProposeResponse>;
    type ReadIndexStream = ResponseStream<proto::ReadIndexResponse>;

    async fn append(
        &self,
        request: Request<Streaming<proto::AppendRequest>>,
    ) -> Result<Response<Self::AppendStream>, Status> {
        let node = self.authenticate_member(&request)?;
        let announcement = self.build_announcement()?;
        let gate = Arc::clone(&self.gate);
        let wants_keep_alives = keep_alive::is_requested(&request);
        let rejection: Arc<parking_lot::Mutex<Option<Status>>> = Arc::default();
        let rejections = Arc::clone(&rejection);
        let requests = request.into_inner().map(move |message| {
            let accepted = message.and_then(|message| {
                let rpc = append_from_proto(message).map_err(|error| invalid_argument_status(&error))?;
                gate.check(node)?;
                Self::check_vote_owner(node, &rpc.vote)?;
                Ok(rpc)
            });
            accepted.map_err(|status| *rejections.lock() = Some(status)).ok()
        });
        let requests = requests.take_while(|rpc| ready(rpc.is_some())).filter_map(ready);
        let responses = dedup_responses(self.raft.stream_append(requests)).map(|appended| {
            use append_response::Result as AppendOutcome;
            let result = match appended.map_err(|error| raft_unavailable_status(&error))? {
                Ok(matched) => AppendOutcome::Matched(proto::Matched { log_id: matched.as_ref().map(log_id_to_proto) }),
                Err(AppendError::Conflict { log_id, hint: _ }) => AppendOutcome::Conflict(log_id_to_proto(&log_id)),
                Err(AppendError::HigherVote(vote)) => AppendOutcome::Higher(vote_to_proto(&vote)),
            };
            Ok(proto::AppendResponse { result: Some(result) })
        });
        // Requests that were accepted before the rejection get their responses first.
        let trailing_error = futures::stream::once(async move { rejection.lock().take().map(Err) }).filter_map(ready);
        let responses = responses.chain(trailing_error);
        let responses = if wants_keep_alives { keep_alive::insert(responses).boxed() } else { responses.boxed() };
        let mut response = Response::new(responses);
        announcement.write(response.metadata_mut());
        Ok(response)
    }

    async fn heartbeat(
        &self,
        request: Request<Streaming<proto::HeartbeatRequest>>,
    ) -> Result<Response<Self::HeartbeatStream>, Status> {
        let node = self.authenticate_member(&request)?;
        let announcement = self.build_announcement()?;
        let service = Arc::new(self.clone());
        let responses: Self::HeartbeatStream = Box::pin(request.into_inner().then(move |message| {
            let service = Arc::clone(&service);
            async move {
                let rpc = heartbeat::request_from_proto(message?).map_err(|error| invalid_argument_status(&error))?;
                service.gate.check(node)?;
                Self::check_vote_owner(node, &rpc.vote)?;
                let heartbeat_response =
                    heartbeat::receive(&service.raft, rpc).await.map_err(|error| raft_unavailable_status(&error))?;
                Ok(proto::HeartbeatResponse {
                    leader_unreachable: service.cluster.reachability.is_unresponsive(node),
                    ..heartbeat_response
                })
            }
        }));
        let mut response = Response::new(responses);
        announcement.write(response.metadata_mut());
        Ok(response)
    }

    async fn vote(&self, request: Request<proto::VoteRequest>) -> Result<Response<proto::VoteResponse>, Status> {
        self.handle_vote(request, ElectionPhase::Vote).await
    }

    async fn pre_vote(&self, request: Request<proto::VoteRequest>) -> Result<Response<proto::VoteResponse>, Status> {
        self.handle_vote(request, ElectionPhase::PreVote).await
    }

    async fn transfer(
        &self,
        request: Request<proto::TransferRequest>,
    ) -> Result<Response<proto::TransferResponse>, Status> {
        use transfer_response::Result as TransferOutcome;
        let node = self.authenticate_member(&request)?;
        let request = request.into_inner();
        let from = vote_from_proto(request.from).map_err(|error| invalid_argument_status(&error))?;
        Self::check_vote_owner(node, &from)?;
        if request.to == self.cluster.node && self.cluster.quarantine.is_active() {
            return Err(Status::failed_precondition("this node is quarantined"));
        }
        let last = optional_log_id_from_proto(request.last).map_err(|error| invalid_argument_status(&error))?;
        let rpc = TransferLeaderRequest::new(from, request.to, last);
        let response = self.raft.handle_transfer_leader(rpc).await.map_err(|error| raft_unavailable_status(&error))?;
        let result = match response {
            Ok(()) => TransferOutcome::Done(proto::Blank {}),
            Err(TransferLeaderError::VoteChanged { expected, actual }) => {
                TransferOutcome::VoteChanged(proto::VoteChanged {
                    expected: Some(vote_to_proto(&expected)),
                    actual: Some(vote_to_proto(&actual)),
                })
            }
            Err(TransferLeaderError::LogNotFlushed { expected, actual }) => {
                TransferOutcome::NotFlushed(proto::NotFlushed {
                    expected: expected.as_ref().map(log_id_to_proto),
                    actual: actual.as_ref().map(log_id_to_proto),
                })
            }
        };
        Ok(Response::new(proto::TransferResponse { result: Some(result) }))
    }

    async fn snapshot(
        &self,
        request: Request<Streaming<proto::SnapshotChunk>>,
    ) -> Result<Response<proto::SnapshotResponse>, Status> {
        let node = self.authenticate_member(&request)?;
        let current_vote = self.raft.metrics().borrow_watched().vote;
        let check = |vote: &Vote| {
            Self::check_vote_owner(node, vote)?;
            // A stale leader is rejected before it sends the snapshot's data.
            if *vote < current_vote { Err(Status::failed_precondition("there is a newer leader")) } else { Ok(()) }
        };
        let context = snapshots::ReceiveContext {
            env: &self.cluster.env,
            volume: &self.cluster.shared.database.volume,
            data_dir: self.cluster.data_dir(),
            cluster_id: self.cluster.cluster_id(),
        };
        let (vote, meta, source) = snapshots::receive(request.into_inner(), context, check).await?;
        let response = self
            .raft
            .install_full_snapshot(vote, Snapshot { meta, snapshot: source })
            .await
            .map_err(|error| raft_unavailable_status(&error))?;
        Ok(Response::new(proto::SnapshotResponse { vote: Some(vote_to_proto(&response.vote)) }))
    }

    async fn propose(
        &self,
        request: Request<Streaming<proto::ProposeBatch>>,
    ) -> Result<Response<Self::ProposeStream>, Status> {
        let node = self.authenticate_member(&request)?;
        let mut batches = request.into_inner();
        let (rejection_sender, rejections) = mpsc::channel::<ProposalRejection>(REJECTION_QUEUE_SIZE);
        let proposer = self.proposer.clone();
        let gate = Arc::clone(&self.gate);
        tokio::spawn(async move {
            while let Ok(Some(batch)) = batches.message().await {
                if !gate.is_admitted(node) {
                    return;
                }
                for proposal in batch.proposals {
                    let Ok(entry) = wire::TxEntry::decode(proposal.entry.as_slice()) else {
                        tracing::warn!(node, "malformed proposal");
                        return;
                    };
                    let incoming = IncomingProposal {
                        entry,
                        encoded_len: proposal.entry.len(),
                        is_resend: proposal.is_resend,
                        origin: node,
                        rejections: rejection_sender.clone(),
                    };
                    proposer.submit(incoming).await;
                }
            }
        });
        let responses = ReceiverStream::new(rejections).ready_chunks(64).map(|rejections| {
            Ok(proto::ProposeResponse {
                rejections: rejections.into_iter().map(ProposalRejection::into_message).collect(),
            })
        });
        // Followers of every release ignore a response that contains no rejections.
        Ok(Response::new(Box::pin(keep_alive::insert(responses))))
    }

    async fn read_index(
        &self,
        request: Request<Streaming<proto::ReadIndexRequest>>,
    ) -> Result<Response<Self::ReadIndexStream>, Status> {
        let node = self.authenticate_member(&request)?;
        let cluster = Arc::clone(&self.cluster);
        let gate = Arc::clone(&self.gate);
        let responses = request.into_inner().then(move |message| {
            let cluster = Arc::clone(&cluster);
            let gate = Arc::clone(&gate);
            async move {
                message?;
                gate.check(node)?;
                let (index, clock) =
                    cluster.leader_reads.read_index().await.map_err(|error| raft_unavailable_status(&error))?;
                Ok(proto::ReadIndexResponse { index, clock_ms: clock.0 })
            }
        });
        Ok(Response::new(Box::pin(responses)))
    }

    async fn hello(&self, request: Request<proto::HelloRequest>) -> Result<Response<proto::HelloResponse>, Status> {
        let node = self.authenticate_member(&request)?;
        let hello = request.into_inner();
        if hello.cluster_id != self.cluster.cluster_id() || hello.node != node {
            return Err(Status::permission_denied("the node in the message does not match the certificate"));
        }
        Ok(Response::new(self.cluster.handle_hello(&hello)))
    }

    async fn probe_disk(&self, request: Request<proto::Blank>) -> Result<Response<proto::Blank>, Status> {
        self.authenticate_member(&request)?;
        self.cluster.probe_own_disk().await.map(|()| Response::new(proto::Blank {}))
    }

    async fn join(&self, request: Request<proto::JoinRequest>) -> Result<Response<proto::JoinResponse>, Status> {
        let from = request.extensions().get::<CallerInfo>().and_then(|info| info.remote_ip);
        self.cluster.handle_join(request.into_inner(), from).await.map(Response::new)
    }

    async fn remove(&self, request: Request<proto::RemoveRequest>) -> Result<Response<proto::RemoveResponse>, Status> {
        self.authenticate_member(&request)?;
        let request = request.into_inner();
        let bundle = self.run_tracked(self.cluster.remove_as_leader(request.node, request.rotate)).await?;
        Ok(Response::new(proto::RemoveResponse { bundle: bundle.map_or_default(|text| (*text).clone()) }))
    }

    async fn cluster_key(
        &self,
        request: Request<proto::ClusterKeyRequest>,
    ) -> Result<Response<proto::ClusterKeyResponse>, Status> {
        let node = self.authenticate_member(&request)?;
        let response = self.run_tracked(async { self.cluster.handle_key_request(request.get_ref()) }).await?;
        tracing::info!(node, "sent the new cluster key to a member");
        Ok(Response::new(response))
    }

    async fn ask(&self, request: Request<proto::QueryRequest>) -> Result<Response<proto::QueryResponse>, Status> {
        self.authenticate_member(&request)?;
        let response = self.run_tracked(async { Ok(self.cluster.handle_query(&request.get_ref().query)) }).await?;
        Ok(Response::new(proto::QueryResponse { response: response.unwrap_or_default() }))
    }

    async fn compact(
        &self,
        request: Request<proto::CompactRequest>,
    ) -> Result<Response<proto::CompactResponse>, Status> {
        self.authenticate_member(&request)?;
        let status = self.cluster.manual_compaction.request(Revision(request.get_ref().index));
        Ok(Response::new(status_to_proto(status)))
    }

    async fn moved(&self, request: Request<proto::AddressChangeRequest>) -> Result<Response<proto::Blank>, Status> {
        let node = self.authenticate_member(&request)?;
        self.cluster.handle_address_change(node, &request.into_inner().address).await?;
        Ok(Response::new(proto::Blank {}))
    }

    async fn transfer_leader(
        &self,
        request: Request<proto::TransferLeaderRequest>,
    ) -> Result<Response<proto::TransferLeaderResponse>, Status> {
        self.authenticate_member(&request)?;
        let leader = self.cluster.transfer_as_leader(request.into_inner().to).await?;
        Ok(Response::new(proto::TransferLeaderResponse { leader }))
    }
}
